import ClusterReading
import ControlLoop
import KubernetesAPI
import KubernetesClient
import SchedulingModel

/// Allocates a pod's resource claims and reserves them for it, as a scheduler must do before it binds the pod.
///
/// Each claim is written at most twice. The first write adds the finalizer that protects the claim while its devices
/// are in use. The second adds the allocation and the reservation. Every write has the `resourceVersion` as a
/// precondition, so only one of two concurrent writers succeeds. After a crash, a new call continues from what was
/// already written.
struct ClaimAllocator: Sendable {
    let client: KubernetesClient
    let cache: ClusterCache
    /// The API path of ResourceClaims; nil if the cluster does not serve them.
    let claims: ResourcePath?
    let ownedDrivers: Set<String>

    static let finalizer = "resource.kubernetes.io/delete-protection"

    /// - Parameter pod: The pod as last read.
    /// - Returns: Nil if the pod may be bound. Otherwise the result of the failed attempt.
    func prepare(_ pod: ManifestObject, for assignment: Assignment) async throws(KubernetesError) -> ActionResult? {
        let wanted = pod.value["spec"]?["resourceClaims"].map { Array($0.elements) } ?? []
        guard !wanted.isEmpty else { return nil }
        guard let claims else { return .rejected("the cluster does not serve ResourceClaims") }
        var findings: [Finding] = []
        guard let known = pod.read(Pod.self, into: &findings) else { return .conflict }
        for claim in known.spec.resourceClaims {
            var name = claim.resourceClaimName
            if name == nil {
                // Kubernetes creates the claim from its template soon after the pod.
                guard let generated = known.claimStatus?.generatedClaims[claim.name] else { return .unavailable }
                name = generated
            }
            // Kubernetes decided that the pod does not need this claim.
            guard let name else { continue }
            var path = claims
            (path.namespace, path.name) = (assignment.pod.namespace, name)
            let devices = assignment.allocatedDevices.filter { $0.claim == claim.name }
            let user = ResourceClaim.Consumer(pod: assignment.pod.name, uid: pod.uid)
            do throws(KubernetesError) {
                if let result = try await self.reserve(path, for: user, devices, on: assignment.node) { return result }
            } catch {
                // The claim does not exist. The pod does, so the result must not be `notFound`.
                guard error.status?.code == 404 else { throw error }
                return .rejected("ResourceClaim \(assignment.pod.namespace)/\(name) does not exist")
            }
        }
        return nil
    }

    // MARK: Deallocation

    /// The names of the pod's existing claims.
    private static func claimNames(of pod: ManifestObject) -> [String] {
        var findings: [Finding] = []
        guard let pod = pod.read(Pod.self, into: &findings) else { return [] }
        return pod.spec.resourceClaims.compactMap { claim in
            claim.resourceClaimName ?? pod.claimStatus?.generatedClaims[claim.name].flatMap(\.self)
        }
    }

    /// Whether the claim has devices that Berth allocated, and is reserved for this pod.
    private func isHeld(_ claim: ManifestObject, by uid: String) -> Bool {
        var findings: [Finding] = []
        guard let claim = claim.read(ResourceClaim.self, into: &findings) else { return false }
        return claim.reservedFor.contains { $0.uid == uid } && self.isOwned(claim)
    }

    private func isOwned(_ claim: ResourceClaim) -> Bool {
        claim.allocation?.results.allSatisfy { self.ownedDrivers.contains($0.driver) } ?? false
    }

    private func mayDeallocate(_ claim: ResourceClaim, for uid: String) -> Bool {
        claim.reservedFor.allSatisfy { $0.uid == uid } && self.isOwned(claim)
    }

    /// Removes the reservations of a pod without a node, and deallocates the claims that no other pod has reserved.
    ///
    /// - Returns: False if a request failed.
    func release(_ pod: ManifestObject) async -> Bool {
        guard let claims else { return true }
        do throws(KubernetesError) {
            // The watch may not show yet that an earlier leader has bound the pod.
            let present: JSONTree? = try await self.client.existing(.pod(pod.key.namespace, pod.key.name))
            if present?["metadata"]?["uid"]?.string == pod.uid, present?["spec"]?["nodeName"]?.string?.isEmpty == false
            {
                return true
            }
        } catch { return false }
        var isDone = true
        for name in Self.claimNames(of: pod) {
            var path = claims
            (path.namespace, path.name) = (pod.key.namespace, name)
            do throws(KubernetesError) {
                let claim = self.object(try await self.client.get(path), path)
                guard self.isHeld(claim, by: pod.uid) else { continue }
                let users = claim.value["status"]?["reservedFor"].map { Array($0.elements) } ?? []
                let others = users.filter { $0["uid"]?.string != pod.uid }
                if others.isEmpty {
                    try await self.deallocate(claim, path)
                } else {
                    try await self.write(["reservedFor": .array(others.map { JSONTree($0) })], to: claim, path)
                }
            } catch { isDone = false }
        }
        return isDone
    }

    private func deallocate(_ claim: ManifestObject, _ path: ResourcePath) async throws(KubernetesError) {
        try await self.write(["allocation": .null, "reservedFor": .null, "devices": .null], to: claim, path)
    }

    // MARK: One claim

    private func reserve(
        _ path: ResourcePath, for user: ResourceClaim.Consumer, _ devices: [AllocatedDevice], on node: NodeName
    ) async throws(KubernetesError) -> ActionResult? {
        var object = self.object(try await self.client.get(path), path)
        var findings: [Finding] = []
        guard let claim = object.read(ResourceClaim.self, into: &findings), !claim.hasErrors else {
            return .rejected("\(object.title) cannot be read: \(findings.map(\.description).joined(separator: "; "))")
        }
        // Retrying would not help with any of the rejections below: the pod must be planned again.
        if claim.metadata.isTerminating { return .rejected("\(object.title) is being deleted") }
        let status = AllocatedStatus(claim, self.configurations(for: claim, devices))
        if let allocation = claim.allocation {
            guard allocation.reaches(node) else {
                guard self.mayDeallocate(claim, for: user.uid) else {
                    return .rejected("\(object.title) has devices that node \(node) cannot access")
                }
                // An earlier attempt allocated these devices for another node. If the pod is still unbound, they are
                // deallocated, so that the next attempt can allocate the planned ones.
                let pod = try await self.client.get(.pod(object.key.namespace, user.name)).root
                if pod["spec"]?["nodeName"]?.string ?? "" == "" { try await self.deallocate(object, path) }
                return .conflict
            }
            if claim.reservedFor.contains(where: { $0.uid == user.uid }) { return nil }
        } else {
            if let driver = devices.first(where: { !self.ownedDrivers.contains($0.driver) })?.driver {
                return .rejected("\(object.title): ownedDeviceDrivers does not list \(driver)")
            }
            guard status.isServed(by: devices) else {
                return .rejected("\(object.title) no longer has the devices that it had when the pod was planned")
            }
            do throws(KubernetesError) { object = try await self.protect(object, path) } catch {
                guard error.status?.code == 422 else { throw error }
                // The API server stores opaque parameters as they were sent, but removes their whitespace during a
                // patch. It then rejects the patch as a change of the spec.
                return .rejected(
                    "\(object.title) cannot get its finalizer (\(error)). If its opaque parameters were sent as JSON with spaces, "
                        + "create it or its template again with kubectl")
            }
        }
        let reach = DeviceReach(of: devices, on: node, slices: claim.allocation == nil ? self.slices(of: devices) : [])
        guard let written = status.status(reservedFor: user, devices, reach) else {
            return .rejected("\(object.title) is already reserved for 256 pods, the maximum")
        }
        try await self.write(written, to: object, path)
        return nil
    }

    private func write(_ status: JSONTree, to claim: ManifestObject, _ path: ResourcePath) async throws(KubernetesError)
    {
        let patch: JSONTree = ["metadata": self.precondition(claim), "status": status]
        let answer = try await self.client.patch(path.subresource("status"), .merge, patch)
        // Updates the cache now. Otherwise the watch could show the bound pod before the claim, and the devices would
        // look free in between.
        _ = self.cache.take(.upserted(self.object(answer, path).trimmed()), of: self.collection)
    }

    /// The specs of the ResourceSlices that say which nodes can access these devices. Empty if one of the devices is
    /// local to a single node.
    private func slices(of devices: [AllocatedDevice]) -> [JSONValue] {
        guard devices.allSatisfy(\.isReachedByOthers) else { return [] }
        var path = self.collection
        path.plural = "resourceslices"
        let pools = Set(devices.map(\.pool))
        return self.cache.objects(path).compactMap { $0.value["spec"] }.filter {
            pools.contains($0["pool"]?["name"]?.string ?? "")
        }
    }

    private var collection: ResourcePath { self.claims ?? .pods }

    private func object(_ document: JSONDocument, _ path: ResourcePath) -> ManifestObject {
        ManifestObject(
            apiVersion: path.apiVersion, kind: "ResourceClaim", value: document.root,
            origin: ManifestOrigin(file: path.target))
    }

    private func precondition(_ claim: ManifestObject) -> JSONTree {
        ["uid": .string(claim.uid), "resourceVersion": .string(claim.resourceVersion)]
    }

    private func protect(_ claim: ManifestObject, _ path: ResourcePath) async throws(KubernetesError) -> ManifestObject
    {
        let finalizers = claim.value["metadata"]?["finalizers"].map { $0.elements.compactMap(\.string) } ?? []
        guard !finalizers.contains(Self.finalizer) else { return claim }
        var metadata = self.precondition(claim)
        metadata["finalizers"] = .array((finalizers + [Self.finalizer]).map(JSONTree.string))
        return self.object(try await self.client.patch(path, .merge, ["metadata": metadata]), path)
    }

    /// The driver parameters of the device classes from which the devices were chosen.
    private func configurations(
        for claim: ResourceClaim, _ devices: [AllocatedDevice]
    ) -> [(request: String, configuration: DeviceConfiguration)] {
        var classes = self.collection
        classes.plural = "deviceclasses"
        var findings: [Finding] = []
        var found: [(request: String, configuration: DeviceConfiguration)] = []
        for (request, alternative) in claim.spec.requests.flatMap({ request in
            request.alternatives.map { (request.isPrioritized ? "\(request.name)/\($0.name)" : request.name, $0) }
        }) where devices.contains(where: { $0.request == request }) {
            let key = ManifestObject.Key(namespace: "", name: alternative.deviceClassName)
            let known = self.cache.object(classes, key)?.read(DeviceClass.self, into: &findings)
            found += (known?.configuration ?? []).map { (request, $0) }
        }
        return found
    }
}

extension DeviceAllocation {
    /// Whether the `matchFields` of the allocation's node selector allow the node. The planner has already checked the
    /// labels.
    fileprivate func reaches(_ node: NodeName) -> Bool {
        guard let terms = self.nodes?.terms else { return true }
        return terms.contains { term in
            term.matchFields.allSatisfy { $0.operator != .in || $0.values.contains(node.rawValue) }
        }
    }
}
