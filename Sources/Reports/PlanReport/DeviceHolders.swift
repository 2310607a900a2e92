import SchedulingModel

/// Finds the running pods that hold the GPUs for which a single pod waits.
struct DeviceHolders: Sendable {
    /// Knative, and so KServe, keeps an old revision until the new one is ready.
    private static let serviceLabel: String = "serving.knative.dev/service"
    private static let revisionLabel: String = "serving.knative.dev/revision"

    private var byNode: [NodeName: [PodState]] = [:]
    /// By namespace and Knative service.
    private var byService: [PodKey: [PodState]] = [:]

    /// - Complexity: Linear in the pods, if some pod could only be helped by a further node.
    init(_ snapshot: ClusterSnapshot, pending: [PendingPod]) {
        guard pending.contains(where: Self.concerns) else { return }
        for pod in snapshot.pods where pod.usesDevices && pod.standIn == nil {
            guard let node = pod.node else { continue }
            self.byNode[node, default: []].append(pod)
            if let service = Self.service(of: pod) { self.byService[service, default: []].append(pod) }
        }
    }

    private static func concerns(_ pending: PendingPod) -> Bool {
        guard case .addNodes? = pending.fix, pending.group == nil else { return false }
        return [.insufficientGPUs, .insufficientGPUMemory, .insufficientDevices].contains(pending.reason)
    }

    private static func service(of pod: PodState) -> PodKey? {
        pod.labels[Self.serviceLabel].map { PodKey(namespace: pod.key.namespace, name: $0) }
    }

    /// Names the other revisions of the pod's own service, or else other workloads on the best node. Nil if there are none.
    func text(for pending: PendingPod, _ pod: PodState, audience: Audience) -> String? {
        guard Self.concerns(pending) else { return nil }
        func names(_ pods: [PodState]) -> String { AmountText.list(NameFolding.fold(pods.map(\.key.description))) }
        let revisions = (Self.service(of: pod).flatMap { self.byService[$0] } ?? []).filter {
            $0.labels[Self.revisionLabel] != pod.labels[Self.revisionLabel]
        }
        if !revisions.isEmpty { return "other revisions of its service hold GPUs: \(names(revisions))" }
        guard let node = pending.evidence.bestNode else { return nil }
        let holders = self.byNode[node, default: []].filter { holder in
            guard holder.key.namespace == pod.key.namespace else { return audience.sees(holder.key.namespace) }
            return pod.controllerName == nil || holder.controllerName != pod.controllerName
        }
        return holders.isEmpty ? nil : "GPUs of \(node) are held by \(names(holders))"
    }
}

extension PlanReport {
    /// The idle holders in the pod's way. Without any, the holders that keep it from its guarantee, or waiting with no
    /// end in sight.
    func holderText(for pending: PendingPod) -> String? {
        if let idle = self.idleText(for: pending) { return idle }
        if let blocked = self.blockedGuarantee(of: pending) { return blocked.message(for: self.audience) }
        guard self.newNodes[pending.pod] == nil, self.startingNodes[pending.pod] == nil, !self.waitsForTurn(pending.pod)
        else { return nil }
        return self.pod(pending.pod).flatMap { self.holders.text(for: pending, $0, audience: self.audience) }
    }
}
