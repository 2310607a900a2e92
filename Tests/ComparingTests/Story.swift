import BerthSettings
import CapacityPlanner
import ControlLoop
import SchedulingCycle
import SchedulingModel
import TestSupport
import Testing

@testable import ClusterHistory
@testable import Comparing

/// What a dry run sees of a cluster in which a node costs 8 dollars an hour. Times count from its start.
struct Story {
    static let epoch: Int64 = 1_800_000_000
    static let topology = Topology(levels: [TopologyLevel(name: "rack", labelKey: "rack")])

    var events: [(seconds: Int64, event: Event)]
    var limits = History.Limits()
    var settings = BerthConfiguration()
    var places = false

    init(_ nodes: NodeState...) {
        self.events = [(0, .observed(ObservedCluster(nodes: nodes, topology: Self.topology)))]
    }

    static func observed(_ pod: PodState) -> ObservedPod {
        ObservedPod(state: pod, uid: pod.key.name, version: 1, mechanism: .scheduler)
    }

    mutating func add(_ pod: PodState, at submit: Int64, bound: (node: String, at: Int64)? = nil, end: Int64? = nil) {
        var pod = pod
        self.events.append((submit, .podChanged(Self.observed(pod))))
        if let bound {
            pod.schedulingPhase = .bound(NodeName(bound.node))
            self.events.append((bound.at, .podChanged(Self.observed(pod))))
        }
        if let end { self.events.append((end, .podRemoved(pod.key, uid: pod.key.name))) }
    }

    mutating func addGang(
        _ name: String, minimum: Int, at seconds: Int64 = 0, edit: (inout PodGroup) -> Void = { _ in }
    ) {
        var group = PodGroup(key: .init(namespace: "ml", name: name), minMember: minimum)
        edit(&group)
        self.events.append((seconds, .groupChanged(group)))
    }

    /// The history, written to its file and read again.
    func history(until end: Int64, continuing earlier: History? = nil) throws -> History {
        var recorder = HistoryRecorder(continuing: earlier, places: self.places, queue: .standard, limits: self.limits)
        { _ in 8 }
        for (seconds, event) in self.events.sorted(by: { $0.seconds < $1.seconds }) where seconds <= end {
            recorder.take([event], atSeconds: Self.epoch + seconds)
        }
        let history = recorder.history(atSeconds: Self.epoch + end)
        return try History(bytes: try #require(history).bytes(), path: "history.json")
    }

    func comparison(until end: Int64 = 10_000, continuing earlier: History? = nil) throws -> Comparison {
        try self.comparison(of: self.history(until: end, continuing: earlier))
    }

    func comparison(of history: History) throws -> Comparison {
        var configuration = ControlLoopConfiguration()
        (configuration.planner.queue, configuration.planner.preempts) = (.standard, true)
        configuration.interruptions.triesSpotOnce = self.settings.capacity.triesSpotOnce ?? true
        return try Comparison(history, configuration: configuration, settings: self.settings)
    }
}

extension NodeState {
    static let a = NodeState.gpu("a", count: 8, rack: "r1")
    static let b = NodeState.gpu("b", count: 8, rack: "r2")
}

extension Comparison {
    /// The observed value and Berth's, with two decimals.
    subscript(key: String) -> [Double?] {
        let figure = (self.bills + self.figures).first { $0.key == key }
        return [figure?.observed, figure?.berth].map { $0.map { ($0 * 100).rounded() / 100 } }
    }

    func assumes(_ text: String) -> Bool { self.assumptions.contains { $0.contains(text) } }
}
