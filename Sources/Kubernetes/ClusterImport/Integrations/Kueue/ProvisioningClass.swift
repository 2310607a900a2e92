package import KubernetesAPI
package import SchedulingModel

/// The class of the ProvisioningRequests that Berth answers, and how it writes their status.
package enum ProvisioningClass {
    package static let name = "berth.dev"
    /// The pod annotations that name the request which the pod uses, and its class.
    package static let requestAnnotation = "autoscaling.x-k8s.io/consume-provisioning-request"
    package static let classAnnotation = "autoscaling.x-k8s.io/provisioning-class-name"
    /// Keeps the name of Kueue's request if the two annotations have to name a request to cluster-autoscaler.
    package static let savedRequestAnnotation = "berth.dev/provisioning-request"

    /// The detail with the node of each stand-in, separated by commas.
    private static let nodesDetail = "reservedNodes"
    /// The most pods of one request. It limits memory use.
    static let podLimit = 20_000
    /// The first of these conditions that is true decides the phase.
    private static let conditions: [(type: String, phase: RequestStatus.Phase)] = [
        ("Failed", .failed), ("CapacityRevoked", .revoked), ("BookingExpired", .expired),
        ("Provisioned", .provisioned), ("Accepted", .waiting),
    ]

    /// Whether a ProvisioningRequest or a ProvisioningRequestConfig names this class.
    package static func isNamed(by object: ManifestObject) -> Bool {
        object.value["spec"]?["provisioningClassName"]?.string == self.name
    }

    /// The name of the request of this class that the pod uses; nil if it uses none.
    package static func request(usedBy pod: JSONValue) -> String? {
        guard let annotations = pod["metadata"]?["annotations"] else { return nil }
        let isOurs = annotations[self.classAnnotation]?.string == self.name
        return annotations[isOurs ? self.requestAnnotation : self.savedRequestAnnotation]?.string
    }

    package static func status(of request: ManifestObject) -> RequestStatus {
        var status = RequestStatus()
        guard let (type, phase) = self.conditions.first(where: { request.conditionStatus($0.type) == "True" }) else {
            return status
        }
        let condition = request.condition(phase == .waiting ? "Provisioned" : type)
        status.reason = condition?["reason"]?.string ?? ""
        status.message = condition?["message"]?.string ?? ""
        status.phase = phase == .provisioned && status.reason == RequestStatus.usedReason ? .used : phase
        for (key, value) in request.value["status"]?["provisioningClassDetails"]?.members.map(\.self) ?? [] {
            status.details[key] = value.string
        }
        let nodes = status.details.removeValue(forKey: self.nodesDetail)?.split(separator: ",") ?? []
        status.nodes = nodes.map { NodeName(String($0)) }
        return status
    }

    /// The merge patch of the status. It fails if the request has changed.
    package static func patch(_ status: RequestStatus, of request: ManifestObject, at time: String) -> JSONTree {
        func condition(_ type: String, _ isTrue: Bool, _ reason: String, _ message: String) -> JSONTree {
            let (old, value) = (request.condition(type), isTrue ? "True" : "False")
            let since = old?["status"]?.string == value ? old?["lastTransitionTime"]?.string : nil
            return [
                "type": .string(type), "status": .string(value), "reason": .string(reason),
                "message": .string(message), "lastTransitionTime": .string(since ?? time),
            ]
        }
        let isProvisioned = [.provisioned, .used, .expired].contains(status.phase)
        var conditions = [
            condition("Accepted", true, "Accepted", "Berth answers this request"),
            condition("Provisioned", isProvisioned, status.reason, status.message),
        ]
        if status.phase > .used, let end = self.conditions.first(where: { $0.phase == status.phase }) {
            conditions.append(condition(end.type, true, status.reason, status.message))
        }
        var details = JSONTree.object([])
        for key in self.status(of: request).details.keys.sorted() { details[key] = .null }
        for (key, value) in status.details.sorted(by: { $0.key < $1.key }) { details[key] = .string(value) }
        let nodes = status.nodes.map(\.rawValue).joined(separator: ",")
        details[self.nodesDetail] = nodes.isEmpty ? .null : .string(nodes)
        return [
            "metadata": ["resourceVersion": .string(request.resourceVersion)],
            "status": ["conditions": .array(conditions), "provisioningClassDetails": details],
        ]
    }
}
