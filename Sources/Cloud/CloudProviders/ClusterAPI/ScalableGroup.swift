import BerthSettings
import KubernetesAPI
import SchedulingModel

/// A MachineDeployment or MachinePool as read from the API server.
struct ScalableGroup {
    let name: String
    let resourceVersion: String
    let replicas: Int
    let annotations: [String: String]
    /// Nil if the annotation exists but is not a valid record.
    let record: ScalingRecord?
    /// The kind of the infrastructure object, such as `AWSMachinePool`; empty if it is not given.
    let infrastructureKind: String
    /// The labels of the machine template that Cluster API copies to nodes.
    let nodeLabels: [String: String]
    /// The taints of the machine template.
    let nodeTaints: [Taint]

    private static let nodeLabelDomains = [
        "node-role.kubernetes.io", "node-restriction.kubernetes.io", "node.cluster.x-k8s.io",
    ]

    init?(_ object: JSONValue) {
        guard let metadata = object["metadata"], let name = metadata["name"]?.string,
            let version = metadata["resourceVersion"]?.string
        else { return nil }
        self.name = name
        self.resourceVersion = version
        // The API server's default if the field is missing.
        self.replicas = Int(clamping: object["spec"]?["replicas"]?.integer ?? 1)
        self.annotations = Self.map(metadata["annotations"])
        self.record = self.annotations[ScalingRecord.annotation].map(ScalingRecord.init(parsing:)) ?? ScalingRecord()
        let template = object["spec"]?["template"]?["spec"]
        self.infrastructureKind = template?["infrastructureRef"]?["kind"]?.string ?? ""
        self.nodeTaints =
            template?["taints"]?.elements.compactMap { taint in
                guard let key = taint["key"]?.string, let effect = taint["effect"]?.string.flatMap(Taint.Effect.init)
                else { return nil }
                return Taint(key: key, value: taint["value"]?.string ?? "", effect: effect)
            } ?? []
        let labels = Self.map(object["spec"]?["template"]?["metadata"]?["labels"])
        self.nodeLabels = labels.filter { key, _ in
            let domain = key.split(separator: "/").first.map(String.init) ?? ""
            return key.contains("/") && Self.nodeLabelDomains.contains { domain == $0 || domain.hasSuffix("." + $0) }
        }
    }

    private static func map(_ value: JSONValue?) -> [String: String] {
        var map: [String: String] = [:]
        guard let value, value.isObject else { return map }
        for (key, member) in value.members { map[key] = member.string ?? "" }
        return map
    }

    /// A merge patch that sets the size and the record together. It fails if the object was written since it was read.
    func patch(replicas: Int, _ record: ScalingRecord) -> JSONTree {
        [
            "metadata": [
                "resourceVersion": .string(self.resourceVersion),
                "annotations": .object([.init(ScalingRecord.annotation, .string(record.text))]),
            ],
            "spec": ["replicas": .integer(Int64(replicas))],
        ]
    }
}

/// A Machine object of a group.
struct ClusterMachine {
    let name: String
    let group: String
    /// Set once the infrastructure exists.
    let providerID: String?
    /// Whether a node has registered for the machine.
    let hasNode: Bool
    let isTerminating: Bool
    let isMarkedForDeletion: Bool
    /// Why the machine will not be created; nil if it exists or may still be created.
    let failure: String?

    /// The ID that the machine's node will have. Until the machine has infrastructure, the name of the Machine object.
    var id: MachineID { self.providerID.flatMap(MachineID.init(providerID:)) ?? MachineID(self.name) }

    static let deleteAnnotation = "cluster.x-k8s.io/delete-machine"

    /// Whether pods may run on the machine, and its deletion has not been requested.
    var mayBeInService: Bool {
        !self.isMarkedForDeletion && !self.isTerminating
            && (self.hasNode || self.providerID != nil && self.failure == nil)
    }

    /// Why the machine must not be waited for; nil if it exists or may still be created.
    var refusal: String? {
        if self.isMarkedForDeletion || self.isTerminating { return "\(self.name) is being deleted" }
        return self.failure.map { "\(self.name): \($0)" }
    }

    /// - Parameter groupLabel: The label that names the group.
    init?(_ object: JSONValue, groupLabel: String) {
        guard let metadata = object["metadata"], let name = metadata["name"]?.string,
            let group = metadata["labels"]?[groupLabel]?.string
        else { return nil }
        self.name = name
        self.group = group
        let text = { (value: JSONValue?) in value?.string.flatMap { $0.isEmpty ? nil : $0 } }
        self.providerID = text(object["spec"]?["providerID"])
        self.hasNode = object["status"]?["nodeRef"]?["name"]?.string != nil
        self.isTerminating = metadata["deletionTimestamp"]?.string != nil
        self.isMarkedForDeletion = metadata["annotations"]?[Self.deleteAnnotation] != nil
        self.failure = Self.failure(object["status"])
    }

    /// v1beta1 has the failure reason in the status, v1beta2 below `deprecated`. In v1beta1 a condition with severity
    /// `Error` also means that the infrastructure was refused. The conditions of v1beta2 do not distinguish errors from
    /// work in progress.
    private static func failure(_ status: JSONValue?) -> String? {
        guard let status else { return nil }
        for part in [status, status["deprecated"]?["v1beta1"]] {
            guard let reason = part?["failureReason"]?.string else { continue }
            return "\(reason): \(part?["failureMessage"]?.string ?? "")"
        }
        let conditions = status["conditions"].map { Array($0.elements) } ?? []
        let refused = conditions.first {
            $0["type"]?.string == "InfrastructureReady" && $0["status"]?.string == "False"
                && $0["severity"]?.string == "Error"
        }
        if let refused { return "\(refused["reason"]?.string ?? ""): \(refused["message"]?.string ?? "")" }
        return status["phase"]?.string == "Failed" ? "phase Failed" : nil
    }
}
