import SchedulingCycle
import SchedulingModel

/// One purchase of machines, as the leader knows it: the claim, and the state that is kept only in memory.
struct Launch: Equatable {
    @Indirect var claim: LaunchClaim
    /// The claim as the API server has it; nil if it is not known to be there.
    @Indirect var written: LaunchClaim?
    /// Whether the watch showed the claim's deletion while a write was in progress. The reply to that write may then be
    /// older than the deletion.
    var wasRemovedMeanwhile = false
    var call = RetryState()
    /// When this process first saw the launch.
    var seenMillis: Instant
    /// Whether this process, or one before it, has tried to write the claim.
    var wasAsked = false
    /// How often this process has called the provider for the launch.
    var tries = 0
    /// Whether the provider has confirmed that it is creating the machines.
    var isOrdered = false
    /// The machines of this launch in the provider's last list. A limit can no longer prevent those.
    var listedMachines: Set<MachineID> = []
    /// Until when a call whose reply was lost may still buy machines.
    var uncertainUntil = Instant.min
    /// When Berth requested the most recent machine list that the provider has returned for the pool.
    var listedMillis = Instant.min
    /// Whether pending pods would run on the launch's nodes; nil before the first cycle that includes the launch.
    var isWanted: Bool?
    var isBlamed = false
    /// Whether the machines that have not joined yet are deleted when too few machines remain for the gang.
    var failsAsWhole = false
    var usesNodeClaims: Bool = false
    /// Whether the rules of the launch's gang allow machines in several zones.
    var maySpanZones: Bool = false
    /// What the provider has said last.
    var report: LaunchReport?
    /// The search for machines that the node group creates to replace lost ones. Nil until a machine is lost.
    var successors: SuccessorSearch?
    /// When this process first saw each machine.
    var machineSeen: [MachineID: Instant] = [:]
    /// Machines whose node no longer exists, and since when.
    var missingSince: [MachineID: Instant] = [:]
    /// Leaving machines whose nodes were still open, and when no binding to each can be in progress any more. That time
    /// is `.max` until the node's taint is seen.
    var settleEnds: [MachineID: Instant] = [:]
    /// Machines whose interruption was announced long in advance. Losing them does not mean that spot capacity is
    /// short.
    var retiring: Set<MachineID> = []
    /// Machines that were certainly still running when Berth deleted them. Their node group does not replace them.
    var closedFirst: Set<MachineID> = []
    /// Until when a deletion whose reply was lost may still take effect.
    var deletionDoubtedUntil = Instant.min
    /// The same for this process's own deletions. After a restart, those of the earlier leader are in doubt too.
    var ownDeletionDoubtedUntil: Instant = .min
    /// Whether the interruption notices for the claim's known end have been issued.
    var isEndAnnounced = false
    /// The pool's machines that Berth did not buy, according to the newest list that contained all machines of this
    /// launch. Nil until there is such a list.
    var unrelatedMachines: Set<MachineID>?

    init(_ claim: LaunchClaim, _ now: Instant) {
        self.claim = claim
        self.seenMillis = now
        for machine in claim.machines { self.machineSeen[machine.id] = now }
    }

    /// Notes that Berth abandons a confirmed order without a final reply from the provider. Only a new machine list can
    /// show which of the ordered machines exist.
    mutating func doubtOrder(_ now: Instant) {
        if self.isOrdered { self.uncertainUntil = max(self.uncertainUntil, now) }
    }

    /// Whether a deletion without a reply may have taken effect. An earlier leader's has not, if a list has shown all machines.
    func mayBeDeleted(_ now: Instant) -> Bool {
        now < (self.unrelatedMachines == nil ? self.deletionDoubtedUntil : self.ownDeletionDoubtedUntil)
    }

    var isDirty: Bool { self.written.map { !$0.says(theSameAs: self.claim) } ?? true }
    /// Whether the launch has no machines and none can still appear.
    var isOver: Bool { self.isSettled && self.claim.machines.isEmpty && !self.awaitsSuccessors }
    /// Whether no further machine can appear with this launch's client token.
    var isSettled: Bool { self.claim.phase != .launching && self.listedMillis >= self.uncertainUntil }

    /// Whether all machines have joined, the claim says so, and no call is in progress or due.
    var isComplete: Bool {
        self.isSettled && !self.isDirty && !self.awaitsSuccessors && self.missingSince.isEmpty
            && self.call.busy == nil && self.call.deadline == nil && !self.claim.machines.isEmpty
            && self.claim.machines.allSatisfy { $0.phase == .joined }
    }

    /// Whether machines are still to be launched or to join.
    var isUnderWay: Bool { self.claim.phase == .launching || !self.claim.machines(.expected).isEmpty }

    /// The machines that count against the pool's limits: those that exist, or may still appear.
    var orderedCount: Int { max(self.claim.machines.count, self.isSettled ? 0 : self.claim.count) }

    /// Whether the launch has just come short, and its stored claim still asks for all machines. A new leader would order
    /// the rest, so another launch that took their room would exceed a limit.
    func hasUnwrittenShortfall(_ now: Instant, _ doubtMillis: Int64) -> Bool {
        self.written?.phase == .launching && self.orderedCount < self.claim.count
            && self.machineSeen.values.contains { now < $0 + doubtMillis }
    }

    /// Nil while the launch allows several offerings.
    var onlyOffering: NodeOffering.ID? { self.claim.range == nil ? self.claim.offeringID : nil }

    var awaitsSuccessors: Bool { !self.claim.lost.isEmpty || !self.claim.perhapsLost.isEmpty }

    // MARK: Machines

    /// Adds machines to the claim. No machine goes back to an earlier phase.
    mutating func add(_ machines: [MachineID], as phase: LaunchClaim.Machine.Phase, _ now: Instant) {
        for id in machines {
            let known = self.claim.machines.first { $0.id == id }?.phase ?? phase
            self.claim.set(id, to: max(known, phase))
            self.machineSeen[id] = self.machineSeen[id] ?? now
        }
    }

    /// Gives up the launch. The claim keeps the listed machines that have nodes. A later list decides about the others.
    mutating func close(_ view: PoolView, doubtMillis: Int64) {
        let joined: [MachineID] = self.listedMachines.filter { view.cluster.node(of: $0) != nil }.sorted()
        self.claim.phase = .closing
        self.add(joined, as: .joined, view.now)
        guard joined.count < self.listedMachines.count else { return }
        self.uncertainUntil = max(self.uncertainUntil, view.now + doubtMillis)
    }

    mutating func remove(_ machine: MachineID) {
        self.claim.machines.removeAll { $0.id == machine }
        self.machineSeen[machine] = nil
        self.missingSince[machine] = nil
        self.retiring.remove(machine)
    }

    // MARK: Successors

    /// Notes that a machine is gone, and starts to search for its successor: the replacement that its node group
    /// creates. There is no successor if Berth deleted the machine while it was still running. A deleted machine that
    /// had no node, or was about to be reclaimed, may have been lost first and so may have a successor.
    mutating func expectSuccessor(of machine: LaunchClaim.Machine, _ now: Instant) {
        var search = SuccessorSearch(sinceMillis: now)
        if machine.phase != .leaving {
            self.claim.lost.insert(machine.id)
        } else if !self.closedFirst.contains(machine.id) {
            self.claim.perhapsLost.insert(machine.id)
        } else {
            return
        }
        // If a group replaces a machine that never joined, the time to join still counts from the first launch.
        search.launched = machine.phase == .joined ? nil : WallTime(millis: self.claim.sinceMillis)
        self.successors = search
        // The successor may have been listed before the loss was certain. Use the older list, so that the successor
        // does not count as an unrelated machine.
        self.claim.unrelatedMachines = self.unrelatedMachines ?? self.claim.unrelatedMachines
    }

    /// Starts the search for a claim without machines that an earlier leader left behind. Its machines may have been
    /// lost before the claim recorded them, or during their deletion. Their names are unknown, so placeholders are made
    /// from the claim's token.
    mutating func expectSuccessorsOfUnknownMachines(_ now: Instant) {
        self.successors = SuccessorSearch(sinceMillis: now)
        self.claim.perhapsLost = Set((0..<self.claim.count).map { MachineID("\(self.claim.token)/\($0)") })
    }

    /// - Parameter succeeded: Lost machines whose successors have a written claim.
    /// - Returns: Whether the pool is to be listed now.
    mutating func searchSuccessors(besides succeeded: Set<MachineID>, _ now: Instant) -> Bool {
        var search = self.successors ?? SuccessorSearch(sinceMillis: now)
        defer { self.successors = search }
        self.claim.lost.subtract(succeeded)
        self.claim.perhapsLost.subtract(succeeded)
        if search.isOver(atMillis: now) { self.claim.lost = [] }
        // Stop expecting uncertain successors only if a list that was requested late enough does not show them.
        if search.isUnlikely(atMillis: max(self.listedMillis, search.sinceMillis)) { self.claim.perhapsLost = [] }
        return search.isDue(atMillis: now)
    }
}
