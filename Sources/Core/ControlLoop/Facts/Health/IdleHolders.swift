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

    /// - Complexity: O(pods) at most.
    init(_ view: ClusterView) {
        let now = view.wallSeconds
        let (stalls, workers) = Self.stalls(view)
        self.nextChange = stalls.flatMap { [$0.stall.idleFromSeconds, $0.stall.untilSeconds] }
            .filter { $0 > now && $0 < .max }.min().map { view.configuration.instant(at: WallTime(seconds: $0)) }
        let due = stalls.filter { $0.stall.idleFromSeconds <= now && now < $0.stall.untilSeconds }
        for (gang, stalled) in Dictionary(grouping: due, by: { view.gangs.gang(of: $0.pod) ?? $0.stall.launchedGang }) {
            self.all += (gang == nil ? stalled.map { [$0] } : [stalled]).compactMap {
                Self.holder(gang, $0, workers, view)
            }
        }
        self.all.sort { ($1.deviceCount, $0.pod) < ($0.deviceCount, $1.pod) }
        self.pods = Set(self.all.flatMap(\.pods))
    }

    /// `all` without the drivers for whose pods the plan has found a node, and without the launchers that it places.
    func remaining(after plan: Plan, _ view: ClusterView) -> [IdleHolder] {
        guard self.all.contains(where: { [.awaitsOwnPods, .launcherPending].contains($0.stall.cause) }) else {
            return self.all
        }
        let placed = Set(plan.assignments.map(\.pod))
        let served = Set(placed.compactMap { view.pods[$0]?.state.controller })
        return self.all.filter { holder in
            if holder.stall.cause == .launcherPending { return !placed.contains(holder.pod) }
            return holder.stall.cause != .awaitsOwnPods
                || !served.contains(ControllerKey(namespace: holder.pod.namespace, name: holder.pod.name))
        }
    }

    private typealias StalledPod = (pod: PodState, stall: Stall)

    /// The pods that do no work now, for however short a time, and the workers of the launchers among them. Broken nodes
    /// are reported elsewhere, and their pods' statuses are out of date.
    private static func stalls(_ view: ClusterView) -> (pods: [StalledPod], workers: [PodGroupKey: [PodState]]) {
        var stalls: [PodKey: Stall] = [:]
        var children: [ControllerKey: [ObservedPod]] = [:]
        for pod in view.cluster.stalledOrAwaited.compactMap({ view.pods[$0] }) {
            if let stall = pod.state.stall { stalls[pod.state.key] = stall }
            if pod.state.isControlledByPod { children[pod.state.controller, default: []].append(pod) }
        }
        for (driver, pods) in children where pods.allSatisfy({ view.place(of: $0) == nil }) {
            let key = PodKey(namespace: driver.namespace, name: driver.name)
            guard stalls[key] == nil, let since = pods.map(\.state.creationSeconds).min() else { continue }
            stalls[key] = Stall(.awaitsOwnPods, sinceSeconds: since)
        }
        for (gang, since) in view.brokenGangs where view.state(of: gang) == .broken {
            let stall: Stall = Stall(.lacksMembers, sinceSeconds: view.configuration.wallTime(at: since).seconds)
            for key in view.holders(of: gang).map(\.state.key) where stalls[key] == nil { stalls[key] = stall }
        }
        let workers = Self.workers(of: Set(stalls.values.compactMap(\.launchedGang)), view)
        let pods = stalls.compactMap { key, stall -> StalledPod? in
            guard let pod = view.pods[key], !view.isLeaving(pod), !pod.state.isDaemonOrStaticPod else { return nil }
            guard stall.cause == .launcherPending else {
                return pod.state.node.flatMap { view.nodes[$0] }?.isDown == false ? (pod.state, stall) : nil
            }
            guard view.place(of: pod) == nil, let waiting = stall.launchedGang.flatMap({ workers[$0] }) else {
                return nil
            }
            // The launcher may have waited in a queue together with its workers.
            var stall = stall
            stall.sinceSeconds = waiting.compactMap(\.runTime.startSeconds).reduce(stall.sinceSeconds, max)
            return (pod.state, stall)
        }
        return (pods, workers)
    }

    /// The bound workers of these MPI jobs, sorted. A single worker is no gang, so it is found by its controller.
    private static func workers(of jobs: Set<PodGroupKey>, _ view: ClusterView) -> [PodGroupKey: [PodState]] {
        guard !jobs.isEmpty else { return [:] }
        var workers: [PodGroupKey: [PodState]] = [:]
        for pod in view.pods.values where pod.state.node != nil && !view.isLeaving(pod) {
            let controller = pod.state.usesDevices ? pod.state.controllerName : nil
            let job =
                view.gangs.gang(of: pod.state)
                ?? controller.map { PodGroupKey(namespace: pod.state.key.namespace, name: $0) }
            if let job, jobs.contains(job) { workers[job, default: []].append(pod.state) }
        }
        return workers.mapValues { $0.sorted { $0.key < $1.key } }
    }

    /// Nil if the pods that do no work hold no devices.
    private static func holder(
        _ gang: PodGroupKey?, _ stalled: [StalledPod], _ workers: [PodGroupKey: [PodState]], _ view: ClusterView
    ) -> IdleHolder? {
        guard let worst = stalled.max(by: { ($0.stall.cause, $1.pod.key) < ($1.stall.cause, $0.pod.key) })
        else { return nil }
        var idle = stalled.map(\.pod)
        // A member that has finished its part holds up no other member.
        let missing = Set(stalled.filter { if case .finished = $0.stall.cause { false } else { true } }.map(\.pod.key))
        if let gang, stalled.contains(where: { $0.stall.launchedGang != nil && missing.contains($0.pod.key) }) {
            idle = workers[gang] ?? idle
        } else if let gang, !missing.isEmpty {
            if view.state(of: gang, without: missing) == .broken { idle = view.holders(of: gang).map(\.state) }
        }
        guard let node = worst.pod.node ?? idle.first?.node else { return nil }
        let holder = IdleHolder(gang: gang, pod: worst.pod.key, node: node, stall: worst.stall, idle: idle)
        return holder.deviceCount > 0 ? holder : nil
    }
}
