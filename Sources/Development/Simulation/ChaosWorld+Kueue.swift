import ControlLoop
import SchedulingModel

/// Kueue's jobs and requests, and their way to and from each replica's loop.
extension ChaosWorld {
    enum KueueStep {
        /// Kueue reconciles a job.
        case look(Int)
        /// A watch delivers a request, or its deletion.
        case deliver(Int, epoch: Int, CapacityRequest.Key, SimulatedKueue.Request?)
        /// A status reaches the API server.
        case land(StatusWrite)
        /// The call that writes a status ends.
        case reply(Int, generation: Int, StatusWrite)
    }

    private static let lateFailureLimit = 3

    mutating func perform(_ step: KueueStep) {
        switch step {
        case .look(let job): self.look(at: job)
        case .deliver(let index, let epoch, let key, let request):
            guard self.replicas[index].isAlive, self.replicas[index].epoch == epoch else { return }
            self.apply(self.watch(key, request, by: index), to: index)
        case .land(let write):
            guard let job = self.kueue?.perform(write) else { return }
            self.note("\(write.key) is \(write.status.phase): \(write.status.reason) \(write.status.nodes)")
            self.spread(write.key)
            self.wakeKueue(for: job)
        case .reply(let index, let generation, let write):
            guard self.replicas[index].isAlive, self.replicas[index].generation == generation else { return }
            self.replicas[index].loop.finish(write, atMillis: self.clock(of: index))
            self.scheduleWake(index)
        }
    }

    // MARK: Kueue

    /// Gives most new workloads to Kueue, if their pods are Berth's and run for good.
    mutating func submitToKueue(_ index: Int) {
        let workload = self.workloads[index]
        guard self.kueue != nil, workload.mechanism != .scheduler, !workload.claimsDevices, workload.runSeconds == nil,
            !self.generator.once(in: 4)
        else { return }
        // The pods of a suspended Job do not count as failed.
        self.workloads[index].job = nil
        self.kueue?.jobs[index] = SimulatedKueue.Job()
        self.wakeKueue(for: index)
    }

    mutating func wakeKueue(for job: Int) {
        if self.kueue?.jobs[job] != nil { self.after(20...1500, .kueue(.look(job))) }
    }

    private mutating func look(at index: Int) {
        guard let job = self.kueue?.jobs[index] else { return }
        guard !self.workloads[index].isDeleted else { return self.deleteRequest(of: index) }
        switch self.kueue?.request(of: index)?.status.phase {
        case nil: if !job.isAdmitted { self.ask(for: index) }
        case .new, .waiting: break
        case .provisioned, .used:
            guard !job.isAdmitted else { return }
            if !self.isHealing, self.generator.once(in: 4) {
                self.count("job deleted while its nodes are reserved")
                return self.delete(index)
            }
            self.count("job admitted by Kueue")
            self.kueue?.jobs[index]?.isAdmitted = true
            self.after(100...2000, .reconcile(index))
        case .expired where job.isAdmitted: break
        case .expired, .failed, .revoked:
            self.count("request that has failed")
            self.kueue?.jobs[index]?.attempt += 1
            if self.isHealing { self.kueue?.jobs[index]?.lateFailureCount += 1 }
            self.suspend(index)
            if job.lateFailureCount >= Self.lateFailureLimit { self.delete(index) }
        }
    }

    private mutating func ask(for index: Int, lacksTemplate: Bool = false) {
        guard let key = self.kueue?.ask(for: self.workloads[index], at: index, lacksTemplate: lacksTemplate) else {
            return
        }
        self.note("Kueue creates \(key)\(lacksTemplate ? " without its template" : "")")
        self.spread(key)
    }

    private mutating func deleteRequest(of job: Int) {
        guard let key = self.kueue?.deleteRequest(of: job) else { return }
        self.note("\(key) is deleted")
        self.spread(key)
    }

    /// Deletes the job's request and pods, and queues it again.
    private mutating func suspend(_ index: Int) {
        self.kueue?.jobs[index]?.isAdmitted = false
        self.deleteRequest(of: index)
        for ordinal in 0..<self.workloads[index].podCount {
            _ = self.store.delete(self.workloads[index].podKey(ordinal), uid: nil)
        }
        self.wakeKueue(for: index)
    }

    static var kueueDisturbances: [(inout ChaosWorld) -> Void] {
        [
            { $0.addWorkload() }, { $0.preemptJob() }, { $0.preemptJob() }, { $0.repeatRequest() },
            { $0.repeatRequest() },
        ]
    }

    private mutating func anyJobWithRequest() -> Int? {
        let jobs = (self.kueue?.requests.values.map(\.job) ?? []).sorted()
        return jobs.isEmpty ? nil : self.generator.pick(jobs)
    }

    private mutating func preemptJob() {
        guard let index = self.anyJobWithRequest() else { return }
        self.count("job preempted by Kueue")
        self.suspend(index)
    }

    /// A user deletes a request. Kueue creates it again at once, unless its job has started.
    private mutating func repeatRequest() {
        guard let index = self.anyJobWithRequest() else { return }
        self.count("request deleted by somebody else")
        self.deleteRequest(of: index)
        if self.kueue?.jobs[index]?.isAdmitted == false, !self.workloads[index].isDeleted {
            self.ask(for: index, lacksTemplate: self.generator.once(in: 4))
        }
    }

    // MARK: Watches

    private mutating func spread(_ key: CapacityRequest.Key) {
        for index in self.replicas.indices where self.replicas[index].isAlive {
            let lag = self.generator.int(in: self.generator.once(in: 20) ? 100...900 : 1...60)
            let time = max(self.replicas[index].requests.lastDeliveryMillis, self.now + Int64(lag))
            self.replicas[index].requests.lastDeliveryMillis = time
            self.queue.schedule(
                .kueue(.deliver(index, epoch: self.replicas[index].epoch, key, self.kueue?.requests[key])),
                atMillis: time)
        }
    }

    /// - Returns: The events about the gang of the request's stand-ins.
    private mutating func watch(
        _ key: CapacityRequest.Key, _ request: SimulatedKueue.Request?, by index: Int
    ) -> [Event] {
        if request == nil, self.options.brokenRule == .ignoresDeletedRequests { return [] }
        let before = exchange(&self.replicas[index].requests.watched[key], with: request)
        var changes = RequestChanges()
        if let request { changes.changed = [request.value] } else { changes.removed = [key] }
        self.replicas[index].loop.receive(changes, atMillis: self.clock(of: index))
        if let request { return before?.group == request.group ? [] : [.groupChanged(request.group)] }
        return before.map { [.groupRemoved($0.group.key)] } ?? []
    }

    /// Lists the requests again, and adds their gangs to the cluster.
    mutating func listingRequests(_ cluster: ObservedCluster, by index: Int) -> ObservedCluster {
        guard let requests = self.kueue?.requests else { return cluster }
        for key in Set(requests.keys).union(self.replicas[index].requests.watched.keys).sorted() {
            _ = self.watch(key, requests[key], by: index)
        }
        var cluster = cluster
        cluster.groups += self.replicas[index].requests.watched.values.map(\.group).sorted { $0.key < $1.key }
        return cluster
    }

    // MARK: Berth

    private func clock(of index: Int) -> Int64 { self.now + self.replicas[index].clockOffset }

    /// Tells the loop which pods of these events name a request.
    mutating func showConsumers(among events: [Event], to index: Int) {
        guard let kueue = self.kueue else { return }
        var pods: [ObservedPod] = []
        for case .observed(let cluster) in events { pods += cluster.pods }
        for case .podChanged(let pod) in events { pods.append(pod) }
        var changes = RequestChanges()
        for pod in pods where self.options.brokenRule != .ignoresPodsOfRequests {
            changes.consumers[pod.state.key] = kueue.uses[pod.uid].map {
                .init(uid: pod.uid, request: $0.key, podSet: "main")
            }
        }
        self.replicas[index].loop.receive(changes, atMillis: self.clock(of: index))
    }

    /// Explains the requests of a new plan, and sends the writes.
    mutating func answerRequests(_ writes: [StatusWrite], of index: Int) {
        guard self.kueue != nil else { return }
        if let published = self.replicas[index].loop.published,
            published.cycle != self.replicas[index].requests.notedCycle
        {
            self.replicas[index].requests.notedCycle = published.cycle
            self.replicas[index].loop.explainRequests(
                in: published, pools: self.store.pools, atMillis: self.clock(of: index), by: \.reason.rawValue)
        }
        let generation = self.replicas[index].generation
        for write in writes {
            let fate = self.fate()
            if fate != .done { self.count("status of a request \(fate)") }
            let isSlow = fate == .delayed || fate == .late
            if !fate.isLost { self.after(isSlow ? 100...2500 : 1...40, .kueue(.land(write))) }
            self.after(fate == .done ? 41...60 : 100...1000, .kueue(.reply(index, generation: generation, write)))
        }
    }
}
