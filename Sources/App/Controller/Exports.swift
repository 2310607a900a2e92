// Re-exports `ClusterReading`, because `ClusterReader` and `PlanningResources` are part of this module's public API.
@_exported public import ClusterReading
