import ClusterImport
import ClusterReading
import KubernetesAPI
import KubernetesClient
import PlanReport
import SchedulingModel

/// Tests whether the nodes offer their devices, and whether they have their topology labels.
struct NodeChecks {
    /// What is read besides the nodes. Pods are not, so the check needs little memory.
    private static let plurals = ["topologies", "hypernodes", "resourceslices", "deviceclasses"]

    let objects: [ManifestObject]
    let snapshot: ClusterSnapshot
    private let configuration: BerthConfiguration

    init(
        _ configuration: BerthConfiguration, _ served: PlanningResources, _ client: KubernetesClient
    ) async throws(KubernetesError) {
        var objects: [ManifestObject] = []
        for path in served.paths where path == .nodes || Self.plurals.contains(path.plural) {
            objects += try await client.list(path).objects
        }
        self.objects = objects
        self.snapshot = ClusterImporter(configuration: configuration).importCluster(objects, listed: nil).snapshot
        self.configuration = configuration
    }

    private var deviceNodes: [NodeState] { self.snapshot.nodes.filter(\.hasAccelerators) }

    private static func names(_ nodes: [NodeState]) -> String {
        (nodes.count == 1 ? "node " : "nodes ") + AmountText.list(nodes.map(\.name.rawValue))
    }

    var hasDevices: Bool { self.snapshot.nodes.contains(where: \.hasAccelerators) }

    /// - Parameter canGrow: Whether Berth or another autoscaler can add GPU nodes. The cluster may then have none.
    func deviceOutcome(canGrow: Bool) -> CheckResult.Outcome {
        let silent = self.snapshot.nodes.filter { $0.unreportedDevices != nil && !$0.isDown }
        let remedy = "install the driver, and a device plugin or DRA driver whose pods tolerate the nodes' taints"
        if let resource = silent.first?.unreportedDevices {
            return .init(
                "DevicesNotOffered", "no device plugin offers the \(resource) of \(Self.names(silent))",
                remedy: "\(remedy); a new node may need a few minutes")
        }
        guard self.hasDevices else {
            if canGrow { return .passed("no GPU node yet") }
            return .init(
                "NoDevices", "the cluster has no GPU node, and no pool or autoscaler that could add one",
                remedy: "add GPU nodes, or pools in berth.yaml; a node's GPUs count once a device plugin offers them")
        }
        let shared = Set(self.objects.filter(SharingAgent.isHAMi).map(\.key.name))
        // HAMi's scheduler can have any name, so any added one may be it.
        if !shared.isEmpty, self.configuration.schedulerNames.allSatisfy(BerthConfiguration().schedulerNames.contains) {
            return .init(
                "HAMiNotPlanned",
                "HAMi shares the GPUs of \(Self.names(self.snapshot.nodes.filter { shared.contains($0.name.rawValue) })), "
                    + "and Berth does not place the pods of its scheduler",
                remedy: "add \(SharingAgent.hami.schedulerName) to schedulerNames in berth.yaml")
        }
        return .passed("offered by \(AmountText.count(self.deviceNodes.count, "node"))")
    }

    var topologyOutcome: CheckResult.Outcome {
        let nodes = self.deviceNodes
        guard !nodes.isEmpty else { return .passed("no GPU node to check") }
        var (found, problems): ([String], [CheckResult.Problem]) = ([], [])
        for (index, level) in self.snapshot.topology.levels.enumerated() {
            let labeled = nodes.filter { $0.isLabeled(for: .level(index)) }
            if !labeled.isEmpty { found.append(level.name) }
            // Clouds label only some machine types.
            let types = Set(labeled.map(Self.machineType))
            let isUnused = labeled.isEmpty && self.configuration.topology.levels != nil
            let lacking = nodes.filter {
                !$0.isLabeled(for: .level(index)) && (isUnused || types.contains(Self.machineType(of: $0)))
            }
            guard !lacking.isEmpty else { continue }
            problems.append(
                .init(
                    "MissingTopologyLabel",
                    "the label \(level.labelKey) is missing on \(Self.names(lacking)), "
                        + "so gangs that require one \(level.name) cannot run there",
                    remedy: "label the nodes, or correct topology.levels in berth.yaml"))
        }
        let levels = "levels: \(found.joined(separator: ", "))"
        return .init(problems, otherwise: found.isEmpty ? "no labels, so all nodes count as equally close" : levels)
    }

    private static func machineType(of node: NodeState) -> String? {
        node.labels["node.kubernetes.io/instance-type"] ?? node.labels["nvidia.com/gpu.product"]
    }
}
