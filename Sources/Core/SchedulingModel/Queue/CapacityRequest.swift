/// A ProvisioningRequest of Berth's class: a gang that asks for its nodes before it has pods.
package struct CapacityRequest: Hashable, Sendable {
    package typealias Key = NamespacedName<CapacityRequest>

    /// A pod that exists only in Berth's plans, and holds the place of one pod of the gang.
    package struct StandIn: Hashable, Sendable {
        package var state: PodState
        package var podSet: String

        package init(_ state: PodState, podSet: String) {
            self.state = state
            self.podSet = podSet
        }
    }

    package var key: Key
    /// Kueue uses a name again, so only this identifies the request.
    package var uid: String
    package var standIns: [StandIn] = []
    /// Why the request has no stand-ins.
    package var problem: String?
    /// Whether the problem is a missing template, which Kueue creates again with its next request.
    package var lacksTemplate = false
    /// Whether Kueue has preempted other workloads for this one. It would do so again at each retry.
    package var hasPreempted = false
    /// The node label that Kueue selects by each detail of the status.
    package var labelsByDetail: [String: String] = [:]
    /// As the API server has it.
    package var status = RequestStatus()

    package init(key: Key, uid: String) {
        self.key = key
        self.uid = uid
    }

    /// The key of a stand-in. No pod can have it, because Kubernetes allows no brackets in names.
    package static func standIn(_ number: Int, of request: Key) -> PodKey {
        PodKey(namespace: request.namespace, name: "\(request.name)[\(number)]")
    }
}

/// What Berth reports in a request's status. It has everything that a restart needs.
package struct RequestStatus: Hashable, Sendable {
    /// A request only moves forward.
    package enum Phase: Comparable, Sendable {
        case new
        case waiting
        case provisioned
        /// The pods have taken over the nodes.
        case used
        /// No pod came in time.
        case expired
        case failed
        /// Kueue deactivates the workload, and does not ask again.
        case revoked

        package var isFinal: Bool { self > .provisioned }
    }

    /// The reason that tells `used` from `provisioned` in the conditions.
    package static let usedReason = "PodsPlaced"

    package var phase = Phase.new
    package var reason = ""
    package var message = ""
    /// The node of each stand-in. Empty unless the phase is `provisioned`, and if the names are too long to store.
    package var nodes: [NodeName] = []
    /// The label values that all these nodes share, by the names in `labelsByDetail`.
    package var details: [String: String] = [:]

    package init() {}
}

/// What an import found out about requests.
package struct RequestChanges: Sendable {
    /// A pod that names a request.
    package struct Consumer: Sendable {
        package var uid: String
        package var request: CapacityRequest.Key
        package var podSet: String?

        package init(uid: String, request: CapacityRequest.Key, podSet: String?) {
            self.uid = uid
            self.request = request
            self.podSet = podSet
        }
    }

    package var changed: [CapacityRequest] = []
    package var removed: [CapacityRequest.Key] = []
    package var consumers: [PodKey: Consumer] = [:]

    package init() {}
}
