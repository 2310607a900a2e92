import BerthSettings
import KubernetesAPI
import NodeOrders
import SchedulingModel

/// A NodeClaim as read from the API server: a request for one machine.
struct MachineClaim {
    struct Reference: Sendable {
        let name: String
        let uid: String
    }

    let name: String
    let uid: String
    let clientToken: String?
    /// Set once the machine exists.
    let providerID: String?
    let isTerminating: Bool
    let nodeName: String?
    /// Nil unless the claim has the condition `Drifted`.
    let drift: (reason: String, sinceSeconds: Int64?)?
    /// What counts against its NodePool's limits: the machine's capacity, or the claim's requests until there is a machine.
    let size: JSONValue?
    /// Why Karpenter could not launch the machine; nil if it has reported no failure.
    let failure: String?
    /// Whether the failure is a passing fault of the cloud's API, after which Karpenter tries again by itself.
    var isThrottled: Bool {
        self.failure.map { failure in Self.passingFaults.contains { failure.contains($0) } } ?? false
    }
    /// Until Karpenter has chosen among several offerings, the first. Nil if the claim names no type.
    let offering: OfferingKey?

    /// The ID that the machine's node will have; the claim's own name until there is a machine.
    var id: MachineID { self.providerID.flatMap(MachineID.init(providerID:)) ?? MachineID(self.name) }

    var reference: Reference { Reference(name: self.name, uid: self.uid) }

    var ordered: NodeClaimOrder.Claim {
        var claim = NodeClaimOrder.Claim(
            name: self.name, hasMachine: self.providerID != nil, hasFailed: self.failure != nil && !self.isThrottled,
            isTerminating: self.isTerminating)
        claim.isThrottled = self.isThrottled
        return claim
    }

    /// AWS's provider has these as reasons. Azure's has the cloud's error code in the message.
    private static let passingFaults = [
        "RequestLimitExceeded", "Throttl", "TooManyRequests", "InternalError", "NodeClassReadinessUnknown",
    ]

    static let instanceType = "node.kubernetes.io/instance-type"
    static let zone = "topology.kubernetes.io/zone"
    static let capacityType = "karpenter.sh/capacity-type"
    static let nodePool = "karpenter.sh/nodepool"

    init?(_ object: JSONValue) {
        guard let metadata = object["metadata"], let name = metadata["name"]?.string else { return nil }
        self.name = name
        self.uid = metadata["uid"]?.string ?? ""
        self.clientToken = metadata["labels"]?[LaunchLabels.launch]?.string
        self.providerID = object["status"]?["providerID"]?.string.flatMap { $0.isEmpty ? nil : $0 }
        self.isTerminating = metadata["deletionTimestamp"]?.string != nil
        self.nodeName = object["status"]?["nodeName"]?.string
        self.drift = object["status"]?["conditions"]?.elements
            .first { $0["type"]?.string == "Drifted" && $0["status"]?.string == "True" }.map {
                ($0["reason"]?.string ?? "", $0["lastTransitionTime"]?.string.flatMap(RFC3339.seconds))
            }
        self.size = object["status"]?["capacity"] ?? object["spec"]?["resources"]?["requests"]
        self.failure = Self.failure(object["status"])
        self.offering = Self.offering(metadata["labels"], object["spec"]?["requirements"])
    }

    /// After a failure Karpenter leaves the condition `Launched` at Unknown and sets a reason. Before its first attempt
    /// the reason is `AwaitingReconciliation`.
    private static func failure(_ status: JSONValue?) -> String? {
        let conditions = status?["conditions"].map { Array($0.elements) } ?? []
        guard let launched = conditions.first(where: { $0["type"]?.string == "Launched" }),
            launched["status"]?.string != "True", let reason = launched["reason"]?.string,
            !reason.isEmpty, reason != "AwaitingReconciliation"
        else { return nil }
        return "\(reason): \(launched["message"]?.string ?? "")"
    }

    /// The offering that Karpenter chose, read from the labels. Without labels, the first offering that the claim's
    /// requirements allow.
    private static func offering(_ labels: JSONValue?, _ requirements: JSONValue?) -> OfferingKey? {
        func value(_ key: String) -> String? {
            if let label = labels?[key]?.string { return label }
            let requirement = requirements.map { Array($0.elements) }?.first {
                $0["key"]?.string == key && $0["operator"]?.string == "In"
            }
            let values = requirement?["values"].map { Array($0.elements) } ?? []
            return values.first?.string
        }
        guard let type = value(Self.instanceType),
            let capacityType = value(Self.capacityType).flatMap(CapacityType.init(rawValue:))
        else { return nil }
        return OfferingKey(instanceType: type, zone: value(Self.zone) ?? "", capacityType: capacityType)
    }
}

extension ProviderSetting.NodeClaims {
    /// The NodeClaim object for one machine of the request's offering or range.
    ///
    /// - Parameters:
    ///   - pool: Its labels and taints are copied to the node through the claim.
    ///   - source: The NodePool, if the pool follows one.
    func object(_ name: String, _ request: LaunchRequest, of pool: PoolSettings, source: JSONValue?) -> JSONTree {
        var labels = pool.labels.merging(request.labels) { $1 }
        labels[LaunchLabels.pool] = request.pool
        labels[LaunchLabels.launch] = request.clientToken
        var metadata: JSONTree = ["name": .string(name)]
        if let nodePool = self.nodePool {
            labels[MachineClaim.nodePool] = nodePool
            metadata["annotations"] = Self.annotations(from: source)
        }
        metadata["labels"] = .object(labels.sorted { $0.key < $1.key }.map { .init($0.key, .string($0.value)) })
        let others = self.requirements.filter { request.labels[$0.key] == nil }
        var spec: JSONTree = [
            "nodeClassRef": [
                "group": .string(self.nodeClass.group), "kind": .string(self.nodeClass.kind),
                "name": .string(self.nodeClass.name),
            ],
            "requirements": .array(
                (Self.requirements(of: request, source: source) + others).map(Self.json)),
            "expireAfter": .string(self.expireAfter),
        ]
        if self.terminationGracePeriod != "Never" {
            spec["terminationGracePeriod"] = .string(self.terminationGracePeriod)
        }
        if case let resources = Self.requestedResources(request, pool), !resources.isEmpty {
            spec["resources"] = ["requests": .object(resources.map { .init($0.rawValue, "1") })]
        }
        if !pool.taints.isEmpty { spec["taints"] = .array(pool.taints.map(Self.json)) }
        if !self.startupTaints.isEmpty { spec["startupTaints"] = .array(self.startupTaints.map(Self.json)) }
        return ["apiVersion": "karpenter.sh/v1", "kind": "NodeClaim", "metadata": metadata, "spec": spec]
    }

    private static func requirements(of request: LaunchRequest, source: JSONValue?) -> [Requirement] {
        func oneOf(_ key: String, _ values: [String]) -> Requirement {
            Requirement(key: key, operation: "In", values: values)
        }
        var zones: [Requirement] = [oneOf(MachineClaim.zone, [request.offering.zone])]
        if let named = request.range?.zones, !named.isEmpty {
            zones = [oneOf(MachineClaim.zone, named)]
        } else if request.range != nil, let source {
            // Karpenter does not apply the NodePool's requirements by itself.
            let all: [JSONValue] =
                source["spec"]?["template"]?["spec"]?["requirements"].map { Array($0.elements) } ?? []
            zones = all.filter { $0["key"]?.string == MachineClaim.zone }.map {
                Requirement(
                    key: MachineClaim.zone, operation: $0["operator"]?.string ?? "",
                    values: $0["values"]?.elements.compactMap(\.string) ?? [])
            }
        }
        let types: Requirement = oneOf(
            MachineClaim.instanceType, request.range?.instanceTypes ?? [request.offering.instanceType])
        let terms: Requirement = oneOf(MachineClaim.capacityType, [request.offering.capacityType.rawValue])
        let labels: [Requirement] = request.labels.sorted { $0.key < $1.key }.map { oneOf($0.key, [$0.value]) }
        return [types] + zones + [terms] + labels
    }

    /// The resources of which the claim requests one each.
    private static func requestedResources(_ request: LaunchRequest, _ pool: PoolSettings) -> [ResourceName] {
        var resources: [ResourceName] = []
        // Otherwise Karpenter takes a starting node for one without GPUs, and buys again, even beyond its limits.
        let types: [String] = request.range?.instanceTypes ?? [request.offering.instanceType]
        if request.awaitsGPUs, types.allSatisfy({ Self.karpenterCountsGPUs(of: $0, pool) }) {
            resources.append(.nvidiaGPU)
        }
        // Karpenter then attaches all interfaces that the machine type can have.
        if request.needsEFA || pool.allocatable[.efa] > 0 { resources.append(.efa) }
        return resources
    }

    /// Karpenter refuses a request for GPUs that it does not count. EC2 counts a fraction of a GPU, as in g6f, as none.
    private static func karpenterCountsGPUs(of type: String, _ pool: PoolSettings) -> Bool {
        pool.catalog[type]?.deviceResource == .nvidiaGPU && type.prefix { $0 != "." }.last != "f"
    }

    private static func annotations(from source: JSONValue?) -> JSONTree {
        var annotations: [String: String] = [:]
        if let written = source?["spec"]?["template"]?["metadata"]?["annotations"], written.isObject {
            for (key, value) in written.members { annotations[key] = value.string }
        }
        // Without these, Karpenter does not notice that the NodePool's template has changed.
        for key in ["karpenter.sh/nodepool-hash", "karpenter.sh/nodepool-hash-version"] {
            annotations[key] = source?["metadata"]?["annotations"]?[key]?.string
        }
        // Karpenter removes empty nodes of its NodePools, but only Berth may scale down the nodes that it bought.
        if annotations.updateValue("true", forKey: "karpenter.sh/do-not-disrupt") != "true" {
            annotations[DisruptionOwner.annotation] = "true"
        }
        return .object(annotations.sorted { $0.key < $1.key }.map { .init($0.key, .string($0.value)) })
    }

    private static func json(_ requirement: Requirement) -> JSONTree {
        var tree: JSONTree = ["key": .string(requirement.key), "operator": .string(requirement.operation)]
        if !requirement.values.isEmpty { tree["values"] = .array(requirement.values.map(JSONTree.string)) }
        return tree
    }

    private static func json(_ taint: Taint) -> JSONTree {
        var tree: JSONTree = ["key": .string(taint.key), "effect": .string(taint.effect.rawValue)]
        if !taint.value.isEmpty { tree["value"] = .string(taint.value) }
        return tree
    }
}
