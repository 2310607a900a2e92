import SchedulingModel

/// The pods and gangs that hold devices and do no work. The value follows from the cluster and the time, so nothing has
/// to be stored.
struct IdleHolders: Sendable {
    /// The most devices first, then by pod.
    private(set) var all: [IdleHolder] = []
    /// The pods of `all`.
    private(set) var pods: Set<PodKey> = []
    /// When the value changes even if the cluster does not; nil if it does not.
    private(set) var nextChange: Instant?

    init() {}

    /// - Complexity: O(pods).
    init(_ view: ClusterView) {
        let now = view.wallSeconds
        let stalls = Self.stalls(view)
        self.nextChange = stalls.flatMap { [$0.stall.idleFromSeconds, $0.stall.untilSeconds] }
            .filter { $0 > now && $0 < .max }.min().map { view.configuration.instant(at: WallTime(seconds: $0)) }
        let due = stalls.filter { $0.stall.idleFromSeconds <= now && now < $0.stall.untilSeconds }
        for (gang, stalled) in Dictionary(grouping: due, by: { view.gangs.gang(of: $0.pod) ?? $0.stall.launchedGang }) {
            self.all += (gang == nil ? stalled.map { [$0] } : [stalled]).compactMap { Self.holder(gang, $0, view) }
        }
        self.all.sort { ($1.deviceCount, $0.pod) < ($0.deviceCount, $1.pod) }
        self.pods = Set(self.all.flatMap(\.pods))
    }

    /// `all` without the drivers for whose pods the plan has found a node.
    func remaining(after plan: Plan, _ view: ClusterView) -> [IdleHolder] {
        guard self.all.contains(where: { $0.stall.cause == .awaitsOwnPods }) else { return self.all }
        let served = Set(plan.assignments.compactMap { view.pods[$0.pod]?.state.controller })
        return self.all.filter { holder in
            holder.stall.cause != .awaitsOwnPods
                || !served.contains(ControllerKey(namespace: holder.pod.namespace, name: holder.pod.name))
        }
    }

    private typealias StalledPod = (pod: PodState, stall: Stall)

    /// The bound pods that do no work now, for however short a time. Broken nodes are reported elsewhere, and their
    /// pods' statuses are out of date.
    private static func stalls(_ view: ClusterView) -> [StalledPod] {
        var stalls: [PodKey: Stall] = [:]
        var children: [ControllerKey: [ObservedPod]] = [:]
        for pod in view.pods.values {
            if let stall = pod.state.stall { stalls[pod.state.key] = stall }
            if pod.state.isControlledByPod { children[pod.state.controller, default: []].append(pod) }
        }
        for (driver, pods) in children where pods.allSatisfy({ view.place(of: $0) == nil }) {
            let key = PodKey(namespace: driver.namespace, name: driver.name)
            guard stalls[key] == nil, let since = pods.map(\.state.creationSeconds).min() else { continue }
            stalls[key] = Stall(.awaitsOwnPods, sinceSeconds: since)
        }
        return stalls.compactMap { key, stall in
            guard let pod = view.pods[key], !view.isLeaving(pod), !pod.state.isDaemonOrStaticPod,
                pod.state.node.flatMap({ view.nodes[$0] })?.isDown == false
            else { return nil }
            return (pod.state, stall)
        }
    }

    /// Nil if the pods that do no work hold no devices.
    private static func holder(_ gang: PodGroupKey?, _ stalled: [StalledPod], _ view: ClusterView) -> IdleHolder? {
        guard let worst = stalled.max(by: { ($0.stall.cause, $1.pod.key) < ($1.stall.cause, $0.pod.key) }),
            let node = worst.pod.node
        else { return nil }
        var idle = stalled.map(\.pod)
        // A member that has finished its part holds up no other member.
        let missing = Set(stalled.filter { if case .finished = $0.stall.cause { false } else { true } }.map(\.pod.key))
        if let gang, !missing.isEmpty {
            let members = view.holders(of: gang).map(\.state)
            let others = GangStatus(view.gangs.groups(of: gang), members: members) { !missing.contains($0.key) }
            let lacksLauncher = stalled.contains { $0.stall.launchedGang != nil && missing.contains($0.pod.key) }
            if lacksLauncher || !others.incompleteTopGroups.isEmpty { idle = members }
        }
        let holder = IdleHolder(gang: gang, pod: worst.pod.key, node: node, stall: worst.stall, idle: idle)
        return holder.deviceCount > 0 ? holder : nil
    }
}
