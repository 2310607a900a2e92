import ClusterImport
import ControlLoop
import KubernetesAPI
import KubernetesClient
import LoopImport
import SchedulingModel

/// Performs the loop's cleanups, one after the other. Those that let a pod start go first.
extension Controller {
    func perform(_ cleanups: [Cleanup]) {
        self.cleanupsInQueue += cleanups
        if cleanups.contains(where: { $0.urgency == .placement }) {
            let all: [Cleanup] = Array(self.cleanupsInQueue)
            let urgent: [Cleanup] = all.filter { $0.urgency == .placement }
            let others: [Cleanup] = all.filter { $0.urgency != .placement }
            self.cleanupsInQueue = ArraySlice(urgent + others)
        }
        guard self.cleaning == nil, !self.cleanupsInQueue.isEmpty else { return }
        self.cleaning = Task {
            while !self.isStopping, let cleanup = self.cleanupsInQueue.popFirst() {
                await self.inTurn(cleanup.urgency, about: cleanup.target.key) {
                    if self.loop.needs(cleanup) { await self.perform(cleanup) }
                }
                self.whenWatched(.pod(cleanup.target.key)) { controller in
                    controller.loop.finish(cleanup, atMillis: controller.nowMillis)
                    controller.sleepUntilDeadline()
                }
            }
            self.cleanupsInQueue = []
            self.cleaning = nil
        }
    }

    private func perform(_ cleanup: Cleanup) async {
        let key = cleanup.target.key
        guard let pod = self.cache.object(.pods, ManifestObject.Key(namespace: key.namespace, name: key.name)),
            pod.uid == cleanup.target.uid
        else { return }
        switch cleanup.kind {
        case .freeClaims: await self.freeClaims(of: pod, key)
        case .ungate: await self.ungate(pod, key, because: ReasonCode.deviceSelectorUndecided.rawValue)
        case .leaveClaims(let gang):
            guard await self.ungate(pod, key, because: ReasonCode.deviceSelectorUndecided.rawValue) else { return }
            self.write([ClusterEvent(leavingClaimsOf: cleanup.target, in: gang)])
        case .handOver(let autoscaler):
            guard await self.ungate(pod, key, because: UnservedPod.Reason.leftToAutoscaler.rawValue) else { return }
            self.reporting.events.append(ClusterEvent(handing: cleanup.target, to: autoscaler))
            self.reportStatus()
        case .setDeletionCost(let cost): await self.setDeletionCost(of: pod, key, to: cost)
        case .setProtection(let isProtected): await self.setProtection(of: pod, key, to: isProtected)
        }
    }

    private func freeClaims(of pod: ManifestObject, _ key: PodKey) async {
        let allocator = ClaimAllocator(
            client: self.client.fenced(by: self.election.fence), cache: self.cache, claims: self.deviceClaims,
            ownedDrivers: self.configuration.ownedDeviceDrivers)
        if await !allocator.release(pod) {
            self.journal.log(.warning, "resource claims not freed", [("pod", "\(key)")])
        }
        // The allocator has put the changed claims into the cache.
        self.importSoon()
    }

    /// - Returns: Whether the gate was removed.
    @discardableResult
    private func ungate(_ pod: ManifestObject, _ key: PodKey, because reason: String) async -> Bool {
        guard let patch = ReleasePatch(ungating: pod, gate: self.configuration.placementGate) else { return false }
        do throws(KubernetesError) {
            try await self.patch(key, .json, patch.operations)
            self.journal.auditUngating(of: key, uid: pod.uid, because: reason)
            return true
        } catch {
            self.journal.log(.warning, "scheduling gate not removed", [("pod", "\(key)"), ("error", "\(error)")])
            return false
        }
    }

    private func setDeletionCost(of pod: ManifestObject, _ key: PodKey, to cost: Int32) async {
        guard let patch = DeletionCost.patch(of: pod, to: cost) else { return }
        do throws(KubernetesError) {
            try await self.patch(key, .merge, patch)
        } catch {
            if error.status?.code == 404 || error.status?.code == 409 { return }
            self.journal.log(.warning, "deletion cost not written", [("pod", "\(key)"), ("error", "\(error)")])
        }
    }

    private func setProtection(of pod: ManifestObject, _ key: PodKey, to isProtected: Bool) async {
        let marks: JSONTree = .object(DisruptionMarks.ofOwnedPod.map { .init($0, isProtected ? "true" : .null) })
        // A user may have written the annotation since.
        let metadata: JSONTree = ["resourceVersion": .string(pod.resourceVersion), "annotations": marks]
        do throws(KubernetesError) {
            try await self.patch(key, .merge, ["metadata": metadata])
        } catch {
            if error.status?.code == 404 || error.status?.code == 409 { return }
            self.journal.log(
                .warning, "protection from Karpenter not changed", [("pod", "\(key)"), ("error", "\(error)")])
        }
    }

    private func patch(
        _ key: PodKey, _ kind: KubernetesClient.PatchKind, _ patch: JSONTree
    ) async throws(KubernetesError) {
        let client: KubernetesClient = self.client.fenced(by: self.election.fence)
        self.writes.note(try await client.patch(.pod(key.namespace, key.name), kind, patch), of: .pod(key))
    }

    /// The API path of ResourceClaims; nil if the cluster does not serve them.
    var deviceClaims: ResourcePath? { self.paths.first { $0.plural == "resourceclaims" } }
}

extension ClusterEvent {
    fileprivate init(leavingClaimsOf pod: PodTarget, in gang: PodGroupKey?) {
        let cause: String = "uses a feature that Berth does not model, so Berth has removed its gate"
        self.init(
            apiVersion: "v1", kind: "Pod", namespace: pod.key.namespace, name: pod.key.name, uid: pod.uid,
            reason: ReasonCode.deviceSelectorUndecided.rawValue,
            note: gang.map {
                "a claim in gang \($0) \(cause); kube-scheduler places the members one by one, and the gang may not start whole"
            } ?? "a claim of the pod \(cause); kube-scheduler places the pod", isWarning: gang != nil,
            action: "Scheduling")
    }
}
