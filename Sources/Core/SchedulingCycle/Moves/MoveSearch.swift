import PlacementSolver
package import SchedulingModel

/// Searches for running jobs whose move lets a gang start, or start in the fewest racks. A single pod is a gang of one.
///
/// The jobs leave the domains from which the fewest devices must go. Each is smaller than the gang or spread already, and
/// together they are no larger. All must fit elsewhere at once, and a close gang stays close.
package struct MoveSearch {
    /// The gang for which room is made.
    private struct Need {
        let gang: PodGroupKey
        /// Nil for a single pod.
        let top: Int?
        /// The members without a node before the plan.
        let pods: [Int]
        /// The largest member.
        let worker: Int
        /// How many members with devices must get a node.
        let workerCount: Int
        let before: GroupPlacement?
        /// The nodes that no other workload has reserved, unless that workload gives way.
        let open: NodeBitset
        let racks: Racks?
    }

    /// The cluster after the plan.
    private var state: SolverState
    private let snapshot: ClusterSnapshot
    private let plan: Plan
    private let configuration: PlannerConfiguration
    private let rules: QueueRules

    /// A job that is expected to end within this time stays.
    private static let lastSeconds: Int64 = 900

    /// - Parameters:
    ///   - compiled: The cluster for which `plan` was made.
    ///   - avoidingSpot: The pods whose successors will avoid spot nodes.
    package init(
        _ compiled: CompiledCluster, after plan: Plan, avoidingSpot: some Sequence<PodKey>,
        _ configuration: PlannerConfiguration, atSeconds now: Int64
    ) {
        var state: SolverState = compiled.state
        var avoiding: [PodState] = avoidingSpot.compactMap(state.snapshot.podIndex).map { state.snapshot.pods[$0] }
        for index in avoiding.indices { avoiding[index].constraints.avoidsSpot = true }
        state.update(pods: avoiding)
        self.snapshot = state.snapshot
        state.update(pods: Self.pods(placedBy: plan, in: self.snapshot))
        (self.state, self.plan) = (state, plan)
        (self.configuration, self.rules) = (configuration, QueueRules(configuration, atSeconds: now))
    }

    /// The pods and stand-ins to which the plan gives nodes, as if they ran there.
    private static func pods(placedBy plan: Plan, in snapshot: ClusterSnapshot) -> [PodState] {
        var placed: [Int: PodState] = [:]
        for place in plan.reservations.filter({ $0.standIn != nil }).flatMap(\.places) {
            guard let pod = snapshot.podIndex(of: place.pod) else { continue }
            placed[pod, default: snapshot.pods[pod]].bindStandIn(at: place)
        }
        for place in plan.assignments {
            guard let pod = snapshot.podIndex(of: place.pod) else { continue }
            placed[pod, default: snapshot.pods[pod]].schedulingPhase = .bound(place.node)
            placed[pod]?.holdDevices(of: place)
        }
        return placed.keys.sorted().filter { snapshot.pods[$0].node == nil }.compactMap { placed[$0] }
    }

    /// - Parameter mayGo: Whether the pods of one job may be moved together.
    /// - Complexity: A pass over the nodes and their pods, and one placement for each moved job.
    package mutating func move(for gang: PodGroupKey, mayGo: ([PodState]) -> Bool) -> GangMove? {
        self.need(of: gang).flatMap { self.move(for: $0, mayGo: mayGo) }
    }

    /// The same for a waiting pod without a gang.
    package mutating func move(forPod pod: PodKey, mayGo: ([PodState]) -> Bool) -> GangMove? {
        self.need(ofPod: pod).flatMap { self.move(for: $0, mayGo: mayGo) }
    }

    private mutating func move(for need: Need, mayGo: ([PodState]) -> Bool) -> GangMove? {
        let (offers, jobs) = self.offers(for: need, mayGo: mayGo)
        let pods: [PodState] = self.snapshot.pods
        let sizes: [Int] = jobs.map { Self.thousandths(of: $0, among: pods) }
        let outer = self.requiredAxis(of: need).map { self.state.domainNumbers($0) }
        for parts in jobs.isEmpty ? [] : self.layouts(of: need) {
            guard let clearing = Clearing(parts, within: outer, offers: offers, sizeByJob: sizes) else { continue }
            let (chosen, suitable) = (Set(clearing.nodes), self.state.suitableNodes(of: need.worker))
            let nodes = NodeBitset(capacity: self.state.nodeCount) {
                suitable.contains($0) ? chosen.contains($0) : need.open.contains($0)
            }
            let moved = clearing.jobs.sorted().map { jobs[$0] }
            if let move = self.trial(need, on: nodes, moving: moved, limit: self.thousandths(of: need.pods)) {
                return move
            }
        }
        return self.rules.policy.moves == .enabled && need.before == nil ? self.moveOfFix(for: need, mayGo: mayGo) : nil
    }

    /// The move that the fix `MovePods` names. It also finds a few pods that are in the way without holding whole devices.
    private mutating func moveOfFix(for need: Need, mayGo: ([PodState]) -> Bool) -> GangMove? {
        var search = FixSearch(state: self.state, rules: self.rules)
        guard let top = need.top, !search.wouldPlace(top),
            case .movePods(let keys, _)? = search.groupMove(top, among: { mayGo([$0]) })
        else { return nil }
        return self.trial(
            need, on: need.open, moving: keys.compactMap(self.snapshot.podIndex).map { [$0] }, limit: .max)
    }

    // MARK: What the gang needs

    private mutating func need(of gang: PodGroupKey) -> Need? {
        guard let top = self.snapshot.groupIndex(of: gang) else { return nil }
        let (all, members) = (self.snapshot.pods, self.state.groups.pods(below: top))
        let pods = members.filter { all[$0].schedulingPhase == .pending }
        guard let worker = pods.max(by: { all[$0].deviceThousandths < all[$1].deviceThousandths }) else { return nil }
        let workers = pods.filter { all[$0].deviceCount > 0 }
        let placedCount = workers.count { self.state.node(of: $0) != nil }
        let missingCount = self.state.groups.podMinimum(of: top) - members.count { all[$0].node != nil }
        var open: NodeBitset = self.nodesOfAllowedModels(for: pods)
        // Later workloads often reserve the very nodes on which the gang starts, because its pods are the youngest.
        for held in self.plan.reservations where held.standIn == nil && held.group != gang {
            if placedCount > 0, self.givesWay(held, to: all[worker]) { continue }
            for node in held.nodes.compactMap(self.snapshot.nodeIndex) { open.remove(node) }
        }
        return Need(
            gang: gang, top: top, pods: pods, worker: worker,
            workerCount: placedCount > 0 ? placedCount : max(0, missingCount - (pods.count - workers.count)),
            before: placedCount > 0 ? self.plan.groups.first { $0.group == gang } : nil, open: open,
            racks: Racks(for: worker, &self.state))
    }

    private mutating func need(ofPod key: PodKey) -> Need? {
        guard let pod = self.snapshot.podIndex(of: key), self.state.node(of: pod) == nil else { return nil }
        var open: NodeBitset = self.nodesOfAllowedModels(for: [pod])
        for held in self.plan.reservations where held.standIn == nil && held.places.first?.pod != key {
            for node in held.nodes.compactMap(self.snapshot.nodeIndex) { open.remove(node) }
        }
        return Need(
            gang: PodGroupKey(movingFor: key, in: nil), top: nil, pods: [pod], worker: pod, workerCount: 1, before: nil,
            open: open, racks: Racks(for: pod, &self.state))
    }

    /// Work that Berth could not stop gets room only on models that are guaranteed to its owner, or to nobody.
    ///
    /// - Complexity: With guarantees by model, a pass over the pods for each model.
    private mutating func nodesOfAllowedModels(for waiting: [Int]) -> NodeBitset {
        let policy: QueuePolicy = self.rules.policy
        guard !policy.guaranteesByModel.isEmpty, let first = waiting.first else { return self.state.everyNode }
        let snapshot: ClusterSnapshot = self.state.snapshot
        let own: Set<Int> = Set(waiting)
        let others: [PodState] = snapshot.pods.indices.filter { !own.contains($0) && snapshot.pods[$0].node != nil }
            .map { snapshot.pods[$0] }
        guard self.isFirm(waiting, beside: others) else { return self.state.everyNode }
        let models: GPUModels = GPUModels(policy, nodes: snapshot.nodes)
        let owner: String = policy.owner(of: snapshot.pods[first])
        let size: Int = waiting.reduce(0) { $0 + snapshot.pods[$1].cardThousandths }
        var allowed: Set<String?> = [nil]
        for model in models.all {
            let shares: OwnerShares = OwnerShares(
                models.policy, of: others.filter { models[$0.node] == model }, model: model)
            let isUnclaimed: Bool = models.policy.guarantees(of: model).values.allSatisfy { $0 == 0 }
            if isUnclaimed || shares.guarantees(size, to: owner) { allowed.insert(model) }
        }
        var nodes: NodeBitset = self.state.everyNode
        for node in snapshot.nodes.indices where !allowed.contains(models[snapshot.nodes[node].name]) {
            nodes.remove(node)
        }
        return nodes
    }

    /// Whether a take-back could not stop these pods of one workload, once they run.
    private func isFirm(_ waiting: [Int], beside running: [PodState]) -> Bool {
        let snapshot: ClusterSnapshot = self.snapshot
        if waiting.contains(where: { !snapshot.pods[$0].yieldsToGuarantees }) { return true }
        var counts: [ControllerKey: Int] = OwnerShares(self.rules.policy, of: running).podCountByJob
        for pod in waiting { counts[snapshot.pods[pod].controller, default: 0] += 1 }
        return !self.state.firmPods(among: waiting, podCountByJob: counts).isEmpty
    }

    /// Whether the reservation's workload has the pod's priority, has waited no longer, and was promised no latest start.
    private func givesWay(_ held: Reservation, to pod: PodState) -> Bool {
        guard held.cause == .longWait, let holder = held.places.first?.pod,
            let entry = self.plan.queue.first(where: { $0.group == held.group && $0.pods.contains(holder) })
        else { return false }
        if case .latest = entry.start { return false }
        return entry.priority == pod.priority && pod.waitingSinceSeconds ?? .max <= entry.waitingSinceSeconds ?? .min
    }

    /// The axis on which all workers need one domain.
    private func requiredAxis(of need: Need) -> TopologyAxis? {
        guard let top = need.top else { return nil }
        let groups = self.state.groups
        let own =
            groups.segments(of: top).isEmpty ? groups.groups[groups.leafByPod[need.worker]].requiredAxis : nil
        return own ?? groups.groups[top].requiredAxis
    }

    /// The ways to divide the workers, best first: their segments, equal parts in the fewest racks, or only what they require.
    private mutating func layouts(of need: Need) -> [[Clearing.Part]] {
        guard let top = need.top else { return [[Clearing.Part(podCount: 1, domainByNode: nil)]] }
        let (groups, pods) = (self.state.groups, self.snapshot.pods)
        let segments = groups.segments(of: top).map { segment in
            Clearing.Part(
                podCount: groups.pods(below: segment).count { pods[$0].deviceCount > 0 && pods[$0].node == nil },
                domainByNode: groups.groups[segment].requiredAxis.map { self.state.domainNumbers($0) })
        }.filter { $0.podCount > 0 }
        guard segments.isEmpty else { return [segments.sorted { $0.podCount > $1.podCount }] }
        var layouts: [[Clearing.Part]] = []
        if let racks = need.racks {
            var mostDevices = 0
            let (suitable, state) = (self.state.suitableNodes(of: need.worker), self.state)
            suitable.forEach { mostDevices = max(mostDevices, state.deviceCounts(on: $0).all) }
            let perRack = racks.size * max(1, mostDevices / pods[need.worker].deviceCount)
            let count = (need.workerCount + perRack - 1) / perRack
            layouts.append(
                (0..<count).reversed().map {
                    Clearing.Part(podCount: (need.workerCount + $0) / count, domainByNode: racks.byNode)
                })
        }
        guard need.before == nil else { return layouts }
        return layouts + [
            [
                Clearing.Part(
                    podCount: need.workerCount,
                    domainByNode: self.requiredAxis(of: need).map { self.state.domainNumbers($0) })
            ]
        ]
    }

    // MARK: What may go

    /// The places on each node, and the jobs that they name. Empty if the idle devices are too few for the gang.
    private mutating func offers(
        for need: Need, mayGo: ([PodState]) -> Bool
    ) -> (offers: [Clearing.Offer], jobs: [[Int]]) {
        let start = self.state.checkpoint
        defer { self.state.rollback(to: start) }
        for pod in need.pods { self.state.release(pod) }
        var nodes = self.state.suitableNodes(of: need.worker)
        nodes.formIntersection(need.open)
        // Each call through `self` in the loops would copy the whole state.
        let (state, pods, groups) = (self.state, self.snapshot.pods, self.state.groups)
        let size = pods[need.worker].deviceCount
        var idleCount = 0
        need.open.forEach { idleCount += state.deviceCounts(on: $0).idle }
        guard size > 0, need.workerCount > 0, idleCount >= size * need.workerCount else { return ([], []) }
        var (offers, jobs) = ([Clearing.Offer](), [[Int]]())
        // -1 for a pod that stays.
        var jobByPod = [Int?](repeating: nil, count: pods.count)
        let limit = self.thousandths(of: need.pods)
        nodes.forEach { node in
            let (idle, all) = state.deviceCounts(on: node)
            var (freed, movable) = (idle, [Int]())
            for pod in state.pods(on: node) where pods[pod].deviceCount > 0 {
                if jobByPod[pod] == nil {
                    let top = groups.topGroupByPod[pod]
                    let job = top < 0 ? [pod] : groups.pods(below: top)
                    let goes =
                        self.isMovable(job, for: need, ofSize: limit) && mayGo(job.map { pods[$0] })
                    for member in job { jobByPod[member] = goes ? jobs.count : -1 }
                    if goes { jobs.append(job) }
                }
                guard let job = jobByPod[pod], job >= 0 else { continue }
                freed = min(all, freed + pods[pod].deviceCount)
                if !movable.contains(job) { movable.append(job) }
            }
            if idle >= size { offers.append(Clearing.Offer(node: node, podCount: idle / size, jobs: [])) }
            if freed / size > idle / size {
                offers.append(Clearing.Offer(node: node, podCount: freed / size - idle / size, jobs: movable))
            }
        }
        return (offers, jobs)
    }

    private mutating func isMovable(_ job: [Int], for need: Need, ofSize limit: Int) -> Bool {
        let (pods, rules) = (self.snapshot.pods, self.rules)
        let runs = job.allSatisfy {
            pods[$0].node != nil && pods[$0].priority <= pods[need.worker].priority
                && !rules.isPreemptedRepeatedly(pods[$0])
                && pods[$0].runTime.expectedEnd(atSeconds: rules.now) ?? .max > rules.now + Self.lastSeconds
        }
        let size = Self.thousandths(of: job, among: pods)
        return runs && (size < limit || size == limit && self.state.isSpread(job, over: need.racks))
    }

    private func thousandths(of pods: [Int]) -> Int { Self.thousandths(of: pods, among: self.snapshot.pods) }

    /// For loops over all jobs, in which a call through `self` would copy the whole state.
    private static func thousandths(of job: [Int], among pods: [PodState]) -> Int {
        job.reduce(0) { $0 + pods[$1].deviceThousandths }
    }

    // MARK: The trial

    /// Places the gang on these nodes, and the jobs that are then in its way elsewhere.
    ///
    /// - Parameter limit: The most thousandths of a device that may move.
    private mutating func trial(_ need: Need, on nodes: NodeBitset, moving jobs: [[Int]], limit: Int) -> GangMove? {
        guard !jobs.isEmpty else { return nil }
        let restarted: [PodState] = self.snapshot.inKeyOrder(need.pods + jobs.joined()).map { index in
            var pod = self.snapshot.pods[index]
            if pod.node != nil { pod.startAgain() }
            pod.nominatedNode = nil
            return pod
        }
        var state = self.state
        state.update(pods: restarted)
        state.nowSeconds = self.rules.now
        var query = PreemptionSearch.query
        query.nodes = nodes
        let placed = (need.top.map(DemandUnit.Subject.group) ?? .pod(need.worker)).place(on: &state, query)
        guard placed.count >= need.before?.placedCount ?? 1,
            need.before == nil || !state.isSpread(placed, over: need.racks)
        else { return nil }
        let largestFirst: [[Int]] = zip(jobs, jobs.map(self.thousandths(of:))).sorted { $0.1 > $1.1 }.map(\.0)
        let moved = largestFirst.filter { !self.restore($0, in: &state) }
        guard moved.count == jobs.count else { return self.trial(need, on: nodes, moving: moved, limit: limit) }
        guard self.thousandths(of: Array(moved.joined())) <= limit, self.rehouse(moved, for: need, in: &state) else {
            return nil
        }
        let steps = moved.joined().compactMap { pod -> GangMove.Step? in
            guard let from = self.snapshot.pods[pod].node, let to = state.node(of: pod) else { return nil }
            return GangMove.Step(self.snapshot.pods[pod].key, from: from, to: self.snapshot.nodes[to].name)
        }
        var (ranks, predictor) = (MemberRanks(state.groups), AllReducePredictor?.none)
        var cycle = PlanningCycle(deciding: state, self.configuration, atSeconds: self.rules.now)
        let after = need.top.map { cycle.placement(of: $0, pods: state.groups.pods(below: $0), &predictor, &ranks) }
        return GangMove(
            for: need.gang, steps: steps, places: placed.map { cycle.assignment(of: $0) }, before: need.before,
            after: after)
    }

    /// Puts the job back on its own nodes, if it still fits there.
    private func restore(_ job: [Int], in state: inout SolverState) -> Bool {
        let start = state.checkpoint
        for pod in job {
            guard let node = self.state.node(of: pod), let place = state.fit(pod, on: node) else {
                state.rollback(to: start)
                return false
            }
            state.assume(pod, place)
        }
        return true
    }

    /// Places the jobs again. The gangs that must stay close choose first.
    private mutating func rehouse(_ jobs: [[Int]], for need: Need, in state: inout SolverState) -> Bool {
        let staysClose = jobs.map { $0.count > 1 && !self.state.isSpread($0, over: need.racks) }
        let (all, models) = (self.snapshot, GPUModels(self.rules.policy, nodes: self.snapshot.nodes))
        return (jobs.indices.filter { staysClose[$0] } + jobs.indices.filter { !staysClose[$0] }).allSatisfy { index in
            let (job, top) = (jobs[index], state.groups.topGroupByPod[jobs[index][0]])
            // On another GPU model, a guaranteed job could become a borrower.
            let own: Set<String?> = Set(job.map { models[all.pods[$0].node] }).union([nil])
            let query: GangQuery = PreemptionSearch.query(
                on: models.all == [nil]
                    ? need.open
                    : NodeBitset(capacity: state.nodeCount) {
                        need.open.contains($0) && own.contains(models[all.nodes[$0].name])
                    })
            let placed = (job.count > 1 ? DemandUnit.Subject.group(top) : .pod(job[0])).place(on: &state, query)
            return placed.count == job.count && !(staysClose[index] && state.isSpread(job, over: need.racks))
        }
    }
}

extension SolverState {
    fileprivate mutating func update(pods: [PodState]) {
        var changes: SnapshotChanges = SnapshotChanges()
        changes.pods = pods
        if !pods.isEmpty { self.update(changes) }
    }
}
