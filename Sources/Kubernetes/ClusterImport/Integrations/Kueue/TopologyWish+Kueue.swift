import KubernetesAPI
import SchedulingModel

extension TopologyWish {
    /// Adds the levels and slices that Kueue's annotations request.
    mutating func addKueue(_ annotations: [String: String], labels: [String: String]) {
        let (required, preferred) = (annotations[KueueKeys.topologyRequired], annotations[KueueKeys.topologyPreferred])
        self.add(required: required, preferred: preferred)
        self.podSetGroup = annotations[KueueKeys.podSetGroup]?.nonEmpty
        (self.slices, self.problem) = TopologySlice.slices(
            annotations, isOfJobSet: labels[JobSetKeys.jobSetName] != nil)
        self.isForEachPodSet = !self.isEmpty || required != nil || preferred != nil
        if self.isForEachPodSet { self.levels.naming = .label }
    }

    /// Why Kueue would not admit the pods in this cluster: a slice's level is wider than the domain that all pods have
    /// to share.
    func problem(in topology: Topology) -> GangProblem? {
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
            return GangProblem("slices within one \(slice.level) cannot be inside one \(around), which is narrower")
        }
        return nil
    }
}

extension TopologySlice {
    /// A slice size that means "all pods of the Job", because no Job can have more pods.
    private static let wholeJob = Int(Int32.max)

    /// The slices of one pod set, or why Kueue refuses them. In a JobSet, a slice without a size is one Job.
    fileprivate static func slices(
        _ annotations: [String: String], isOfJobSet: Bool
    ) -> (slices: [TopologySlice], problem: GangProblem?) {
        if let text = annotations[KueueKeys.sliceConstraints] { return self.layers(text) }
        guard let level = annotations[KueueKeys.sliceTopology]?.nonEmpty else { return ([], nil) }
        let text = annotations[KueueKeys.sliceSize]
        if text == nil, isOfJobSet { return ([TopologySlice(level: level, size: Self.wholeJob)], nil) }
        guard let size = text.flatMap(Int.init(index:)), size > 0 else {
            let found = text.map { "\"\($0.prefix(80))\"" } ?? "nothing"
            return ([], GangProblem(annotation: KueueKeys.sliceSize, found: found, expected: "a whole number above 0"))
        }
        return ([TopologySlice(level: level, size: size)], nil)
    }

    /// Reads JSON such as `[{"topology": "example.com/rack", "size": 4}, …]`, widest first.
    private static func layers(_ text: String) -> (slices: [TopologySlice], problem: GangProblem?) {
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
            let found = "\"\(text.prefix(120))\""
            return ([], GangProblem(annotation: KueueKeys.sliceConstraints, found: found, expected: expected))
        }
        return (layers, nil)
    }
}
