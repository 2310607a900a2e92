/// Marks a pod that does not exist, and keeps capacity for one that is expected.
///
/// A stand-in has one of two forms:
/// - *Bound*: the capacity is promised, and counts as in use.
/// - *Nominated*: each plan reserves the capacity at the stand-in's priority. Its workload uses it first, and pods that
///   the workload may preempt can borrow it. The plan never assigns the stand-in, and does not report it as pending.
package struct StandIn: Hashable, Sendable {
    package enum Workload: Hashable, Sendable, CustomStringConvertible {
        /// A top-level group.
        case gang(PodGroupKey)
        /// The pods of one controller that belong to no gang.
        case controller(ControllerKey)

        package var gang: PodGroupKey? { if case .gang(let gang) = self { gang } else { nil } }

        /// The pod's gang, or else its controller.
        package init(of pod: PodState, in gang: PodGroupKey?) {
            self = gang.map(Self.gang) ?? .controller(pod.controller)
        }

        package var namespace: String {
            switch self {
            case .gang(let gang): gang.namespace
            case .controller(let controller): controller.namespace
            }
        }

        package var name: String {
            switch self {
            case .gang(let gang): gang.name
            case .controller(let controller): controller.name
            }
        }

        package var description: String { "\(self.namespace)/\(self.name)" }
    }

    package let workload: Workload
    package let cause: Reservation.Cause

    /// For the pod's gang, or else its controller.
    package init(for pod: PodState, in gang: PodGroupKey?, because cause: Reservation.Cause) {
        self.init(for: Workload(of: pod, in: gang), because: cause)
    }

    package init(for workload: Workload, because cause: Reservation.Cause) {
        self.workload = workload
        self.cause = cause
    }
}

extension PodState {
    /// Nil for a pod that exists, or that waits for a node like one.
    package var standIn: StandIn? {
        get { self.storage.fields.boxedStandIn?.fields }
        set { self.ownStorage().fields.boxedStandIn = newValue.map(SharedStorage.init) }
    }

    /// The node that a purchase has planned for this waiting pod. There it goes before the others of its priority.
    ///
    /// Unlike a nomination, it gives no right to the nodes that others have reserved, and is not written to the pod.
    package var boughtNode: NodeName? {
        get { self.storage.fields.boxedBoughtNode?.fields }
        set { self.ownStorage().fields.boxedBoughtNode = newValue.map(SharedStorage.init) }
    }

    /// A nominated stand-in with this pod's requests, priority and owner.
    ///
    /// It has no other labels and no rules about other pods, so it attracts and repels none.
    ///
    /// - Parameter number: Distinguishes the stand-ins of one workload and cause.
    package func standingIn(_ standIn: StandIn, number: Int, on node: NodeName, _ policy: QueuePolicy) -> PodState {
        var example = self
        example.dropPin()
        var pod = PodDemand(example).podAlone
        // No Kubernetes name has a parenthesis, so the name is unique.
        let name = standIn.workload.name
        pod.key = PodKey(namespace: self.key.namespace, name: "\(name)(\(standIn.cause.rawValue) \(number))")
        (pod.standIn, pod.schedulingPhase, pod.nominatedNode) = (standIn, .delayed, node)
        (pod.priority, pod.mayPreempt, pod.runTime.isService) = (self.priority, self.mayPreempt, true)
        pod.cardThousandths = self.cardThousandths
        if let label = policy.ownerLabel { pod.labels[label] = self.labels[label] }
        return pod
    }
}

extension ClusterSnapshot {
    /// The capacity that bound stand-ins keep, in the order of their keys.
    ///
    /// - Complexity: O(pods).
    package var promisedCapacity: [Reservation] {
        let standIns = self.pods.filter { $0.standIn != nil && $0.node != nil }
        return Dictionary(grouping: standIns, by: \.standIn).values.sorted { $0[0].key < $1[0].key }.compactMap {
            pods in
            guard let standIn = pods[0].standIn else { return nil }
            let places = pods.compactMap { pod in pod.node.map { Assignment(pod: pod.key, node: $0) } }
            var reservation = Reservation(
                group: standIn.workload.gang, cause: standIn.cause, places: places, awaitedPods: [])
            reservation.standIn = standIn
            return reservation
        }
    }
}

extension [PodState] {
    /// Makes the stand-ins of these reservations count as running, for a trial that does not reserve capacity itself.
    ///
    /// - Parameter snapshot: Has these pods, in the same order.
    package mutating func bindStandIns(of reservations: [Reservation], in snapshot: ClusterSnapshot) {
        for place in reservations.filter({ $0.standIn != nil }).flatMap(\.places) {
            if let pod = snapshot.podIndex(of: place.pod) { self[pod].bindStandIn(at: place) }
        }
    }
}

extension PodState {
    /// Makes a stand-in count as a running pod that nothing may stop.
    package mutating func bindStandIn(at place: Assignment) {
        self.schedulingPhase = .bound(place.node)
        self.holdDevices(of: place)
        (self.isProtected, self.refusesDisruption) = (true, true)
    }
}
