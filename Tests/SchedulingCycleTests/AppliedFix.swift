import SchedulingModel

/// A cluster after a suggested fix was applied to it.
struct AppliedFix {
    /// The nodes. The devices of running pods are set explicitly, so that removing one pod does not change the devices
    /// of another.
    private(set) var nodes: [NodeState]
    private(set) var pods: [PodState]
    private(set) var groups: [PodGroup]
    private let topology: Topology
    private let hierarchy: GroupHierarchy
    /// Pods that a fix moves, with their new nodes.
    private(set) var moves: [(pod: PodKey, node: NodeName)] = []

    /// - Parameter plan: The plan whose placements are applied first; nil for the cluster as it is.
    init(_ snapshot: ClusterSnapshot, after plan: Plan? = nil) {
        let held = snapshot.heldDevices()
        let placed = Dictionary((plan?.assignments ?? []).map { ($0.pod, $0) }) { first, _ in first }
        self.nodes = snapshot.nodes
        self.groups = snapshot.groups
        self.topology = snapshot.topology
        self.hierarchy = GroupHierarchy(snapshot.groups)
        self.pods = snapshot.pods.indices.map { index in
            var pod = snapshot.pods[index]
            if let assignment = placed[pod.key] {
                pod.schedulingPhase = .bound(assignment.node)
                pod.knownDevices = assignment.devices
                pod.claimedDevices = assignment.claimedDevices
            } else if pod.node != nil {
                pod.knownDevices = held[index] ?? []
            }
            return pod
        }
    }

    var snapshot: ClusterSnapshot {
        ClusterSnapshot(nodes: self.nodes, pods: self.pods, groups: self.groups, topology: self.topology)
    }

    /// The cluster with only this pod, or only the members of its gang, waiting.
    init(_ snapshot: ClusterSnapshot, for pending: PendingPod, after plan: Plan? = nil) {
        self.init(snapshot, after: plan)
        self.pods = self.pods.filter { $0.node != nil || self.isSameWork($0, as: pending) }
    }

    /// Whether `pod` is the waiting pod or a member of the same gang.
    func isSameWork(_ pod: PodState, as pending: PendingPod) -> Bool {
        guard let gang = pending.group else { return pod.key == pending.pod }
        return self.hierarchy.gang(of: pod) == gang
    }

    /// - Parameter isAffected: Selects the waiting pods to change.
    ///
    /// - Returns: False if the fix does not consist of a change that can be applied alone.
    mutating func apply(_ fix: Fix, to isAffected: (PodState) -> Bool) -> Bool {
        let gangs = Set(self.pods.filter(isAffected).compactMap(self.hierarchy.gang(of:)))
        let hierarchy = self.hierarchy
        func isAffectedGroup(_ key: PodGroupKey) -> Bool { gangs.contains(hierarchy.gang(of: key)) }
        switch fix {
        case .waitForTermination(let leaving, _), .preempt(let leaving, _), .freePods(let leaving, _):
            self.pods.removeAll { leaving.contains($0.key) }
        case .movePods(let pods, let targets):
            self.moves = zip(pods, targets).map { ($0, $1) }
        case .addNodes(let count, let pattern):
            guard let like = self.nodes.first(where: { $0.name == pattern }) else { return false }
            for number in 0..<count {
                var node = like
                node.name = NodeName("fixed-\(number)")
                if node.labels["kubernetes.io/hostname"] != nil {
                    node.labels["kubernetes.io/hostname"] = node.name.rawValue
                }
                self.nodes.append(node)
            }
        case .widenTopology(let axis):
            for index in self.groups.indices where isAffectedGroup(self.groups[index].key) {
                self.groups[index].topology.removeAll(where: \.isRequired)
                if let axis, self.groups[index].parent == nil {
                    self.groups[index].topology.insert(TopologyConstraint(axis: axis, isRequired: true), at: 0)
                }
            }
        case .lowerMinMember(let minimum):
            for index in self.groups.indices where isAffectedGroup(self.groups[index].key) {
                self.groups[index].minMember = minimum
            }
        case .waitForRollout, .changeRollout: return false
        case .correctObject, .createAgain, .raiseBackoffLimit: return false
        case .relaxConstraint(.nodeUnschedulable, _): self.openNodes { $0 == .unschedulable }
        case .relaxConstraint(.nodeNotReady, _): self.openNodes { $0.key == Taint.notReady.key }
        case .relaxConstraint(.nodeUnhealthy, _):
            for index in self.nodes.indices { self.nodes[index].healthFacts.reports = [] }
        case .addTolerations, .lowerRequest, .lowerDeviceCount, .lowerDeviceMemory, .shareDevices, .relaxConstraint,
            .honorNodeTaints:
            for index in self.pods.indices where self.pods[index].node == nil && isAffected(self.pods[index]) {
                self.pods[index].change(as: fix)
            }
        }
        return true
    }

    private mutating func openNodes(of isObstacle: (Taint) -> Bool) {
        for index in self.nodes.indices { self.nodes[index].taints.removeAll(where: isObstacle) }
    }

    mutating func remove(_ keys: [PodKey]) { self.pods.removeAll { keys.contains($0.key) } }

    /// Removes pods from their nodes.
    mutating func release(_ keys: [PodKey]) {
        for index in self.pods.indices where keys.contains(self.pods[index].key) {
            self.pods[index].schedulingPhase = .pending
            self.pods[index].knownDevices = []
            self.pods[index].group = nil
        }
    }
}

extension PodState {
    /// Makes the change that the fix asks the pod's owner to make.
    fileprivate mutating func change(as fix: Fix) {
        switch fix {
        case .addTolerations(let taints, _):
            self.constraints.tolerations += taints.map {
                Toleration(key: $0.key, match: .equal($0.value), effect: $0.effect)
            }
        case .lowerRequest(let resource, let amount):
            self.requests[resource] = min(self.requests[resource], amount)
            for index in self.deviceRequests.indices where self.deviceRequests[index].resource == resource {
                self.deviceRequests[index].count = min(self.deviceRequests[index].count, Int(amount))
            }
        case .lowerDeviceCount(let name, let request, let count):
            guard let position = self.constraints.deviceClaims.firstIndex(where: { $0.name == name }) else { return }
            var claim = self.constraints.deviceClaims[position]
            let names = request.split(separator: "/")
            for index in claim.requests.indices where claim.requests[index].name == names[0] {
                let alternative = claim.requests[index].alternatives.firstIndex { $0.name == names[names.count - 1] }
                claim.requests[index].alternatives[names.count > 1 ? alternative ?? 0 : 0].count = count
            }
            self.constraints.deviceClaims[position] = claim
        case .lowerDeviceMemory(let resource, let amount):
            for index in self.deviceRequests.indices where self.deviceRequests[index].resource == resource {
                self.deviceRequests[index].memoryMiBPerDevice = amount
            }
        case .shareDevices:
            for index in self.deviceRequests.indices where self.deviceRequests[index].kind == .whole {
                self.deviceRequests[index].kind = .slot
            }
        case .honorNodeTaints:
            for index in self.constraints.topologySpread.indices {
                self.constraints.topologySpread[index].honorsNodeTaints = true
            }
        case .relaxConstraint(let reason, _): self.drop(reason)
        default: break
        }
    }

    private mutating func drop(_ reason: ReasonCode) {
        switch reason {
        case .nodeAffinityMismatch:
            self.constraints.nodeSelector = [:]
            self.constraints.requiredNodeAffinity = nil
        case .hostPortConflict: self.constraints.hostPorts = []
        case .volumeNodeAffinityMismatch: self.constraints.volumes = .none
        case .topologySpreadViolated: self.constraints.topologySpread = []
        case .podAffinityUnsatisfied: self.constraints.requiredPodAffinity = []
        case .podAntiAffinityViolated: self.constraints.requiredPodAntiAffinity = []
        default: break
        }
    }
}
