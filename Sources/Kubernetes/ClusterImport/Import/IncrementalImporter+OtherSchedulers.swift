import KubernetesAPI
import SchedulingModel

/// Reports what planned pods expect of other schedulers, and Berth does not do.
extension IncrementalImporter {
    /// - Parameter others: The objects of kinds that Berth does not read.
    func unmetExpectations(besides others: [ManifestObject]) -> [InputDoubt] {
        let pending = self.pods.values.flatMap(\.values).filter { $0.state?.schedulingPhase == .pending }
        return self.unappliedQueues(pending, others) + Self.unservedShares(pending) + self.podsBesideHAMi(pending)
    }

    private static func titles(_ pods: [TrackedPod]) -> [String] { pods.map { "Pod \($0.key)" }.sorted() }

    /// Volcano puts every job without a queue into `default`, so that queue is named only if it has a limit.
    private func unappliedQueues(_ pending: [TrackedPod], _ others: [ManifestObject]) -> [InputDoubt] {
        let limitsDefault = others.contains { object in
            object.kind == "Queue" && object.key.name == "default" && object.value["spec"]?["capability"] != nil
        }
        var queues: Set<String> = []
        var queued: [TrackedPod] = []
        for pod in pending {
            guard let wire = pod.wire else { continue }
            if let name = KAIKeys.queue(of: wire, self.objects)?.nonEmpty {
                queues.insert("\(name) of KAI")
            } else if let name = VolcanoKeys.queue(of: wire, self.objects)?.nonEmpty, name != "default" || limitsDefault
            {
                queues.insert("\(name) of Volcano")
            } else {
                continue
            }
            queued.append(pod)
        }
        guard !queued.isEmpty else { return [] }
        let message =
            "the plan ignores the limits and the order of the queue\(queues.count == 1 ? "" : "s") "
            + "\(InputDoubt.list(queues.sorted())), so \(InputDoubt.count(queued.count, "pod")) may wait longer than it "
            + "says; Berth applies only its guarantees, ResourceQuotas and Kueue's quotas"
        return [InputDoubt(.unappliedQueues, message, objects: Self.titles(queued))]
    }

    private static func unservedShares(_ pending: [TrackedPod]) -> [InputDoubt] {
        let pods = self.titles(
            pending.filter { pod in
                guard let spec = pod.wire?.spec,
                    pod.state?.deviceRequests.contains(where: \.resource.isAccelerator) == true
                else { return false }
                return !spec.requestsAccelerator && !KAIKeys.isOwnScheduler(spec.schedulerName ?? "")
            })
        guard !pods.isEmpty else { return [] }
        let message =
            "\(InputDoubt.count(pods.count, "pod")) (\(InputDoubt.list(pods))) would start without a GPU, because only "
            + "KAI's scheduler gives a card to a pod that declares its part by an annotation alone; request "
            + "nvidia.com/gpu: 1 on nodes that share their cards, and declare the part with berth.dev/gpu-fraction"
        return [InputDoubt(.unservedShares, message, objects: pods)]
    }

    private func podsBesideHAMi(_ pending: [TrackedPod]) -> [InputDoubt] {
        guard !self.objects.registeredCards.isEmpty else { return [] }
        let (scheduler, gate) = (SharingAgent.hami.schedulerName, self.configuration.placementGate)
        let users = pending.filter { $0.state?.deviceRequests.isEmpty == false }
        let bound = Self.titles(users.filter { $0.wire?.spec.schedulerName == BerthConfiguration.bindingSchedulerName })
        var doubts: [InputDoubt] = []
        if !bound.isEmpty {
            let message =
                "pods with schedulerName: berth get no card on the nodes that HAMi shares; to use those, remove that line, "
                + "add the gate \(gate), and list \(scheduler) in schedulerNames in berth.yaml"
            doubts.append(InputDoubt(.cardsOfAgent, message, objects: bound))
        }
        let gated = Self.titles(
            users.filter { pod in
                pod.wire.map {
                    $0.metadata.uid == nil && $0.spec.schedulerName == nil && $0.spec.schedulingGates.contains(gate)
                } == true
            })
        if !gated.isEmpty, self.configuration.schedulerNames.allSatisfy(BerthConfiguration().schedulerNames.contains) {
            let message =
                "HAMi will give \(InputDoubt.list(gated)) its own scheduler, so the plan does not hold; add \(scheduler) to "
                + "schedulerNames in berth.yaml"
            doubts.append(InputDoubt(.unservedShares, message, objects: gated))
        }
        return doubts
    }
}
