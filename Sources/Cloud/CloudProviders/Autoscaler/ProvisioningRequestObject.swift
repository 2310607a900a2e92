import BerthSettings
import KubernetesAPI
import NodeOrders
import SchedulingModel

/// A ProvisioningRequest as read from the API server, with the meaning of its conditions for the launch.
struct ProvisioningRequestObject {
    let name: String
    let count: Int
    let state: ProvisioningOrder.State
    /// When the autoscaler last changed a condition, in seconds since 1970; nil if it has set none.
    let answerSeconds: Int64?
    /// A label that only the nodes of this request have; nil if the autoscaler provides none.
    let nodeLabel: (key: String, value: String)?

    init?(_ object: JSONValue, _ provisioningClass: ProviderSetting.ProvisioningRequests.Class) {
        guard let name = object["metadata"]?["name"]?.string else { return nil }
        self.name = name
        let podSets = object["spec"]?["podSets"].map { Array($0.elements) } ?? []
        self.count = podSets.reduce(0) { $0 + Int(clamping: $1["count"]?.integer ?? 0) }
        let resize = object["status"]?["provisioningClassDetails"]?["ResizeRequestName"]?.string
        self.nodeLabel = resize.map { (ProviderSetting.ProvisioningRequests.nodeLabel, $0) }
        let conditions: [JSONValue] = object["status"]?["conditions"].map { Array($0.elements) } ?? []
        self.state = Self.state(conditions, provisioningClass)
        let isOfClass: Bool = object["spec"]?["provisioningClassName"]?.string == provisioningClass.rawValue
        self.answerSeconds =
            isOfClass ? conditions.compactMap { $0["lastTransitionTime"]?.string.flatMap(RFC3339.seconds) }.max() : nil
    }

    private static func state(
        _ conditions: [JSONValue], _ provisioningClass: ProviderSetting.ProvisioningRequests.Class
    ) -> ProvisioningOrder.State {
        func condition(_ type: String) -> JSONValue? { conditions.first { $0["type"]?.string == type } }
        func isTrue(_ type: String) -> Bool { condition(type)?["status"]?.string == "True" }
        func text(_ condition: JSONValue?) -> String {
            "\(condition?["reason"]?.string ?? ""): \(condition?["message"]?.string ?? "")"
        }
        if conditions.isEmpty { return .ignored }
        for type in ["Failed", "CapacityRevoked"] where isTrue(type) { return .refused(text(condition(type))) }
        if isTrue("Provisioned") { return .promised }
        // An atomic request whose `Provisioned` condition is not true counts as refused: cluster-autoscaler would retry
        // later, but another offering may have capacity now. GKE queues its requests, so they count as waiting.
        if provisioningClass == .atomic, let provisioned = condition("Provisioned") {
            return .refused(text(provisioned))
        }
        return .waiting
    }
}

extension ProviderSetting.ProvisioningRequests {
    /// The request object, without its pod template.
    func object(_ request: LaunchRequest) -> JSONTree {
        var spec: JSONTree = [
            "provisioningClassName": .string(self.provisioningClass.rawValue),
            "podSets": [
                ["count": .integer(Int64(request.count)), "podTemplateRef": ["name": .string(request.clientToken)]]
            ],
        ]
        if self.provisioningClass == .queued {
            var parameters: JSONTree = ["ValidUntilSeconds": .string(String(self.waitSeconds))]
            parameters["maxRunDurationSeconds"] = self.maxRunSeconds.map { .string(String($0)) }
            spec["parameters"] = parameters
        }
        return ["kind": "ProvisioningRequest", "metadata": self.metadata(request), "spec": spec]
    }

    /// A pod that needs a whole machine of the offering and that fits on no existing node.
    ///
    /// - Parameters:
    ///   - poolLabels: The labels of the pool's settings.
    ///   - nodes: The names of the cluster's existing nodes of this kind.
    func podTemplate(
        _ request: LaunchRequest, _ machine: PoolSettings.MachineSetting, labels poolLabels: [String: String],
        besides nodes: [String]
    ) -> JSONTree {
        var amounts: JSONTree = [:]
        // If a DRA driver publishes the devices, the node has no extended resource for the pod to request.
        if machine.deviceCount > 0, machine.deviceDriver == nil {
            amounts[machine.deviceResource.rawValue] = .string(String(machine.deviceCount))
        } else {
            // More than half of the cores, so that each machine holds only one such pod. The rest is left for
            // DaemonSets.
            amounts["cpu"] = .string("\(machine.cpuCount * 600)m")
        }
        let labels = self.labels(of: request.offering).sorted { $0.key < $1.key }
        let fields = nodes.map { name -> JSONTree in
            ["key": "metadata.name", "operator": "NotIn", "values": [.string(name)]]
        }
        let expressions = labels.map { label -> JSONTree in
            ["key": .string(label.key), "operator": "In", "values": [.string(label.value)]]
        }
        let term: JSONTree = ["matchExpressions": .array(expressions), "matchFields": .array(fields)]
        // GKE reads the accelerator, the placement policy, flex-start and reservations from `nodeSelector` alone.
        let selector = poolLabels.filter { $0.key.hasPrefix("cloud.google.com/") }.merging(self.nodeSelector) { $1 }
        return [
            "apiVersion": "v1", "kind": "PodTemplate", "metadata": self.metadata(request),
            "template": [
                "spec": [
                    "containers": [
                        ["name": "machine", "image": "none", "resources": ["requests": amounts, "limits": amounts]]
                    ],
                    "nodeSelector": .object(
                        selector.sorted { $0.key < $1.key }.map { .init($0.key, .string($0.value)) }),
                    "tolerations": [["operator": "Exists"]],
                    "affinity": [
                        "nodeAffinity": [
                            "requiredDuringSchedulingIgnoredDuringExecution": ["nodeSelectorTerms": [term]]
                        ]
                    ],
                ]
            ],
        ]
    }

    private func metadata(_ request: LaunchRequest) -> JSONTree {
        let labels = JSONTree.object([
            .init(LaunchLabels.launch, .string(request.clientToken)), .init(LaunchLabels.pool, .string(request.pool)),
        ])
        return ["name": .string(request.clientToken), "namespace": .string(self.namespace), "labels": labels]
    }

    /// The labels that identify nodes of the offering.
    func labels(of offering: OfferingKey) -> [String: String] {
        [
            "node.kubernetes.io/instance-type": offering.labeledType, "topology.kubernetes.io/zone": offering.zone,
        ].merging(self.nodeSelector) { $1 }
    }
}
