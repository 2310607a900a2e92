import ControlLoop
import SchedulingModel

/// The objects in which Berth stores what the cluster does not show.
extension ChaosWorld {
    struct Memories {
        var faults: FaultMemory = FaultMemory()
        var holds: HoldMemory = HoldMemory()
        var market: MarketMemory = MarketMemory()
    }

    enum MemoryCall {
        case faults(StoreCall<FaultMemory>)
        case holds(StoreCall<HoldMemory>)
        case market(StoreCall<MarketMemory>)
    }

    mutating func sendMemoryCalls(of output: Output, from index: Int) {
        let calls = [
            output.faultStoreCall.map(MemoryCall.faults), output.holdStoreCall.map(MemoryCall.holds),
            output.marketStoreCall.map(MemoryCall.market),
        ]
        for case let call? in calls {
            let delay = self.generator.once(in: 4) ? 100...3000 : 1...100
            self.after(delay, .remember(index, generation: self.replicas[index].generation, call))
        }
    }

    mutating func answer(_ call: MemoryCall, of index: Int, _ generation: Int) {
        guard self.replicas[index].isAlive, self.replicas[index].generation == generation else { return }
        let fails = !self.isHealing && self.generator.once(in: self.options.callFaultOdds)
        func result<Memory>(_ call: StoreCall<Memory>, _ stored: inout Memory) -> StoreResult<Memory> {
            guard !fails else { return .failed }
            guard case .write(let memory) = call else { return .read(stored) }
            stored = memory
            return .written
        }
        let time = self.now + self.replicas[index].clockOffset
        switch call {
        case .faults(let call): self.replicas[index].loop.receive(result(call, &self.memories.faults), atMillis: time)
        case .holds(let call):
            self.replicas[index].loop.receive(holds: result(call, &self.memories.holds), atMillis: time)
        case .market(let call):
            self.replicas[index].loop.receive(market: result(call, &self.memories.market), atMillis: time)
        }
        self.apply(.tick, to: index)
    }
}
