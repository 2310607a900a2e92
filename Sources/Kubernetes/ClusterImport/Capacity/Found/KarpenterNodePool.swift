import KubernetesAPI
import SchedulingModel

/// A Karpenter NodePool, read as a pool from which Berth buys through NodeClaims.
struct KarpenterNodePool {
    private let name: String
    private let spec: JSONValue?
    private let used: JSONValue?
    /// Why Karpenter cannot add nodes of this NodePool for pending pods; nil if it can.
    private let closure: String?
    /// Whether to keep machine types that currently exceed the limits, because nodes of these types may be starting.
    private let keepsTypes: Bool

    init(_ object: ManifestObject, keepsTypes: Bool) {
        self.keepsTypes = keepsTypes
        self.name = object.key.name
        self.spec = object.value["spec"]
        self.used = object.value["status"]?["resources"]
        self.closure = Self.closure(object)
    }

    private static func closure(_ object: ManifestObject) -> String? {
        if object.isBeingDeleted { return "it is being deleted" }
        if object.value["spec"]?["replicas"]?.integer != nil { return "it has a fixed number of nodes (spec.replicas)" }
        let conditions = object.value["status"]?["conditions"].map { Array($0.elements) } ?? []
        guard conditions.contains(where: { $0["type"]?.string == "Ready" && $0["status"]?.string == "False" }) else {
            return nil
        }
        let causes = conditions.filter { $0["type"]?.string != "Ready" && $0["status"]?.string == "False" }
        return "it is not ready" + (causes.first?["type"]?.string.map { " (\($0) is False)" } ?? "")
    }

    /// One pool for each combination of values that the NodePool allows for user-defined labels. Empty if no machine
    /// type has accelerators.
    func pools(besides nodes: [FoundNode]) -> [FoundPool] {
        guard let pool = self.pool(besides: nodes) else { return [] }
        let choices = Self.requirements(of: self.spec).filter { $0.isOwnLabel && $0.operation == "In" }
        return choices.reduce([pool]) { pools, choice in
            choice.values.prefix(Self.mostValues).enumerated().flatMap { index, value in
                pools.map { pool in
                    var variant = pool
                    variant.settings.labels[choice.key] = value
                    if choice.values.count > 1, !pool.settings.limits.isEmpty {
                        variant.settings.limitGroup = self.name
                    }
                    if index > 0 { variant.settings.name = "\(pool.settings.name.prefix(50))-\(value.prefix(12))" }
                    return variant
                }
            }
        }
    }

    /// The maximum number of values of one label for which separate pools are made.
    private static let mostValues = 8

    private static func requirements(of spec: JSONValue?) -> [MachineRequirement] {
        spec?["template"]?["spec"]?["requirements"].map { $0.elements.compactMap(MachineRequirement.init) } ?? []
    }

    /// Nil if no machine type of the NodePool has accelerators.
    private func pool(besides nodes: [FoundNode]) -> FoundPool? {
        let template = self.spec?["template"]
        let reference = template?["spec"]?["nodeClassRef"]
        guard let group = reference?["group"]?.string, let kind = reference?["kind"]?.string,
            let className = reference?["name"]?.string
        else { return nil }
        let nodeClass = ProviderSetting.NodeClaims.NodeClass(group: group, kind: kind, name: className)
        let cloud: MachineType.Cloud? =
            switch group {
            case "karpenter.k8s.aws", "eks.amazonaws.com": .aws
            case "karpenter.azure.com": .azure
            default: nil
            }
        var requirements = Self.requirements(of: self.spec).filter { !$0.isOwnLabel }
        let zones = Self.take("topology.kubernetes.io/zone", from: &requirements)
        let capacityTypes = Self.take("karpenter.sh/capacity-type", from: &requirements)
        var machines = InstanceCatalog.machines.values.filter { machine in
            machine.cloud == cloud && requirements.allSatisfy { $0.admits(machine) ?? true }
        }
        // Berth already counts the nodes that it bought against the pool's limits, so only other nodes are subtracted.
        let (most, limits) = self.limit(&machines, counting: nodes)
        guard cloud != nil, !machines.isEmpty else { return nil }

        let known = Set(nodes.compactMap(\.zone)).sorted()
        var settings = PoolSettings(
            name: self.name, instanceTypes: machines.map(\.name).sorted(),
            zones: known.filter { zones($0) } + Self.named(zones).filter { !known.contains($0) && zones($0) })
        settings.capacityTypes = [.spot, .onDemand, .reserved].filter { type in
            capacityTypes.isOpen ? type != .reserved : capacityTypes(type.rawValue)
        }
        settings.maxNodes = min(settings.maxNodes, most)
        settings.limits = limits
        let (weight, allowed) = (self.spec?["weight"]?.integer ?? 0, PoolSettings.priorities)
        settings.priority = Int(min(max(weight, allowed.lowerBound), allowed.upperBound))
        if let labels = template?["metadata"]?["labels"], labels.isObject {
            for (key, value) in labels.members { settings.labels[key] = value.string ?? "" }
        }
        settings.taints = Self.taints(template?["spec"]?["taints"])
        // The NodeClaims name the NodePool. Their nodes then have the NodePool's label, which pods may select, and
        // count towards the NodePool's limits.
        var claims = ProviderSetting.NodeClaims(nodeClass: nodeClass, nodePool: self.name)
        claims.startupTaints = Self.taints(template?["spec"]?["startupTaints"])
        settings.provider = .nodeClaims(claims)
        var pool = FoundPool(settings, source: "NodePool \(self.name)")
        pool.closure = self.closure ?? (most == 0 ? "its limits are reached" : nil)
        if pool.closure != nil { pool.settings.maxNodes = 0 }
        let open = requirements.filter { requirement in machines.contains { requirement.admits($0) == nil } }
        if !open.isEmpty {
            pool.notes.append(
                "requirements on \(open.map(\.key).joined(separator: ", ")) are not evaluated: check instanceTypes")
        }
        if settings.zones.isEmpty { pool.notes.append("no zone is known: list the pool's zones under zones") }
        return pool
    }

    // MARK: Requirements

    /// The values that all requirements on one label allow.
    private struct Choice {
        let requirements: [MachineRequirement]

        var isOpen: Bool { self.requirements.isEmpty }

        func callAsFunction(_ value: String) -> Bool {
            self.requirements.allSatisfy { requirement in
                switch requirement.operation {
                case "In": requirement.values.contains(value)
                case "NotIn": !requirement.values.contains(value)
                default: true
                }
            }
        }
    }

    private static func take(_ key: String, from requirements: inout [MachineRequirement]) -> Choice {
        defer { requirements.removeAll { $0.key == key } }
        return Choice(requirements: requirements.filter { $0.key == key })
    }

    private static func named(_ choice: Choice) -> [String] {
        Set(choice.requirements.filter { $0.operation == "In" }.flatMap(\.values)).sorted()
    }

    // MARK: Limits

    /// Removes machine types that exceed what is left of the NodePool's limits.
    ///
    /// - Parameter nodes: All nodes. Those that Berth bought do not count towards the limits here.
    /// - Returns: The number of nodes that still fit, and the remaining amount of each limit. The number is `Int.max`
    ///   if there is no limit or if it depends on the machine type.
    private func limit(
        _ machines: inout [MachineType], counting nodes: [FoundNode]
    ) -> (most: Int, left: [ResourceName: Int64]) {
        var (most, left) = (Int.max, [ResourceName: Int64]())
        guard let limits = self.spec?["limits"], limits.isObject else { return (most, left) }
        let members = nodes.filter { $0.labels["karpenter.sh/nodepool"] == self.name }
        let bought = members.filter { $0.labels[NodePool.label] != nil }
        for (key, value) in limits.members {
            guard let limit = Self.amount(value) else { continue }
            func total(_ nodes: [FoundNode]) -> Int64 { nodes.reduce(0) { $0.addingSaturated($1.amount(key)) } }
            // Without `status.resources`, as in a manifest, the usage is the sum over the NodePool's nodes.
            let used = max(0, self.used?[key].flatMap(Self.amount) ?? total(members))
            let usedByOthers = max(0, used - total(bought))
            let rest = max(limit, usedByOthers) - usedByOthers
            func amount(_ machine: MachineType) -> Int64 {
                switch key {
                case "cpu": machine.cpuCount
                case "memory": machine.memoryMiB << 20
                case "nodes": 1
                default: machine.deviceResource == ResourceName(key) ? Int64(machine.deviceCount) : 0
                }
            }
            // If no type fits, the pool is full. Keep the types, so that plans can say what the pool would buy.
            guard machines.contains(where: { amount($0) <= rest }) else { return (0, [:]) }
            let fitting = machines.filter { amount($0) <= rest }
            let sizes = Set(fitting.map(amount))
            if sizes.count == 1, let size = sizes.first, size > 0 { most = min(most, Int(clamping: rest / size)) }
            if PoolSettings.mayLimit(ResourceName(key)) {
                left[ResourceName(key)] = key == "cpu" ? min(rest, 1 << 40) * 1000 : rest
            }
            if !self.keepsTypes { machines = fitting }
        }
        return (most, left)
    }

    private static func amount(_ value: JSONValue) -> Int64? {
        let text = value.string ?? value.integer.map(String.init)
        return text.flatMap { try? Quantity(parsing: $0) }?.units(rounding: .down)
    }

    private static func taints(_ value: JSONValue?) -> [Taint] {
        (value.map { Array($0.elements) } ?? []).compactMap { taint in
            guard let key = taint["key"]?.string,
                let effect = taint["effect"]?.string.flatMap(Taint.Effect.init(rawValue:))
            else { return nil }
            return Taint(key: key, value: taint["value"]?.string ?? "", effect: effect)
        }
    }
}
