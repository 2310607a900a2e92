import ControlLoop
import SchedulingCycle
import SchedulingModel

/// A world that runs the controller's loop. Time passes in whole seconds, and calls succeed at once.
protocol LoopReplay {
    associatedtype Fault: Error

    var loop: ControlLoop { get set }
    /// Events that the loop has not seen yet.
    var events: [Event] { get set }
    /// The stored record.
    var records: RecordsInMemory { get set }
    var nextAnalysisSeconds: Int64 { get set }
    var now: Int64 { get }
    var needsAnalysis: Bool { get }
    /// The pause after an analysis that is made now.
    var analysisPauseSeconds: Int64 { get }

    mutating func perform(_ action: Action) throws(Fault)
    /// Takes the rest of one step's output.
    mutating func finishStep(_ output: Output)
}

extension LoopReplay {
    /// The time since 1970 at which the replay's second 0 lies. The loop takes a time of 0 as unknown.
    static var epochSeconds: Int64 { 86_400 }

    static func loop(_ settings: ControlLoopConfiguration) -> ControlLoop {
        var configuration = settings
        configuration.worksInBackground = true
        configuration.triesEvictions = true
        // The trace's faults are all true, however many there are at once.
        configuration.health.faultLimitPercent = 100
        configuration.epochMillis = Self.epochSeconds * 1000
        configuration.spendingIntervalMillis = 30_000
        // Fixes and bounds are only shown, and change no decision.
        (configuration.planner.searchesFixes, configuration.planner.provesBound) = (false, false)
        return ControlLoop(configuration: configuration)
    }

    var nextLoopSeconds: Int64? {
        let deadline = self.loop.nextDeadlineMillis.map { ($0 - 1) / 1000 + 1 }
        let next = [deadline, self.needsAnalysis ? self.nextAnalysisSeconds : nil].compactMap(\.self).min()
        return next.map { max($0, self.now + 1) }
    }

    /// Runs the loop until it has nothing more to do at this time.
    mutating func settle() throws(Fault) {
        let millis = self.now * 1000
        repeat {
            let events = exchange(&self.events, with: [])
            let output = self.loop.step(events, atMillis: millis)
            for action in output.actions { try self.perform(action) }
            self.events += output.evictionTrials.map { .finished($0.id, .succeeded) }
            self.finishStep(output)
            // A replay never restarts, so only the month's limit needs its record.
            for case .spending(let call) in output.recordCalls { self.store(.spending(call)) }
            guard self.events.isEmpty, self.needsAnalysis, self.nextAnalysisSeconds <= self.now else { continue }
            self.nextAnalysisSeconds = self.now + self.analysisPauseSeconds
            if let request = self.loop.takeAnalysisRequest(atMillis: millis) { self.loop.receive(request.run()) }
            self.events.append(.tick)
        } while !self.events.isEmpty || self.loop.nextDeadlineMillis ?? .max <= millis
    }

    private mutating func store(_ call: RecordCall) {
        let result = self.records.perform(call, atSeconds: Self.epochSeconds + self.now)
        self.loop.receive(result, atMillis: self.now * 1000)
        self.events.append(.tick)
    }
}
