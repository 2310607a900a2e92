import KubernetesAPI
import SchedulingModel

/// The topology that a pod requests by its annotations.
struct TopologyWish: Hashable {
    /// The levels at which the members have to share, or prefer to share, a domain.
    struct Levels: Hashable {
        var required: [String] = []
        var preferred: [String] = []
        var naming = Naming.berth

        var isEmpty: Bool { self.required.isEmpty && self.preferred.isEmpty }

        func constraints(_ topology: Topology) -> [TopologyConstraint] {
            let axis =
                switch self.naming {
                case .berth: topology.axis(named:)
                case .kueue: topology.axis(ofLabel:)
                case .kai: topology.axis(ofLabelOrLevel:)
                }
            return self.required.map { TopologyConstraint(axis: axis($0), isRequired: true) }
                + self.preferred.map { TopologyConstraint(axis: axis($0), isRequired: false) }
        }
    }

    /// How a project names a level. Kueue knows only label keys; KAI also has aliases; Berth also has `host` and
    /// `nvlink`.
    enum Naming { case berth, kueue, kai }

    var levels = Levels()
    /// Kueue's pod set slices, widest first. A slice is a group of pods that share one topology domain, and each entry
    /// subdivides the slices of the previous entry.
    var slices: [TopologySlice] = []
    /// Kueue's pod set group name. Pod sets with the same group name share one topology domain. Every other pod set of
    /// the workload gets its own domain.
    var podSetGroup: String?
    /// The KAI Topology that the levels refer to.
    var kaiTopology: String?
    /// Why Kueue would not admit the pods.
    var problem: String?

    /// Reads the topology annotations. If Berth's own annotations are present, all others are ignored. Otherwise
    /// Kueue's annotations are read first, then KAI's.
    ///
    /// - Parameter isOfJobSet: Whether a JobSet created the pod. A slice without a size is then one Job.
    init(_ annotations: [String: String], isOfJobSet: Bool = false) {
        if annotations.isEmpty { return }
        self.levels.required = Self.list(annotations[BerthKeys.topologyRequired])
        self.levels.preferred = Self.list(annotations[BerthKeys.topologyPreferred])
        guard self.levels.isEmpty else { return }
        self.levels.required =
            Self.list(annotations[KueueKeys.topologyRequired])
            + Self.list(annotations[KAIKeys.topologyRequired])
        self.levels.preferred =
            Self.list(annotations[KueueKeys.topologyPreferred])
            + Self.list(annotations[KAIKeys.topologyPreferred])
        if !self.levels.isEmpty { self.kaiTopology = annotations[KAIKeys.topology]?.nonEmpty }
        self.podSetGroup = annotations[KueueKeys.podSetGroup]?.nonEmpty
        (self.slices, self.problem) = TopologySlice.slices(annotations, isOfJobSet: isOfJobSet)
        self.isKueue =
            !self.slices.isEmpty || self.problem != nil || annotations[KueueKeys.topologyRequired] != nil
            || annotations[KueueKeys.topologyPreferred] != nil
        self.levels.naming = self.isKueue ? .kueue : .kai
    }

    /// Whether a pod has Berth's own annotations, which replace those of other projects for its gang.
    static func isStated(in annotations: [String: String]) -> Bool {
        annotations[BerthKeys.topologyRequired] != nil || annotations[BerthKeys.topologyPreferred] != nil
    }

    /// Whether the request comes from Kueue's annotations, which apply to each pod set separately.
    var isKueue = false

    var isEmpty: Bool { self.levels.isEmpty && self.slices.isEmpty && self.problem == nil }

    /// Whether the request can exclude nodes, so that it matters even for a single pod.
    var isBinding: Bool { !self.levels.required.isEmpty || !self.slices.isEmpty || self.problem != nil }

    /// Level names or label keys, separated by commas.
    private static func list(_ text: String?) -> [String] {
        guard let text else { return [] }
        return text.split(separator: ",").map { $0.trimmingSpaces() }.filter { !$0.isEmpty }
    }

    /// Why Kueue would not admit the pods in this cluster: a slice's level is wider than the domain that all pods have
    /// to share.
    func problem(in topology: Topology) -> String? {
        if let problem = self.problem { return problem }
        guard let whole = self.levels.required.first ?? self.levels.preferred.first, !self.slices.isEmpty else {
            return nil
        }
        let widths = ([whole] + self.slices.map(\.level)).map { level -> Int? in
            switch topology.axis(ofLabel: level) {
            case .level(let index): index
            case .host: topology.levels.count
            case .nvlink, .label: nil
            }
        }
        for (position, slice) in self.slices.enumerated() {
            guard let outer = widths[position], let inner = widths[position + 1], inner < outer else { continue }
            let around = position == 0 ? whole : self.slices[position - 1].level
            return "slices within one \(slice.level) cannot be inside one \(around), which is narrower"
        }
        return nil
    }
}

/// A number of pods, consecutive by rank, that share one domain of a level.
struct TopologySlice: Hashable {
    /// The level's label key.
    var level: String
    /// At least 1.
    var size: Int

    /// A slice size that means "all pods of the Job", because no Job can have more pods.
    private static let wholeJob = Int(Int32.max)

    /// The slices of one pod set, or why Kueue refuses them.
    static func slices(
        _ annotations: [String: String], isOfJobSet: Bool
    ) -> (slices: [TopologySlice], problem: String?) {
        if let text = annotations[KueueKeys.sliceConstraints] { return self.layers(text) }
        guard let level = annotations[KueueKeys.sliceTopology]?.nonEmpty else { return ([], nil) }
        let text = annotations[KueueKeys.sliceSize]
        if text == nil, isOfJobSet { return ([TopologySlice(level: level, size: Self.wholeJob)], nil) }
        guard let size = text.flatMap(Int.init(index:)), size > 0 else {
            let found = text.map { "\"\($0.prefix(80))\"" } ?? "nothing"
            return ([], "\(KueueKeys.sliceSize): found \(found), expected a whole number above 0")
        }
        return ([TopologySlice(level: level, size: size)], nil)
    }

    /// Reads JSON such as `[{"topology": "example.com/rack", "size": 4}, …]`, widest first.
    private static func layers(_ text: String) -> (slices: [TopologySlice], problem: String?) {
        let elements = JSONText.elements(text)
        let layers = elements.compactMap { element -> TopologySlice? in
            guard let level = element["topology"]?.string?.nonEmpty, let size = element["size"]?.integer, size > 0,
                size <= Int64(Int32.max)
            else { return nil }
            return TopologySlice(level: level, size: Int(size))
        }
        let isNested = zip(layers, layers.dropFirst()).allSatisfy { $0.size % $1.size == 0 }
        guard !layers.isEmpty, layers.count == elements.count, layers.count <= 3, isNested else {
            let expected =
                "one to three layers with topology and size, widest first, each size a multiple of the next"
            return ([], "\(KueueKeys.sliceConstraints): found \"\(text.prefix(120))\", expected \(expected)")
        }
        return (layers, nil)
    }

    func chunks(_ topology: Topology) -> GangChunks {
        let axis = topology.axis(ofLabel: self.level)
        return GangChunks(
            size: self.size, name: "slice", topology: [TopologyConstraint(axis: axis, isRequired: true)])
    }
}

extension Topology {
    /// The topology level with this label key, else the level with this name.
    func axis(ofLabelOrLevel text: String) -> TopologyAxis {
        let axis = self.axis(ofLabel: text)
        guard case .label = axis, let index = self.levels.firstIndex(where: { $0.name == text }) else { return axis }
        return .level(index)
    }
}

extension Substring {
    fileprivate func trimmingSpaces() -> String {
        String(self.drop { $0 == " " }.reversed().drop { $0 == " " }.reversed())
    }
}

extension [TopologyConstraint] {
    /// Adds constraints that are missing. Required ones come before preferred ones; otherwise the order is kept.
    mutating func add(_ constraints: [TopologyConstraint]) {
        for constraint in constraints where !self.contains(constraint) { self.append(constraint) }
        self = self.filter(\.isRequired) + self.filter { !$0.isRequired }
    }
}
