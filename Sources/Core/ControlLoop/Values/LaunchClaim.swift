public import SchedulingModel

/// The stored record of one launch, that is, one purchase of machines. It exists on the API server from before the
/// purchase until the last machine is deleted.
///
/// Every machine that Berth owns is in exactly one claim. A restarted process needs only the claims and the provider's
/// lists.
public struct LaunchClaim: Hashable, Sendable {
    public enum Phase: String, Hashable, Comparable, CaseIterable, Sendable {
        /// The machines are not known yet. The provider may already have been called; every call uses this claim's
        /// token.
        case launching
        /// The machines are known.
        case launched
        /// The launch has ended. A machine that still appears with this claim's token is deleted unless it is in use.
        case closing

        public static func < (lhs: Self, rhs: Self) -> Bool { lhs.rank < rhs.rank }

        private var rank: Int { Self.allCases.firstIndex(of: self) ?? 0 }
    }

    public struct Machine: Hashable, Sendable {
        public enum Phase: String, Hashable, Comparable, CaseIterable, Sendable {
            /// The machine is booting, or its node has not registered its devices yet.
            case expected
            /// The machine's node has been usable at least once.
            case joined
            /// The machine is to be deleted. Only pools with `reusesLeavingNodes` can undo this.
            case leaving

            public static func < (lhs: Self, rhs: Self) -> Bool { lhs.rank < rhs.rank }

            private var rank: Int { Self.allCases.firstIndex(of: self) ?? 0 }
        }

        public var id: MachineID
        public var phase: Phase

        public init(id: MachineID, phase: Phase = .expected) {
            self.id = id
            self.phase = phase
        }
    }

    /// The client token of the launch, and the claim's name. Never reused.
    public var token: String
    public var pool: String
    public var offering: OfferingKey
    /// Set until the provider has chosen the offering of a wide launch. `offering` is then the planned one.
    package var range: OfferingRange?
    public var count: Int
    /// With fewer machines the launch is useless and is undone. A gang needs the machines for its minimum; single pods
    /// can use even one machine.
    public var minCount: Int
    /// The gang that the nodes are for; nil for single pods.
    public var group: PodGroupKey?
    /// What the machines were bought for. Empty if no work waited for them, and in the claims of earlier releases.
    package var work: [PlannedWork] = []
    /// When the wait for the machines to join began, in milliseconds since 1970.
    public var sinceMillis: Int64
    public var phase: Phase
    /// The node that this launch replaces: that node's pods are moved to the new nodes, and so are their gangs. Nil for
    /// other launches.
    public var replaces: NodeName?
    /// Pods that consolidation moved to the launch's nodes are not moved again until this time, in milliseconds since
    /// 1970; 0 if none were moved.
    public var restsUntilMillis: Int64 = 0
    /// Lost machines whose replacements (successors) have not been found yet. Only for node groups that replace lost
    /// machines by themselves.
    public var lost: Set<MachineID> = []
    /// Machines that Berth deleted, but that the cloud may have reclaimed first. They may or may not get successors.
    public var perhapsLost: Set<MachineID> = []
    /// The lost machine that this claim's machine replaces, if a group created it as a successor.
    public var succeeds: MachineID?
    /// Machines that Berth did not buy and that were already in the pool before a machine was lost. None of them can be
    /// the replacement (successor) of a lost machine. Nil if unknown.
    public var unrelatedMachines: Set<MachineID>?
    /// A digest of the pool's node template at the launch; empty in claims written by versions of Berth without this
    /// field.
    public var template = ""
    /// The settings of the pool's provider, as text. They let Berth delete the machines of a pool that is renamed or removed.
    package var provider: String = ""
    /// Taints that the nodes kept after they had started. The pool's next nodes will have them, too.
    public var taints: [Taint] = []
    /// Whether the machines must have EFA interfaces, which some providers attach only on request.
    package var needsEFA = false
    /// Whether Karpenter is to wait until NVIDIA's device plugin has registered the GPUs.
    package var awaitsGPUs: Bool = false
    /// The values that the nodes get for the pool's `openLabels`.
    package var labels: [String: String] = [:]
    /// The price of one machine at the launch, in millionths of a dollar per hour; 0 if unknown.
    package var pricePerHourMicroUSD: Int64 = 0
    /// When the provider or the cloud ends the machines, in milliseconds since 1970; nil if they have no known end.
    package var endMillis: Int64?
    /// Sorted by ID.
    public var machines: [Machine]
    /// `metadata.resourceVersion`; 0 for a claim that is not written yet.
    public var version: UInt64

    public init(
        token: String, pool: String, offering: OfferingKey, count: Int, group: PodGroupKey? = nil, sinceMillis: Int64,
        phase: Phase = .launching, machines: [Machine] = [], version: UInt64 = 0
    ) {
        self.token = token
        self.pool = pool
        self.offering = offering
        self.count = count
        self.minCount = count
        self.group = group
        self.sinceMillis = sinceMillis
        self.phase = phase
        self.machines = machines
        self.version = version
    }

    /// The number of machines that count against the pool's limit. While launching, every requested machine counts.
    public var nodeCount: Int { self.phase == .launching ? self.count : self.machines.count }

    var offeringID: NodeOffering.ID { NodeOffering.ID(pool: self.pool, key: self.offering) }

    public func machines(_ phase: Machine.Phase) -> [MachineID] { self.machines.filter { $0.phase == phase }.map(\.id) }

    /// Adds the Azure scale set's name to machine IDs that lack it. Older claims contain only the machine's number.
    ///
    /// - Parameter present: All machines of the pool.
    mutating func nameScaleSets(of present: Set<MachineID>) {
        for (index, machine) in self.machines.enumerated() where !present.contains(machine.id) {
            let candidates = present.filter { $0.rawValue.hasSuffix("/\(machine.id)") }
            if candidates.count == 1, let name = candidates.first { self.machines[index].id = name }
        }
    }

    mutating func set(_ id: MachineID, to phase: Machine.Phase) {
        if let index = self.machines.firstIndex(where: { $0.id == id }) {
            self.machines[index].phase = phase
        } else {
            self.machines.append(Machine(id: id, phase: phase))
            self.machines.sort { $0.id < $1.id }
        }
    }

    /// Merges two versions of the claim. No phase goes back to an earlier one.
    func merged(with other: LaunchClaim, without gone: Set<MachineID>) -> LaunchClaim {
        var merged = self
        merged.phase = max(self.phase, other.phase)
        merged.sinceMillis = max(self.sinceMillis, other.sinceMillis)
        merged.restsUntilMillis = max(self.restsUntilMillis, other.restsUntilMillis)
        merged.unrelatedMachines = self.unrelatedMachines ?? other.unrelatedMachines
        merged.endMillis = self.endMillis ?? other.endMillis
        if self.range != nil, other.range == nil {
            (merged.offering, merged.range, merged.pricePerHourMicroUSD) = (
                other.offering, nil, other.pricePerHourMicroUSD
            )
        }
        if merged.taints.isEmpty { merged.taints = other.taints }
        if merged.provider.isEmpty { merged.provider = other.provider }
        if merged.work.isEmpty { merged.work = other.work }
        for machine in other.machines where !gone.contains(machine.id) {
            let known = self.machines.first { $0.id == machine.id }?.phase ?? machine.phase
            merged.set(machine.id, to: max(known, machine.phase))
        }
        return merged
    }

    /// Whether two claims are equal except for their version.
    func says(theSameAs other: LaunchClaim) -> Bool {
        var other = other
        other.version = self.version
        return self == other
    }
}
