package import ControlLoop
package import KubernetesAPI
import SchedulingModel

/// Converts a `Placeholder` to its pod. Of the user's pod, only the requests, the priority and the choice of nodes are copied.
package enum PlaceholderObject {
    /// Its value is the ID of the work.
    private static let label: String = "berth.dev/placeholder"
    private static let schedulerName: String = "berth-placeholder"

    /// The patch of the status for which autoscalers look.
    package static let unschedulable: JSONTree = [
        "status": [
            "conditions": [
                [
                    "type": "PodScheduled", "status": "False", "reason": "Unschedulable",
                    "message": "This pod asks the cluster's autoscaler for a node, and never runs.",
                ]
            ]
        ]
    ]

    package static func isPlaceholder(_ object: ManifestObject) -> Bool {
        object.kind == "Pod" && object.value["spec"]?["schedulerName"]?.string == Self.schedulerName
            && object.value["spec"]?["nodeName"] == nil
    }

    /// Nil if the object is no placeholder. Any user can set the label, so only Berth's namespace counts.
    package static func work(of object: ManifestObject, in namespace: String) -> Placeholder.Work? {
        guard object.key.namespace == namespace, Self.isPlaceholder(object) else { return nil }
        return object.value["metadata"]?["labels"]?[Self.label]?.string.map(Placeholder.Work.init(id:))
    }

    package static func isUnschedulable(_ pod: JSONValue) -> Bool {
        pod["status"]?["conditions"]?.elements.contains { $0["reason"]?.string == "Unschedulable" } ?? false
    }

    /// - Parameter priorityClass: cluster-autoscaler buys nothing for pods of a very low priority.
    package static func pod(of placeholder: Placeholder, priorityClass: String? = nil) -> JSONTree {
        var labels: JSONTree = Self.object([Self.label: placeholder.work.id])
        var affinity: JSONTree = [:]
        let required: String = "requiredDuringSchedulingIgnoredDuringExecution"
        if placeholder.needsOwnNode {
            let label: String = "berth.dev/placeholder-host"
            labels[label] = .string(placeholder.work.id)
            let selector: JSONTree = ["matchLabels": Self.object([label: placeholder.work.id])]
            affinity[path: ["podAntiAffinity", required]] = [
                ["topologyKey": "kubernetes.io/hostname", "labelSelector": selector]
            ]
        }
        if let terms = Self.terms(of: placeholder) {
            affinity[path: ["nodeAffinity", required, "nodeSelectorTerms"]] = terms
        }
        var selector: [String: String] = placeholder.pod.constraints.nodeSelector
        if case .named(let zone)? = placeholder.zone { selector[Placeholder.zoneKey] = zone }
        let metadata: JSONTree = [
            "name": .string(placeholder.name), "labels": labels,
            "annotations": ["berth.dev/placeholder-for": .string("\(placeholder.pod.key)")],
        ]
        var spec: JSONTree = [
            "schedulerName": .string(Self.schedulerName), "automountServiceAccountToken": .boolean(false),
            "containers": [Self.container(requesting: placeholder.pod.requests)],
            "nodeSelector": Self.object(selector), "affinity": affinity,
            "tolerations": .array(placeholder.pod.constraints.tolerations.map(Self.json)),
        ]
        spec["priorityClassName"] = priorityClass.map(JSONTree.string)
        return ["apiVersion": "v1", "kind": "Pod", "metadata": metadata, "spec": spec]
    }

    private static func container(requesting requests: ResourceAmounts) -> JSONTree {
        let amounts: JSONTree = .object(
            requests.entries.map { .init($0.name.rawValue, .string("\($0.amount)\($0.name == .cpu ? "m" : "")")) })
        // For the Pod Security Standard `restricted`.
        let security: JSONTree = [
            "runAsNonRoot": .boolean(true), "allowPrivilegeEscalation": .boolean(false),
            "capabilities": ["drop": ["ALL"]], "seccompProfile": ["type": "RuntimeDefault"],
        ]
        return [
            "name": "placeholder", "image": "none", "resources": ["requests": amounts, "limits": amounts],
            "securityContext": security,
        ]
    }

    /// The node affinities of the pod and its volumes as one, without the excluded nodes. Nil if any node will do.
    private static func terms(of placeholder: Placeholder) -> JSONTree? {
        var selectors: [NodeSelector] = [placeholder.pod.constraints.requiredNodeAffinity].compactMap(\.self)
        if case .nodes(let ofVolumes) = placeholder.pod.constraints.volumes { selectors += ofVolumes }
        if case .besides(let zones)? = placeholder.zone, !zones.isEmpty {
            let others: LabelRequirement = LabelRequirement(key: Placeholder.zoneKey, .isNotIn(zones))
            selectors.append(NodeSelector([NodeSelectorTerm(labels: [others], fields: [])]))
        }
        let excluded: [LabelRequirement] = placeholder.excludedNodes.map {
            LabelRequirement(key: "metadata.name", .isNotIn([$0.rawValue]))
        }
        guard !selectors.isEmpty || !excluded.isEmpty else { return nil }
        // The terms multiply. Fewer of them allow fewer nodes, but no wrong one.
        let terms: [NodeSelectorTerm] = selectors.reduce([NodeSelectorTerm(labels: [], fields: excluded)]) {
            terms, next in
            terms.prefix(16).flatMap { term in
                next.terms.map { NodeSelectorTerm(labels: term.labels + $0.labels, fields: term.fields + $0.fields) }
            }
        }
        return .array(
            terms.map {
                ["matchExpressions": .array($0.labels.map(Self.json)), "matchFields": .array($0.fields.map(Self.json))]
            })
    }

    private static func json(_ requirement: LabelRequirement) -> JSONTree {
        let (name, values): (String, [String]) =
            switch requirement.condition {
            case .isIn(let values): ("In", values)
            case .isNotIn(let values): ("NotIn", values)
            case .exists: ("Exists", [])
            case .doesNotExist: ("DoesNotExist", [])
            case .isGreater(let bound): ("Gt", [String(bound)])
            case .isLess(let bound): ("Lt", [String(bound)])
            }
        return [
            "key": .string(requirement.key), "operator": .string(name), "values": .array(values.map(JSONTree.string)),
        ]
    }

    private static func json(_ toleration: Toleration) -> JSONTree {
        var fields: [String: String] =
            switch toleration.match {
            case .exists: ["operator": "Exists"]
            case .equal(let value): ["operator": "Equal", "value": value]
            case .isGreater(let bound): ["operator": "Gt", "value": String(bound)]
            case .isLess(let bound): ["operator": "Lt", "value": String(bound)]
            }
        (fields["key"], fields["effect"]) = (toleration.key, toleration.effect?.rawValue)
        return Self.object(fields)
    }

    private static func object(_ fields: [String: String]) -> JSONTree {
        .object(fields.sorted { $0.key < $1.key }.map { .init($0.key, .string($0.value)) })
    }
}
