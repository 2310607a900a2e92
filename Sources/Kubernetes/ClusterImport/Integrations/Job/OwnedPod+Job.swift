import KubernetesAPI
import SchedulingModel

extension OwnedPod {
    /// Nil unless the built-in controller of Jobs owns the pod. A Job that is not in the input has the retries of its
    /// JobSet's template, or else the default.
    var jobRetries: JobRetries? {
        let owner = self.owner
        guard owner.kind == "Job", owner.apiVersion.hasPrefix("batch/") || owner.apiVersion.isEmpty else { return nil }
        if let rules = self.jobRules {
            return rules.retries(of: self.pod)
        }
        guard self.object(.job) == nil else { return nil }
        return self.retriesByJobSet ?? JobRetries(job: owner.name, evictionsLeft: JobFailurePolicy.defaultBackoffLimit)
    }

    private var jobRules: JobEvictionRules? {
        self.objects.evictionRules(
            ofJob: PodGroupKey(namespace: self.pod.metadata.planNamespace, name: self.owner.name))
    }

    /// Whether a launcher may start the work again. A Job that has used its retries did not leave them to one.
    var mayBeRelaunched: Bool {
        self.jobRetries != nil && self.jobRules?.hasUsedRetries != true && self.jobRules?.isEndingWorkQueue != true
    }

    /// Whether a node with eight devices can hold more of the Job's pods than the Job has retries left.
    func jobMayFailWithNode(_ state: PodState) -> Bool {
        guard let retries = state.jobRetries, retries.index == nil, let left = retries.evictionsLeft,
            state.deviceCount > 0
        else { return false }
        return left < min(8 / state.deviceCount, self.jobRules?.parallelism ?? 1)
    }

    /// Whether the eviction of all the Job's pods would leave too few retries, and Berth may suspend the Job instead.
    var suspension: StopCost.Suspension {
        guard let rules = self.jobRules, rules.isOnItsOwn, !self.pod.isLauncher,
            self.jobRetries?.areTooFew(toEvict: rules.parallelism, ofGang: true) == true
        else { return .never }
        return rules.parallelism == 1 ? .ofOnePod : .ofLoosePods
    }

    var ofJob: StopCost.Cause {
        guard let retries = self.jobRetries else { return self.unknown }
        if self.jobRules?.isEndingWorkQueue == true { return .endingWorkQueue }
        if retries.evictionsLeft == 0, self.jobRules?.failsByRule == true {
            return .ownerFails(kind: "Job", remedy: "Ignore on DisruptionTarget as the first rule of podFailurePolicy")
        }
        return retries.evictionsLeft == 0 || retries.evictionsLeftInJob == 0 ? .noRetries : .noCheckpoints
    }

    var peersInJob: PeerAnswer? {
        guard let retries = self.jobRetries else { return nil }
        guard self.pod.spec.neverRestarts == false else {
            return self.jobRules?.peerExitsLeft(for: self.pod).map(PeerAnswer.failsUnlessEvicted)
        }
        let limit: Int? = if let rules = self.jobRules { rules.containerRestartLimit } else { retries.evictionsLeft }
        return limit.map(PeerAnswer.exits)
    }
}
