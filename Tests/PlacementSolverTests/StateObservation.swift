import SchedulingModel

@testable import PlacementSolver

/// Everything that a search can read from a state.
struct StateObservation: Equatable {
    private let free: [Int64]
    private let allocatable: [Int64]
    private let units: [Int32]
    private let loads: [DeviceLoad]
    private let nodes: [Int32]
    private let devices: [[DeviceAssignment]]
    private let ports: [String]
    private let owners: [String]
    private let counts: [[Int32]]
    private let leaves: [Int]
    private let residents: [[Int]]
    private let unitBuckets: [[IndexBucket]]
    private let bystanderBuckets: [IndexBucket]
    private let partBuckets: [[IndexBucket]?]
    private let snapshot: ClusterSnapshot

    init(_ state: SolverState) {
        self.free = state.occupancy.free
        self.allocatable = state.cluster.allocatable
        self.units = state.occupancy.indexes.freeUnits
        self.loads = state.occupancy.devices.loads
        self.nodes = state.occupancy.places.nodeByPod
        self.devices = state.snapshot.pods.indices.map { state.devices(of: $0) }
        self.ports = (0..<state.nodeCount).flatMap { node in
            state.occupancy.ports.countsByNode[node].map { "\(node): \($0)" }
        }
        .sorted()
        self.owners = state.exclusiveOwners.map { "\($0)" }.sorted()
        self.counts = state.counters.counters.map(\.countByDomain).sorted { $0.lexicographicallyPrecedes($1) }
        self.leaves = state.groups.leafByPod
        self.residents = (0..<state.nodeCount).map { state.pods(on: $0) }
        self.unitBuckets = state.occupancy.indexes.units.map(\.contents)
        self.bystanderBuckets = state.occupancy.indexes.bystanders.contents
        // An index of parts is built when first needed, and then kept.
        var occupancy = state.occupancy
        for row in occupancy.indexes.parts.indices { occupancy.indexParts(of: row) }
        self.partBuckets = occupancy.indexes.parts.map { $0?.contents }
        self.snapshot = state.snapshot
    }

    /// The names of the properties that differ.
    func differences(from other: StateObservation) -> [String] {
        let pairs = zip(Mirror(reflecting: self).children, Mirror(reflecting: other).children)
        return pairs.compactMap { mine, theirs in
            // Snapshots contain dictionaries, whose text may differ although they are equal.
            if let mine = mine.value as? ClusterSnapshot { return mine == other.snapshot ? nil : "snapshot" }
            return "\(mine.value)" == "\(theirs.value)" ? nil : mine.label
        }
    }
}
