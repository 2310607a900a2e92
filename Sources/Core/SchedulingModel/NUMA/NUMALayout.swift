/// The devices on each NUMA node of a machine whose kubelet refuses pods that it cannot align, as the node's
/// NodeResourceTopology object reports them.
///
/// The report lags behind the pods. `countedPods` says which pods it includes, and `NUMAForecast` adds the others.
package struct NUMALayout: Hashable, Sendable {
    /// The kubelet's `topologyManagerPolicy`. The other policies refuse no pod.
    package enum Policy: String, Hashable, Sendable {
        case singleNUMANode = "single-numa-node"
        case restricted
    }

    /// One resource, with one number for each NUMA node, in the kubelet's order.
    package struct Devices: Hashable, Sendable {
        package var resource: ResourceName
        package var capacity: [Int]
        package var allocatable: [Int]
        package var available: [Int]

        package init(_ resource: ResourceName, capacity: [Int], allocatable: [Int], available: [Int]) {
            self.resource = resource
            self.capacity = capacity
            self.allocatable = allocatable
            self.available = available
        }

        var used: [Int] { zip(self.allocatable, self.available).map { max(0, $0 - $1) } }
    }

    /// What the kubelet aligns in one step: a number of devices for each entry of `devices`.
    typealias Request = [Int]

    /// The key alone would confuse a pod with its successor of the same name.
    struct PodIdentity: Hashable, Sendable {
        let key: PodKey
        let creationSeconds: Int64

        init(_ pod: PodState) { (self.key, self.creationSeconds) = (pod.key, pod.creationSeconds) }
    }

    package let policy: Policy
    /// Whether `topologyManagerScope` is `pod`. Otherwise each container is aligned by itself.
    let alignsWholePods: Bool
    /// Sorted by resource; not empty.
    package let devices: [Devices]
    /// The report's fingerprint of the node's pods. Only its changes matter.
    private let fingerprint: String
    /// The pods whose devices the report includes, even if they have ended since. Nil until `count` is called.
    private(set) var countedPods: [PodIdentity: [Request]]?

    /// Whether a pod with devices has left the node since the report.
    package var hasLostPods = false

    /// - Precondition: `devices` is not empty, and all its lists have the same length.
    package init(_ policy: Policy, alignsWholePods: Bool, devices: [Devices], fingerprint: String = "") {
        precondition(!devices.isEmpty, "a NUMA layout needs a resource")
        self.policy = policy
        self.alignsWholePods = alignsWholePods
        self.devices = devices.sorted { $0.resource < $1.resource }
        self.fingerprint = fingerprint
    }

    /// Whether both values come from the same report, whichever pods they count.
    package func isSameReport(as other: NUMALayout) -> Bool {
        (self.policy, self.alignsWholePods, self.devices, self.fingerprint)
            == (other.policy, other.alignsWholePods, other.devices, other.fingerprint)
    }

    /// The layout of a new machine of the same kind.
    package var empty: NUMALayout {
        let devices = self.devices.map {
            Devices($0.resource, capacity: $0.capacity, allocatable: $0.allocatable, available: $0.allocatable)
        }
        return NUMALayout(self.policy, alignsWholePods: self.alignsWholePods, devices: devices)
    }

    /// Decides which pods a new report includes: the earliest ones, as far as its devices in use suffice.
    ///
    /// - Parameter pods: The pods on the node now.
    package mutating func count(_ pods: [PodState]) {
        var left = self.devices.map { $0.used.reduce(0, +) }
        var counted: [PodIdentity: [Request]] = [:]
        for pod in pods.sorted(by: Self.isAdmittedEarlier) {
            let requests = self.requests(of: pod)
            let rest = requests.reduce(left) { zip($0, $1).map(-) }
            guard !requests.isEmpty, rest.allSatisfy({ $0 >= 0 }) else { continue }
            (counted[PodIdentity(pod)], left) = (requests, rest)
        }
        self.countedPods = counted
    }

    static func isAdmittedEarlier(_ lhs: PodState, _ rhs: PodState) -> Bool {
        (lhs.runTime.startSeconds ?? .max, lhs.creationSeconds, lhs.key)
            < (rhs.runTime.startSeconds ?? .max, rhs.creationSeconds, rhs.key)
    }

    /// The steps in which the kubelet aligns the pod's devices. Empty if it requests none of these resources.
    func requests(of pod: PodState) -> [Request] {
        func request(_ amounts: ResourceAmounts) -> Request {
            self.devices.map { Int(min(max(0, amounts[$0.resource]), Int64(Int32.max))) }
        }
        let whole = request(pod.requests)
        guard whole.contains(where: { $0 > 0 }) else { return [] }
        guard !self.alignsWholePods, let containers = pod.boxedConstraints?.value.devicesByContainer else {
            return [whole]
        }
        let parts = containers.map(request).filter { $0.contains { $0 > 0 } }
        // The parts do not add up if an init container requests more, or if a trial has lowered the request.
        return parts.reduce(whole) { zip($0, $1).map(-) }.allSatisfy { $0 == 0 } ? parts : [whole]
    }
}

/// Why a kubelet would refuse a pod although the node has enough free devices.
public struct NUMAConflict: Hashable, Sendable {
    /// The kubelet's `topologyManagerPolicy`.
    public var policy: String
    /// The pod's first resource that the kubelet aligns.
    public var resource: ResourceName
    public var requested: Int
    /// The devices that may be free on each NUMA node when the kubelet decides.
    public var free: [Int]
    /// Whether the kubelet would admit the pod on the empty machine.
    public var fitsEmptyNode: Bool
    /// The devices that the report shows as used and that no pod explains.
    package var unexplainedCount = 0
}

extension NodeState {
    /// Nil unless the kubelet is known to refuse pods whose devices it cannot align.
    package var numa: NUMALayout? {
        get { self.storage.fields.numa }
        set { self.ownStorage().fields.numa = newValue }
    }
}
