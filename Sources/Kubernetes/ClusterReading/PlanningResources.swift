import ClusterImport
import KubernetesAPI
public import KubernetesClient

extension APIStatus {
    /// Whether retrying the list request is pointless: it is forbidden (403), or the kind does not exist (404).
    package var isFinal: Bool { self.code == 403 || self.code == 404 }
}

extension ResourcePath {
    /// Whether planning may continue without this collection after listing it failed with `status`.
    ///
    /// Listing a custom resource can fail while the rest of the API works, for example if its conversion webhook is
    /// down. If listing a built-in kind fails with a server error, the whole API server has a problem.
    package func isDispensable(after status: APIStatus?) -> Bool {
        guard let status, self != .pods, self != .nodes else { return false }
        let group = self.apiVersion.split(separator: "/").dropLast().first ?? ""
        let isCustom = group.contains(".") && !group.hasSuffix(".k8s.io")
        // The API server returns 429 while its watch cache for the kind waits for an initial list that never succeeds.
        return status.isFinal || isCustom && (status.code >= 500 || status.code == 429)
    }
}

/// The collections that planning needs and that the cluster serves.
public struct PlanningResources: Sendable {
    /// In a fixed order. Nodes and pods come last, so that everything they refer to has been read before them.
    public let paths: [ResourcePath]
    /// All API versions that the server has, such as `batch/v1`, except for the core `v1`.
    package let versions: Set<String>

    /// Asks the server which of these collections it serves, and in which version.
    public init(servedBy client: KubernetesClient) async throws(KubernetesError) {
        let groups = try await client.send("GET", "/apis").root["groups"].map { Array($0.elements) } ?? []
        var paths: [ResourcePath] = []
        for watched in WatchedCollections.all where !watched.group.isEmpty {
            // A group's preferred version need not serve all of its kinds: scheduling.k8s.io/v1 has PriorityClasses but
            // no PodGroups.
            var missing = Set(watched.plurals)
            for version in Self.versions(of: watched.group, groups) where !missing.isEmpty {
                let resources = try await client.send("GET", "/apis/\(version)").root["resources"]
                let names = resources.map { $0.elements.compactMap { $0["name"]?.string } } ?? []
                paths += names.filter(missing.contains).sorted().map { ResourcePath(apiVersion: version, plural: $0) }
                missing.subtract(names)
            }
        }
        let versions = groups.flatMap { $0["versions"].map { Array($0.elements) } ?? [] }
        self.versions = Set(versions.compactMap { $0["groupVersion"]?.string })
        let core = WatchedCollections.all.filter(\.group.isEmpty).flatMap(\.plurals)
        self.paths = paths + core.map { ResourcePath(apiVersion: "v1", plural: $0) }
    }

    /// The group's versions as `group/version`, the preferred one first.
    private static func versions(of group: String, _ groups: [JSONValue]) -> [String] {
        guard let found = groups.first(where: { $0["name"]?.string == group }) else { return [] }
        let preferred = found["preferredVersion"]?["groupVersion"]?.string
        let all = found["versions"].map { $0.elements.compactMap { $0["groupVersion"]?.string } } ?? []
        return [preferred].compactMap(\.self) + all.filter { $0 != preferred }
    }
}
