import ControlLoop
import SchedulingModel

/// Simulates kubelets and workload controllers.
extension ChaosWorld {
    mutating func react(to change: SimulatedStore.Change) {
        switch change {
        case .pod(let observed):
            guard let pod = self.store.pod(observed.state.key, uid: observed.uid) else { return }
            guard let node = pod.state.node else {
                if observed.deviceClaimName == observed.uid, self.store.deviceClaims[observed.uid] == nil {
                    self.after(10...800, .makeDeviceClaim(pod.key, uid: observed.uid))
                }
                return
            }
            self.wakeController(ofLeader: pod.key)
            if self.store.nodes[node] == nil {
                self.after(40_000...60_000, .collect(pod.key, uid: observed.uid))
            } else if pod.state.isTerminating {
                self.endPod(pod, on: node)
            } else if !pod.isRunning {
                self.after(20...1500, .kubelet(pod.key, uid: observed.uid))
            }
        case .podGone(let key, let uid):
            self.stuckPods.remove(key)
            // A real DaemonSet pod is nominated meanwhile, so no other pod gets the room first.
            if let node = self.victimsOfDaemons.removeValue(forKey: key) { self.after(0...0, .runDaemons(node)) }
            if let node = SimulatedDaemonSet.node(of: key) { return self.after(200...4000, .runDaemons(node)) }
            if self.deviceAllocator != nil { self.after(20...3000, .freeDeviceClaims(uid: uid)) }
            for index in self.workloads.indices where self.workloads[index].owns(key) {
                self.jobLoses(uid, of: index)
                self.endPeers(of: key, in: self.workloads[index])
                self.after(self.workloads[index].owner.delayMillis, .reconcile(index))
            }
        case .node(let node): if self.lacksDaemons(node) { self.after(200...4000, .runDaemons(node.name)) }
        case .nodeGone, .group, .groupGone, .budgets, .claim, .claimGone, .pools, .deviceClaim, .deviceClaimGone,
            .podRefused:
            break
        }
    }

    mutating func collect(_ key: PodKey, _ uid: String) {
        guard let node = self.store.pod(key, uid: uid)?.state.node, self.store.nodes[node] == nil else { return }
        self.store.remove(key)
    }

    private mutating func endPod(_ pod: SimulatedStore.Pod, on node: NodeName) {
        let isDead = self.store.nodes[node]?.taints.contains(.notReady) ?? false
        if !self.isHealing, isDead || self.generator.once(in: 10) {
            self.count("terminating pod that does not end")
            self.stuckPods.insert(pod.key)
        } else {
            let left: Int64? = pod.observed.terminatesBySeconds.map { 1000 * $0 - self.now }
            self.after(500...max(500, Int(left ?? 20_000)), .end(pod.key, uid: pod.observed.uid))
        }
    }

    /// Admits the pod, or fails it if resources are missing or the device plugin is broken.
    mutating func kubeletTakes(_ key: PodKey, _ uid: String) {
        guard let pod = self.store.pod(key, uid: uid), !pod.isRunning, let name = pod.state.node,
            let node = self.store.nodes[name]
        else { return }
        if node.taints.contains(.notReady) { return }
        guard self.auditor.checkReservation(of: pod.observed, on: name, self.store) else { return }
        let others = self.store.pods(on: name).filter(\.isRunning).map(\.state)
        let failsAllocation = self.failsAllocation(pod.state, on: name)
        if node.takes(pod.state, beside: others), !failsAllocation {
            self.reportStart(of: key)
            self.startRun(of: key, uid: uid)
        } else {
            self.count("kubelet refuses")
            self.note("the kubelet of \(name) refuses \(key)")
            self.reportRefusal(of: pod, on: name, reason: failsAllocation ? "UnexpectedAdmissionError" : "OutOfcpu")
            self.store.remove(key)
        }
    }

    mutating func reconcile(_ index: Int) {
        let workload = self.workloads[index]
        if self.kueue?.jobs[index]?.isAdmitted == false { return }
        guard !workload.isDeleted, !self.isBackingOff(index), !self.isHealing || workload.runSeconds == nil else {
            return
        }
        for ordinal in 0..<workload.podCount where self.store.pods[workload.podKey(ordinal)] == nil {
            guard ordinal == 0 || self.mayCreateFollowers(of: workload) else { return }
            self.workloads[index].createdSeconds = max(1, self.now / 1000)
            self.nameNextPod(ordinal, of: index)
            var pod = self.workloads[index].pod(ordinal)
            if self.has(.ordinaryPods) { pod.schedulingPhase = .pending }
            guard self.quotaAdmits(pod, of: index) else { return }
            pod.controllerName = workload.name + (workload.owner.revision > 0 ? ".\(workload.owner.revision)" : "")
            if workload.isService {
                pod.replica = Replica(
                    service: ServiceKey(namespace: pod.key.namespace, name: workload.name), isReady: false)
            }
            if self.store.guards[pod.key] == .twoBudgets { pod.labels[SimulatedStore.guardLabel] = "yes" }
            self.store.create(
                pod, mechanism: workload.mechanism, asksExtender: workload.asksExtender,
                graceSeconds: workload.graceSeconds)
            self.kueue?.annotate(self.store.pods[pod.key]?.observed, of: index)
        }
    }
}
