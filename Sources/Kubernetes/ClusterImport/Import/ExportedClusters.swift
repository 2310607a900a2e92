import KubernetesAPI

/// Detects that the input has exports of different clusters, even if no node name occurs twice.
///
/// One cluster can have nodes of several clouds, so only whole exports are compared, never nodes of one export.
enum ExportedClusters {
    /// Labels whose value is the cluster's name.
    private static let nameLabels = [
        "alpha.eksctl.io/cluster-name", "kubernetes.azure.com/cluster", "cluster.x-k8s.io/cluster-name",
    ]

    static func doubt(_ nodes: [ManifestObject]) -> InputDoubt? {
        let listed = nodes.filter { !$0.uid.isEmpty }
        let exports = Dictionary(grouping: listed) { node in
            // Each `List` is one export, even if a file has several. A file's nodes outside any list form one export.
            let document = node.origin.itemIndex == nil ? 0 : node.origin.documentIndex
            return ManifestOrigin(file: node.origin.file, documentIndex: document).description
        }
        .sorted { $0.key < $1.key }
        guard exports.count > 1 else { return nil }
        let marks = [Self.cloud] + Self.nameLabels.map { label in { $0.value["metadata"]?["labels"]?[label]?.string } }
        for mark in marks {
            let marked = exports.map { (name: $0.key, values: Set($0.value.compactMap(mark))) }.filter {
                !$0.values.isEmpty
            }
            guard let first = marked.first,
                let other = marked.first(where: { $0.values.isDisjoint(with: first.values) })
            else { continue }
            return InputDoubt(
                .severalClusters,
                "\(first.name) and \(other.name) seem to be of different clusters (\(InputDoubt.list(first.values.sorted())); "
                    + "\(InputDoubt.list(other.values.sorted()))); plan each cluster separately", isLoss: true)
        }
        return nil
    }

    /// The scheme of the node's provider ID, such as `aws` or `gce`.
    private static func cloud(of node: ManifestObject) -> String? {
        guard let id = node.value["spec"]?["providerID"]?.string, let end = id.firstIndex(of: ":") else { return nil }
        return String(id[..<end])
    }
}
