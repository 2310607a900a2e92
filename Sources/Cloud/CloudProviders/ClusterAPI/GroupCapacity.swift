public import BerthSettings
import KubernetesAPI
import SchedulingModel

/// The machine shape, labels, taints and limits of a group, from the annotations that cluster-autoscaler uses, too.
/// They are available even if the group has no machines.
struct GroupCapacity {
    private static let prefix = "capacity.cluster-autoscaler.kubernetes.io/"
    private static let minSize = "cluster.x-k8s.io/cluster-api-autoscaler-node-group-min-size"
    private static let maxSize = "cluster.x-k8s.io/cluster-api-autoscaler-node-group-max-size"

    private(set) var machine: PoolSettings.MachineSetting?
    private(set) var labels: [String: String]
    private(set) var taints: [Taint]
    private(set) var minNodes: Int?
    private(set) var maxNodes: Int?
    /// For each unusable annotation: its key, what was found and what was expected.
    private(set) var problems: [String] = []

    private let group: ScalableGroup

    init(_ group: ScalableGroup, instanceType: String) {
        self.group = group
        (self.labels, self.taints) = (group.nodeLabels, group.nodeTaints)
        self.minNodes = self.size(Self.minSize)
        self.maxNodes = self.size(Self.maxSize)
        self.readLabels()
        self.readTaints()
        self.readMachine(instanceType)
    }

    // MARK: Reading

    private mutating func size(_ key: String) -> Int? {
        guard let text = self.group.annotations[key] else { return nil }
        if let size = Int(text), size >= 0 { return size }
        self.refuse(key, text, "a whole number from 0")
        return nil
    }

    private mutating func readLabels() {
        let key = Self.prefix + "labels"
        for pair in (self.group.annotations[key] ?? "").split(separator: ",") {
            let parts = pair.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
            guard parts.count == 2, !parts[0].isEmpty else {
                self.refuse(key, String(pair), "key=value")
                continue
            }
            self.labels[parts[0]] = parts[1]
        }
    }

    private mutating func readTaints() {
        let key = Self.prefix + "taints"
        for text in (self.group.annotations[key] ?? "").split(separator: ",") {
            let parts = text.split(separator: ":", omittingEmptySubsequences: false)
            let pair = parts[0].split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
            guard parts.count == 2, let effect = Taint.Effect(rawValue: String(parts[1])), !pair[0].isEmpty else {
                self.refuse(key, String(text), "key=value:effect")
                continue
            }
            self.taints.append(Taint(key: pair[0], value: pair.count > 1 ? pair[1] : "", effect: effect))
        }
    }

    /// A machine shape needs both cores and memory.
    private mutating func readMachine(_ instanceType: String) {
        guard let cpus = self.amount("cpu"), let memory = self.amount("memory") else { return }
        guard cpus > 0, memory >= 1 << 20 else {
            return self.refuse(Self.prefix + "cpu", "\(cpus) cores and \(memory) bytes", "at least 1 core and 1 MiB")
        }
        let devices = self.amount("gpu-count") ?? 0
        self.machine = PoolSettings.MachineSetting(
            name: instanceType, cpuCount: cpus, memoryMiB: memory >> 20,
            deviceResource: ResourceName(self.group.annotations[Self.prefix + "gpu-type"] ?? "nvidia.com/gpu"),
            deviceCount: Int(clamping: min(devices, 1024)),
            memoryMiBPerDevice: self.labels["nvidia.com/gpu.memory"].flatMap(Int64.init),
            architecture: self.labels["kubernetes.io/arch"] ?? "amd64")
        self.machine?.deviceDriver = self.group.annotations[Self.prefix + "dra-driver"]
    }

    private mutating func amount(_ name: String) -> Int64? {
        let key = Self.prefix + name
        guard let text = self.group.annotations[key] else { return nil }
        if let quantity = try? Quantity(parsing: text), !quantity.isNegative { return quantity.units(rounding: .down) }
        self.refuse(key, text, "a quantity of 0 or more")
        return nil
    }

    private mutating func refuse(_ key: String, _ found: String, _ expected: String) {
        self.problems.append("\(self.group.name): annotation \(key): found \(found), expected \(expected)")
    }
}

extension ScalableGroup {
    /// Nil if the group has no limit.
    var maxSize: Int? { GroupCapacity(self, instanceType: "").maxNodes }
}

extension ClusterAPIProvider {
    /// Machine shapes and limits from the groups' annotations, with the labels that all groups share and the taints
    /// that any group has.
    public func supply(of pool: PoolSettings) async throws(NodePoolError) -> PoolSupply {
        var supply = PoolSupply()
        var capacities: [GroupCapacity] = []
        for group in self.groups {
            do throws(NodePoolConflict) {
                let object = try await self.objects.group(group.name)
                capacities.append(GroupCapacity(object, instanceType: group.offering.instanceType))
                // Whether the group has Machine objects is checked at the first launch.
                if let reason = self.reasonAgainstShrinking(object, machineCount: 1) { supply.problems.append(reason) }
            } catch {
                guard case .failure(let failure) = error else { continue }
                throw failure
            }
        }
        for capacity in capacities {
            if let machine = capacity.machine, !supply.machineTypes.contains(where: { $0.name == machine.name }) {
                supply.machineTypes.append(machine)
            }
            supply.taints += capacity.taints.filter { !supply.taints.contains($0) }
            supply.problems += capacity.problems
        }
        let shared = capacities.dropFirst().reduce(capacities.first?.labels ?? [:]) { labels, capacity in
            labels.filter { capacity.labels[$0.key] == $0.value }
        }
        supply.labels = shared
        supply.minNodes = Self.sum(capacities.map { $0.minNodes ?? 0 })
        let limits = capacities.compactMap(\.maxNodes)
        supply.maxNodes = limits.count == capacities.count ? Self.sum(limits) : nil
        return supply
    }

    private static func sum(_ sizes: [Int]) -> Int { sizes.reduce(0) { min($0 + min($1, 1_000_000), 1_000_000) } }
}
