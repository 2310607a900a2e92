import ControlLoop
import SchedulingModel

/// Kubelets that refuse pods although they fit, and pods that do not start.
extension ChaosWorld {
    struct KubeletFaults {
        /// Whether this world has such faults.
        let occur: Bool
        /// Berth's `health.startTimeoutSeconds`.
        var startTimeoutSeconds: Int64?
        /// The nodes whose device plugin fails every allocation.
        var brokenPlugins: Set<NodeName> = []
        /// The names of the workloads whose first pod cannot pull its image.
        var missingImages: Set<String> = []
        /// The failed pods, which every list shows.
        var refusals: [KubeletRefusal] = []

        init(seed: UInt64, occur: Bool) {
            self.occur = occur
            self.startTimeoutSeconds = occur && seed % 2 == 0 ? 20 : nil
        }

        /// How much longer than another world this one may take to reach a steady state: Berth remembers refusals for
        /// six hours.
        var memoryMillis: Int64 { self.occur ? 7 * 3_600_000 : 0 }
    }

    enum KubeletStep {
        case repairPlugin(NodeName)
        case pushImage(workload: String)
        case passReadinessProbe(PodKey, uid: String)
    }

    static var kubeletDisturbances: [(inout ChaosWorld) -> Void] {
        [{ $0.breakPlugin() }, { $0.breakPlugin() }, { $0.breakPlugin() }, { $0.loseImage() }, { $0.loseImage() }]
    }

    mutating func perform(_ step: KubeletStep) {
        switch step {
        case .repairPlugin(let name):
            self.kubelets.brokenPlugins.remove(name)
            self.auditor.seenRefusals.forget(name)
        case .pushImage(let workload):
            self.kubelets.missingImages.remove(workload)
            for pod in self.store.podsByKey where pod.state.controllerName == workload && pod.state.stall != nil {
                self.store.update(pod.key) { $0.observed.state.stall = nil }
                self.loadModel(of: pod.key)
            }
        case .passReadinessProbe(let key, let uid):
            guard self.store.pod(key, uid: uid) != nil else { return }
            self.store.update(key) { $0.observed.state.replica?.isReady = true }
        }
    }

    // MARK: Faults

    /// Also deletes a pod of the node, because a full node gets no pod to refuse.
    private mutating func breakPlugin() {
        guard let node = self.anyNode(), self.kubelets.brokenPlugins.insert(node.name).inserted else { return }
        self.count("device plugin that fails")
        if let pod = self.store.workPods(on: node.name).first { _ = self.store.delete(pod.key, uid: nil) }
        self.after(20_000...150_000, .kubeletStep(.repairPlugin(node.name)))
    }

    /// Also deletes the workload's first pod, so that its successor needs the image.
    private mutating func loseImage() {
        let workloads = self.workloads.filter { !$0.isDeleted }
        guard !workloads.isEmpty, case let workload = self.generator.pick(workloads),
            self.kubelets.missingImages.insert(workload.name).inserted
        else { return }
        self.count("image that cannot be pulled")
        _ = self.store.delete(workload.podKey(0), uid: nil)
        self.after(30_000...400_000, .kubeletStep(.pushImage(workload: workload.name)))
    }

    // MARK: Admission

    /// Whether the pod fails because the device plugin does.
    func failsAllocation(_ pod: PodState, on node: NodeName) -> Bool {
        self.kubelets.brokenPlugins.contains(node) && !pod.deviceRequests.isEmpty
    }

    /// Shows a refusal to Berth. The caller removes the pod.
    mutating func reportRefusal(of pod: SimulatedStore.Pod, on node: NodeName, reason: String) {
        guard self.kubelets.occur, !pod.state.isDaemonOrStaticPod else { return }
        let refusal = KubeletRefusal(
            uid: pod.observed.uid, controller: pod.state.controller, requests: pod.state.requests, node: node,
            reason: reason, message: "", atSeconds: self.now / 1000)
        self.kubelets.refusals.append(refusal)
        self.store.report(refusal)
    }

    /// Writes the status of an admitted pod.
    mutating func reportStart(of key: PodKey) {
        let seconds = self.now / 1000
        let isStuck = self.workloads.contains { self.kubelets.missingImages.contains($0.name) && $0.podKey(0) == key }
        self.store.update(key) {
            $0.isRunning = true
            $0.observed.state.runTime.startSeconds = seconds
            if isStuck {
                $0.observed.state.stall = Stall(.cannotStart(reason: "ImagePullBackOff"), sinceSeconds: seconds)
            }
        }
        if !isStuck { self.loadModel(of: key) }
    }

    private mutating func loadModel(of key: PodKey) {
        guard let pod = self.store.pods[key]?.observed, pod.state.replica != nil else { return }
        self.after(2000...20_000, .kubeletStep(.passReadinessProbe(key, uid: pod.uid)))
    }

    // MARK: Berth

    /// Passes refusals to a replica, with the times on its clock.
    mutating func show(_ refusals: [KubeletRefusal], to index: Int, before events: [Event] = []) {
        let offset = self.replicas[index].clockOffset / 1000
        let shown = refusals.map { refusal in
            var refusal = refusal
            refusal.atSeconds += offset
            return Event.podRefused(refusal)
        }
        self.apply((self.options.brokenRule == .ignoresKubelets ? [] : shown) + events, to: index)
    }
}
