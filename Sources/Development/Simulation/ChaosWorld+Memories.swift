import ControlLoop
import SchedulingModel

/// The objects in which Berth stores what the cluster does not show.
extension ChaosWorld {
    mutating func sendMemoryCalls(of output: Output, from index: Int) {
        for call in output.recordCalls {
            let delay = self.generator.once(in: 4) ? 100...3000 : 1...100
            self.after(delay, .remember(index, generation: self.replicas[index].generation, call))
        }
    }

    mutating func answer(_ call: RecordCall, of index: Int, _ generation: Int) {
        guard self.replicas[index].isAlive, self.replicas[index].generation == generation else { return }
        guard !self.holdsBack(call, of: index) else { return }
        let fails = !self.isHealing && self.generator.once(in: self.options.callFaultOdds)
        let time = self.now + self.replicas[index].clockOffset
        let seconds = (self.replicas[index].loop.configuration.epochMillis + time) / 1000
        let result = fails ? call.failure : self.memories.perform(call, atSeconds: seconds)
        if !fails, !self.replicas[index].loop.isLeader { self.replicas[index].polls.answered.insert(call) }
        self.replicas[index].loop.receive(result, atMillis: time)
        self.apply(.tick, to: index)
    }
}
