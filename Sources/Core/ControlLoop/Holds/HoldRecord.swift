/// Stores the `HoldMemory` while this process leads, and reads it when it begins to.
struct HoldRecord: Sendable {
    private var store: RecordStore<HoldMemory> = RecordStore()
    /// Until when a new leader plans nothing, because it does not know the stored holds yet.
    private(set) var recallEnd: Instant = .min
    /// What a new leader has read, until its next cycle.
    var recalledHistory: WorkHistory?
    private let isEnabled: Bool

    /// How long a new leader waits for the memory before it plans without it.
    private static let recallMillis: Int64 = 2000

    init(_ configuration: ControlLoopConfiguration) { self.isEnabled = configuration.storesHolds }

    mutating func noteChange() { self.store.noteChange() }

    /// - Returns: Whether `recallEnd` was set.
    mutating func takeOver(_ now: Instant) -> Bool {
        guard self.isEnabled else { return false }
        self.store.takeOver()
        self.recallEnd = now + Self.recallMillis
        return true
    }

    mutating func follow(_ now: Instant) { self.store.readAgain(now) }

    /// When the next call is due.
    func deadline(_ role: ReplicaRole) -> Instant? {
        self.isEnabled && role != .standby ? self.store.deadline(isLeader: role == .leader) : nil
    }

    /// Requests the call that is due, if any.
    mutating func step(
        _ holds: Holds, _ history: WorkHistory, _ role: ReplicaRole, _ configuration: ControlLoopConfiguration,
        _ outbox: inout Outbox,
        _ now: Instant
    ) {
        guard let due = self.deadline(role), due <= now else { return }
        var memory: HoldMemory = holds.memory(configuration)
        memory.history = self.recalledHistory ?? history
        if let call = self.store.call(for: memory) { outbox.ask(.holds(call)) }
    }

    /// Takes the result of a call, and adds the holds that it has read.
    ///
    /// - Returns: Whether `recallEnd` was brought forward.
    mutating func finish(
        _ result: StoreResult<HoldMemory>, into holds: inout Holds, _ role: ReplicaRole,
        _ configuration: ControlLoopConfiguration, _ outbox: inout Outbox, _ now: Instant
    ) -> Bool {
        let before: HoldMemory = self.store.stored ?? HoldMemory()
        self.store.finish(result, now)
        if role == .follower {
            self.follow(now)
            guard case .read(let memory) = result,
                (memory.successors, memory.restarts) != (before.successors, before.restarts)
            else { return false }
            holds.forgetMoves()
            outbox.requestCycle()
        }
        if case .read(let memory) = result, memory != HoldMemory() {
            holds.recall(memory, configuration, now)
            if role == .leader { self.recalledHistory = memory.history }
            outbox.requestCycle()
        }
        guard result != .written, now < self.recallEnd else { return false }
        self.recallEnd = now
        return true
    }
}
