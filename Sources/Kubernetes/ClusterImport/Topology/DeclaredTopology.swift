import KubernetesAPI

/// The topology that the cluster's objects declare: the `Topology` objects of Kueue and KAI, and Volcano's HyperNodes.
struct DeclaredTopology: Equatable {
    /// The label keys of each `Topology`, widest level first, without the level of single nodes.
    private(set) var ladders: [[String]] = []
    private(set) var hyperNodes = HyperNodeTree()

    init() {}

    init(_ objects: ObjectDirectory) {
        let declared = Integration.all.flatMap { $0.topologyLabels(objects) }
        self.ladders = declared.map { labels in labels.filter { $0 != "kubernetes.io/hostname" } }
            .filter { !$0.isEmpty }
        self.hyperNodes = HyperNodeTree(objects.all(.hyperNode))
    }

    /// The synthetic node label keys that represent the HyperNode tiers, widest first.
    var hyperNodeLadder: [String] {
        self.hyperNodes.hasMembers ? self.hyperNodes.tiers.reversed().map(HyperNodeTree.label) : []
    }

    /// The label keys that are wider than `key` in every `Topology` that lists `key`, widest first. They are needed to
    /// identify a domain: two racks with the same name in different blocks are different racks.
    func labels(above key: String) -> [String] {
        let above = self.ladders.filter { $0.contains(key) }.map { $0.prefix { $0 != key } }
        return above.first?.filter { label in above.allSatisfy { $0.contains(label) } } ?? []
    }

    /// A name for the level with this label: the last part of the key, or the name of the HyperNode tier.
    func name(of key: String) -> String {
        self.hyperNodes.tiers.first { HyperNodeTree.label(of: $0) == key }.map(self.hyperNodes.name)
            ?? key.split(separator: "/").last.map(String.init) ?? key
    }

    /// The node's labels, plus synthetic labels that name its HyperNodes.
    func labels(of node: Node) -> [String: String] {
        let labels = node.metadata.labels
        let further = self.hyperNodes.labels(ofNode: node.metadata.name, labels)
        return further.isEmpty ? labels : labels.merging(further) { own, _ in own }
    }
}
