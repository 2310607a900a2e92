import ControlLoop
import SchedulingModel

/// The pods of one workload that wait for Berth, and the auditor's own count of where they fit.
///
/// The pods of a simulated workload are equal, so it is enough to count them. It shares no code with the planner.
struct WaitingWork {
    /// The first of the waiting pods.
    let pod: PodState
    /// How many pods must start together.
    let neededCount: Int
    /// The nodes of the gang's running members.
    private let peerNodes: [NodeName]
    private let needsOneRack: Bool
    /// Whether the pod's gang already has its minimum. Such a pod evicts nothing.
    let isExtra: Bool

    /// Sorted by their first pods. A gang with too few pods to start is left out.
    static func all(in store: SimulatedStore) -> [WaitingWork] {
        let waiting: [PodState] = store.pods.values.filter {
            $0.state.schedulingPhase == .pending && $0.observed.pinnedNode == nil && !$0.state.isDaemonOrStaticPod
        }.map(\.state)
        return Dictionary(grouping: waiting, by: \.workloadName).values.compactMap { pods -> WaitingWork? in
            guard let pod = pods.min(by: { $0.key < $1.key }) else { return nil }
            let gang: PodGroup? = pod.group.flatMap { store.groups[$0] }
            let peers: [NodeName] = gang.map { store.boundMembers(of: $0.key).compactMap(\.node) } ?? []
            let needed: Int = max(1, (gang?.minMember ?? 1) - peers.count)
            guard pods.count >= needed else { return nil }
            return WaitingWork(
                pod: pod, neededCount: needed, peerNodes: peers, needsOneRack: gang?.topology.isEmpty == false,
                isExtra: peers.count >= gang?.minMember ?? 1)
        }.sorted { $0.pod.key < $1.pod.key }
    }

    /// Whether enough of the pods fit on the allowed nodes, beside the pods that stay.
    func fits(
        in store: SimulatedStore, on isAllowed: (NodeName) -> Bool = { _ in true },
        beside stays: (SimulatedStore.Pod) -> Bool = { _ in true }
    ) -> Bool {
        let residents: [NodeName?: [SimulatedStore.Pod]] = Dictionary(
            grouping: store.pods.values.filter { $0.state.node != nil && stays($0) }, by: \.state.node)
        let sharedNode: NodeName? = self.sharedClaim.flatMap { store.deviceClaims[$0]?.node }
        let rack: [String?]? = self.peerNodes.first.flatMap { store.nodes[$0] }.map { Array($0.topologyPath) }
        var counts: [[String?]: Int] = [:]
        for node in store.nodes.values where isAllowed(node.name) && sharedNode ?? node.name == node.name {
            let path: [String?] = Array(node.topologyPath)
            if self.needsOneRack, path.contains(nil) || rack ?? path != path { continue }
            let pods: [SimulatedStore.Pod] = residents[node.name] ?? []
            let claims: Set<String> = Set(pods.compactMap(\.observed.deviceClaimName))
            let takenCount: Int = claims.filter { $0 != self.sharedClaim }
                .reduce(0) { $0 + (store.deviceClaims[$1]?.devices.count ?? 0) }
            let domain: [String?] = self.sharedClaim != nil ? [node.name.rawValue] : self.needsOneRack ? path : []
            counts[domain, default: 0] += self.count(on: node, beside: pods.map(\.state), takenCount: takenCount)
        }
        return counts.values.contains { $0 >= self.neededCount }
    }

    /// An offering whose new machines alone would run the pods within the pool's limits. Any work may use on demand.
    ///
    /// Berth buys only for pods with devices, and leaves the pods of kube-scheduler to another autoscaler.
    func offering(in world: ChaosWorld) -> OfferingKey? {
        guard self.pod.usesDevices, self.peerNodes.isEmpty || !self.needsOneRack && self.sharedClaim == nil,
            self.sharedClaim.flatMap({ world.store.deviceClaims[$0]?.node }) == nil
        else { return nil }
        for pool in world.realPools {
            if pool.isBesideAutoscaler, world.store.pods[self.pod.key]?.observed.mechanism == .scheduler { continue }
            let living: [SimulatedCloud.Instance] = world.cloud.living.filter { $0.pool == pool.name }
            let onDemand: [NodeOffering] = pool.offerings.filter { $0.key.capacityType != .spot }
            for offering in onDemand.isEmpty ? Array(pool.offerings) : onDemand {
                let each: Int = self.count(on: offering.template, beside: [], takenCount: 0)
                guard each >= (self.sharedClaim == nil ? 1 : self.neededCount) else { continue }
                let new: SimulatedCloud.Instance = SimulatedCloud.Instance(
                    id: MachineID("new"), token: "", pool: pool.name, offering: offering.key, bornMillis: 0)
                let machines = living + repeatElement(new, count: (self.neededCount + each - 1) / each)
                if pool.excess(of: machines) == nil { return offering.key }
            }
        }
        return nil
    }

    private var sharedClaim: String? { self.pod.constraints.deviceClaims.first?.sharedName }

    /// How many of the needed pods the node takes.
    private func count(on node: NodeState, beside residents: [PodState], takenCount: Int) -> Int {
        guard self.pod.constraints.selects(node), !node.taints.contains(where: \.isHard), node.closingReport == nil
        else { return 0 }
        var (pods, count): ([PodState], Int) = (residents, 0)
        while count < self.neededCount, node.takes(self.pod, beside: pods) {
            let wanted: Int = takenCount + self.pod.claimedCount * (self.sharedClaim == nil ? count + 1 : 1)
            if self.pod.claimedCount > 0, wanted > node.claimableDevices?.devices.count(where: \.isAccelerator) ?? 0 {
                break
            }
            // Members of a gang need different cards. The device plugin promises that only while it has idle ones.
            if self.pod.group != nil, self.pod.requests[.sharedGPU] > 0,
                pods.count(where: { $0.requests[.sharedGPU] > 0 }) >= node.devicePools.first?.deviceCount ?? 0
            {
                break
            }
            pods.append(self.pod)
            count += 1
        }
        return count
    }
}

extension PodState {
    /// The name of the simulated workload that has created the pod.
    var workloadName: String { self.labels["app"] ?? self.key.name }
}

extension SimulatedStore {
    /// The members that have a node and are not terminating, in no order.
    func boundMembers(of gang: PodGroupKey) -> [PodState] {
        self.pods.values.map(\.state).filter { $0.group == gang && $0.node != nil && !$0.isTerminating }
    }

    /// The gangs that hold nodes with fewer members than their minimum, sorted.
    var brokenGangs: [PodGroup] {
        self.groups.values.filter { (1..<max(1, $0.minMember)).contains(self.boundMembers(of: $0.key).count) }
            .sorted { $0.key < $1.key }
    }
}
