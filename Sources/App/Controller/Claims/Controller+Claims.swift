import ClusterImport
import ControlLoop
import KubernetesAPI
import KubernetesClient
import SchedulingModel

extension Controller {
    /// Deallocates the claims of pods that stay pending although devices are allocated to them, as kube-scheduler does.
    /// Such allocations remain if a binding was refused, or if the process ended before the binding.
    func releaseClaims(of published: PublishedPlan) {
        guard !self.configuration.ownedDeviceDrivers.isEmpty, self.isLeader, !self.isStopping,
            self.claimRelease == nil, let claims = self.deviceClaims
        else { return }
        let allocator = ClaimAllocator(
            client: self.client.fenced(by: self.election.fence), cache: self.cache, claims: claims,
            ownedDrivers: self.configuration.ownedDeviceDrivers)
        let pods = published.plan.pending.map(\.pod).compactMap { key in
            self.cache.object(.pods, ManifestObject.Key(namespace: key.namespace, name: key.name))
        }.filter { pod in
            guard ObservedPodReader.namesUs(pod.value), pod.value["spec"]?["resourceClaims"] != nil else {
                return false
            }
            return ClaimAllocator.claimNames(of: pod).contains { name in
                let claim = self.cache.object(claims, ManifestObject.Key(namespace: pod.key.namespace, name: name))
                return claim.map { allocator.isHeld($0, by: pod.uid) } ?? false
            }
        }
        guard !pods.isEmpty else { return }
        self.claimRelease = Task {
            var isDone = true
            for pod in pods {
                let key = PodKey(namespace: pod.key.namespace, name: pod.key.name)
                await self.beginTurn(key)
                // The control loop may have made another decision about the pod during the wait.
                let isWaiting = self.loop.pod(key).map { $0.uid == pod.uid && $0.state.node == nil } ?? false
                if isWaiting, !self.loop.isActing(on: key), await !allocator.release(pod) { isDone = false }
                self.endTurn(key)
            }
            if !isDone { try? await Task.sleep(for: .seconds(2)) }
            self.claimRelease = nil
            self.importSoon()
            // Checks the newest plan now, because in a quiet cluster no further plan may follow.
            if let latest = self.loop.published, !isDone || latest.cycle != published.cycle {
                self.releaseClaims(of: latest)
            }
        }
    }

    /// Removes the gate from pods with a selector that Berth cannot evaluate, and from the other members of their
    /// gangs, so that kube-scheduler places them.
    func ungateUndecidedPods(retryAfter wait: Duration = .seconds(1)) {
        guard self.isLeader, !self.isStopping, self.ungating == nil, let pending = self.accepted?.plan.plan.pending
        else { return }
        let gangs = Set(pending.filter { $0.reason == .deviceSelectorUndecided }.compactMap(\.group))
        let pods = pending.filter { $0.reason == .deviceSelectorUndecided || $0.group.map(gangs.contains) ?? false }
            .compactMap { self.loop.pod($0.pod) }.filter { $0.mechanism == .gate }
        guard !pods.isEmpty else { return }
        self.ungating = Task {
            for pod in pods { await self.ungate(pod.state.key, uid: pod.uid) }
            // The watch needs time to show the result. Pods that still have the gate then are tried again.
            try? await Task.sleep(for: wait)
            self.ungating = nil
            self.ungateUndecidedPods(retryAfter: min(wait * 2, .seconds(60)))
        }
    }

    private func ungate(_ key: PodKey, uid: String) async {
        await self.beginTurn(key)
        defer { self.endTurn(key) }
        guard !self.loop.isActing(on: key),
            let pod = self.cache.object(.pods, ManifestObject.Key(namespace: key.namespace, name: key.name)),
            pod.uid == uid,
            let patch = ReleasePatch(ungating: pod, gate: self.configuration.placementGate)
        else { return }
        do throws(KubernetesError) {
            try await self.client.fenced(by: self.election.fence).patch(
                .pod(key.namespace, key.name), .json, patch.operations)
            self.journal.auditUngating(of: key, uid: uid)
        } catch {
            self.journal.log(.warning, "scheduling gate not removed", [("pod", "\(key)"), ("error", "\(error)")])
        }
    }

    /// The API path of ResourceClaims; nil if the cluster does not serve them.
    var deviceClaims: ResourcePath? { self.paths.first { $0.plural == "resourceclaims" } }
}
