import CapacityPlanner
import SchedulingModel

/// The waiting pods of the work that launches record. Each is handed out once.
struct RecordedDemand {
    private let pods: (StandIn.Workload) -> [PodState]
    /// The next is last.
    private var left: [StandIn.Workload: [PlannedWork.Kind: [PodState]]] = [:]

    /// The most pods that are tried for one place.
    private static let choiceLimit: Int = 32

    /// - Parameter pods: Returns the pods of a workload that need a node.
    init(_ pods: @escaping (StandIn.Workload) -> [PodState]) { self.pods = pods }

    /// Whether pods of the workload need devices, and have not been handed out.
    func lacksPlaces(for workload: StandIn.Workload) -> Bool {
        self.left[workload]?.contains { $0.key.thousandths > 0 && !$0.value.isEmpty } ?? false
    }

    /// A gang chooses among its nodes itself. A single pod gets only a node that runs it, because the pods of one
    /// controller may differ, for example in their volumes.
    mutating func take(_ kind: PlannedWork.Kind, for node: NodeState, isSpot: Bool) -> PodState? {
        if self.left[kind.workload] == nil {
            self.left[kind.workload] = Dictionary(
                grouping: self.pods(kind.workload).sorted { Self.rank($0) > Self.rank($1) },
                by: { PlannedWork.Kind(of: $0, in: kind.workload) })
        }
        guard kind.workload.gang == nil else { return self.left[kind.workload]?[kind]?.popLast() }
        guard !node.isClosed else { return nil }
        let index: Int? = self.left[kind.workload]?[kind].flatMap { pods in
            pods.indices.reversed().lazy.filter { !(isSpot && pods[$0].constraints.avoidsSpot) }
                .prefix(Self.choiceLimit).first { node.runs(pods[$0]) }
        }
        return index.flatMap { self.left[kind.workload]?[kind]?.remove(at: $0) }
    }

    private static func rank(_ pod: PodState) -> (Int, Int, Int64, Int, PodKey) {
        (pod.node == nil ? 0 : 1, pod.constraints.avoidsSpot ? 0 : 1, pod.creationSeconds, pod.rank ?? 0, pod.key)
    }
}
