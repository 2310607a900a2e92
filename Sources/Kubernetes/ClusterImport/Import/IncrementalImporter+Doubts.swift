import KubernetesAPI
import SchedulingModel

/// Reports pending pods that Berth does not plan.
extension IncrementalImporter {
    /// One message for each scheduler or scheduling gate, other than Berth's, that has pending pods. Sorted by message.
    func unplannedPods() -> [InputDoubt] {
        var held: [PodState.SchedulingPhase: [TrackedPod]] = [:]
        for pod in self.pods.values.flatMap(\.values) {
            guard let schedulingPhase = pod.state?.schedulingPhase else { continue }
            switch schedulingPhase {
            case .foreignScheduler, .gatedElsewhere: held[schedulingPhase, default: []].append(pod)
            case .bound, .pending, .invalid: continue
            }
        }
        return held.map { schedulingPhase, pods in
            let objects = pods.map { "Pod \($0.key)" }.sorted()
            let isLoss = pods.contains { self.isNewManifest($0) }
            return InputDoubt(
                .unplannedPods, Self.message(schedulingPhase, objects), objects: objects, isLoss: isLoss)
        }.sorted { $0.message < $1.message }
    }

    private static func message(_ schedulingPhase: PodState.SchedulingPhase, _ pods: [String]) -> String {
        let count = InputDoubt.count(pods.count, "pod")
        let verb = pods.count == 1 ? "is" : "are"
        switch schedulingPhase {
        case .foreignScheduler(let name):
            return "\(count) of the scheduler \(name) \(verb) not planned (\(InputDoubt.list(pods))); "
                + "to include its pods, add the scheduler to schedulerNames in berth.yaml"
        case .gatedElsewhere(let gate):
            return "\(count) behind the scheduling gate \(gate) \(verb) not planned (\(InputDoubt.list(pods)))"
        case .bound, .pending, .invalid: return ""
        }
    }

    /// Whether neither the pod nor its workload exists in the cluster yet, which means that the user passed the
    /// manifest in order to have it planned.
    private func isNewManifest(_ pod: TrackedPod) -> Bool {
        if let object = pod.object { return object.uid.isEmpty }
        return pod.wire?.metadata.controller?.uid == nil
    }

    /// The findings about unreadable objects that make the plan ignore an object or the resources that it holds.
    ///
    /// Findings about pending pods are left out, because the plan already gives them as the reason why the pod is
    /// pending. Partly readable running pods are included, because they may hold more resources than are counted.
    /// Partly readable nodes are included, because they accept no new pods.
    func lostObjects(_ findings: [Finding]) -> [Finding] {
        let errors = findings.filter { $0.severity == .error && $0.object != nil }
        guard !errors.isEmpty else { return [] }
        let pods = self.pods.values.flatMap(\.values)
        let unreadable = Set(pods.filter { $0.object != nil && $0.wire == nil }.compactMap { $0.object?.title })
        let halfRead = Set(
            pods.filter { $0.state?.node != nil && $0.wire?.hasErrors ?? false }.compactMap { $0.object?.title })
        let makers = Set(pods.filter { $0.object == nil }.map { self.place(of: $0).title })
        return errors.filter { finding in
            guard let object = finding.object else { return false }
            if object.hasPrefix("Pod ") { return unreadable.contains(object) || halfRead.contains(object) }
            if object.hasPrefix("Node ") { return true }
            let kind = ObjectKind.allCases.first { object.hasPrefix("\($0.name) ") }
            return kind.map { WorkloadObject.kindsByName[$0.name] != nil } ?? false && !makers.contains(object)
        }
    }
}
