/// When a booked pod runs. A pod that starts at one moment cannot rely on those of a later one for its affinity or spread.
package enum Moment: Comparable, Sendable {
    case now
    /// Once the evicted and terminating pods are gone.
    case afterEvictions
    /// At an unknown time, as when running jobs have ended.
    case eventually
}

extension SolverState {
    /// When the pods start for which nodes are searched.
    package var moment: Moment {
        get { self.counters.moment }
        set { self.counters.moment = newValue }
    }

    /// Says when these pods run, whenever they are booked. That lasts until the next update of the state.
    package mutating func setMoment(of pods: [Int], to moment: Moment) {
        for pod in pods { self.counters.setMoment(of: pod, on: self.node(of: pod), to: moment, in: self.snapshot) }
    }
}
