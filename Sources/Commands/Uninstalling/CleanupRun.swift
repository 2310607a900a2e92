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

    /// How often the patch of a node or Job is tried while other components change it.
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
        var nodes = try await client.list(.nodes).objects.sorted { $0.key < $1.key }
        let pods = try await client.list(.pods).objects.sorted { $0.key < $1.key }
        let jobs: [ManifestObject] = try await Self.jobs(client)
        var busy = Set(pods.compactMap(\.nodeOfGPUWork))
        let claims = try await client.list(
            LaunchClaimObject.collection(self.namespace), ListSelection(labelSelector: LaunchClaimObject.label)
        ).objects.sorted { $0.key < $1.key }

        let kept: Set<String> = busy.intersection(nodes.filter(\.isProtectedByUs).map(\.key.name))
        var (nodeClaims, isUninstalled, warnings): ([ManifestObject], Bool, [String]) = ([], false, [])
        do throws(KubernetesError) {
            nodeClaims = try await Self.nodeClaims(client)
            if !kept.isEmpty, !nodeClaims.isEmpty { isUninstalled = try await self.isUninstalled(leases, client) }
        } catch {
            if !kept.isEmpty || !claims.isEmpty {
                warnings.append("warning: cannot tell whether Karpenter may take over Berth's machines: \(error)")
            }
        }
        let protection: PodProtection = PodProtection(
            for: kept, pods: pods, nodeClaims: isUninstalled ? nodeClaims : [])
        var results = await self.perform(protection.pods.map(CleanupStep.init(protecting:)), busy, client)
        let exposed: [String] = zip(protection.pods, results).compactMap { $1.error == nil ? nil : $0.nodeOfWork }
        busy.subtract(protection.nodes.subtracting(exposed))
        let unprotected: [ManifestObject] = protection.podsAwaitingNotices(among: pods, nodes: nodes)
        results += await self.perform(unprotected.map(CleanupStep.init(unprotecting:)), busy, client)
        // Karpenter copies a NodeClaim's annotations to its node when that registers, which may have happened since the list.
        let registered: Set<String> = Set(nodes.map(\.key.name))
        let starting: [CleanupStep] = nodeClaims.compactMap { CleanupStep(nodeClaim: $0, nodes: registered) }
        results += await self.perform(starting, busy, client)
        if nodeClaims.contains(where: \.isProtectedByUs), let newer = try? await client.list(.nodes) {
            nodes = newer.objects.sorted { $0.key < $1.key }
        }
        // Placeholders go before the gates, or the autoscaler would see their work twice.
        let namespaces: Set<String> = Set(leases.map(\.key.namespace)).union([self.namespace])
        let placeholders: [ManifestObject] = pods.filter { pod in
            namespaces.contains { PlaceholderObject.work(of: pod, in: $0) != nil }
        }
        results += await self.perform(placeholders.map(CleanupStep.init(deletingPlaceholder:)), busy, client)
        // Nodes come before waiting pods, so that these find them without taints.
        results += await self.perform(nodes.compactMap { CleanupStep(node: $0, busy: busy) }, busy, client)
        results += await self.perform(pods.compactMap { CleanupStep(pod: $0, gate: self.gate) }, busy, client)
        results += await self.perform(jobs.compactMap(CleanupStep.init(job:)), busy, client)
        var lines = results.filter { $0.error == nil }.map { $0.step.line(isDryRun: self.isDryRun) }
        if results.isEmpty { lines = ["No pod or node has a gate, nomination or taint of Berth."] }
        lines += Remains.pods(pods) + Remains.protectedNodes(nodes, busy: busy) + Remains.machines(claims, nodes: nodes)
        let bindings = await Self.policyBindings(client)
        lines += Remains.policies(bindings)
        let errors = results.compactMap { result in result.error.map { "error: \(result.step.title): \($0)" } }
        warnings += leases.map(\.key.namespace).filter { $0 != self.namespace }.map {
            "warning: Berth has run in the namespace \($0); --namespace \($0) lists the machines that it bought there"
        }
        return CommandResponse(
            standardOutput: SafeText.lines(lines), standardError: SafeText.lines(warnings + errors),
            status: errors.isEmpty ? .success : .unavailable)
    }

    /// Empty if the caller may not list Jobs.
    private static func jobs(_ client: KubernetesClient) async throws(KubernetesError) -> [ManifestObject] {
        do throws(KubernetesError) {
            return try await client.list(JobSuspension.jobs).objects.sorted { $0.key < $1.key }
        } catch {
            guard error.status?.isFinal == true else { throw error }
            return []
        }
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

    /// False if Berth may only be a dry run, and manage its nodes again.
    private func isUninstalled(
        _ leases: [ManifestObject], _ client: KubernetesClient
    ) async throws(KubernetesError) -> Bool {
        guard leases.allSatisfy({ $0.key.namespace == self.namespace }) else { return false }
        do throws(KubernetesError) {
            _ = try await client.get(
                ResourcePath(apiVersion: "apps/v1", plural: "deployments", namespace: self.namespace, name: "berth"))
            return false
        } catch {
            guard error.status?.code == 404 else { throw error }
            return true
        }
    }

    /// Empty if there is no Karpenter.
    private static func nodeClaims(_ client: KubernetesClient) async throws(KubernetesError) -> [ManifestObject] {
        do throws(KubernetesError) {
            return try await client.list(CleanupStep.nodeClaims).objects.sorted { $0.key < $1.key }
        } catch {
            guard error.status?.code == 404 else { throw error }
            return []
        }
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

    /// - Returns: The results, in the order of `steps`.
    private func perform(
        _ steps: [CleanupStep], _ busy: Set<String>, _ client: KubernetesClient
    ) async -> [(step: CleanupStep, error: KubernetesError?)] {
        guard !self.isDryRun else { return steps.map { ($0, nil) } }
        return await withTaskGroup(of: (Int, KubernetesError?).self) { group in
            var errors = [KubernetesError?](repeating: nil, count: steps.count)
            for (index, step) in steps.enumerated() {
                if index >= Self.parallelCalls, let (done, error) = await group.next() { errors[done] = error }
                group.addTask { (index, await Self.perform(step, busy, client)) }
            }
            for await (done, error) in group { errors[done] = error }
            return zip(steps, errors).map { ($0, $1) }
        }
    }

    /// - Returns: Nil if the step has succeeded or is no longer needed.
    private static func perform(
        _ step: CleanupStep, _ busy: Set<String>, _ client: KubernetesClient, attempt: Int = 1
    ) async -> KubernetesError? {
        var failure: KubernetesError?
        do throws(KubernetesError) { if step.deletes { try await client.delete(step.path) } } catch { failure = error }
        // A pod loses its gate even if its status cannot be written.
        for patch in step.patches {
            do throws(KubernetesError) { try await client.patch(patch.path, patch.kind, patch.body) } catch {
                failure = error
            }
        }
        if failure?.status?.code == 409, ["nodes", "jobs"].contains(step.path.plural), attempt < Self.attemptLimit {
            do throws(KubernetesError) {
                let isNode: Bool = step.path.plural == "nodes"
                let object = ManifestObject(
                    apiVersion: step.path.apiVersion, kind: isNode ? "Node" : "Job",
                    value: try await client.get(step.path).root, origin: ManifestOrigin(file: step.path.target))
                guard let newest = isNode ? CleanupStep(node: object, busy: busy) : CleanupStep(job: object) else {
                    return nil
                }
                return await Self.perform(newest, busy, client, attempt: attempt + 1)
            } catch { failure = error }
        }
        return failure?.status?.code == 404 ? nil : failure
    }
}
