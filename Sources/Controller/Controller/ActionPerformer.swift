import ClusterImport
import ControlLoop
import KubernetesAPI
import KubernetesClient
import LoopImport
import SchedulingModel

/// Performs the control loop's actions on pods through the API server. Some actions need more than one request: for
/// example, the scheduling gate is removed before a binding.
struct ActionPerformer: Sendable {
    /// A client that refuses writes as soon as this replica may have lost the lease.
    let client: KubernetesClient
    let cache: ClusterCache
    let configuration: BerthConfiguration
    /// The API path of ResourceClaims; nil if the cluster does not serve them.
    var claims: ResourcePath?
    /// Returns the current time, as `2026-11-26T10:00:00.000000Z`.
    let timestamp: @Sendable () -> String
    /// The name of this process in events.
    let instance: String
    /// For an eviction that a fault causes, the node's report.
    var fault: String?
    var isForDrain: Bool = false
    var writes: UnwatchedWrites = UnwatchedWrites()

    /// - Parameters:
    ///   - known: The pod as last imported.
    ///   - loss: For an eviction, how the loss of the pod affects its Job.
    func perform(_ action: Action, known: PodState?, loss: JobLosses.Loss? = nil) async -> ActionResult {
        let target = action.target
        switch action.kind {
        case .release(_, let assignment):
            return await Self.result { () async throws(KubernetesError) in try await self.release(target, assignment) }
        case .bind(_, let assignment):
            return await Self.result { () async throws(KubernetesError) in try await self.bind(target, assignment) }
        case .evict where action.isDryRun:
            return await Self.result { () async throws(KubernetesError) in
                try await self.client.evict(target.key.namespace, target.key.name, uid: target.uid, isDryRun: true)
                return .succeeded
            }
        case .evict(_, let reason) where action.suspendsJob:
            return await Self.result { () async throws(KubernetesError) in try await self.suspendJob(of: target, reason)
            }
        case .evict(_, let reason):
            return await Self.result { () async throws(KubernetesError) in
                try await self.evict(target, reason, loss, passingBudget: action.passesBudget)
            }
        case .nominate(_, let node):
            return await Self.result { () async throws(KubernetesError) in
                if let node, known?.group != nil { try await self.tryRelease(target, node) }
                return try await self.nominate(target, node)
            }
        case .read:
            return await Self.result { () async throws(KubernetesError) in try await self.read(target, known) }
        }
    }

    // MARK: Calls

    private func path(_ target: PodTarget) -> ResourcePath { .pod(target.key.namespace, target.key.name) }

    /// The pod as last seen by the watch; nil if another pod has its name now.
    private func watched(_ target: PodTarget) -> ManifestObject? {
        let key = ManifestObject.Key(namespace: target.key.namespace, name: target.key.name)
        return self.cache.object(.pods, key).flatMap { $0.uid == target.uid ? $0 : nil }
    }

    private func release(_ target: PodTarget, _ assignment: Assignment) async throws(KubernetesError) -> ActionResult {
        guard let pod = self.watched(target) else { return .conflict }
        let gate = self.configuration.placementGate
        let node = self.cache.object(.nodes, ManifestObject.Key(namespace: "", name: assignment.node.rawValue))
        let provisioned = node.flatMap { ProvisionedNode($0, self.configuration) }
        return try await self.patch(target, pod) {
            ReleasePatch($0, gate: gate, assignment: assignment, node: node, provisioned: provisioned)
        } ? .succeeded : .conflict
    }

    /// Call it before a release. A new node that was bought through a ProvisioningRequest is marked with the name of its
    /// request only at the provider's next poll, so this waits up to five seconds for that name.
    func awaitRequestName(of name: NodeName, isolation: isolated (any Actor)? = #isolation) async {
        let end = ContinuousClock.now + .seconds(5)
        while true {
            guard let node = self.cache.object(.nodes, ManifestObject.Key(namespace: "", name: name.rawValue)),
                let provisioned = ProvisionedNode(node, self.configuration)
            else { return }
            let created = node.value["metadata"]?["creationTimestamp"]?.string.flatMap(RFC3339.seconds) ?? 0
            let isNew = RFC3339.seconds(self.timestamp()).map { $0 < created + 10 } ?? false
            guard provisioned.request == nil, isNew, ContinuousClock.now < end, !Task.isCancelled else { return }
            try? await Task.sleep(for: .milliseconds(100))
        }
    }

    /// Asks the API server with a dry run whether it and its admission policies would accept the release. Berth checks
    /// all members of a gang before it releases the first.
    private func tryRelease(_ target: PodTarget, _ node: NodeName) async throws(KubernetesError) {
        let assignment = Assignment(pod: target.key, node: node)
        guard let pod = self.watched(target),
            let patch = ReleasePatch(pod, gate: self.configuration.placementGate, assignment: assignment)
        else { return }
        do throws(KubernetesError) {
            try await self.client.patch(self.path(target), .json, patch.operations, isDryRun: true)
        } catch {
            // A conflict only means that the cached pod is stale. The real release retries with the newest version.
            guard Self.result(of: error) == .conflict else { throw error }
        }
    }

    /// The most attempts to patch a pod while other writers cause conflicts.
    private static let patchLimit = 4

    /// Patches a pod. If another writer changed the pod's status or metadata, the patch is rebuilt from the newest
    /// version and sent again at once. A backoff would make the pod start later than the rest of its gang.
    ///
    /// - Returns: False if another pod has the name now, if the pod is being deleted, if its specification has changed,
    ///   or if it no longer needs the patch.
    private func patch(
        _ target: PodTarget, _ known: ManifestObject, with make: (ManifestObject) -> ReleasePatch?
    ) async throws(KubernetesError) -> Bool {
        var pod = known
        for attempt in 1...Self.patchLimit {
            guard let patch = make(pod) else { return false }
            do throws(KubernetesError) {
                try await self.client.patch(self.path(target), .json, patch.operations)
                return true
            } catch {
                guard Self.result(of: error) == .conflict, attempt < Self.patchLimit else { throw error }
            }
            let newest = try await self.newest(target)
            guard newest.uid == target.uid, newest.value["metadata"]?["deletionTimestamp"] == nil,
                newest.value["spec"].map(JSONTree.init) == known.value["spec"].map(JSONTree.init)
            else { return false }
            pod = newest
        }
        return false
    }

    /// Reads the pod from the API server, not from the cache.
    private func newest(_ target: PodTarget) async throws(KubernetesError) -> ManifestObject {
        let document = try await self.client.get(self.path(target))
        return ManifestObject(
            apiVersion: "v1", kind: "Pod", value: document.root, origin: ManifestOrigin(file: self.path(target).target)
        ).trimmed()
    }

    /// Binds the pod. Its resource claims are allocated first, because the kubelet refuses a pod with unallocated
    /// claims. Then the gate is removed, because the API server does not bind a gated pod. A crash before the binding
    /// is safe: the ungated pod still names Berth as its scheduler, so no other scheduler binds it.
    private func bind(_ target: PodTarget, _ assignment: Assignment) async throws(KubernetesError) -> ActionResult {
        if !assignment.allocatedDevices.isEmpty || self.watched(target)?.value["spec"]?["resourceClaims"] != nil {
            let allocator = ClaimAllocator(
                client: self.client, cache: self.cache, claims: self.claims,
                ownedDrivers: self.configuration.ownedDeviceDrivers)
            // The cached pod may not have the names of its generated claims yet.
            let pod = try await self.newest(target)
            guard pod.uid == target.uid else { return .conflict }
            if let result = try await allocator.prepare(pod, for: assignment) { return result }
        }
        let gate = self.configuration.placementGate
        if let pod = self.watched(target), ObservedPodReader.gates(of: pod.value).contains(gate) {
            guard try await self.patch(target, pod, with: { ReleasePatch(ungating: $0, gate: gate) }) else {
                return .conflict
            }
        }
        var annotations = DeviceAnnotation(assignment.devices).map { [(DeviceAnnotation.key, $0.text)] } ?? []
        annotations += assignment.marks.map { ($0.key, $0.text) }
        try await self.client.bind(
            target.key.namespace, target.key.name, uid: target.uid, to: assignment.node.rawValue,
            annotations: annotations)
        return .succeeded
    }

    private func evict(
        _ target: PodTarget, _ reason: EvictionReason, _ loss: JobLosses.Loss?, passingBudget: Bool
    ) async throws(KubernetesError) -> ActionResult {
        let grace: Int64? = self.shortenedGraceSeconds(of: target, reason)
        do throws(KubernetesError) {
            try await self.client.evict(target.key.namespace, target.key.name, uid: target.uid, graceSeconds: grace)
        } catch {
            // The API server answers 429 for a budget that is used up, and 500 for overlapping ones.
            guard passingBudget, let status = error.status, [429, 500].contains(status.code),
                status.message.lowercased().replacing(" ", with: "").contains("disruptionbudget")
            else { throw error }
            try await self.delete(target, graceSeconds: grace)
        }
        // The eviction counts as successful even if the event cannot be written.
        try? await ClusterEvent(evicted: target, reason, loss, fault: self.fault, isForDrain: self.isForDrain).create(
            with: self.client, at: self.timestamp(), by: self.instance)
        return .succeeded
    }

    /// The most time that a pod gets to terminate, if it started as one that returns its GPUs.
    private static let longestGraceSeconds: Int64 = 3600

    /// Nil if the pod's own grace period applies.
    private func shortenedGraceSeconds(of target: PodTarget, _ reason: EvictionReason) -> Int64? {
        guard case .aboveGuarantee = reason, let pod = self.watched(target)?.value,
            pod["spec"]?["terminationGracePeriodSeconds"]?.integer ?? 0 > Self.longestGraceSeconds
        else { return nil }
        let isStoppable: Bool? = pod["status"]?["conditions"]?.elements.contains {
            $0["type"]?.string == ManifestObject.stoppableCondition && $0["status"]?.string == "True"
        }
        return isStoppable == true ? Self.longestGraceSeconds : nil
    }

    /// Sets the condition that an eviction would, so that a Job's `podFailurePolicy` can tell the deletion from a failure.
    private func delete(_ target: PodTarget, graceSeconds: Int64?) async throws(KubernetesError) {
        let condition: JSONTree = [
            "type": "DisruptionTarget", "status": "True", "reason": "PreemptionByScheduler",
            "message": "another team needs its guaranteed GPUs",
            "lastTransitionTime": .string(Timestamp.wholeSeconds(self.timestamp())),
        ]
        try await self.client.patch(
            self.path(target).subresource("status"), .strategic,
            ["metadata": ["uid": .string(target.uid)], "status": ["conditions": [condition]]])
        _ = try await self.client.delete(
            self.path(target), preconditions: ["uid": .string(target.uid)], graceSeconds: graceSeconds)
    }

    /// The annotation that records when a pod's nomination was last repeated with the same node.
    static let nominationAnnotation = "berth.dev/nominated-at"

    /// Writes `status.nominatedNodeName`, so that other schedulers and a restarted Berth know that capacity on the node
    /// is reserved for the pod.
    ///
    /// A restarted kube-scheduler does not know the nomination of a gated pod until the pod changes. Writing the same
    /// node again is not a change, so a repeated nomination also writes the current time to an annotation.
    private func nominate(_ target: PodTarget, _ node: NodeName?) async throws(KubernetesError) -> ActionResult {
        let name: JSONTree = node.map { .string($0.rawValue) } ?? .null
        var patch: JSONTree = ["metadata": ["uid": .string(target.uid)], "status": ["nominatedNodeName": name]]
        let known = self.watched(target)?.value["status"]?["nominatedNodeName"]?.string
        if let node, known == node.rawValue {
            patch[path: ["metadata", "annotations", Self.nominationAnnotation]] = .string(self.timestamp())
        }
        let written = try await self.client.patch(self.path(target).subresource("status"), .strategic, patch)
        self.writes.note(written, of: .pod(target.key))
        return .succeeded
    }

    private func read(_ target: PodTarget, _ known: PodState?) async throws(KubernetesError) -> ActionResult {
        let object = try await self.newest(target)
        guard let known else { return .notFound }
        _ = self.cache.take(.upserted(object), of: .pods)
        return .found(ObservedPodReader(configuration: self.configuration).refreshed(known, by: object))
    }

    // MARK: Answers

    private static func result(_ call: () async throws(KubernetesError) -> ActionResult) async -> ActionResult {
        do throws(KubernetesError) { return try await call() } catch { return Self.result(of: error) }
    }

    static func result(of error: KubernetesError) -> ActionResult {
        switch error {
        case .transport: return error.isCertainlyUndone ? .unavailable : .unknown
        case .unreadable: return .unknown
        case .credentials, .fenced: return .unavailable
        case .refused(let status):
            switch status.code {
            case 404: return .notFound
            case 409: return .conflict
            // A test operation of the JSON patch failed.
            case 422 where status.causes.isEmpty: return .conflict
            case 429 where status.causes.contains { $0.reason == "DisruptionBudget" }: return .rejected(status.message)
            case 401, 429: return .unavailable
            // RBAC's wording. An admission policy also answers with 403.
            case 403 where status.message.contains("cannot") && status.message.contains(" in API group "):
                let value = status.message.contains("resourceclaims") ? "; set allocateDevices in the chart" : ""
                return .rejected("Berth's service account lacks a permission\(value): \(status.message)")
            case 500...: return .unknown
            default: return .rejected("\(status)")
            }
        }
    }
}
