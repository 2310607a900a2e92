import SchedulingModel

/// Pending pods that more nodes could help: gangs, and single pods.
struct CapacityDemand {
    struct Gang {
        var key: PodGroupKey
        /// Pending members, as positions in the snapshot.
        var pods: [Int]
        /// The topology axes (such as rack or NVLink domain) on which all members must share one domain.
        var requiredAxes: [TopologyAxis]
        /// Further axes that a subgroup requires of all pending members with devices, but not of a launcher.
        var workerAxes: [TopologyAxis] = []
        /// The zones in which members already run. The pending members should go to the same zones.
        var zones: Set<String> = []
        /// Those of the members with devices.
        var workerZones: Set<String> = []
        /// Whether the gang can run with fewer members than it has.
        var isElastic = false
        var terms = DeadlineTerms.cheapest
        var priority: Int32 = 0

        var allAxes: [TopologyAxis] { self.requiredAxes + self.workerAxes }
    }

    /// Members of a gang that already have nodes.
    private struct PlacedMembers {
        var count = 0
        var zones: Set<String> = []
        var workerZones: Set<String> = []
    }

    /// Highest priority first, then by key.
    private(set) var gangs: [Gang] = []
    /// The pending pods without a gang, as ascending positions in the snapshot.
    private(set) var singles: [Int] = []
    private(set) var notForLackOfNodes: Set<PodKey> = []
    /// Whether each pod is pending, by its position in the snapshot.
    private(set) var isPending: [Bool]

    /// - Parameter terms: Returns the deadline terms for pods that share a purchase, given their positions in the
    ///   snapshot.
    init(
        snapshot: ClusterSnapshot, pending: [PendingPod], pools: [NodePool],
        terms: ([Int]) -> DeadlineTerms = { _ in .cheapest }
    ) {
        self.isPending = Array(repeating: false, count: snapshot.pods.count)
        let rollouts = RolloutPurchases(pending, in: snapshot, pools: pools)
        func lacksNodes(_ pod: PendingPod) -> Bool {
            // A new node would refuse the pod too, if the pod itself is the cause.
            if pod.reason == .kubeletRefused,
                snapshot.podIndex(of: pod.pod).flatMap({ snapshot.pods[$0].constraints.refusedController }) != nil
            {
                return false
            }
            return pod.reason.isForLackOfNodes && rollouts.allowsNode(for: pod)
        }
        var byGang: [PodGroupKey: [PendingPod]] = [:]
        for pod in pending {
            if let index = snapshot.podIndex(of: pod.pod) { self.isPending[index] = true }
            if let group = pod.group {
                byGang[group, default: []].append(pod)
            } else if lacksNodes(pod), let index = snapshot.podIndex(of: pod.pod) {
                self.singles.append(index)
            } else {
                self.notForLackOfNodes.insert(pod.pod)
            }
        }
        let placed = Self.placedMembers(of: Set(byGang.keys), in: snapshot)
        for (key, members) in byGang {
            let known = placed[key] ?? PlacedMembers()
            let valid: [PendingPod] = members.filter { $0.reason != .invalidRequest }
            let pods = valid.compactMap { snapshot.podIndex(of: $0.pod) }.sorted()
            let isLeaf = pods.allSatisfy { snapshot.pods[$0].group == key }
            // An invalid member blocks the whole gang, unless that has no subgroups and the others reach its minimum.
            let mayStart: Bool =
                valid.count == members.count
                || !pods.isEmpty && isLeaf && snapshot.group(key)?.minMember ?? .max <= pods.count + known.count
            guard mayStart, valid.allSatisfy(lacksNodes) else {
                self.notForLackOfNodes.formUnion(members.map(\.pod))
                continue
            }
            self.notForLackOfNodes.formUnion(members.filter { $0.reason == .invalidRequest }.map(\.pod))
            var gang = Gang(
                key: key, pods: pods, requiredAxes: snapshot.group(key)?.requiredAxes ?? [], zones: known.zones,
                terms: terms(pods))
            gang.workerAxes = Self.workerAxes(of: pods, below: key, in: snapshot)
            gang.workerZones = known.workerZones
            gang.isElastic = isLeaf && snapshot.group(key).map { $0.minMember < pods.count + known.count } ?? false
            gang.priority = pods.map { snapshot.pods[$0].priority }.max() ?? 0
            self.gangs.append(gang)
        }
        self.gangs.sort { ($1.priority, $0.key) < ($0.priority, $1.key) }
        self.singles.sort()
    }

    private static func placedMembers(
        of gangs: Set<PodGroupKey>, in snapshot: ClusterSnapshot
    ) -> [PodGroupKey: PlacedMembers] {
        guard !gangs.isEmpty else { return [:] }
        let hierarchy = GroupHierarchy(snapshot.groups)
        var placed: [PodGroupKey: PlacedMembers] = [:]
        for pod in snapshot.pods {
            guard let top = hierarchy.gang(of: pod), gangs.contains(top),
                let node = pod.node.flatMap(snapshot.nodeIndex)
            else { continue }
            placed[top, default: PlacedMembers()].count += 1
            guard let zone = snapshot.nodes[node].zone else { continue }
            placed[top]?.zones.insert(zone)
            if pod.usesDevices { placed[top]?.workerZones.insert(zone) }
        }
        return placed
    }

    private static func workerAxes(
        of pods: [Int], below gang: PodGroupKey, in snapshot: ClusterSnapshot
    ) -> [TopologyAxis] {
        let leaves: Set<PodGroupKey> = Set(pods.map { snapshot.pods[$0] }.filter(\.usesDevices).compactMap(\.group))
        let paths: [[PodGroupKey]] = leaves.map { leaf in
            Array(
                sequence(first: leaf) { snapshot.group($0)?.parent }.prefix(snapshot.groups.count).prefix { $0 != gang }
            )
        }
        let shared: [PodGroupKey] = paths.first?.filter { group in paths.allSatisfy { $0.contains(group) } } ?? []
        return shared.flatMap { snapshot.group($0)?.requiredAxes ?? [] }
    }
}
