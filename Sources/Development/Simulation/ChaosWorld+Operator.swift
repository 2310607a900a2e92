import ControlLoop
import SchedulingModel

/// A person on call, who pauses Berth and drains nodes. All of it is undone when the faults end.
struct SimulatedOperator {
    enum Step {
        case act
        /// A replica reads the lease.
        case readLease(Int)
    }

    /// Apart from the world's, so that a world without an operator stays the same.
    var generator: SeededGenerator
    let isPresent: Bool
    /// Nil unless Berth is paused.
    var pausedSinceMillis: Int64?
    /// When each node's last drain was written or changed.
    var lastDrainMillis: [NodeName: Int64] = [:]

    /// The longest time until every replica has read the lease.
    static let leaseMillis: Int = 2400

    init(seed: UInt64, isPresent: Bool) {
        self.generator = SeededGenerator(seed: seed ^ 0x6F6E_6361_6C6C)
        self.isPresent = isPresent
    }
}

extension ChaosWorld {
    mutating func scheduleOperator(_ step: SimulatedOperator.Step, after millis: ClosedRange<Int>) {
        self.queue.schedule(.onCall(step), atMillis: self.now + Int64(self.onCall.generator.int(in: millis)))
    }

    mutating func perform(_ step: SimulatedOperator.Step) {
        switch step {
        case .act:
            guard !self.isHealing else { return }
            if self.onCall.generator.once(in: 2) { self.switchPause() } else { self.drainAnyNode() }
            self.scheduleOperator(.act, after: 1000...40_000)
        case .readLease(let index):
            guard self.replicas[index].isAlive, self.readPause(index) else { return }
            self.apply(.tick, to: index)
        }
    }

    /// - Returns: Whether that was news for the replica.
    @discardableResult
    mutating func readPause(_ index: Int) -> Bool {
        let isPaused: Bool = self.onCall.pausedSinceMillis != nil && !self.options.ignoresPause
        guard isPaused != self.replicas[index].loop.isPaused else { return false }
        self.replicas[index].loop.use(isPaused: isPaused, atMillis: self.now + self.replicas[index].clockOffset)
        return true
    }

    mutating func dismissOperator() {
        if self.onCall.pausedSinceMillis != nil { self.switchPause() }
        for name in self.store.nodes.keys.sorted() { self.drain(name, bySeconds: nil) }
    }

    private mutating func switchPause() {
        self.onCall.pausedSinceMillis = self.onCall.pausedSinceMillis == nil ? self.now : nil
        self.count(self.onCall.pausedSinceMillis == nil ? "resume" : "pause")
        for index in self.replicas.indices {
            self.scheduleOperator(.readLease(index), after: 1...SimulatedOperator.leaseMillis)
        }
    }

    private mutating func drainAnyNode() {
        guard case let names = self.store.nodes.keys.sorted(), !names.isEmpty else { return }
        let name: NodeName = self.onCall.generator.pick(names)
        guard self.store.nodes[name]?.drainSeconds == nil else { return self.drain(name, bySeconds: nil) }
        // The moves of the third begin while faults still occur.
        let ahead: Int64? = self.onCall.generator.pick([nil, nil, 60, NodeDeparture.leadSeconds + 60, 86_400])
        self.count("drain")
        self.drain(name, bySeconds: ahead.map { self.now / 1000 + $0 } ?? NodeDeparture.whenFree)
    }

    /// Like `berth drain`.
    mutating func drain(_ name: NodeName, bySeconds seconds: Int64?) {
        guard var node = self.store.nodes[name] else { return }
        node.drainSeconds = seconds
        node.taints.removeAll { $0.key == Taint.drainedKey }
        if let seconds { node.taints.append(.drained(bySeconds: seconds, atSeconds: self.now / 1000)) }
        guard node != self.store.nodes[name] else { return }
        self.note("the drain of \(name) is \(seconds.map(String.init) ?? "undone")")
        self.onCall.lastDrainMillis[name] = self.now
        self.store.put(node)
    }
}
