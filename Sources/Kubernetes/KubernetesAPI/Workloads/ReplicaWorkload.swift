/// A `Deployment` or `ReplicaSet`. For planning, they have the same fields.
public struct ReplicaWorkload: Hashable, Sendable, ObjectReadable {
    public var metadata: ObjectMeta
    /// 1 by default.
    public var replicas: Int
    public var template: PodTemplateSpec
    /// `spec.scheduling`, since Kubernetes 1.38.
    package let scheduling: GroupScheduling?

    public init?(reading fields: ObjectReader) {
        guard let metadata = fields.namedMetadata(), let spec = fields.requiredObject("spec") else { return nil }
        let errorsBefore = fields.errorCount
        let replicas = spec.count("replicas")
        guard fields.errorCount == errorsBefore,
            let template = spec.requiredObject("template").flatMap(PodTemplateSpec.init(reading:))
        else { return nil }
        self.metadata = metadata
        self.replicas = replicas ?? 1
        self.template = template
        self.scheduling = spec.object("scheduling").map(GroupScheduling.init(reading:))
    }
}

/// `apps/v1` `StatefulSet`.
public struct StatefulSet: Hashable, Sendable, ObjectReadable {
    public var metadata: ObjectMeta
    public var replicas: Int
    public var startOrdinal: Int
    public var template: PodTemplateSpec
    /// The names in `volumeClaimTemplates`. Each pod uses the claim `<template>-<pod>`.
    public var claimTemplateNames: [String]
    public var claimTemplates: [PersistentVolumeClaim] = []

    public init?(reading fields: ObjectReader) {
        guard let workload = ReplicaWorkload(reading: fields), let spec = fields.object("spec") else { return nil }
        let errorsBefore = fields.errorCount
        let start = spec.object("ordinals")?.count("start")
        guard fields.errorCount == errorsBefore else { return nil }
        self.metadata = workload.metadata
        self.replicas = workload.replicas
        self.startOrdinal = start ?? 0
        self.template = workload.template
        self.claimTemplates = spec.objects("volumeClaimTemplates").map(PersistentVolumeClaim.init(template:))
            .filter { !$0.metadata.name.isEmpty }
        self.claimTemplateNames = self.claimTemplates.map(\.metadata.name)
    }
}
