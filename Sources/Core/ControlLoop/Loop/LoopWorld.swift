/// A small world that runs the loop without an API server, for replays and tests. `settle` answers every field of the
/// `Output`, so a world supplies only its workload, and what the calls do to it.
package protocol LoopWorld {
    associatedtype Fault: Error = Never

    var loop: ControlLoop { get set }
    /// Events that the loop has not seen yet.
    var events: [Event] { get set }
    var records: RecordsInMemory { get set }
    var nowMillis: Int64 { get }

    /// Adds the result of the call to `events`, now or later.
    mutating func perform(_ action: Action) throws(Fault)
    mutating func perform(_ action: PoolAction)
    /// By default, the dry run of an eviction passes.
    mutating func perform(dryRun action: Action)
    mutating func perform(_ cleanup: Cleanup)
    mutating func perform(_ write: StatusWrite)
    /// Whether the call is answered from `records`. By default, only the holds and the month's spending are.
    func answers(_ call: RecordCall) -> Bool
    /// Called after each step, for what the loop only reports.
    mutating func note(_ output: Output, after events: [Event])
    /// The result of the background work, if any is due. By default it takes no time.
    mutating func analysis() -> Analysis?
}

extension LoopWorld {
    package mutating func perform(_ action: PoolAction) { self.events.append(.poolFinished(action.id, .succeeded)) }
    package mutating func perform(dryRun action: Action) { self.events.append(.finished(action.id, .succeeded)) }
    package mutating func perform(_ cleanup: Cleanup) {}
    package mutating func perform(_ write: StatusWrite) {}
    package mutating func note(_ output: Output, after events: [Event]) {}
    package mutating func analysis() -> Analysis? { self.loop.takeAnalysisRequest(atMillis: self.nowMillis)?.run() }

    package func answers(_ call: RecordCall) -> Bool {
        switch call {
        case .holds, .spending: true
        case .faults, .market: false
        }
    }

    /// Runs the loop until it has nothing more to do at this time.
    package mutating func settle() throws(Fault) {
        let now: Int64 = self.nowMillis
        repeat {
            let events: [Event] = exchange(&self.events, with: [])
            let output: Output = self.loop.step(events, atMillis: now)
            for action in output.actions { try self.perform(action) }
            for action in output.evictionTrials { self.perform(dryRun: action) }
            for action in output.poolActions { self.perform(action) }
            self.note(output, after: events)
            for cleanup in output.cleanups {
                self.perform(cleanup)
                self.loop.finish(cleanup, atMillis: now)
            }
            for write in output.statusWrites {
                self.loop.finish(write, atMillis: now)
                self.perform(write)
            }
            for call in output.recordCalls where self.answers(call) {
                let seconds: Int64 = (self.loop.configuration.epochMillis + now) / 1000
                let result: RecordResult = self.records.perform(call, atSeconds: seconds)
                self.loop.receive(result, atMillis: now)
                self.events.append(.tick)
            }
            guard self.events.isEmpty, let analysis = self.analysis() else { continue }
            self.loop.receive(analysis)
            self.events.append(.tick)
        } while !self.events.isEmpty || Self.hasDeadline(&self.loop, by: now)
    }

    /// - Parameter loop: `inout` only because the protocol's getter would copy it.
    private static func hasDeadline(_ loop: inout ControlLoop, by now: Int64) -> Bool {
        loop.nextDeadlineMillis ?? .max <= now
    }
}
