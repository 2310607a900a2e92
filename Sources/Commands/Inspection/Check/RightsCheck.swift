import ClusterImport
import ClusterReading
import Controller
import KubernetesAPI
import KubernetesClient
import PlanReport
import SchedulingModel

/// Asks the API server whether the controller's service account has the rights that its configuration needs.
struct RightsCheck {
    private struct Rule {
        let verbs: [String]
        var group = ""
        /// With its subresource, such as `pods/binding`.
        let resource: String
        var namespace: String?
        var name: String?
    }

    /// Rules that are granted together, with the remedy if one is missing.
    private typealias Role = (rules: [Rule], remedy: String)

    let installation: Installation
    /// The configured or found pools.
    let pools: [PoolSettings]
    let served: PlanningResources

    func outcome(_ client: KubernetesClient) async throws(KubernetesError) -> CheckResult.Outcome {
        let account = "the service account \(self.installation.serviceAccount)"
        var problems: [CheckResult.Problem] = []
        for (rules, remedy) in self.roles {
            var missing: [String] = []
            for rule in rules {
                var verbs: [String] = []
                for verb in rule.verbs where try await !self.isAllowed(verb, rule, client) { verbs.append(verb) }
                let resource = rule.group.isEmpty ? rule.resource : "\(rule.resource) (\(rule.group))"
                if !verbs.isEmpty { missing.append("\(verbs.joined(separator: "/")) \(resource)") }
            }
            guard !missing.isEmpty else { continue }
            problems.append(
                .init("MissingRights", "\(account) lacks the right to \(AmountText.list(missing))", remedy: remedy))
        }
        return .init(problems, otherwise: "\(account) has what this configuration needs")
    }

    private func isAllowed(
        _ verb: String, _ rule: Rule, _ client: KubernetesClient
    ) async throws(KubernetesError) -> Bool {
        let parts = rule.resource.split(separator: "/").map { JSONTree.string(String($0)) }
        var attributes: JSONTree = ["verb": .string(verb), "group": .string(rule.group)]
        (attributes["resource"], attributes["subresource"]) = (parts.first, parts.dropFirst().first)
        attributes["namespace"] = rule.namespace.map(JSONTree.string)
        attributes["name"] = rule.name.map(JSONTree.string)
        let (namespace, name) = (self.installation.namespace, self.installation.serviceAccount)
        let spec: JSONTree = [
            "user": .string("system:serviceaccount:\(namespace):\(name)"),
            "groups": [
                "system:serviceaccounts", .string("system:serviceaccounts:\(namespace)"), "system:authenticated",
            ],
            "resourceAttributes": attributes,
        ]
        let review: JSONTree = ["apiVersion": "authorization.k8s.io/v1", "kind": "SubjectAccessReview", "spec": spec]
        let path = ResourcePath(apiVersion: "authorization.k8s.io/v1", plural: "subjectaccessreviews")
        return try await client.create(review, in: path).root["status"]?["allowed"]?.boolean == true
    }

    // MARK: What is needed

    private var roles: [Role] {
        let base = "upgrade the chart, or apply manifests/base/rbac.yaml of this release"
        let reading = self.served.paths.map { path in
            let group = path.apiVersion.split(separator: "/").dropLast().joined()
            return Rule(verbs: ["list", "watch"], group: group, resource: path.plural)
        }
        guard !self.installation.isDryRun else { return [(reading, base)] + self.storingHistory }
        var roles: [Role] = [(reading + self.placing, base)] + self.storingHistory + self.buying
        if self.installation.configuration.capacity.leavesPodsToAutoscaler {
            roles[0].rules.append(
                Rule(verbs: ["create", "delete"], resource: "pods", namespace: self.installation.namespace))
        }
        if !self.installation.configuration.ownedDeviceDrivers.isEmpty {
            let rules = ["resourceclaims", "resourceclaims/status"].map {
                Rule(verbs: ["patch"], group: "resource.k8s.io", resource: $0)
            }
            roles.append((rules, Self.remedy("allocateDevices", "allocate-devices")))
        }
        if !self.installation.configuration.queue.guarantees.isEmpty {
            let rule = Rule(verbs: ["get", "patch"], group: "batch", resource: "jobs")
            let remedy: String = Self.remedy("suspendJobs", "suspend-jobs")
            roles.append(([rule], "\(remedy); without it, Jobs with few retries do not borrow GPUs"))
        }
        if self.installation.servesWebhook {
            let rule = Rule(
                verbs: ["get", "patch"], group: "admissionregistration.k8s.io",
                resource: "mutatingwebhookconfigurations", name: "berth")
            roles.append(([rule], Self.remedy("packGPUs", "pack-gpus")))
        }
        return roles
    }

    private static func remedy(_ value: String, _ component: String) -> String {
        "set the chart's \(value) to true, or apply manifests/components/\(component)"
    }

    private var storingHistory: [Role] {
        guard self.installation.storesHistory else { return [] }
        let rule: Rule = Rule(
            verbs: ["get", "create", "patch"], resource: "configmaps", namespace: self.installation.namespace,
            name: "\(Installation.leaseName)-history")
        return [([rule], "upgrade the chart, or apply manifests/base/history.yaml of this release")]
    }

    private var placing: [Rule] {
        let (namespace, leases) = (self.installation.namespace, "coordination.k8s.io")
        func memory(_ suffix: String) -> Rule {
            Rule(
                verbs: ["get", "create", "patch"], resource: "configmaps", namespace: namespace,
                name: "\(Installation.leaseName)-\(suffix)")
        }
        return [
            Rule(verbs: ["get", "patch"], resource: "pods"), Rule(verbs: ["patch"], resource: "pods/status"),
            Rule(verbs: ["create"], resource: "pods/binding"), Rule(verbs: ["create"], resource: "pods/eviction"),
            Rule(verbs: ["create"], group: "events.k8s.io", resource: "events"),
            Rule(verbs: ["create"], group: leases, resource: "leases", namespace: namespace),
            Rule(
                verbs: ["get", "update"], group: leases, resource: "leases", namespace: namespace,
                name: Installation.leaseName),
            memory("holds"), memory("activity"), memory("gpus"),
            Rule(verbs: ["create", "patch", "delete"], resource: "configmaps", name: ActivityObject.copyName),
        ] + (self.installation.configuration.health.policy.remembersFaults ? [memory("faults")] : [])
    }

    private var buying: [Role] {
        let providers = self.pools.compactMap(\.provider)
        guard !providers.isEmpty else { return [] }
        let records = Rule(
            verbs: ["list", "watch", "create", "update", "delete"], resource: "configmaps",
            namespace: self.installation.namespace)
        let common = [Rule(verbs: ["get", "patch"], resource: "nodes"), records]
        var seen: Set<[String]> = []
        return [(common, Self.remedy("buyNodes", "buy-nodes"))]
            + providers.compactMap(self.role).filter { role in
                seen.insert(role.rules.flatMap { [$0.resource, $0.namespace ?? ""] }).inserted
            }
    }

    /// Nil for a provider that does not use the cluster's API.
    private func role(of provider: ProviderSetting) -> Role? {
        switch provider {
        case .nodeClaims:
            let claims = Rule(verbs: ["list", "create", "delete"], group: "karpenter.sh", resource: "nodeclaims")
            let pools = Rule(verbs: ["list"], group: "karpenter.sh", resource: "nodepools")
            return ([claims, pools], Self.remedy("nodeClaims", "node-claims"))
        case .provisioningRequests(let settings):
            let requests = Rule(
                verbs: ["get", "list", "create", "delete"], group: "autoscaling.x-k8s.io",
                resource: "provisioningrequests", namespace: settings.namespace)
            let templates = Rule(
                verbs: ["get", "create", "delete"], resource: "podtemplates", namespace: settings.namespace)
            return ([requests, templates], Self.remedy("provisioningRequests", "provisioning-requests"))
        case .clusterAPI(let settings):
            let (group, namespace) = ("cluster.x-k8s.io", settings.namespace)
            let plural = settings.kind.rawValue.lowercased() + "s"
            let groups = Rule(verbs: ["get", "patch"], group: group, resource: plural, namespace: namespace)
            let machines = Rule(verbs: ["list", "patch"], group: group, resource: "machines", namespace: namespace)
            return ([groups, machines], Self.remedy("clusterAPI", "cluster-api"))
        case .ec2Fleet, .autoScalingGroups, .eksNodegroups: return nil
        }
    }
}
