/// Why a node cannot serve one request of a claim.
public struct DeviceShortage: Hashable, Sendable {
    public enum Cause: Hashable, Sendable {
        /// Enough devices match, but too few of them are free.
        case taken
        case noMatch
        /// No set of the matching devices satisfies the constraint on this attribute.
        case constraint(attribute: String)
        /// The devices consume shared counters, such as the memory of a partitioned GPU, and too little of these is
        /// left.
        case counters
        /// The matching devices are shareable and have too little capacity left.
        case capacity
        /// Enough devices match, but the request does not tolerate this taint.
        case tainted(Taint)
        /// A pool of this driver has missing slices.
        case incompletePool(driver: String)
        /// Evaluating a condition fails.
        case selectorFailed(String)
        /// Berth cannot evaluate a condition.
        case undecided(String)
        /// The request needs more devices than one claim can hold.
        case tooMany

        public var code: ReasonCode {
            switch self {
            case .taken: .insufficientDevices
            case .noMatch: .noMatchingDevices
            case .constraint: .deviceConstraintUnsatisfied
            case .counters: .insufficientDeviceCounters
            case .capacity: .insufficientDeviceCapacity
            case .tainted: .untoleratedDeviceTaint
            case .incompletePool: .incompleteDevicePool
            case .selectorFailed: .deviceSelectorFailed
            case .undecided: .deviceSelectorUndecided
            case .tooMany: .tooManyDevices
            }
        }

        /// Whether only a change to the claim or to the node's devices can help. Taints and missing slices may
        /// disappear on their own.
        public var isForGood: Bool {
            switch self {
            case .noMatch, .constraint, .selectorFailed, .undecided, .tooMany: true
            case .taken, .counters, .capacity, .tainted, .incompletePool: false
            }
        }

        /// Whether the request would fit if no other pod used the devices.
        public var isUpToOthers: Bool {
            switch self {
            case .taken, .counters, .capacity: true
            case .noMatch, .constraint, .tainted, .incompletePool, .selectorFailed, .undecided, .tooMany: false
            }
        }
    }

    public var cause: Cause
    public var claim: String
    public var request: String
    public var selection: DeviceSelection
    /// The requested number of devices; nil for all matching devices.
    public var requested: Int?
    /// The number of matching devices on the node, free or in use.
    public var matching: Int
    /// The number of matching devices that the request could still get, if each device is checked separately.
    public var free: Int
    /// The number of the pod's device requests that are not served: this one and all later ones.
    public var unservedRequestCount = 0
    /// The name of a requested capacity that none of the matching devices has.
    public var unknownCapacity: String?
    /// The attribute of a constraint that the free devices do not satisfy, though there are enough of them.
    public var unmetConstraint: String?
    /// Whether the devices are enough for this request alone, but not for all of the pod's requests together.
    public var isShortForAll = false

    public init(
        _ cause: Cause, claim: String, request: String, selection: DeviceSelection, requested: Int?, matching: Int,
        free: Int
    ) {
        self.cause = cause
        self.claim = claim
        self.request = request
        self.selection = selection
        self.requested = requested
        self.matching = matching
        self.free = free
    }
}

extension DeviceClaim.Problem {
    public var code: ReasonCode {
        switch self {
        case .missing: .claimMissing
        case .beingDeleted: .claimBeingDeleted
        case .missingClass: .deviceClassMissing
        case .undecided: .deviceSelectorUndecided
        case .unreadable: .deviceSelectorFailed
        }
    }
}
