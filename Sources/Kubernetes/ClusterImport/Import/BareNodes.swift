import KubernetesAPI

/// Finds nodes whose pods are probably missing from the input: the node has no pods, although a DaemonSet in the input
/// would run on it. This happens if only some nodes' pods were exported, for example with
/// `kubectl get pods -A --field-selector spec.nodeName=a`.
enum BareNodes {
    /// - Parameters:
    ///   - nodes: All nodes of the input.
    ///   - running: All pods with a node.
    static func doubt(_ nodes: [ManifestObject], _ running: [ManifestObject]) -> InputDoubt? {
        let busy = Set(running.compactMap { $0.value["spec"]?["nodeName"]?.string })
        let bare = nodes.filter { !$0.uid.isEmpty && !busy.contains($0.key.name) }
        guard !bare.isEmpty else { return nil }
        var daemons: [String: ManifestObject] = [:]
        for pod in running where !pod.uid.isEmpty {
            let owners = pod.value["metadata"]?["ownerReferences"]?.elements
            guard let owner = owners?.first(where: { $0["kind"]?.string == "DaemonSet" }),
                let name = owner["name"]?.string
            else { continue }
            daemons["\(pod.key.namespace)/\(name)"] = pod
        }
        let missed = bare.filter { node in daemons.values.contains { Self.runs($0, on: node) } }
        guard let first = missed.min(by: { $0.key < $1.key }),
            let daemon = daemons.filter({ Self.runs($0.value, on: first) }).keys.min()
        else { return nil }
        let names = missed.map(\.key.name).sorted()
        let subject = names.count == 1 ? "the node \(names[0])" : "the nodes \(InputDoubt.list(names))"
        return InputDoubt(
            .missingPods,
            "the input has no pods of \(subject), not even of the DaemonSet \(daemon), so used capacity seems free; "
                + "export the pods of all nodes with kubectl get pods -A -o yaml", objects: names.map { "Node \($0)" })
    }

    /// Whether the DaemonSet that created the pod would also run on the node. Only the node selector and tolerations
    /// are checked.
    private static func runs(_ pod: ManifestObject, on node: ManifestObject) -> Bool {
        let (spec, labels) = (pod.value["spec"], node.value["metadata"]?["labels"])
        let selects = spec?["nodeSelector"]?.members.allSatisfy { labels?[$0.key]?.string == $0.value.string } ?? true
        let affinity = spec?["affinity"]?["nodeAffinity"]?["requiredDuringSchedulingIgnoredDuringExecution"]
        let isNarrow =
            affinity?["nodeSelectorTerms"]?.elements.contains { term in
                term["matchExpressions"]?.elements.contains { _ in true } ?? false
            } ?? false
        let taints = node.value["spec"]?["taints"]?.elements.filter { $0["effect"]?.string != "PreferNoSchedule" } ?? []
        return selects && !isNarrow && taints.allSatisfy { taint in self.tolerates(spec, taint) }
    }

    private static func tolerates(_ spec: JSONValue?, _ taint: JSONValue) -> Bool {
        // The DaemonSet controller adds tolerations for the node's condition taints.
        if taint["key"]?.string?.hasPrefix("node.kubernetes.io/") ?? false { return true }
        return spec?["tolerations"]?.elements.contains { toleration in
            let key = toleration["key"]?.string ?? ""
            let effect = toleration["effect"]?.string ?? ""
            return (key.isEmpty || key == taint["key"]?.string) && (effect.isEmpty || effect == taint["effect"]?.string)
                && (toleration["operator"]?.string == "Exists"
                    || toleration["value"]?.string ?? "" == taint["value"]?.string ?? "")
        } ?? false
    }
}
