import ControlLoop
import SchedulingModel

/// How a workload's controller behaves, and what the watch of its object shows.
struct SimulatedOwner {
    /// Whether successors have new names, as those of a Job or a ReplicaSet do.
    var renamesPods: Bool = false
    /// How many pods each ordinal has had.
    var podCounts: [Int: Int] = [:]
    /// How long the controller takes to replace a pod, beside a Job's back-off.
    var delayMillis: ClosedRange<Int> = 100...2000
    /// How late a Job's status shows that it has failed.
    var statusLagMillis: ClosedRange<Int> = 0...1000
    var isShownAsEnded: Bool = false
    /// The number of rollouts. The pods of each have a controller of their own.
    var revision: Int = 0
    /// The ordinal that a rollout replaces next; nil without a rollout.
    var rollingOrdinal: Int?
}

/// Simulates owners that are late, scale and roll out.
extension ChaosWorld {
    enum OwnerStep {
        case showEnd
        case roll
    }

    mutating func chooseOwner(of index: Int) {
        let workload: SimulatedWorkload = self.workloads[index]
        guard self.kueue == nil, !workload.createsLeaderFirst, !workload.claimsDevices else { return }
        self.workloads[index].owner.renamesPods = !self.generator.once(in: 4)
        if self.generator.once(in: 4) { self.workloads[index].owner.statusLagMillis = 60_000...180_000 }
        if !workload.isService, self.generator.once(in: 6) {
            self.workloads[index].owner.delayMillis = 30_000...200_000
        }
    }

    /// Gives the ordinal's next pod its name. An admission policy that guards the old pod guards the new one too.
    mutating func nameNextPod(_ ordinal: Int, of index: Int) {
        let old: PodKey = self.workloads[index].podKey(ordinal)
        self.workloads[index].owner.podCounts[ordinal, default: 0] += 1
        self.store.guards[self.workloads[index].podKey(ordinal)] = self.store.guards.removeValue(forKey: old)
    }

    mutating func changeService() {
        let services: [Int] = self.workloads.indices.filter {
            let workload: SimulatedWorkload = self.workloads[$0]
            return workload.isService && workload.owner.renamesPods && !workload.isDeleted
                && workload.owner.rollingOrdinal == nil
        }
        guard !services.isEmpty else { return }
        let index: Int = self.generator.pick(services)
        let workload: SimulatedWorkload = self.workloads[index]
        if self.generator.once(in: 3) {
            self.count("service that rolls out")
            self.note("\(workload.name) rolls out")
            self.workloads[index].owner.revision += 1
            self.workloads[index].owner.rollingOrdinal = 0
            return self.perform(.roll, ofWorkload: index)
        }
        let least: Int = max(1, self.store.minAvailable[workload.name] ?? 1)
        let count: Int =
            workload.podCount > least && self.generator.once(in: 2)
            ? workload.podCount - 1 : min(4, workload.podCount + 1)
        self.count("service that scales")
        self.note("\(workload.name) scales to \(count)")
        self.workloads[index].podCount = count
        if count < workload.podCount { _ = self.store.delete(workload.podKey(count), uid: nil) }
        self.after(0...300, .reconcile(index))
    }

    mutating func perform(_ step: OwnerStep, ofWorkload index: Int) {
        let workload: SimulatedWorkload = self.workloads[index]
        switch step {
        case .showEnd: self.workloads[index].owner.isShownAsEnded = true
        case .roll:
            guard let ordinal = workload.owner.rollingOrdinal, ordinal < workload.podCount, !workload.isDeleted,
                !self.isHealing
            else {
                self.workloads[index].owner.rollingOrdinal = nil
                break
            }
            // One replica at a time, once all are ready.
            if (0..<workload.podCount).allSatisfy({
                self.store.pods[workload.podKey($0)].map { $0.isRunning && !$0.state.isTerminating } == true
            }) {
                _ = self.store.delete(workload.podKey(ordinal), uid: nil)
                self.workloads[index].owner.rollingOrdinal = ordinal + 1
            }
            return self.after(2000...10_000, .owner(index, .roll))
        }
        for replica in self.replicas.indices where self.replicas[replica].isAlive { self.apply(.tick, to: replica) }
    }

    /// What the controller's import would find out about the owners.
    var ownerStates: [OwnerKey: OwnerState] {
        var states: [OwnerKey: OwnerState] = [:]
        for (number, workload) in self.workloads.enumerated() where workload.job?.isKnown != false {
            let hasEnded: Bool = workload.owner.isShownAsEnded || self.kueue?.jobs[number]?.isAdmitted == false
            states[OwnerKey(namespace: "ml", name: workload.name)] = OwnerState(
                uid: workload.name,
                wantedPods: hasEnded ? 0 : workload.owner.rollingOrdinal == nil ? workload.podCount : nil)
        }
        return states
    }

    /// The import counts a failed pod against its Job at once, however late the Job's status is.
    mutating func countFailure(of key: PodKey, for index: Int) {
        guard let workload = self.workloads.first(where: { $0.owns(key) }),
            let retries = workload.job?.retries(of: workload.name)
        else { return }
        for var pod in self.replicas[index].view.pods.values.filter({
            $0.state.key != key && workload.owns($0.state.key)
        })
        .sorted(by: { $0.state.key < $1.state.key }) where pod.state.jobRetries != retries {
            (pod.state.jobRetries, pod.state.stopCost) = (retries, workload.stopCost(of: pod.state))
            self.take(.pod(pod), by: index)
        }
    }
}
