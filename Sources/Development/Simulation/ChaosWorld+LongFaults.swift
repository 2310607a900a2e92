import SchedulingModel

/// Simulates faults that go on for three hours, and outages that outlast Berth's timers. Berth keeps its default waits here.
extension ChaosWorld {
    /// How much longer such a world may take to come to rest: moved pods rest for four hours, and may be moved once more.
    static let longRestMillis: Int64 = 9 * 3_600_000

    mutating func beginLongFaults() {
        self.cloud.stormyOffering = nil
        self.after(300_000...1_800_000, .part(.longFaults), for: .longFaults)
    }

    mutating func beginOutage() {
        let leftMillis: Int = Int(self.options.chaosMillis - self.now)
        guard leftMillis > 600_000 else { return }
        self.after(600_000...2_400_000, .part(.longFaults), for: .longFaults)
        let millis: Int = self.random(in: 300_000...min(5_400_000, leftMillis), for: .longFaults)
        switch self.random(in: 0...3, for: .longFaults) {
        case 0: self.stopBerth(forMillis: millis)
        case 1:
            self.count("every call turned away for minutes")
            self.turnedAwayUntilMillis = self.now + Int64(millis / 8)
        default: self.stopNode(forMillis: millis)
        }
    }

    private mutating func stopBerth(forMillis millis: Int) {
        self.count("no replica for a long time")
        for index in self.replicas.indices { self.crash(index) }
        _ = self.queue.remove { if case .restart = $0 { true } else { false } }
        for index in self.replicas.indices { self.after(millis...millis + 20_000, .restart(index), for: .longFaults) }
    }

    private mutating func stopNode(forMillis millis: Int) {
        let names: [NodeName] = self.store.nodes.keys.sorted()
        guard !names.isEmpty,
            var node = self.store.nodes[names[self.random(in: 0...names.count - 1, for: .longFaults)]],
            !node.taints.contains(.notReady)
        else { return }
        self.count("node not ready for a long time")
        self.note("\(node.name) is not ready for \(millis / 60_000) min")
        node.taints.append(.notReady)
        self.store.put(node)
        self.after(millis...millis, .healNode(node.name), for: .longFaults)
    }
}

extension ChaosOptions {
    var withLongFaults: ChaosOptions {
        var options: ChaosOptions = self
        options.chaosMillis *= 60
        options.longestPauseMillis *= 40
        options.stepLimit *= 4
        return options
    }
}
