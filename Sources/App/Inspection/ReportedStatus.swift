import ClusterImport
import CommandIO
import KubernetesAPI
import KubernetesClient
import PlanReport
import Primitives
import SchedulingModel

/// `berth explain` for a user who may list the pods of one namespace, but not the cluster. Such a user cannot make a
/// plan, so this shows what the controller has written into the pods' conditions.
struct ReportedStatus {
    private let pods: [PodKey: JSONTree]
    /// A report without a plan, to find pods and gangs by name.
    private let report: PlanReport

    init(_ pods: [ManifestObject]) {
        self.pods = Dictionary(
            pods.map { (PodKey(namespace: $0.key.namespace, name: $0.key.name), JSONTree($0.value)) }
        ) { $1 }
        self.report = PlanReport(plan: Plan(), snapshot: ClusterNames.snapshot(of: pods))
    }

    /// - Parameter namespace: The namespace to search if the name has none.
    /// - Returns: Nil if the user may not list those pods either.
    static func respond(about name: String, in namespace: String, _ client: KubernetesClient) async -> CommandResponse?
    {
        // The part before a slash is a namespace or a kind.
        let places = [name.firstIndex(of: "/").map { String(name[..<$0]) }, namespace].compactMap(\.self)
        var response: CommandResponse?
        for place in places {
            let path = ResourcePath(apiVersion: "v1", plural: "pods", namespace: place)
            // `list` would drop the messages of conditions.
            guard let list = try? await client.get(path) else { continue }
            let pods = ManifestReader.objects(of: list, file: path.target).objects
            if let found = Self(pods).explanation(of: name, in: place) { return found }
            response = response ?? .failed(.badInput, ["error: found no pod or group \(name) in namespace \(place)"])
        }
        return response
    }

    private func explanation(of name: String, in namespace: String) -> CommandResponse? {
        guard let subject = self.report.subjects(called: name, in: namespace).first else { return nil }
        let (title, members) = self.members(of: subject)
        var names: [String: [String]] = [:]
        for key in members { names[self.status(of: key), default: []].append(key.name) }
        var lines = [title]
        for (status, names) in names.sorted(by: { ($0.value[0], $0.key) < ($1.value[0], $1.key) }) {
            let more = names.count > 1 ? " and \(names.count - 1) more" : ""
            lines.append("  \(names[0])\(more)  \(status)")
        }
        lines += [
            "", "This is what Berth's controller has reported. A plan needs the right to list all nodes and pods.",
        ]
        let isPending = members.contains { self.node(of: $0) == nil }
        return CommandResponse(standardOutput: SafeText.lines(lines), status: isPending ? .somethingPending : .success)
    }

    private func members(of subject: PlanReport.Subject) -> (title: String, pods: [PodKey]) {
        switch subject {
        case .pod(let key): return ("Pod \(key)", [key])
        case .group(let key):
            let hierarchy = GroupHierarchy(self.report.snapshot.groups)
            let members = self.report.snapshot.pods.filter { $0.group == key || hierarchy.gang(of: $0) == key }
            return ("Gang \(key)", members.map(\.key))
        }
    }

    private func node(of key: PodKey) -> String? {
        self.pods[key]?[path: ["spec", "nodeName"]]?.string.flatMap { $0.isEmpty ? nil : $0 }
    }

    private func status(of key: PodKey) -> String {
        if let node = self.node(of: key) { return "bound to \(node)" }
        let conditions = self.pods[key]?[path: ["status", "conditions"]]?.elements ?? []
        func message(_ type: String) -> String? {
            conditions.first { $0["type"]?.string == type && $0["status"]?.string == "False" }?["message"]?.string
        }
        return message(ManifestObject.placedCondition)
            ?? "pending, without a report from Berth: the pod is new or not Berth's, or the controller is off or a dry run"
            + (message("PodScheduled").map { ". Kubernetes says: \($0)" } ?? "")
    }
}
