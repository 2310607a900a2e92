import ControlLoop
import SchedulingModel

/// Simulates followers: replicas that serve the extender beside the leader, and read its records every five seconds.
///
/// A read that would bring no news is answered only after the next write, so that the world can come to rest.
extension ChaosWorld {
    struct Polls {
        /// The reads that were answered since the last write.
        var answered: Set<RecordCall> = []
        var held: [RecordCall] = []
    }

    /// - Returns: Whether the call stays unanswered for now.
    mutating func holdsBack(_ call: RecordCall, of index: Int) -> Bool {
        guard self.hasExtender, self.has(.followers) else { return false }
        switch call {
        case .holds(.read), .market(.read):
            guard !self.replicas[index].loop.isLeader, self.replicas[index].polls.answered.contains(call),
                self.isHealing || self.random(in: 0...1, for: .followers) == 0
            else { return false }
            self.replicas[index].polls.held.append(call)
            return true
        case .holds(.write), .market(.write):
            for other in self.replicas.indices { self.answerPolls(of: other, after: 1...5000) }
            return false
        case .faults, .spending: return false
        }
    }

    mutating func answerPolls(of index: Int, after milliseconds: ClosedRange<Int>) {
        for call in exchange(&self.replicas[index].polls, with: Polls()).held {
            let step: Step = .remember(index, generation: self.replicas[index].generation, call)
            self.after(milliseconds, step, for: .followers)
        }
    }
}
