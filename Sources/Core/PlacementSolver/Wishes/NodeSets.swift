import SchedulingModel

/// Sets of nodes that selectors and wishes need. Each is found when first asked for.
struct NodeSets: Sendable {
    struct ImageHolders: Sendable {
        var nodes: NodeBitset
        let pullSeconds: Int64
    }

    /// The nodes that are large enough for each waiting pod.
    private(set) var byDemand: [PodDemand: NodeBitset] = [:]
    private var bySelection: NodeAnswers<SchedulingConstraints, NodeBitset> = NodeAnswers()
    private var byImage: [ImageID: ImageHolders?] = [:]
    private var byModel: [NodeBitset]?
    private var onDemand: NodeBitset?
    /// Bounds the memory in a cluster whose nodes never change.
    private static let entryLimit: Int = 1024

    /// The sets of selectors follow the change. The others are found again.
    mutating func note(_ change: NodeChange) {
        self.bySelection.note(change)
        (self.byDemand, self.byImage, self.byModel, self.onDemand) = ([:], [:], nil, nil)
    }

    mutating func keep(_ nodes: NodeBitset, for demand: PodDemand) {
        if self.byDemand.count >= Self.entryLimit { self.byDemand = [:] }
        self.byDemand[demand] = nodes
    }

    /// - Parameter selection: `SchedulingConstraints.selection` or `selectionBySpec`.
    mutating func selected(by selection: SchedulingConstraints, _ nodes: [NodeState]) -> NodeBitset {
        self.bySelection.answer(to: selection) {
            NodeBitset(capacity: nodes.count) { selection.selects(nodes[$0]) }
        } askAgain: {
            $0.set($1, to: selection.selects(nodes[$1]))
        }
    }

    /// Nil if no node has the image.
    mutating func holders(of image: ImageID, _ nodes: [NodeState]) -> ImageHolders? {
        if let known = self.byImage[image] { return known }
        var found: ImageHolders?
        for node in nodes.indices {
            guard let pulled = nodes[node].largeImages.first(where: { $0.id == image }) else { continue }
            found = found ?? ImageHolders(nodes: NodeBitset(capacity: nodes.count), pullSeconds: pulled.pullSeconds)
            found?.nodes.insert(node)
        }
        if self.byImage.count >= Self.entryLimit { self.byImage = [:] }
        self.byImage[image] = .some(found)
        return found
    }

    /// The nodes of each GPU model, in the order of the models' names.
    mutating func models(_ nodes: [NodeState]) -> [NodeBitset] {
        if let known = self.byModel { return known }
        var byName: [String: [Int]] = [:]
        for (product, members) in Dictionary(grouping: nodes.indices, by: { nodes[$0].gpuProduct }) {
            if let product { byName[GPUModels.name(ofProduct: product), default: []] += members }
        }
        let sets: [NodeBitset] = byName.sorted { $0.key < $1.key }.map {
            NodeBitset(capacity: nodes.count, members: $0.value)
        }
        self.byModel = sets
        return sets
    }

    /// See `NodeState.isBoughtOnDemand`.
    mutating func boughtOnDemand(_ nodes: [NodeState]) -> NodeBitset {
        let found: NodeBitset = self.onDemand ?? NodeBitset(capacity: nodes.count) { nodes[$0].isBoughtOnDemand }
        self.onDemand = found
        return found
    }
}
