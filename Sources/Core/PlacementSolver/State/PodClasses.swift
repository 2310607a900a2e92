import SchedulingModel

/// Groups pods that the solver treats as interchangeable into classes. Each class is a `PodShape` with its `ShapeRule`,
/// numbered in order of appearance.
///
/// Protocol of use: 1. `known` or `find` gives the class of a pod; 2. if there is none, `add` makes one; 3. `assign`
/// remembers it.
struct PodClasses: Sendable {
    private(set) var shapes: [PodShape] = []
    /// One per shape.
    private(set) var rules: [ShapeRule] = []
    /// The requested amounts of all shapes. `ShapeRule.requests` is the range of one shape.
    private(set) var requestRows: [Int32] = []
    private(set) var requestAmounts: [Int64] = []
    private var equalPods = EqualPods<PodDemand>()
    private var classByPod: [Int32]
    private var classifiedPods: [Int32] = []
    /// The class for each position in `BoundPodClasses`; -1 if not computed yet. The array grows on demand.
    private var classByKind: [Int32] = []

    init(podCount: Int) { self.classByPod = Array(repeating: -1, count: podCount) }

    /// One per shape.
    var keys: [PodDemand] { self.equalPods.keys }

    /// The class of a pod if it is already known, else -1.
    @inline(__always)
    func known(_ pod: Int) -> Int { self.shapes.isEmpty ? -1 : Int(self.classByPod[pod]) }

    /// Finds the class of a pod that `known` does not know yet. Nil if no such pod was seen before.
    ///
    /// - Parameter kind: The pod's position in `BoundPodClasses`; -1 for a pod that was never bound.
    mutating func find(_ pod: Int, kind: Int, in pods: [PodState]) -> Int? {
        if self.classByKind.indices.contains(kind), self.classByKind[kind] >= 0 { return Int(self.classByKind[kind]) }
        return self.equalPods.number(of: pod, in: pods)
    }

    /// Remembers the class of a pod, and of all pods of its kind.
    mutating func assign(_ number: Int, to pod: Int, kind: Int) {
        self.classByPod[pod] = Int32(number)
        self.classifiedPods.append(Int32(pod))
        guard kind >= 0 else { return }
        while self.classByKind.count <= kind { self.classByKind.append(-1) }
        self.classByKind[kind] = Int32(number)
    }

    /// Adds a class.
    ///
    /// - Parameters:
    ///   - meetsSoftTaints: Whether an allowed node has a soft taint that the class does not tolerate.
    ///   - hasCoupledClaims: Whether the claims of one pod can matter to pods on other nodes.
    ///   - levelRow: See `ClusterTables`.
    /// - Returns: The number of the class.
    mutating func add(
        _ shape: PodShape, _ key: PodDemand, fingerprint: UInt64, meetsSoftTaints: Bool, hasCoupledClaims: Bool,
        levelRow: Int
    ) -> Int {
        let start = Int32(self.requestRows.count)
        for request in shape.requests {
            self.requestRows.append(Int32(request.row))
            self.requestAmounts.append(request.amount)
        }
        self.rules.append(
            ShapeRule(
                shape, PodMix.Traits(key.example), requests: start..<Int32(self.requestRows.count),
                meetsSoftTaints: meetsSoftTaints,
                hasCoupledClaims: hasCoupledClaims, levelRow: levelRow))
        self.shapes.append(shape)
        return self.equalPods.add(key, fingerprint: fingerprint)
    }

    /// Forgets the class of one pod, because another pod takes its place in the snapshot.
    mutating func forget(_ pod: Int) { self.classByPod[pod] = -1 }

    /// Forgets all classes.
    mutating func removeAll(podCount: Int) {
        guard !self.shapes.isEmpty else { return self.classByPod.resize(to: podCount, with: -1) }
        var classByPod = exchange(&self.classByPod, with: [])
        for pod in self.classifiedPods { classByPod[Int(pod)] = -1 }
        classByPod.resize(to: podCount, with: -1)
        self = PodClasses(podCount: 0)
        self.classByPod = classByPod
    }
}
