public import KubernetesAPI

/// Checks whether exported files contain what a plan needs.
public enum ExportReview {
    /// Reports objects that seem to be missing from the input, judging by the objects that are present.
    ///
    /// - Parameters:
    ///   - objects: All objects read from files. An export of a whole cluster includes pods of `kube-system`.
    ///   - canBuyNodes: Whether a plan makes sense without any node.
    public static func doubts(_ objects: [ManifestObject], canBuyNodes: Bool = false) -> [InputDoubt] {
        let byKind = Dictionary(grouping: objects, by: KindSpelling.kind)
        let (nodes, pods) = (byKind[.node] ?? [], byKind[.pod] ?? [])
        let running = pods.filter { $0.value["spec"]?["nodeName"]?.string?.isEmpty == false }
        return [
            self.doubtOfContent(running), self.doubtOfCutPods(pods), self.doubtOfClaims(running, byKind),
            ExportTimes.doubt(nodes + pods), ExportedClusters.doubt(nodes),
        ].compactMap(
            \.self)
            + self.doubts(objects, byKind, nodes, pods, running, canBuyNodes: canBuyNodes)
    }

    private static func doubts(
        _ objects: [ManifestObject], _ byKind: [ObjectKind?: [ManifestObject]], _ nodes: [ManifestObject],
        _ pods: [ManifestObject], _ running: [ManifestObject], canBuyNodes: Bool
    ) -> [InputDoubt] {
        guard !nodes.isEmpty else {
            let message = "the input has no nodes; export them with kubectl get nodes -o yaml"
            return canBuyNodes ? [] : [InputDoubt(.missingNodes, message)]
        }
        guard nodes.contains(where: { !$0.uid.isEmpty }) else { return [] }
        let advice = "export those of all namespaces with kubectl get pods -A -o yaml"
        guard !running.isEmpty || pods.contains(where: { !$0.uid.isEmpty }) else {
            return [
                InputDoubt(.missingPods, "the input has no running pods, so every node seems empty; \(advice)")
            ]
        }
        return [
            self.doubtOfNodes(running, nodes) ?? self.doubtOfForeignPods(running, nodes, objects),
            self.doubtOfNamespaces(pods, objects, advice) ?? self.doubtOfReplicas(objects, pods, advice)
                ?? BareNodes.doubt(nodes, running),
            self.doubtOfNewNamespaces(objects, byKind: byKind),
        ].compactMap(\.self)
    }

    /// Reports workloads with more ready pods, according to their status, than the input has.
    private static func doubtOfReplicas(
        _ objects: [ManifestObject], _ pods: [ManifestObject], _ advice: String
    ) -> InputDoubt? {
        var counts: [ObjectKey: Int] = [:]
        for pod in pods {
            let owners = pod.value["metadata"]?["ownerReferences"]?.elements
            guard let owner = owners?.first(where: { $0["controller"]?.boolean == true })?["name"]?.string else {
                continue
            }
            // A Deployment's ReplicaSet is named `<deployment>-<hash>`.
            let deployment = owner.split(separator: "-").dropLast().joined(separator: "-")
            for name in [owner, deployment] { counts[ObjectKey(.pod, pod.key.namespace, name), default: 0] += 1 }
        }
        let short = objects.filter { object in
            guard !object.uid.isEmpty, [.deployment, .replicaSet, .statefulSet, .job].contains(ObjectKind.of(object))
            else {
                return false
            }
            let status = object.value["status"]
            let ready = status?["readyReplicas"]?.integer ?? status?["ready"]?.integer ?? 0
            return ready > Int64(counts[ObjectKey(.pod, object.key.namespace, object.key.name)] ?? 0)
        }.map(\.title).sorted()
        guard !short.isEmpty else { return nil }
        return InputDoubt(
            .missingPods,
            "\(InputDoubt.list(short)) \(short.count == 1 ? "has" : "have") running pods that are not in the input, "
                + "so the resources that they use seem free; \(advice)", objects: short, isLoss: true)
    }

    /// Reports pods in a separate file that are bound to nodes outside the input. The user probably wants to know where
    /// these pods would run in this cluster.
    private static func doubtOfForeignPods(
        _ running: [ManifestObject], _ nodes: [ManifestObject], _ objects: [ManifestObject]
    ) -> InputDoubt? {
        let names = Set(nodes.map(\.key.name))
        let foreign = running.filter { !names.contains($0.value["spec"]?["nodeName"]?.string ?? "") }
        let files = Set(foreign.map(\.origin.file)).subtracting(
            objects.filter { object in !foreign.contains { $0.origin == object.origin } }.map(\.origin.file))
        let pods = foreign.filter { files.contains($0.origin.file) }
        guard let first = pods.min(by: { $0.title < $1.title }) else { return nil }
        let node = first.value["spec"]?["nodeName"]?.string ?? ""
        return InputDoubt(
            .missingNodes,
            "\(InputDoubt.list(pods.map(\.title).sorted())) ran on nodes that are not in the input (\(node)); to plan it as a new pod, "
                + "remove spec.nodeName, metadata.uid and status",
            objects: pods.map(\.title).sorted(), isLoss: true)
    }

    /// Reports manifests for namespaces that do not exist in the cluster, if the input has its namespaces.
    private static func doubtOfNewNamespaces(
        _ objects: [ManifestObject], byKind: [ObjectKind?: [ManifestObject]]
    ) -> InputDoubt? {
        let known = byKind[.namespace] ?? []
        guard known.contains(where: { !$0.uid.isEmpty }) else { return nil }
        let names = Set(known.map(\.key.name))
        let homeless = objects.filter { object in
            object.uid.isEmpty && !object.key.namespace.isEmpty && !names.contains(object.key.namespace)
                && object.value["spec"] != nil
        }
        guard !homeless.isEmpty else { return nil }
        let missing = Set(homeless.map(\.key.namespace)).sorted()
        return InputDoubt(
            .missingNamespaces,
            "the cluster has no namespace \(InputDoubt.list(missing)), where \(InputDoubt.list(homeless.map(\.title).sorted())) "
                + "would be created", objects: homeless.map(\.title).sorted())
    }

    /// Reports running pods whose containers were stripped from the export. Such pods seem to request no resources.
    private static func doubtOfContent(_ running: [ManifestObject]) -> InputDoubt? {
        let bare = running.filter { $0.value["spec"]?["containers"]?.elements.contains { _ in true } != true }
        guard !bare.isEmpty else { return nil }
        let names = bare.map(\.title).sorted()
        return InputDoubt(
            .unreadableInput,
            "\(InputDoubt.count(bare.count, "running pod")) without containers (\(InputDoubt.list(names))): their requests are "
                + "unknown, so their nodes seem free", objects: names, isLoss: true)
    }

    /// Reports running pods whose ResourceClaims the input lacks. Only the claims say which devices are in use.
    private static func doubtOfClaims(
        _ running: [ManifestObject], _ byKind: [ObjectKind?: [ManifestObject]]
    ) -> InputDoubt? {
        guard byKind[.resourceSlice] != nil else { return nil }
        let known = Set((byKind[.resourceClaim] ?? []).map(\.key))
        let names = running.filter { object in
            var findings: [Finding] = []
            guard
                object.value["spec"]?["resourceClaims"] != nil
                    || object.value["status"]?["extendedResourceClaimStatus"] != nil,
                let pod = object.read(Pod.self, into: &findings), !pod.isTerminal
            else { return false }
            let namespaces = pod.metadata.planNamespace == "default" ? ["default", ""] : [object.key.namespace]
            return pod.claimNames.contains { name in
                !namespaces.contains { known.contains(.init(namespace: $0, name: name)) }
            }
        }.map(\.title).sorted()
        guard !names.isEmpty else { return nil }
        return InputDoubt(
            .unreadableInput,
            "the input lacks ResourceClaims of \(InputDoubt.list(names)), so devices in use may seem free; "
                + "export them with kubectl get resourceclaims -A -o yaml", objects: names, isLoss: true)
    }

    /// Reports exported pods that have a UID but no status and no node. The file was probably truncated.
    private static func doubtOfCutPods(_ pods: [ManifestObject]) -> InputDoubt? {
        let cut = pods.filter { pod in
            !pod.uid.isEmpty && pod.value["status"] == nil && pod.value["spec"]?["nodeName"] == nil
        }
        guard !cut.isEmpty else { return nil }
        let names = cut.map(\.title).sorted()
        return InputDoubt(
            .unreadableInput,
            "\(InputDoubt.count(cut.count, "pod")) of the cluster without a status (\(InputDoubt.list(names))): if the file is "
                + "incomplete, export it again", objects: names, isLoss: true)
    }

    /// Reports if most running pods are bound to nodes outside the input. The nodes and the pods were then probably
    /// exported from different clusters or at different times.
    private static func doubtOfNodes(_ running: [ManifestObject], _ nodes: [ManifestObject]) -> InputDoubt? {
        let names = Set(nodes.map(\.key.name))
        let elsewhere = running.count { !names.contains($0.value["spec"]?["nodeName"]?.string ?? "") }
        guard elsewhere * 2 > running.count else { return nil }
        return InputDoubt(
            .missingNodes,
            "\(elsewhere) of \(running.count) running pods are on nodes that are not in the input; "
                + "export nodes and pods of one cluster at the same time",
            isLoss: elsewhere == running.count)
    }

    private static func doubtOfNamespaces(
        _ pods: [ManifestObject], _ objects: [ManifestObject], _ advice: String
    ) -> InputDoubt? {
        let exported = Set(pods.filter { !$0.uid.isEmpty }.map(\.key.namespace))
        guard !exported.isEmpty, !exported.contains("kube-system") else { return nil }
        let system = pods.contains { pod in
            pod.value["metadata"]?["ownerReferences"]?.elements.contains { $0["kind"]?.string == "DaemonSet" } ?? false
        }
        // An export of several namespaces probably covers all namespaces if it has DaemonSet pods or Namespace objects.
        let hasAll = exported.count > 1 && (system || objects.contains { $0.kind == "Namespace" })
        guard !hasAll else { return nil }
        let names = exported.sorted()
        let which = names.count == 1 ? "the namespace \(names[0])" : "the namespaces \(InputDoubt.list(names))"
        return InputDoubt(
            .missingPods,
            "the input only has pods of \(which), so capacity used by other namespaces seems free; \(advice)")
    }
}
