/// Devices that a pod claims through a `ResourceClaim`, as opposed to those that it requests by a resource name.
public struct DeviceClaim: Hashable, Sendable {
    /// One of the ways to serve a request.
    public struct Alternative: Hashable, Sendable {
        /// Empty for the only alternative of a request.
        public var name: String
        public var selection: DeviceSelection
        /// The number of devices. Nil requests all matching devices, and at least one must match.
        public var count: Int?
        /// Whether the request has `adminAccess`. Such a request does not use up its devices, so other claims may hold
        /// them too.
        public var hasAdminAccess = false
        public var tolerations: [Toleration] = []
        /// The requested amount of each capacity, in thousandths of its unit. Keys are the names as the claim spells
        /// them.
        public var capacities: [String: Int64] = [:]

        public init(name: String = "", selection: DeviceSelection, count: Int? = 1) {
            self.name = name
            self.selection = selection
            self.count = count
        }
    }

    public struct Request: Hashable, Sendable {
        public var name: String
        /// Most preferred first.
        public var alternatives: [Alternative]

        public init(name: String, alternatives: [Alternative]) {
            self.name = name
            self.alternatives = alternatives
        }

        /// The name by which Kubernetes refers to an alternative: `request/alternative` in a prioritized list
        /// (`firstAvailable`), otherwise the name of the request.
        package func fullName(of alternative: Alternative) -> String {
            alternative.name.isEmpty ? self.name : "\(self.name)/\(alternative.name)"
        }
    }

    /// An attribute that the devices of some requests must share, or in which they must differ.
    public struct Constraint: Hashable, Sendable {
        public enum Rule: Hashable, Sendable {
            /// All devices have the attribute, with the same value.
            case equal
            /// All devices have the attribute, each with a different value.
            case distinct
        }

        /// The attribute's full name.
        public var attribute: String
        public var rule: Rule
        /// The requests that the constraint applies to, as `request` or `request/alternative`. Empty for all requests.
        public var requests: [String]

        public init(attribute: String, rule: Rule, requests: [String] = []) {
            self.attribute = attribute
            self.rule = rule
            self.requests = requests
        }

        public func covers(_ request: Request, _ alternative: Alternative) -> Bool {
            self.requests.isEmpty || self.requests.contains(request.name)
                || self.requests.contains(request.fullName(of: alternative))
        }
    }

    /// Why the claim cannot be served on any node.
    public enum Problem: Hashable, Sendable {
        /// The claim, or the template from which it would be created, does not exist.
        case missing
        case beingDeleted
        case missingClass(String)
        /// Berth does not model this feature, so kube-scheduler has to place the pod.
        case undecided(feature: String)
        /// A condition that cannot be parsed, so no device can match it.
        case unreadable(condition: String, why: String)
    }

    /// The claim's name in the pod's spec.
    public var name: String
    /// `namespace/name` of a claim that other pods may use too, or that already has its devices. Nil for a claim that
    /// belongs to this pod alone. All pods that use one claim share its devices.
    public var sharedName: String?
    public var requests: [Request]
    public var constraints: [Constraint]
    public var problem: Problem?
    /// A resource that the pod requests by name, such as `nvidia.com/gpu`. The claim replaces that request on nodes
    /// that do not offer the resource, and is ignored on other nodes.
    public var replacedResource: ResourceName?
    /// Whether Berth allocates the devices that the planner chose. Otherwise kube-scheduler allocates the first devices
    /// of the inventory that fit, and the planner does the same.
    public var isAllocatedByPlanner = false
    /// Whether Berth has allocated the claim's devices and reserved them for this pod, which has no node.
    package var isReservedByUs = false

    public init(
        name: String, sharedName: String? = nil, requests: [Request] = [], constraints: [Constraint] = [],
        problem: Problem? = nil
    ) {
        self.name = name
        self.sharedName = sharedName
        self.requests = requests
        self.constraints = constraints
        self.problem = problem
    }

    /// The number of selectors and constraints in the claim.
    package var conditionCount: Int {
        self.requests.flatMap(\.alternatives).reduce(self.constraints.count) { $0 + $1.selection.conditions.count }
    }

    /// The most devices that Kubernetes allocates to one claim.
    public static let maximumDeviceCount = 32
}

/// One device that a pod holds through a claim, or would get.
public struct ClaimedDevice: Hashable, Sendable {
    /// The position of the claim in the pod, of the request in the claim, and of the alternative in the request.
    public var claim: Int
    public var request: Int
    public var alternative: Int
    /// The device's position in the inventory of the pod's node.
    public var device: Int
    /// The amount consumed of each of the device's capacities, in thousandths. Empty for a device that only one claim
    /// can hold.
    public var amounts: [Int64]
    /// Whether the request has `adminAccess`, so that other claims may hold the device too.
    public var hasAdminAccess: Bool

    public init(
        claim: Int, request: Int, alternative: Int = 0, device: Int, amounts: [Int64] = [], hasAdminAccess: Bool = false
    ) {
        self.claim = claim
        self.request = request
        self.alternative = alternative
        self.device = device
        self.amounts = amounts
        self.hasAdminAccess = hasAdminAccess
    }
}

/// An allocated claim that no bound pod uses. It holds its devices until Kubernetes deallocates them.
public struct HeldClaim: Hashable, Sendable {
    /// `namespace/name`.
    public var name: String
    /// The claim's devices. `ClaimedDevice.claim` is always 0 here.
    public var devices: [ClaimedDevice]
    /// Whether the claim is reserved only for pods without a node. If such a pod fits nowhere with these devices,
    /// kube-scheduler deallocates them.
    public var isAbandoned = false

    public init(name: String, devices: [ClaimedDevice]) {
        self.name = name
        self.devices = devices
    }
}
