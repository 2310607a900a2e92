import ClusterImport
import CommandIO
import KubernetesAPI
import KubernetesClient
import PlanReport
import Primitives
import SchedulingModel

/// `berth explain` and `berth queue` for a user who may list the pods of one namespace, but not the cluster. Such a user
/// cannot make a plan, so this shows what the controller has written into the pods' conditions.
struct ReportedStatus {
    let namespace: String
    let atSeconds: Int64
    private let pods: [PodKey: JSONTree]
    /// A report without a plan, to find pods and gangs by name.
    let report: PlanReport
    /// Empty if the user may not list Jobs.
    let suspendedJobs: [SuspendedJob]

    /// Nil if the user may not list the namespace's pods.
    private init?(in namespace: String, atSeconds: Int64, _ client: KubernetesClient) async {
        // `list` would drop the messages of conditions.
        func objects(_ apiVersion: String, _ plural: String) async -> [ManifestObject]? {
            let path = ResourcePath(apiVersion: apiVersion, plural: plural, namespace: namespace)
            return (try? await client.get(path)).map { ManifestReader.objects(of: $0, file: path.target).objects }
        }
        guard let pods = await objects("v1", "pods") else { return nil }
        (self.namespace, self.atSeconds) = (namespace, atSeconds)
        self.pods = Dictionary(
            pods.map { (PodKey(namespace: $0.key.namespace, name: $0.key.name), JSONTree($0.value)) }
        ) { $1 }
        self.report = PlanReport(plan: Plan(), snapshot: ClusterNames.snapshot(of: pods))
        self.suspendedJobs = await objects("batch/v1", "jobs")?.compactMap(SuspendedJob.init) ?? []
    }

    /// - Returns: Nil if the request needs a plan, or if the user may not list those pods either.
    static func respond(to request: PlanRun.Request, _ client: KubernetesClient) async -> CommandResponse? {
        let namespace = request.queueNamespace ?? request.explainNamespace ?? "default"
        if request.listsQueue {
            guard let status = await Self(in: namespace, atSeconds: request.atSeconds, client) else { return nil }
            let queue = ReportedQueue(status, freeGPUs: await PublishedRecords(client: client).freeGPUs())
            return CommandResponse(standardOutput: request.output == .json ? queue.json : queue.table, status: .success)
        }
        guard let name = request.explain else { return nil }
        // The part before a slash is a namespace or a kind.
        let places = [name.firstIndex(of: "/").map { String(name[..<$0]) }, namespace].compactMap(\.self)
        var response: CommandResponse?
        for place in places {
            guard let status = await Self(in: place, atSeconds: request.atSeconds, client) else { continue }
            if let found = status.explanation(ofJob: name) ?? status.explanation(of: name) { return found }
            response = response ?? .failed(.badInput, ["error: found no pod or group \(name) in namespace \(place)"])
        }
        return response
    }

    /// Where the answer comes from, and what a full one needs.
    var sourceLines: [String] {
        [
            "This is what Berth's controller has reported in the namespace \(self.namespace).",
            "A plan needs the right to list all nodes and pods.",
        ]
    }

    // MARK: One pod

    func node(of key: PodKey) -> String? {
        self.pods[key]?[path: ["spec", "nodeName"]]?.string.flatMap { $0.isEmpty ? nil : $0 }
    }

    /// The controller's report on a pending pod; nil if there is none.
    func reported(on key: PodKey) -> (turn: TurnText?, sentences: [String])? {
        guard self.node(of: key) == nil else { return nil }
        return self.message(ManifestObject.placedCondition, of: key).map {
            TurnText.read($0, atSeconds: self.atSeconds, seconds: RFC3339.seconds)
        }
    }

    private func message(_ type: String, of key: PodKey) -> String? {
        self.pods[key]?[path: ["status", "conditions"]]?.elements
            .first { $0["type"]?.string == type && $0["status"]?.string == "False" }?["message"]?.string
    }

    private func sentences(about key: PodKey) -> [String] {
        if let node = self.node(of: key) {
            return ["bound to \(node)"]
                + [ManifestObject.workingCondition, ManifestObject.gangHealthyCondition].compactMap {
                    self.message($0, of: key)
                }
        }
        return self.reported(on: key)?.sentences ?? [
            "pending, without a report from Berth",
            "The pod is new or not Berth's, or the controller is off or a dry run",
        ] + [self.message("PodScheduled", of: key).map { "Kubernetes says: \($0)" }].compactMap(\.self)
    }

    // MARK: Explanations

    private func explanation(ofJob name: String) -> CommandResponse? {
        let prefixes = ["", "job/", "jobs/", "\(self.namespace)/"]
        return self.suspendedJobs.first { job in prefixes.contains { $0 + job.name == name } }.map { job in
            let lines = ["Job \(self.namespace)/\(job.name)", "  \(job.text)"]
            return CommandResponse(standardOutput: SafeText.lines(lines), status: .somethingPending)
        }
    }

    private func explanation(of name: String) -> CommandResponse? {
        guard let subject = self.report.subjects(called: name, in: self.namespace).first else { return nil }
        let (title, members) = self.members(of: subject)
        var lines = [title]
        if let turn = members.lazy.compactMap({ self.reported(on: $0)?.turn }).first {
            lines += turn.columns(atSeconds: self.atSeconds).lines(indentation: 2) + [""]
        }
        var columns = AlignedColumns()
        let alike = Dictionary(grouping: members, by: self.sentences(about:))
        for (sentences, pods) in alike.sorted(by: { $0.value[0] < $1.value[0] }) {
            let who = pods[0].name + (pods.count > 1 ? " and \(pods.count - 1) more" : "")
            for (index, sentence) in sentences.enumerated() { columns.add(index == 0 ? who : "", sentence) }
        }
        lines += columns.lines(indentation: 2) + [""] + self.sourceLines
        let isPending = members.contains { self.node(of: $0) == nil }
        return CommandResponse(standardOutput: SafeText.lines(lines), status: isPending ? .somethingPending : .success)
    }

    private func members(of subject: PlanReport.Subject) -> (title: String, pods: [PodKey]) {
        switch subject {
        case .pod(let key): return ("Pod \(key)", [key])
        case .service(let example):
            let pods: [PodState] = self.report.snapshot.pods
            let service: ServiceKey? = pods.first { $0.key == example }?.replica?.service
            return (service?.title ?? "Pod \(example)", pods.filter { $0.replica?.service == service }.map(\.key))
        case .group(let key):
            let hierarchy = GroupHierarchy(self.report.snapshot.groups)
            let members = self.report.snapshot.pods.filter { $0.group == key || hierarchy.gang(of: $0) == key }
            return ("Gang \(key)", members.map(\.key))
        }
    }
}
