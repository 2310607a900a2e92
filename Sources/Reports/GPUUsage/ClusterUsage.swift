public import SchedulingModel

/// The measured GPU utilization of a cluster, by pool, namespace and workload.
public struct ClusterUsage: Hashable, Sendable {
    public struct Row: Hashable, Sendable {
        public var name: String
        /// The hours for which GPUs were held, added up for all GPUs. For a pool: the hours for which its GPUs existed.
        public var hours = 0.0
        public var usedHours = 0.0
        /// The GPU memory in use, multiplied by hours.
        public var memoryMiBHours = 0.0
        public var memoryMiBHoursHeld = 0.0
        /// Nil if the price of a node is unknown.
        public var dollars: Double? = 0
        /// The cost of the hours that have a price.
        public var dollarsAtLeast = 0.0

        public var use: Double { self.hours > 0 ? self.usedHours / self.hours : 0 }
        public var memoryUse: Double? {
            self.memoryMiBHoursHeld > 0 ? self.memoryMiBHours / self.memoryMiBHoursHeld : nil
        }
        /// Nil without a price, and if the GPUs were never used.
        public var dollarsPerUsedHour: Double? {
            self.usedHours > 0 ? self.dollars.map { $0 / self.usedHours } : nil
        }

        mutating func add(_ device: DeviceUsage, dollarsPerHour: Double?) {
            self.hours += device.hours
            self.usedHours += device.usedHours
            if let memory = device.memoryMiB {
                self.memoryMiBHours += device.memoryUsedMiB * device.hours
                self.memoryMiBHoursHeld += memory * device.hours
            }
            self.dollarsAtLeast += (dollarsPerHour ?? 0) * device.hours
            self.dollars = self.dollars.flatMap { sum in dollarsPerHour.map { sum + $0 * device.hours } }
        }
    }

    /// A workload that holds GPUs, and has hardly used them in the period or in the last hour.
    public struct Idler: Hashable, Sendable {
        public var row: Row
        /// The average number of GPUs that it holds.
        public var gpuCount: Double
        public var dollarsPerDay: Double?
        /// It has not used any of its GPUs for at least this long. Nil if that is less than an hour, or unknown.
        package var idleHours: Double?
    }

    package struct Service: Hashable, Sendable {
        package var row: Row
        /// Nil if it has no replica now.
        package var state: ServiceState?
        /// The names of its `workloads`.
        package var workloads: Set<String> = []
    }

    public var hours: Double
    public var total: Row
    /// Sorted by name, as are `workloads` and `pools`.
    public var namespaces: [Row]
    /// Gangs, and pods without a gang.
    public var workloads: [Row]
    public var pools: [Row]
    /// Sorted by name. Their gangs and pods are also among `workloads`.
    package var services: [Service] = []
    /// Most expensive first.
    public var idlers: [Idler]
    /// The names of the clusters whose GPUs are in the same Prometheus, and are left out.
    package var otherClusters: [String]
    /// The number of nodes that report GPUs now, and are not in the cluster. Their hours are included.
    package var foreignNodeCount: Int
    /// The GPU-hours on nodes that are gone. They have no price, because their capacity type is unknown.
    package var goneHours: Double
    /// Whether pods hold GPUs, and no series names a pod.
    package var lacksPodLabels: Bool

    /// A workload that uses its GPUs for less than this share of the time counts as idle.
    public static let idleShare = 0.05
    /// The average of the period counts only if the workload held GPUs for at least this share of it.
    private static let leastHeldShare = 0.5

    /// The cards of the machine that last had this host name. A cloud reuses names, also for another capacity type.
    private static func presentCards(among devices: [DeviceUsage]) -> Set<String> {
        let current: [DeviceUsage] = devices.filter { $0.recent?.isCurrent == true && !$0.node.isEmpty }
        return Set((current.isEmpty ? devices : current).map(\.card))
    }

    /// - Parameters:
    ///   - poolName: The pool of a node; nil if it is in none.
    ///   - dollarsPerHour: The price of a node; nil if unknown.
    public init(
        _ devices: [DeviceUsage], in snapshot: ClusterSnapshot, hours: Double, poolName: (NodeState) -> String?,
        dollarsPerHour: (NodeState) -> Double?
    ) {
        let scope = UsageScope(devices, in: snapshot)
        let devices = scope.devices
        let hierarchy = GroupHierarchy(snapshot.groups)
        let cardsByNode: [String: Set<String>] = Dictionary(grouping: devices, by: \.node).mapValues(Self.presentCards)
        var (namespaces, workloads, pools): ([String: Row], [String: Row], [String: Row]) = ([:], [:], [:])
        var running: [String: [DeviceUsage]] = [:]
        let states: [ServiceKey: ServiceState] = ServiceState.all(in: snapshot)
        var services: [ServiceKey: Service] = [:]
        for (key, state) in states { services[key] = Service(row: Row(name: key.title), state: state) }
        self.total = Row(name: "")
        let pods = devices.map { $0.pod.flatMap(snapshot.podIndex(of:)).map { snapshot.pods[$0] } }
        // Some exporters report their own pod's name as the host. A pod on one of its GPUs shows the node.
        let nodeByHost = zip(devices, pods).reduce(into: [String: NodeName]()) { nodes, pair in
            if let node = pair.1?.node, !pair.0.node.isEmpty, pair.0.recent?.isCurrent == true {
                nodes[pair.0.node] = node
            }
        }
        let knowsEnds: Bool = devices.contains { $0.recent != nil }
        let located = zip(devices, pods).map { device, pod in
            // An earlier pod with the same name may have run on another node.
            let isSamePod: Bool = !knowsEnds || device.recent?.isCurrent == true
            let names = [isSamePod ? pod?.node : nil, NodeName(device.node), nodeByHost[device.node]]
            let node = names.compactMap { $0.flatMap(snapshot.nodeIndex(of:)) }.first
            let cards: Set<String> = cardsByNode[device.node] ?? []
            let state = cards.contains(device.card) ? node.map { snapshot.nodes[$0] } : nil
            let price = state.flatMap(dollarsPerHour).map { $0 / Double(cards.count) }
            return (device: device, pod: pod, state: state, price: price)
        }
        for (device, pod, state, price) in located {
            self.total.add(device, dollarsPerHour: price)
            let pool = state.flatMap(poolName) ?? "-"
            pools[pool, default: Row(name: pool)].add(device, dollarsPerHour: price)
            // Skip pods that request no devices. Unless Prometheus renames the labels, an unused GPU has the labels of
            // the dcgm-exporter pod.
            guard let key = device.pod, pod.map({ $0.deviceCount > 0 }) ?? true else { continue }
            namespaces[key.namespace, default: Row(name: key.namespace)].add(device, dollarsPerHour: price)
            let name = pod.flatMap(hierarchy.gang(of:))?.description ?? "\(key)"
            workloads[name, default: Row(name: name)].add(device, dollarsPerHour: price)
            if let service = pod == nil ? ServiceKey(ofGone: key, among: states) : pod?.replica?.service {
                services[service, default: Service(row: Row(name: service.title))].row.add(
                    device, dollarsPerHour: price)
                services[service]?.workloads.insert(name)
            }
            if let pod, pod.node != nil, !pod.isTerminating {
                running[name, default: []].append(device)
            }
        }
        self.hours = hours
        self.goneHours = located.reduce(0) { $0 + ($1.state == nil ? $1.device.hours : 0) }
        self.otherClusters = scope.otherClusters
        self.foreignNodeCount =
            Set(located.filter { $0.state == nil && $0.device.recent?.isCurrent == true }.map(\.device.node)).count
        self.lacksPodLabels = workloads.isEmpty && snapshot.pods.contains { $0.node != nil && $0.deviceCount > 0 }
        self.namespaces = namespaces.values.sorted { $0.name < $1.name }
        self.workloads = workloads.values.sorted { $0.name < $1.name }
        self.pools = pools.values.sorted { $0.name < $1.name }
        self.services = services.values.sorted { $0.row.name < $1.row.name }
        self.idlers = self.workloads.compactMap { row in
            guard let holding = running[row.name].map(Holding.init) else { return nil }
            let (count, idleHours) = (holding.gpuCount, holding.idleHours.flatMap { $0 >= 1 ? $0 : nil })
            let isRarelyUsed = row.use < Self.idleShare && row.hours >= Self.leastHeldShare * count * max(hours, 1)
            guard isRarelyUsed || idleHours != nil else { return nil }
            return Idler(
                row: row, gpuCount: count, dollarsPerDay: row.dollars.map { $0 / row.hours * count * 24 },
                idleHours: idleHours)
        }
        .sorted { ($1.dollarsPerDay ?? 0, $0.row.name) < ($0.dollarsPerDay ?? 0, $1.row.name) }
    }
}
