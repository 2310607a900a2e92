import ClusterImport
import ClusterReading
import KubernetesAPI
import KubernetesClient
import PlanReport

/// Finds the fields and keys in the cluster's objects that Berth does not understand. They are notes, and no problems of the
/// installation.
enum ObjectCheck {
    /// Reads one collection at a time, to need little memory. One that the user may not list is left out.
    static func notes(
        _ served: PlanningResources, nodes: [ManifestObject], _ client: KubernetesClient
    ) async -> [String] {
        var fields: [InputDoubt] = InputDoubt.unknownFields(in: await PoolSources(client).objects())
        var keys: [Finding] = nodes.flatMap(KeyReview.findings)
        for path in served.paths where KeyReview.plurals.contains(path.plural) {
            let objects: [ManifestObject] = (try? await client.list(path).objects) ?? []
            fields += InputDoubt.unknownFields(in: objects)
            keys += objects.flatMap(KeyReview.findings)
        }
        let alike: [String: [Finding]] = Dictionary(grouping: keys) { "found \($0.found), expected \($0.expected)" }
        return fields.map(\.message)
            + alike.sorted { $0.key < $1.key }.map { text, findings in
                "\(text) (\(AmountText.list(Set(findings.compactMap(\.object)).sorted())))"
            }
    }
}
