package import ClusterImport
import ControlLoop
public import KubernetesAPI
public import KubernetesClient
import LoopImport
import SchedulingModel

/// Reads a whole cluster once, without changing anything.
public struct ClusterReader: Sendable {
    /// The result of reading a cluster.
    public struct Contents: Sendable {
        public var objects: [ManifestObject] = []
        public var findings: [Finding] = []
        /// The plural names of the collections that could be listed.
        public var listed: Set<String> = []
    }

    public let client: KubernetesClient

    public init(_ client: KubernetesClient) { self.client = client }

    /// Reads everything that planning needs.
    ///
    /// A collection that is forbidden or does not exist becomes a finding. Nodes and pods are required.
    ///
    /// - Parameter readsClaims: Whether to also read the launch claims in all namespaces. These are the ConfigMaps in
    ///   which the controller records its purchases of machines.
    public func read(
        readsClaims: Bool = false, progress: @Sendable (String) -> Void
    ) async throws(KubernetesError) -> (objects: [ManifestObject], findings: [Finding]) {
        let contents = try await self.contents(readsClaims: readsClaims, progress: progress)
        return (contents.objects, contents.findings)
    }

    /// The ConfigMaps with this label, in which a controller stores a memory. Empty if the user may not list them.
    package func memories(labeled label: String) async -> [ManifestObject] {
        await self.configMaps(ListSelection(labelSelector: "\(label)=true"))
    }

    /// The records that a controller with this configuration keeps, as far as the user may list them.
    package func records(for configuration: BerthConfiguration) async -> [ManifestObject] {
        var labels = configuration.health.policy.remembersFaults ? [FaultMemoryObject.label] : []
        if configuration.findsPools || !configuration.pools.isEmpty { labels.append(MarketMemoryObject.label) }
        if configuration.capacity.maxPerMonthMicroUSD != nil { labels.append(MonthlySpending.label) }
        let holds = HoldMemoryObject.name(lease: "berth-controller")
        var records = await self.configMaps(ListSelection(fieldSelector: "metadata.name=\(holds)"))
        for label in labels { records += await self.memories(labeled: label) }
        return records
    }

    private func configMaps(_ selection: ListSelection) async -> [ManifestObject] {
        (try? await self.client.list(ResourcePath(apiVersion: "v1", plural: "configmaps"), selection))?.objects ?? []
    }

    /// The same as `read`, but the result also has the names of the collections that were listed.
    public func contents(
        readsClaims: Bool = false, progress: @Sendable (String) -> Void
    ) async throws(KubernetesError) -> Contents {
        var contents = Contents()
        var paths = try await PlanningResources(servedBy: self.client).paths
        if readsClaims { paths.append(LaunchClaimObject.collection(nil)) }
        for path in paths {
            progress("reading \(path.plural)")
            let isClaims = readsClaims && path == LaunchClaimObject.collection(nil)
            let selection = ListSelection(labelSelector: isClaims ? "\(LaunchClaimObject.label)=true" : nil)
            do throws(KubernetesError) {
                contents.objects += try await self.client.list(path, selection) {
                    progress("reading \(path.plural): \($0)")
                }
                .objects
                contents.listed.insert(path.plural)
            } catch {
                guard path.isDispensable(after: error.status) else { throw error }
                contents.findings.append(
                    Finding(
                        .warning, origin: ManifestOrigin(file: path.target), found: "\(error)",
                        expected: "a list of \(path.plural); planned without them"))
            }
        }
        return contents
    }
}
