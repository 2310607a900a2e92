import ControlLoop
import SchedulingModel

/// Simulates a watch of pods or nodes that fails for a while, although the lease and all other calls work.
extension ChaosWorld {
    enum WatchStep {
        case noticeFailure
        case recover
    }

    mutating func failAnyWatch() {
        guard let index = self.leaseHolder, self.replicas[index].failingWatch == nil else { return }
        self.failWatch(ofPods: !self.generator.once(in: 3), of: index, forMillis: 5000...90_000)
    }

    mutating func failWatch(ofPods: Bool, of index: Int, forMillis duration: ClosedRange<Int>) {
        self.count("failing watch of \(ofPods ? "pods" : "nodes")")
        self.replicas[index].failingWatch = ofPods ? SimulatedStore.Change.podKind : SimulatedStore.Change.nodeKind
        self.after(1...1000, .watch(index, epoch: self.replicas[index].epoch, .noticeFailure))
        self.after(duration, .watch(index, epoch: self.replicas[index].epoch, .recover))
    }

    mutating func perform(_ step: WatchStep, of index: Int, _ epoch: Int) {
        guard self.replicas[index].isAlive, self.replicas[index].epoch == epoch else { return }
        switch step {
        case .noticeFailure:
            self.replicas[index].noteWatches(areFailing: self.options.brokenRule != .trustsFailingWatch)
            self.apply(.tick, to: index)
        case .recover: self.relist(index)
        }
    }

    /// Call it after the replica has got a new list.
    mutating func regainSight(_ index: Int) {
        guard self.replicas[index].failingWatch.take() != nil, self.replicas[index].isAlive else { return }
        self.note("the watch of replica \(index) works again")
        self.replicas[index].noteWatches(areFailing: false)
        self.apply(.tick, to: index)
    }
}

extension Auditor {
    /// Reports an eviction or a deletion by a replica that knows that its watch fails.
    mutating func checkSight(_ output: Output, of replica: SimulatedReplica, atMillis now: Int64) {
        guard replica.knowsThatWatchFails else { return }
        for case .evict(let target, _) in output.actions.map(\.kind) {
            self.report("\(target.key) is evicted while a watch fails, at \(now)")
        }
        for case .delete(_, let machines) in output.poolActions.map(\.kind) {
            self.report("\(machines) are deleted while a watch fails, at \(now)")
        }
    }
}
