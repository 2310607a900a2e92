import ClusterImport
import ClusterReading
package import CommandIO
import KubernetesAPI
import KubernetesClient
import LoopImport
import Primitives

/// Runs `berth cleanup`: removes what would hold pods and nodes back once Berth is gone. Repeating it is safe.
package struct CleanupRun: Sendable {
    /// The namespace of the launch claims.
    private let namespace: String
    private let gate: String
    private let isDryRun: Bool
    /// Waits until a running controller must have renewed its lease, which it does every two seconds.
    var waitForRenewal: @Sendable () async -> Void = { try? await Task.sleep(for: .seconds(5)) }

    /// How often the patch of a node is tried while other components change the node.
    private static let attemptLimit = 5
    private static let parallelCalls = 8

    package init(namespace: String, gate: String, isDryRun: Bool) {
        self.namespace = namespace
        self.gate = gate
        self.isDryRun = isDryRun
    }

    package func respond(kubeconfig: String?, context: String?) async -> CommandResponse {
        await .fromCluster(kubeconfig: kubeconfig, context: context, self.respond(from:))
    }

    /// Changes nothing unless everything could be read. A failed change does not stop the others.
    func respond(from client: KubernetesClient) async throws(KubernetesError) -> CommandResponse {
        let leases = try await Self.leases(client)
        if !self.isDryRun, let namespace = try await self.namespaceOfRunningController(leases, client) {
            return .failed(
                .unavailable,
                [
                    "error: a controller in the namespace \(namespace) still renews its lease, so nothing was "
                        + "changed; uninstall it, or make it a dry run"
                ])
        }
        let nodes = try await client.list(.nodes).objects.sorted { $0.key < $1.key }
        let pods = try await client.list(.pods).objects.sorted { $0.key < $1.key }
        let busy = Set(pods.compactMap(\.nodeOfGPUWork))
        let claims = try await client.list(
            LaunchClaimObject.collection(self.namespace), ListSelection(labelSelector: LaunchClaimObject.label)
        ).objects.sorted { $0.key < $1.key }

        // Nodes come first, so that the pods find them without taints.
        var results = await self.perform(nodes.compactMap { Removal(node: $0, busy: busy) }, busy, client)
        results += await self.perform(pods.compactMap { Removal(pod: $0, gate: self.gate) }, busy, client)
        let verb = self.isDryRun ? "would remove" : "removed"
        var lines = results.filter { $0.error == nil }.map {
            "\($0.removal.title): \(verb) \($0.removal.parts.joined(separator: ", "))"
        }
        if results.isEmpty { lines = ["No pod or node has a gate, nomination or taint of Berth."] }
        lines += Remains.pods(pods) + Remains.protectedNodes(nodes, busy: busy) + Remains.machines(claims, nodes: nodes)
        let bindings = await Self.policyBindings(client)
        lines += Remains.policies(bindings)
        if await self.hasWebhookReplicas(client) { lines += Remains.webhook(in: self.namespace) }
        let errors = results.compactMap { result in result.error.map { "error: \(result.removal.title): \($0)" } }
        let warnings = leases.map(\.key.namespace).filter { $0 != self.namespace }.map {
            "warning: Berth has run in the namespace \($0); --namespace \($0) lists the machines that it bought there"
        }
        return CommandResponse(
            standardOutput: SafeText.lines(lines), standardError: SafeText.lines(warnings + errors),
            status: errors.isEmpty ? .success : .unavailable)
    }

    /// The leases of controllers in any namespace, because the user may have named the wrong one.
    private static func leases(_ client: KubernetesClient) async throws(KubernetesError) -> [ManifestObject] {
        try await client.list(
            ResourcePath(apiVersion: "coordination.k8s.io/v1", plural: "leases"),
            ListSelection(fieldSelector: "metadata.name=berth-controller")
        ).objects.sorted { $0.key < $1.key }
    }

    /// The names of the bindings of all admission policies. Empty if the cluster serves none, or if the caller may not
    /// list them, like the Job of `helm uninstall`, which runs after Helm has deleted them.
    private static func policyBindings(_ client: KubernetesClient) async -> [String] {
        for version in ["v1", "v1beta1"] {
            let path = ResourcePath(
                apiVersion: "admissionregistration.k8s.io/\(version)", plural: "mutatingadmissionpolicybindings")
            if let list = try? await client.list(path) { return list.objects.map { $0.key.name } }
        }
        return []
    }

    /// False also if the caller may not read Deployments, like the Job of `helm uninstall`.
    private func hasWebhookReplicas(_ client: KubernetesClient) async -> Bool {
        let path: ResourcePath = ResourcePath(
            apiVersion: "apps/v1", plural: "deployments", namespace: self.namespace, name: "berth-webhook")
        guard let deployment = try? await client.get(path) else { return false }
        return JSONTree(deployment.root)[path: ["spec", "replicas"]]?.integer != 0
    }

    /// A running controller would write its taints again, and would see its gangs start in part.
    private func namespaceOfRunningController(
        _ before: [ManifestObject], _ client: KubernetesClient
    ) async throws(KubernetesError) -> String? {
        func isHeld(_ lease: ManifestObject) -> Bool {
            lease.value["spec"]?["holderIdentity"]?.string?.isEmpty == false
        }
        guard before.contains(where: isHeld) else { return nil }
        await self.waitForRenewal()
        let versions = Set(before.map(\.resourceVersion))
        return try await Self.leases(client).first { isHeld($0) && !versions.contains($0.resourceVersion) }?.key
            .namespace
    }

    /// - Returns: The results, in the order of `removals`.
    private func perform(
        _ removals: [Removal], _ busy: Set<String>, _ client: KubernetesClient
    ) async -> [(removal: Removal, error: KubernetesError?)] {
        guard !self.isDryRun else { return removals.map { ($0, nil) } }
        return await withTaskGroup(of: (Int, KubernetesError?).self) { group in
            var errors = [KubernetesError?](repeating: nil, count: removals.count)
            for (index, removal) in removals.enumerated() {
                if index >= Self.parallelCalls, let (done, error) = await group.next() { errors[done] = error }
                group.addTask { (index, await Self.perform(removal, busy, client)) }
            }
            for await (done, error) in group { errors[done] = error }
            return zip(removals, errors).map { ($0, $1) }
        }
    }

    /// - Returns: Nil if the object no longer has what was to be removed, or no longer exists.
    private static func perform(
        _ removal: Removal, _ busy: Set<String>, _ client: KubernetesClient, attempt: Int = 1
    ) async -> KubernetesError? {
        var failure: KubernetesError?
        // A pod loses its gate even if its status cannot be written.
        for patch in removal.patches {
            do throws(KubernetesError) { try await client.patch(patch.path, patch.kind, patch.body) } catch {
                failure = error
            }
        }
        if failure?.status?.code == 409, removal.path.plural == "nodes", attempt < Self.attemptLimit {
            do throws(KubernetesError) {
                let node = ManifestObject(
                    apiVersion: "v1", kind: "Node", value: try await client.get(removal.path).root,
                    origin: ManifestOrigin(file: removal.path.target))
                guard let newest = Removal(node: node, busy: busy) else { return nil }
                return await Self.perform(newest, busy, client, attempt: attempt + 1)
            } catch { failure = error }
        }
        return failure?.status?.code == 404 ? nil : failure
    }
}
