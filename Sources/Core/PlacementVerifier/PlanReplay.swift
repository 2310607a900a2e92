package import SchedulingModel

/// The cluster with its existing pods, to which assignments are added one by one.
///
/// Copies of a replay are independent. To use a replay:
///
/// 1. Create it from a snapshot.
/// 2. Call `assume` for each assignment, in the plan's order. It returns the rules that the assignment breaks.
/// 3. Call `lateAffinityViolations` and `groupViolations` for each group that got an assignment.
package struct PlanReplay {
    package let snapshot: ClusterSnapshot
    let forest: GroupForest
    /// The node of each pod, whether it was bound before or assigned here.
    package private(set) var nodeOfPod: [Int?]
    /// For each pod whether it got its node in this replay.
    package private(set) var isAssumed: [Bool]
    /// The pods on each node, existing ones first.
    package private(set) var podsOnNode: [[Int]]
    /// The total requests of the pods on each node, including `pods`. Only for nodes that get assignments.
    private(set) var heldAmounts: [ResourceAmounts]
    /// The load on each device, indexed by node, pool and device. Only for nodes that get assignments.
    package internal(set) var deviceLoads: [[[DeviceLoad]]]
    var claimBook = ClaimBook()
    /// The placed pods, in the order in which they got their nodes.
    private(set) var placedPods: [Int] = []
    /// Placed pods with required anti-affinity, by the topology key of a term, then by their nodes' value for that key.
    private(set) var repellers: [String: [String: [Int]]] = [:]
    /// The nodes with each value of a label. Only for the topology keys of assigned pods' affinity and anti-affinity.
    private(set) var nodesByLabel: [String: [String: [Int]]] = [:]
    var spreadCounts: [SpreadCount.Key: SpreadCount] = [:]
    var emptySpreadCounts: [SpreadCount.Nodes: SpreadCount] = [:]
    /// Members of groups whose required affinity was not satisfied when they were assigned.
    package private(set) var unmetAffinity: [Int] = []

    package init(snapshot: ClusterSnapshot) {
        self.init(snapshot: snapshot, GroupForest(snapshot), assumingOn: nil)
    }

    /// - Parameter nodes: The nodes that will get assignments; nil for all. Requests on other nodes are not counted.
    init(snapshot: ClusterSnapshot, _ forest: GroupForest, assumingOn nodes: Set<NodeName>?) {
        self.snapshot = snapshot
        self.forest = forest
        self.nodeOfPod = Array(repeating: nil, count: snapshot.pods.count)
        self.isAssumed = Array(repeating: false, count: snapshot.pods.count)
        self.podsOnNode = Array(repeating: [], count: snapshot.nodes.count)
        self.heldAmounts = Array(repeating: ResourceAmounts(), count: snapshot.nodes.count)
        // Nodes and pods are accessed by index, because copying them would take most of the time.
        let isCounted = snapshot.nodes.indices.map { nodes?.contains(snapshot.nodes[$0].name) ?? true }
        self.deviceLoads = snapshot.nodes.indices.map { node in
            guard isCounted[node] else { return [] }
            return snapshot.nodes[node].devicePools.map {
                Array(repeating: DeviceLoad(), count: max(0, $0.deviceCount))
            }
        }
        var positions = [NodeName: Int](minimumCapacity: snapshot.nodes.count)
        for node in snapshot.nodes.indices { positions[snapshot.nodes[node].name] = node }
        let held = HeldDevices(snapshot, on: nodes).byPod
        for pod in snapshot.pods.indices {
            guard let name = snapshot.pods[pod].node, let node = positions[name] else { continue }
            self.settle(pod, on: node)
            guard isCounted[node] else { continue }
            self.count(pod, on: node)
            for device in held[pod] ?? [] { self.book(device, for: pod, on: node) }
        }
        if snapshot.nodes.indices.contains(where: { snapshot.nodes[$0].claimableDevices != nil }) {
            self.takeClaimFacts()
        }
    }

    /// Adds the assignment, valid or not, and returns the rules that it breaks.
    ///
    /// - Returns: Violations of rules about the pod, its node, its devices and the pods already placed. Unsatisfied
    ///   required affinity of a group member is left out; `lateAffinityViolations` checks it.
    package mutating func assume(_ assignment: Assignment) -> [Violation] {
        let (key, name) = (assignment.pod, assignment.node)
        guard let pod = self.snapshot.podIndex(of: key) else { return [Violation(.unknownPod, pod: key, node: name)] }
        guard let node = self.snapshot.nodeIndex(of: name) else {
            return [Violation(.unknownNode, pod: key, node: name)]
        }
        guard self.snapshot.pods[pod].schedulingPhase == .pending else {
            return [Violation(.notDemand, pod: key, node: name)]
        }
        guard self.nodeOfPod[pod] == nil else { return [Violation(.assignedTwice, pod: key, node: name)] }

        self.indexDomains(of: pod)
        var kinds = self.nodeViolations(of: pod, on: node)
        kinds += self.amountViolations(of: pod, on: node)
        kinds += self.numaViolations(of: pod, on: node)
        kinds += self.antiAffinityViolations(of: pod, on: node)
        kinds += self.spreadViolations(of: pod, on: node)
        let group: PodGroupKey? = self.unmetAffinity.isEmpty ? nil : self.snapshot.pods[pod].group
        let waiting = group.map { self.waitingMembers(under: self.forest.root(of: $0)) } ?? []
        let unmet = self.affinityViolations(of: pod, on: node, without: Set(waiting))
        if self.snapshot.pods[pod].group == nil {
            kinds += unmet
        } else if !unmet.isEmpty {
            self.unmetAffinity.append(pod)
        }
        kinds += self.takeDevices(assignment.devices, for: pod, on: node)
        kinds += self.takeClaimedDevices(assignment.claimedDevices, for: pod, on: node)
        self.settle(pod, on: node)
        self.count(pod, on: node)
        self.isAssumed[pod] = true
        return kinds.map { Violation($0, pod: key, node: name, group: self.snapshot.pods[pod].group) }
    }

    /// Violations for the group members whose required pod affinity cannot be satisfied in any order of placement. Two
    /// members cannot satisfy each other's affinity if each needs the other to be placed first.
    package func lateAffinityViolations(under root: PodGroupKey) -> [Violation] {
        var waiting = self.waitingMembers(under: root)
        var hasLetIn = true
        while hasLetIn {
            let absent = Set(waiting)
            waiting.removeAll { pod in
                self.nodeOfPod[pod].map { self.affinityViolations(of: pod, on: $0, without: absent).isEmpty } ?? true
            }
            hasLetIn = waiting.count < absent.count
        }
        return waiting.flatMap { pod -> [Violation] in
            guard let node = self.nodeOfPod[pod] else { return [] }
            let state = self.snapshot.pods[pod]
            return self.affinityViolations(of: pod, on: node, without: Set(waiting)).map {
                Violation($0, pod: state.key, node: self.snapshot.nodes[node].name, group: state.group)
            }
        }
    }

    /// Members of the top-level group whose required affinity was not satisfied when they were assigned.
    private func waitingMembers(under root: PodGroupKey) -> [Int] {
        self.unmetAffinity.filter { self.snapshot.pods[$0].group.map(self.forest.root(of:)) == root }
    }

    private mutating func settle(_ pod: Int, on node: Int) {
        self.nodeOfPod[pod] = node
        self.podsOnNode[node].append(pod)
        self.placedPods.append(pod)
        guard self.snapshot.pods[pod].keepsOthersAway else { return }
        for key in Set(self.constraints(of: pod).value.requiredPodAntiAffinity.map(\.topologyKey)) {
            guard let value = self.snapshot.nodes[node].labels[key] else { continue }
            self.repellers[key, default: [:]][value, default: []].append(pod)
        }
    }

    private mutating func indexDomains(of pod: Int) {
        guard self.snapshot.pods[pod].looksAtOtherPods else { return }
        let constraints = self.constraints(of: pod).value
        for key in (constraints.requiredPodAffinity + constraints.requiredPodAntiAffinity).map(\.topologyKey)
        where self.nodesByLabel[key] == nil {
            var nodes: [String: [Int]] = [:]
            for node in self.snapshot.nodes.indices {
                if let value = self.snapshot.nodes[node].labels[key] { nodes[value, default: []].append(node) }
            }
            self.nodesByLabel[key] = nodes
        }
    }

    private mutating func count(_ pod: Int, on node: Int) {
        self.heldAmounts[node].add(self.snapshot.pods[pod].requests)
        self.heldAmounts[node][.pods] += 1
    }
}
