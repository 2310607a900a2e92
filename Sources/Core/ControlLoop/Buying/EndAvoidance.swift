import CapacityPlanner
import SchedulingModel

/// The waiting pods that should outlast some nodes: unsaved work, and a service's only replica.
struct EndAvoidance: Sendable {
    struct Wish: Hashable {
        /// See `SchedulingConstraints.leastEndSeconds`. Nil if no pool has a machine that lasts longer.
        var leastEndSeconds: Int64?
    }

    private(set) var wishes: [PodKey: Wish] = [:]

    /// Decides again for these pods. A pod that has lowered its demands only prefers the nodes that last.
    ///
    /// - Returns: The pods for which the answer has changed.
    /// - Complexity: O(nodes) if one of the pods waits, and is unsaved or an only replica.
    mutating func review(_ pods: [ObservedPod], _ waits: PurchaseWaits, _ view: ClusterView) -> [PodKey] {
        lazy var ends: [Int64] = Set(view.nodes.values.map { Self.lastSeconds(of: $0, view) }).filter { $0 < .max }
            .sorted()
        var lives: [PodDemand: Int64] = [:]
        var (changed, larger): ([PodKey], Set<ServiceKey>) = ([], [])
        for observed in pods where observed.state.node == nil {
            var pod: PodState = observed.state
            if let replica = pod.replica, pod.usesDevices, !replica.isSafeToEvict, !larger.contains(replica.service) {
                let isAlone: Bool = Self.isAlone(pod, in: replica.service, view)
                if isAlone { pod.replica?.isOnly = true } else { larger.insert(replica.service) }
            }
            var wish: Wish?
            if pod.isUnsaved && pod.usesDevices || pod.replica?.isOnly == true, !view.configuration.isForeign(observed),
                let wanted = pod.wantedEnd(atSeconds: view.wallSeconds), ends.first ?? .max < wanted
            {
                let life: Int64 = lives[PodDemand(pod)] ?? Self.longestLife(for: pod, view)
                lives[PodDemand(pod)] = life
                // A new machine that ends too must be worth its purchase.
                let limit: Int64 = life >= wanted - view.wallSeconds ? wanted : view.wallSeconds + life / 2
                // A claim of its own name may be allocated on such a node already.
                let mayBeTied: Bool = pod.constraints.deviceClaims.contains { $0.sharedName != nil }
                // The end of some node, so that equal pods stay equal.
                let last: Int64? = life > 0 && !waits.takesSpot(pod.key) && !mayBeTied ? ends.last { $0 < limit } : nil
                wish = Wish(leastEndSeconds: last.map { $0 + 1 })
            }
            if exchange(&self.wishes[pod.key], with: wish) != wish { changed.append(pod.key) }
        }
        return changed
    }

    mutating func forget(_ pod: PodKey) { self.wishes[pod] = nil }

    private static func isAlone(_ pod: PodState, in service: ServiceKey, _ view: ClusterView) -> Bool {
        let gang: PodGroupKey? = view.gangs.gang(of: pod)
        return view.cluster.pods(of: service).allSatisfy {
            $0.state.key == pod.key || $0.state.isTerminating || gang != nil && view.gangs.gang(of: $0.state) == gang
        }
    }

    private static func lastSeconds(of node: NodeState, _ view: ClusterView) -> Int64 {
        let bought: [MachineID: Int64] = view.launches.table.endSecondsByMachine
        let end: Int64? =
            node.endSeconds ?? (bought.isEmpty ? nil : node.machine.flatMap { bought[$0] }) ?? node.expirySeconds
        return min(end ?? .max, node.drainSeconds ?? .max)
    }

    /// In seconds, of a new machine that runs the pod. 0 if there is none.
    private static func longestLife(for pod: PodState, _ view: ClusterView) -> Int64 {
        view.templates.pools.labeled(for: [[pod]]).flatMap { pool in
            pool.offerings.filter { $0.runs(pod) }.map {
                min(pool.nodeLifeSeconds ?? .max, ($0.endSeconds ?? .max) - view.wallSeconds)
            }
        }.max() ?? 0
    }
}
