/// The rules for waiting workloads: their order within a priority, and when they reserve nodes.
///
/// The rules apply only to a plan that knows the time. `init()` turns them all off; `berth.yaml` starts from `standard`.
package struct QueuePolicy: Hashable, Sendable {
    package enum Order: String, Hashable, Sendable, CaseIterable {
        /// The owner that holds the fewest devices first. Each owner's least work first, then its oldest workload.
        case fair
        /// The oldest workload first.
        case age
        /// The largest workload first, which packs best.
        case size
    }

    /// Which running work Berth moves for a gang, and whether it lends reserved nodes until they are needed.
    package enum Moves: Hashable, Sendable {
        case never
        /// Work with `berth.dev/checkpoint-every`, and replicas for an overdue gang.
        case withCheckpoints
        case enabled
    }

    package var order = Order.size
    /// The pod label whose value is the owner. Pods without the label belong to their namespace.
    package var ownerLabel: String?
    /// An owner of weight 2 is level with an owner of weight 1 if it holds twice as many devices. The default is 1.
    package var weights: [String: Double] = [:]
    /// The devices that each owner gets back from others when it needs them. An owner without an entry has none.
    package var guarantees: [String: Int] = [:]
    /// The guarantees for each GPU model, whose sums are `guarantees`. Empty if all models count alike.
    package private(set) var guaranteesByModel: [String: [String: Int]] = [:]
    /// How long guaranteed work waits before it evicts borrowers. Many jobs are short, so a wait often saves an eviction.
    package var takeBackSeconds: Int64 = 300
    /// How long a workload waits before it goes ahead of the order and reserves nodes. Nil: no workload reserves.
    package var reserveAfterSeconds: Int64?
    /// How long a pod runs before it may be preempted.
    package var minRunSeconds: Int64 = 0
    package var moves = Moves.never

    package init() {}

    package static let standard: QueuePolicy = {
        var policy = QueuePolicy()
        policy.order = .fair
        policy.moves = .withCheckpoints
        policy.reserveAfterSeconds = 16 * 3600
        return policy
    }()

    package func owner(of pod: PodState) -> String { self.ownerLabel.flatMap { pod.labels[$0] } ?? pod.key.namespace }

    /// Adds to the owner's guarantee for one GPU model.
    package mutating func guarantee(_ count: Int, of model: String, to owner: String) {
        self.guaranteesByModel[model, default: [:]][owner, default: 0] += count
        self.guarantees[owner, default: 0] += count
    }

    mutating func moveGuarantees(of model: String, to other: String) {
        let moved: [String: Int] = self.guaranteesByModel.removeValue(forKey: model) ?? [:]
        self.guaranteesByModel[other, default: [:]].merge(moved, uniquingKeysWith: +)
    }

    /// The guarantees for one of `GPUModels.all`.
    package func guarantees(of model: String?) -> [String: Int] {
        model.map { self.guaranteesByModel[$0] ?? [:] } ?? self.guarantees
    }
}

/// What decides whether a pending pod reserves nodes, besides its age and priority.
package enum QueueStanding: Hashable, Sendable {
    case waiting
    /// The pod's controller has yet to create it, so it has not waited, whatever its creation time says.
    case notCreated
    /// A node is being bought or is starting for the pod, so it reserves none.
    case awaitsNewNode
    /// The pod reserves at once, because other pods are being moved for it.
    case awaitsMoves
    /// The pod reserves at once, because its gang has lost a member or Berth has restarted it.
    case resumes
}

extension PodState {
    package var queueStanding: QueueStanding {
        get { self.storage.fields.queueStanding }
        set { self.ownStorage().fields.queueStanding = newValue }
    }

    /// Whether the pending pod may use capacity that is nominated to another pod. Only the control loop clears this, for
    /// a pod that only kube-scheduler can bind.
    package var mayBorrow: Bool {
        get { self.storage.fields.mayBorrow }
        set { self.ownStorage().fields.mayBorrow = newValue }
    }

    /// Whether Berth has evicted other pods for this pending one. Only the control loop sets this.
    package var hasPreempted: Bool {
        get { self.storage.fields.hasPreempted }
        set { self.ownStorage().fields.hasPreempted = newValue }
    }

    /// How many predecessors of the pod were evicted in a row, for any cause. Only the control loop sets this.
    package var preemptionCount: Int {
        get { Int(self.storage.fields.preemptionCount) }
        set { self.ownStorage().fields.preemptionCount = UInt8(clamping: newValue) }
    }

    /// Since when a pending pod has waited, in seconds since 1970. Nil if that is unknown.
    package var waitingSinceSeconds: Int64? {
        self.creationSeconds > 0 && self.queueStanding != .notCreated
            ? min(self.creationSeconds, self.runTime.queuedSeconds ?? .max) : nil
    }
}
