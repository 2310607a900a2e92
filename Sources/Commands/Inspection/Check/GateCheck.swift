import ClusterImport
import ClusterReading
import KubernetesAPI
import KubernetesClient
import PlanReport

/// Tests whether a new GPU pod gets Berth's gate. The API server admits a trial pod in a dry run, and stores nothing.
struct GateCheck {
    /// A webhook or admission policy that adds the gate.
    private struct Rule {
        let name: String
        let namespaceSelector: JSONTree?
        let isWebhook: Bool

        /// The first namespace that the rule names and does not exclude.
        var firstNamespace: String? {
            func names(_ operation: JSONTree) -> [String] {
                (self.namespaceSelector?["matchExpressions"]?.elements ?? [])
                    .filter { $0["key"] == "kubernetes.io/metadata.name" && $0["operator"] == operation }
                    .flatMap { $0["values"]?.elements.compactMap(\.string) ?? [] }
            }
            return names("In").first { !names("NotIn").contains($0) }
        }
    }

    private static let group = "admissionregistration.k8s.io"
    private static let (allPods, gangs) = ("pack-gpus", "hold-gangs")

    let installation: Installation
    /// Nil to follow the rule's selector.
    let trialNamespace: String?
    let served: PlanningResources

    func outcome(_ client: KubernetesClient) async throws(KubernetesError) -> CheckResult.Outcome {
        if self.installation.isDryRun, case let gated = try await self.gatedPods(client), let first = gated.min() {
            let gate = self.installation.configuration.placementGate
            return .init(
                "GatedPodsInDryRun",
                "a dry run never removes \(gate), which holds \(AmountText.count(gated.count, "pod")), such as \(first)",
                remedy: "turn off --dry-run (chart: dryRun), or create the pods again without the gate")
        }
        guard let rule = try await self.rule(client) else {
            return .passed("not added automatically: pods need it in their template (chart: packGPUs)")
        }
        let namespace = self.trialNamespace ?? rule.firstNamespace ?? "default"
        let path = ResourcePath(apiVersion: "v1", plural: "pods", namespace: namespace)
        let admitted: JSONTree
        do throws(KubernetesError) {
            let pod = self.pod(isGangMember: rule.name == Self.gangs)
            admitted = JSONTree(try await client.send("POST", path.target + "?dryRun=All", body: pod).root)
        } catch {
            return .init(
                "NotChecked", "not checked: the trial pod was refused: \(error)",
                remedy: "name a namespace in which you may create GPU pods with --trial-namespace")
        }
        let gate = self.installation.configuration.placementGate
        let gates = admitted[path: ["spec", "schedulingGates"]]?.elements ?? []
        let subject = "a new \(rule.name == Self.gangs ? "gang member" : "GPU pod") in the namespace \(namespace)"
        switch (gates.contains { $0["name"]?.string == gate }, self.installation.isDryRun) {
        case (true, false): return .passed("\(subject) gets \(gate)")
        case (false, true): return .passed("a dry run gates no pods")
        case (true, true):
            return .init(
                "GateInDryRun", "\(subject) gets \(gate), which a dry run never removes",
                remedy: "turn off --dry-run (chart: dryRun), or delete Berth's webhook or admission policy")
        case (false, false):
            let cause =
                rule.isWebhook
                ? "let the API server reach port 10250 of the pods of Deployment berth, and search their logs for \"webhook\""
                : "make the policy berth-\(rule.name) add the configuration's placementGate"
            return .init(
                "GateNotAdded", "\(subject) does not get \(gate), so Berth does not place it",
                remedy: "\(cause); if that namespace is excluded, name another with --trial-namespace")
        }
    }

    /// The names of the pods that wait behind Berth's gate.
    private func gatedPods(_ client: KubernetesClient) async throws(KubernetesError) -> [String] {
        let gate = self.installation.configuration.placementGate
        return try await client.list(.pods, ListSelection(fieldSelector: "status.phase=Pending")).objects
            .filter { $0.value["spec"]?["schedulingGates"]?.elements.contains { $0["name"]?.string == gate } ?? false }
            .map { "\($0.key.namespace)/\($0.key.name)" }
    }

    /// The installed rule that gates the most pods. Nil if gating is off.
    private func rule(_ client: KubernetesClient) async throws(KubernetesError) -> Rule? {
        let webhooks = try await client.existing(
            ResourcePath(apiVersion: "\(Self.group)/v1", plural: "mutatingwebhookconfigurations", name: "berth"))
        let versions = ["v1", "v1beta1"].map { "\(Self.group)/\($0)" }.filter(self.served.versions.contains)
        for name in [Self.allPods, Self.gangs] {
            if let webhook = webhooks?["webhooks"]?.elements.first(where: { $0["name"]?.string == "\(name).berth.dev" })
            {
                return Rule(name: name, namespaceSelector: webhook["namespaceSelector"], isWebhook: true)
            }
            for version in versions {
                let path = ResourcePath(
                    apiVersion: version, plural: "mutatingadmissionpolicybindings", name: "berth-\(name)")
                guard let binding = try await client.existing(path) else { continue }
                let selector = binding[path: ["spec", "matchResources", "namespaceSelector"]]
                return Rule(name: name, namespaceSelector: selector, isWebhook: false)
            }
        }
        // A webhook that is served but not registered was meant to gate pods.
        guard self.installation.servesWebhook, webhooks == nil else { return nil }
        return Rule(name: Self.allPods, namespaceSelector: nil, isWebhook: true)
    }

    /// A pod that the restricted Pod Security Standard and quotas on cpu and memory admit.
    private func pod(isGangMember: Bool) -> JSONTree {
        let security: JSONTree = [
            "allowPrivilegeEscalation": .boolean(false), "runAsNonRoot": .boolean(true),
            "capabilities": ["drop": ["ALL"]], "seccompProfile": ["type": "RuntimeDefault"],
        ]
        let container: JSONTree = [
            "name": "trial", "image": "registry.k8s.io/pause:3.10", "securityContext": security,
            "resources": ["limits": ["nvidia.com/gpu": "1", "cpu": "100m", "memory": "128Mi"]],
        ]
        var pod: JSONTree = [
            "apiVersion": "v1", "kind": "Pod", "metadata": ["generateName": "berth-check-"],
            "spec": ["containers": [container]],
        ]
        if isGangMember { pod[path: ["metadata", "annotations"]] = ["berth.dev/pod-group": "berth-check"] }
        return pod
    }
}
