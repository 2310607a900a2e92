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
    private let requirements: [MachineRequirement]
    private let cluster: FoundObjects

    init(_ object: ManifestObject, in cluster: FoundObjects, keepsTypes: Bool) {
        self.keepsTypes = keepsTypes
        self.cluster = cluster
        self.requirements = MachineRequirement.all(in: object.value["spec"]?["template"]?["spec"]?["requirements"])
        self.name = object.key.name
        self.spec = object.value["spec"]
        self.used = object.value["status"]?["resources"]
        self.closure = Self.closure(object)
    }

    private static func closure(_ object: ManifestObject) -> String? {
        if object.isBeingDeleted { return "it is being deleted" }
        if object.value["spec"]?["replicas"]?.integer != nil { return "it has a fixed number of nodes (spec.replicas)" }
        if let limits = object.value["spec"]?["limits"], !limits.isNull {
            guard limits.isObject else { return "its limits are not a map of resources to quantities" }
            for (key, value) in limits.members where Self.isMalformed(limit: value) {
                return "its limit on \(key) is not a quantity"
            }
        }
        let conditions = object.value["status"]?["conditions"].map { Array($0.elements) } ?? []
        guard conditions.contains(where: { $0["type"]?.string == "Ready" && $0["status"]?.string == "False" }) else {
            return nil
        }
        let causes = conditions.filter { $0["type"]?.string != "Ready" && $0["status"]?.string == "False" }
        return "it is not ready" + (causes.first?["type"]?.string.map { " (\($0) is False)" } ?? "")
    }

    /// One pool for each combination of values that the NodePool lists for user-defined labels. Empty if no machine
    /// type has accelerators.
    var pools: [FoundPool] {
        guard var pool = self.pool else { return [] }
        let former = self.formerPoolNames
        if !former.isEmpty, !pool.settings.limits.isEmpty { pool.settings.limitGroup = self.name }
        let closed = former.map { name in
            var closed = pool
            (closed.settings.name, closed.settings.maxNodes) = (name, 0)
            closed.closure = "it only scales down nodes that an earlier release bought"
            return closed
        }
        return self.variants(of: pool) + closed
    }

    /// Earlier releases also made pools for the values of a long list. Their nodes need a pool to be scaled down.
    private var formerPoolNames: [String] {
        let lists = self.requirements.filter { $0.isOwnLabel && $0.operation == "In" }
        guard lists.count > self.choices.count else { return [] }
        func poolName(_ lists: [MachineRequirement], _ node: FoundNode) -> String {
            lists.reduce(self.name) { name, list in
                guard let value = node.labels[list.key], value != list.values.first else { return name }
                return Self.name(name, for: value)
            }
        }
        let former = self.members.compactMap { node in
            let name = poolName(lists, node)
            return node.labels[NodePool.label] == name && name != poolName(self.choices, node) ? name : nil
        }
        return Set(former).sorted()
    }

    private static func name(_ pool: String, for value: String) -> String { "\(pool.prefix(50))-\(value.prefix(12))" }

    private func variants(of pool: FoundPool) -> [FoundPool] {
        self.choices.reduce([pool]) { pools, choice in
            choice.values.enumerated().flatMap { index, value in
                pools.map { pool in
                    var variant = pool
                    variant.settings.labels[choice.key] = value
                    if choice.values.count > 1, !pool.settings.limits.isEmpty {
                        variant.settings.limitGroup = self.name
                    }
                    if index > 0 { variant.settings.name = Self.name(pool.settings.name, for: value) }
                    return variant
                }
            }
        }
    }

    /// The maximum number of values of one label for which separate pools are made.
    private static let mostValues = 8

    /// The user-defined labels with a short list of values. For all others, each launch chooses a value.
    private var choices: [MachineRequirement] {
        self.requirements.filter { $0.isOwnLabel && $0.operation == "In" && $0.values.count <= Self.mostValues }
    }

    /// Why the NodePool cannot be bought from although it seems to be for accelerators; nil if it can, or is not.
    var omission: String? {
        guard let claims = self.claims else { return nil }
        let machines = self.machines(claims)
        guard machines.allowed.isEmpty else {
            return self.zones(claims).isEmpty ? "NodePool \(self.name): no zone that it allows is known" : nil
        }
        if !machines.doubts.isEmpty { return "NodePool \(self.name): \(Self.text(of: machines.doubts))" }
        let limits = self.spec?["limits"].flatMap { $0.isObject ? $0.members.map { key, _ in key } : nil } ?? []
        let names = limits + Self.taints(self.spec?["template"]?["spec"]?["taints"]).map(\.key)
        guard
            self.requirements.contains(where: \.suggestsAccelerators)
                || names.contains(where: { ResourceName($0).isAccelerator })
                || NodePoolMachines.clouds[claims.nodeClass.group] == nil && self.members.isEmpty
        else { return nil }
        if !machines.exclusions.isEmpty {
            return "NodePool \(self.name): \(machines.exclusions.joined(separator: "; "))"
        }
        return
            "NodePool \(self.name): neither the catalogue nor a node shows a machine type with accelerators that it allows"
    }

    private static func text(of doubts: Set<String>) -> String {
        "requirements on \(doubts.sorted().joined(separator: ", ")) cannot be evaluated for types without a node"
    }

    private var members: [FoundNode] { self.cluster.nodes.filter { $0.labels["karpenter.sh/nodepool"] == self.name } }

    /// The NodeClaims name the NodePool. Their nodes then have the NodePool's label, which pods may select, and count
    /// towards the NodePool's limits.
    private var claims: ProviderSetting.NodeClaims? {
        let template = self.spec?["template"]?["spec"]
        let reference = template?["nodeClassRef"]
        guard let group = reference?["group"]?.string, let kind = reference?["kind"]?.string,
            let className = reference?["name"]?.string
        else { return nil }
        var claims = ProviderSetting.NodeClaims(
            nodeClass: .init(group: group, kind: kind, name: className), nodePool: self.name)
        claims.startupTaints = Self.taints(template?["startupTaints"])
        claims.checksNodePoolLimits = true
        // Each claim has its own requirements on the type, the zone and the capacity type.
        let decided = ["node.kubernetes.io/instance-type", Key.zone, Key.capacityType] + self.choices.map(\.key)
        claims.requirements = self.requirements.filter { !decided.contains($0.key) }
        // The defaults are Karpenter's.
        claims.expireAfter = template?["expireAfter"]?.string ?? (group == "eks.amazonaws.com" ? "336h" : "720h")
        claims.terminationGracePeriod = template?["terminationGracePeriod"]?.string ?? "Never"
        return claims
    }

    /// Nil if no machine type of the NodePool has accelerators.
    private var pool: FoundPool? {
        guard let claims = self.claims else { return nil }
        let found = self.machines(claims)
        var machines = found.allowed
        // Berth already counts the nodes that it bought against the pool's limits, so only other nodes are subtracted.
        let (most, limits) = self.limit(&machines, counting: self.cluster.nodes)
        // Without a pool, the nodes that Berth bought before the requirements changed would never be scaled down.
        let bought = self.members.filter { $0.labels[NodePool.label] != nil }.compactMap(\.instanceType)
        let types = found.allowed.isEmpty ? Set(bought).sorted() : machines.map(\.name)
        guard !types.isEmpty else { return nil }

        let zones = self.zones(claims)
        var settings = PoolSettings(name: self.name, instanceTypes: types, zones: zones.map(\.name))
        settings.catalog = self.cluster.catalog
        settings.machineTypes = found.learned.filter { types.contains($0.name) }
        settings.maxNodes = min(settings.maxNodes, most)
        settings.limits = limits
        let (weight, allowed) = (self.spec?["weight"]?.integer ?? 0, PoolSettings.priorities)
        settings.priority = Int(min(max(weight, allowed.lowerBound), allowed.upperBound))
        let template = self.spec?["template"]
        if let labels = template?["metadata"]?["labels"], labels.isObject {
            for (key, value) in labels.members { settings.labels[key] = value.string ?? "" }
        }
        if !self.requirements.admit(nil, for: MachineType.gpuPresentLabel) {
            settings.labels[MachineType.gpuPresentLabel] = "true"
        }
        settings.taints = Self.taints(template?["spec"]?["taints"])
        settings.provider = .nodeClaims(claims)
        let nodeClass = self.cluster.nodeClass(claims.nodeClass)
        self.chooseCapacityTypes(of: &settings, nodeClass)
        nodeClass?.describeNodes(of: &settings)
        settings.overlays +=
            Self.overlays(forIDsOf: zones) + self.cluster.overlays(for: machines, claims, settings.labels)

        var pool = FoundPool(settings, source: "NodePool \(self.name)")
        NodePoolDisruption.apply(self.spec?["disruption"], to: &pool)
        pool.exclusions = found.exclusions
        pool.closure = self.closure ?? (most == 0 ? "its limits are reached" : nil)
        if settings.capacityTypes.isEmpty {
            // A pool needs a capacity type to be valid in `berth.yaml`.
            pool.settings.capacityTypes = [.reserved]
            pool.closure = "it allows only reserved capacity, and its node class has no active reservation"
        }
        if found.allowed.isEmpty { pool.closure = "it allows no machine type with accelerators that Berth knows" }
        if pool.closure != nil { pool.settings.maxNodes = 0 }
        if !found.doubts.isEmpty { pool.notes.append("\(Self.text(of: found.doubts)), so these are not bought") }
        if !found.unknown.isEmpty {
            pool.notes.append("\(found.unknown.joined(separator: ", ")): not in the catalogue, so not bought")
        }
        let unused = nodeClass?.reservations.first { types.contains($0.instanceType) }
        if let unused, !self.requirements.admit(CapacityType.reserved.rawValue, for: Key.capacityType) {
            pool.notes.append(
                "the reservation of \(unused.instanceType) is not used, because the NodePool does not allow reserved capacity"
            )
        }
        if zones.isEmpty { pool.notes.append("no zone is known: list the pool's zones under zones") }
        return pool
    }

    // MARK: Requirements

    /// The labels that describe where and on which terms a machine runs, and not its type.
    private enum Key {
        static let zone = "topology.kubernetes.io/zone"
        static let region = "topology.kubernetes.io/region"
        static let zoneID = "topology.k8s.aws/zone-id"
        static let capacityType = "karpenter.sh/capacity-type"

        static func isOfReservation(_ key: String) -> Bool {
            ["id", "type", "interruptible"].contains { key.hasSuffix("/capacity-reservation-\($0)") }
        }

        /// The value of such a label on the reservation's nodes.
        static func value(_ key: String, of reservation: CapacityReservation) -> String? {
            if key.hasSuffix("-id") { return reservation.id }
            return key.hasSuffix("-type") ? reservation.type : String(reservation.isInterruptible ?? false)
        }
    }

    private func machines(_ claims: ProviderSetting.NodeClaims) -> NodePoolMachines {
        let requirements = self.requirements.filter {
            !$0.isOwnLabel && ![Key.zone, Key.region, Key.zoneID, Key.capacityType].contains($0.key)
                && !Key.isOfReservation($0.key)
        }
        return NodePoolMachines(
            requirements, claims, members: self.members, images: self.cluster.nodeClass(claims.nodeClass)?.images ?? [],
            catalog: self.cluster.catalog)
    }

    /// The zones that the NodePool certainly allows: those of its node class, or else those of all nodes and those that
    /// it names.
    private func zones(_ claims: ProviderSetting.NodeClaims) -> [(name: String, id: String?)] {
        let subnets = self.cluster.nodeClass(claims.nodeClass)?.zones ?? []
        var ids: [String: String] = [:]
        for node in self.cluster.nodes { if let zone = node.zone, let id = node.labels[Key.zoneID] { ids[zone] = id } }
        for subnet in subnets { ids[subnet.name] = subnet.id ?? ids[subnet.name] }
        let known = Set(subnets.isEmpty ? self.cluster.nodes.compactMap(\.zone) : subnets.map(\.name))
        let named = self.requirements.filter { subnets.isEmpty && $0.key == Key.zone && $0.operation == "In" }
        let isAzure = NodePoolMachines.clouds[claims.nodeClass.group] == .azure
        return (known.sorted() + Set(named.flatMap(\.values)).subtracting(known).sorted()).filter { zone in
            let facts = [
                Key.zone: zone, Key.zoneID: ids[zone], Key.region: CloudRegion.name(ofZone: zone, isAzure: isAzure),
            ]
            return self.requirements.allSatisfy { requirement in
                facts[requirement.key].map { $0 != nil && requirement.admits($0) == true } ?? true
            }
        }.map { ($0, ids[$0]) }
    }

    private static func overlays(forIDsOf zones: [(name: String, id: String?)]) -> [NodeOverlay] {
        zones.compactMap { zone in
            zone.id.map { id in
                var overlay = NodeOverlay()
                (overlay.zones, overlay.labels) = ([zone.name], [Key.zoneID: id])
                return overlay
            }
        }
    }

    private func chooseCapacityTypes(of settings: inout PoolSettings, _ nodeClass: KarpenterNodeClass?) {
        let ofReservations = self.requirements.filter { Key.isOfReservation($0.key) }
        let (types, zones) = (settings.instanceTypes, settings.zones)
        let reservations = (nodeClass?.reservations ?? []).filter { reservation in
            types.contains(reservation.instanceType) && zones.contains(reservation.zone)
                && ofReservations.allSatisfy { $0.admits(Key.value($0.key, of: reservation)) == true }
        }
        // Without the node class the reservations are unknown, so they are tried only if the NodePool names them.
        let isNamed = self.requirements.contains { $0.key == Key.capacityType && $0.operation == "In" }
        settings.capacityTypes = [.spot, .onDemand, .reserved].filter { (type: CapacityType) in
            guard self.requirements.admit(type.rawValue, for: Key.capacityType) else { return false }
            if type == .reserved { return nodeClass == nil ? isNamed : !reservations.isEmpty }
            return ofReservations.allSatisfy { $0.admits(nil) == true }
        }
        if settings.capacityTypes.contains(.reserved) { settings.reservations = reservations }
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

    /// Only a hand-written file can have such a limit, because the API server refuses it.
    private static func isMalformed(limit: JSONValue) -> Bool {
        guard let text = limit.string else { return limit.integer == nil }
        do { _ = try Quantity(parsing: text) } catch { return error.code != .tooLarge }
        return false
    }

    private static func amount(_ value: JSONValue) -> Int64? {
        KarpenterNodeClass.quantity(value)?.units(rounding: .down)
    }

    static func taints(_ value: JSONValue?) -> [Taint] {
        (value.map { Array($0.elements) } ?? []).compactMap { taint in
            guard let key = taint["key"]?.string,
                let effect = taint["effect"]?.string.flatMap(Taint.Effect.init(rawValue:))
            else { return nil }
            return Taint(key: key, value: taint["value"]?.string ?? "", effect: effect)
        }
    }
}
