import ControlLoop
import LoopTranscripts
import SchedulingCycle
import SchedulingModel
import Testing

extension ControlLoopConfiguration {
    /// The controller's settings without the two waits before a release: for further members, and for nominations. A
    /// test that answers the actions itself can then expect a release, or none, in answer to an event.
    static var releasingAtOnce: ControlLoopConfiguration {
        var configuration = Self.controller
        configuration.debounceMillis = 0
        configuration.nominatesReleases = false
        return configuration
    }
}

/// Runs the loop as the controller does, except that the background work takes no time.
extension ControlLoop {
    mutating func drive(_ event: Event, atMillis time: Int64) -> [Action] { self.drive([event], atMillis: time) }

    /// The actions of a `step`, and those that follow from the background work.
    mutating func drive(_ events: [Event], atMillis time: Int64) -> [Action] {
        self.drive(events, atMillis: time) { $0.step($1, atMillis: time).actions }
    }

    /// Like `drive`, and adds the audit records of the actions to `records`.
    mutating func drive(_ events: [Event], atMillis time: Int64, recording records: inout [DecisionRecord]) -> [Action]
    {
        self.drive(events, atMillis: time) { loop, events in
            let output: Output = loop.step(events, atMillis: time)
            records += output.decisionRecords
            return output.actions
        }
    }

    /// - Parameter pass: Passes events to the loop, and returns the part of the output that the test needs.
    mutating func drive<Item>(
        _ events: [Event], atMillis time: Int64, by pass: (inout ControlLoop, [Event]) -> [Item]
    ) -> [Item] {
        var items = pass(&self, events)
        for _ in 0..<100 {
            if let request = self.takeAnalysisRequest(atMillis: time) {
                self.receive(request.run())
            } else if self.nextDeadlineMillis ?? .max > time {
                return items
            }
            items += pass(&self, [.tick])
        }
        Issue.record("the loop still has work after 100 rounds at \(time) ms")
        return items
    }
}
