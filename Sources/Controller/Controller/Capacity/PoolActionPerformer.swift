import CloudProviders
import ClusterImport
import ClusterReading
import ControlLoop
import FoundationEssentials
import KubernetesAPI
import KubernetesClient
import LoopImport
import SchedulingModel

/// Performs the loop's pool actions. Launch claims, taints and checkpoint annotations are written to the API server.
/// Launches, deletions and lists go to the provider.
struct PoolActionPerformer: Sendable {
    /// A client that refuses writes as soon as this replica may have lost the lease.
    let client: KubernetesClient
    let fence: LeadershipFence
    /// Nil if this controller buys no nodes. Pods are then only notified about interruptions of their nodes.
    let provider: (any NodePoolProvider)?
    /// The namespace of the launch claims.
    let namespace: String
    /// The pools whose nodes cluster-autoscaler may remove unless they are protected.
    var autoscaledPools: Set<String> = []
    /// Gets the audit lines of deletions.
    var journal: Journal = .silent
    /// See `ControlLoop.startingNodeClaims`.
    var startingClaims: [LaunchClaim] = []
    var writes: UnwatchedWrites = UnwatchedWrites()

    /// The pod annotation with the time at which the pod's node is reclaimed: `2026-11-26T10:00:00Z`, or `unknown`.
    static let checkpointAnnotation = "berth.dev/checkpoint-by"

    /// - Returns: The result, the error message of the API server or the provider, if any, and news about launches.
    func perform(_ action: PoolAction) async -> (result: PoolResult, problem: String?, reports: [LaunchReport]) {
        var reports: [LaunchReport] = []
        let (result, problem) = await self.perform(action, &reports)
        guard case .list(let pool) = action.kind, case .machines(let machines) = result else {
            return (result, problem, reports)
        }
        let present: Set<MachineID> = Set(machines.map(\.id))
        for claim in self.startingClaims where claim.pool == pool && !present.isSuperset(of: claim.machines(.expected))
        {
            let answer: String? = await NodeClaimProvider.lateFailure(
                ofLaunch: claim.token, count: claim.count, client: self.client)
            reports.append(LaunchReport(token: claim.token, answer: answer))
        }
        return (result, reports.first?.answer, reports)
    }

    private func perform(_ action: PoolAction, _ reports: inout [LaunchReport]) async -> (PoolResult, String?) {
        switch action.kind {
        case .record, .forget, .taint, .mark:
            do throws(KubernetesError) { return (try await self.write(action.kind), nil) } catch {
                return (Self.result(of: error), "\(error)")
            }
        case .launch, .delete, .list:
            do throws(KubernetesError) {
                if let objection = try await DeletionCheck(client: self.client).objection(to: action.deletions) {
                    return (.conflict, "not deleted: \(objection)")
                }
            } catch {
                return (.unavailable, "not deleted: \(error)")
            }
            guard self.fence.isOpen, let provider = self.provider else { return (.unavailable, nil) }
            if case .delete = action.kind { self.journal.audit(action) }
            do throws(NodePoolError) {
                let result = try await Self.ask(provider, action.kind, &reports)
                return (result, Self.problem(result, action.kind))
            } catch {
                return (Self.result(of: error), error.detail)
            }
        }
    }

    private static func problem(_ result: PoolResult, _ kind: PoolAction.Kind) -> String? {
        guard case .launched(let machines) = result, case .launch(let claim) = kind, machines.count < claim.minCount
        else { return nil }
        return "\(machines.count) of \(claim.count) nodes were launched, too few for the pods; they are deleted"
    }

    private func write(_ kind: PoolAction.Kind) async throws(KubernetesError) -> PoolResult {
        switch kind {
        case .record(let claim): try await self.record(claim)
        case .forget(let claim): try await self.forget(claim)
        case .taint(let node, let taint, let isPresent): try await self.taint(node, taint, isPresent: isPresent)
        case .mark(let target, let mark): try await self.mark(target, mark)
        case .launch, .delete, .list: .unavailable
        }
    }

    private static func ask(
        _ provider: any NodePoolProvider, _ kind: PoolAction.Kind, _ reports: inout [LaunchReport]
    ) async throws(NodePoolError) -> PoolResult {
        switch kind {
        case .launch(let claim):
            var request = LaunchRequest(
                pool: claim.pool, offering: claim.offering, count: claim.count, minCount: claim.minCount,
                clientToken: claim.token)
            (request.needsEFA, request.awaitsGPUs, request.labels) = (claim.needsEFA, claim.awaitsGPUs, claim.labels)
            request.range = claim.range
            do throws(NodePoolError) {
                let machines: [LaunchedMachine] = try await provider.grow(request)
                reports.append(LaunchReport(token: claim.token, offering: machines.first?.offering))
                return .launched(machines.map(\.id).sorted())
            } catch {
                reports.append(
                    LaunchReport(
                        token: claim.token, offering: error.chosenOffering,
                        answer: error.code == .inProgress ? nil : error.answer ?? error.detail,
                        isSoldOut: error.isSoldOut))
                // So many machines would count as a success. After a refusal, the loop lists them and deletes them.
                let isOverLimit: Bool = error.code == .quota && error.leftMachines.count >= claim.minCount
                throw isOverLimit ? NodePoolError(.quota, error.detail) : error
            }
        case .delete(let pool, let machines):
            try await provider.delete(machines, of: pool)
            return .succeeded
        case .list(let pool):
            let machines = try await provider.machines(of: pool)
            // A machine that Berth did not launch is listed only once it has a provider ID.
            let known = machines.filter { $0.clientToken != nil || $0.providerID != nil }
            return .machines(
                known.map { ListedMachine(id: $0.id, offering: $0.offering, token: $0.clientToken) })
        case .record, .forget, .taint, .mark: return .unavailable
        }
    }

    // MARK: API server

    private func path(_ claim: LaunchClaim) -> ResourcePath {
        var path = LaunchClaimObject.collection(self.namespace)
        path.name = claim.token
        return path
    }

    private func record(_ claim: LaunchClaim) async throws(KubernetesError) -> PoolResult {
        let object = LaunchClaimObject.json(claim, namespace: self.namespace)
        let written =
            claim.version == 0
            ? try await self.client.create(object, in: LaunchClaimObject.collection(self.namespace))
            : try await self.client.replace(self.path(claim), by: object)
        guard let version = written.root["metadata"]?["resourceVersion"]?.string.flatMap({ UInt64($0) }) else {
            return .unknown
        }
        return .recorded(version: version)
    }

    private func forget(_ claim: LaunchClaim) async throws(KubernetesError) -> PoolResult {
        try await self.client.delete(
            self.path(claim), preconditions: ["resourceVersion": .string(String(claim.version))])
        return .succeeded
    }

    /// Adds or removes a taint. A merge patch replaces the whole list of taints, so the patch has the `resourceVersion`
    /// that was read as a precondition. A taint with the key of an earlier release counts as the same taint.
    private func taint(_ name: NodeName, _ taint: Taint, isPresent: Bool) async throws(KubernetesError) -> PoolResult {
        let path = ResourcePath.node(name.rawValue)
        let read: JSONDocument = try await self.client.get(path)
        self.writes.note(read, of: .node(name))
        let node = JSONTree(read.root)
        let known = node[path: ["spec", "taints"]]?.elements ?? []
        var taints = known.filter { entry in entry["key"]?.string.map { Taint.renamedKeys[$0] ?? $0 } != taint.key }
        if isPresent {
            var entry: JSONTree = ["key": .string(taint.key), "effect": .string(taint.effect.rawValue)]
            if !taint.value.isEmpty { entry["value"] = .string(taint.value) }
            if known.contains(entry), known.count == taints.count + 1 { return .succeeded }
            taints.append(entry)
        } else if taints.count == known.count {
            return .succeeded
        }
        let version = node[path: ["metadata", "resourceVersion"]] ?? .null
        var metadata: JSONTree = ["resourceVersion": version]
        if taint.key == Taint.scaleDown.key, !isPresent,
            let pool = node[path: ["metadata", "labels", NodePool.label]]?.string, self.autoscaledPools.contains(pool)
        {
            // The node may have been left to cluster-autoscaler already. The same patch takes it back.
            metadata["annotations"] = .object([
                .init(DisruptionOwner.scaleDownDisabled, "true"), .init(DisruptionOwner.annotation, "true"),
            ])
        }
        if taint == .kept, let marks = Self.marks(ofKept: node, isKept: isPresent) { metadata["annotations"] = marks }
        let patch: JSONTree = ["metadata": metadata, "spec": ["taints": .array(taints)]]
        self.writes.note(try await self.client.patch(path, .merge, patch), of: .node(name))
        return .succeeded
    }

    /// The change of annotations that keeps Karpenter from removing one of its own nodes, or lets it again. Nil for a node
    /// that Berth has bought, or that a user has marked.
    private static func marks(ofKept node: JSONTree, isKept: Bool) -> JSONTree? {
        func has(_ part: String, _ key: String) -> Bool { node[path: ["metadata", part, key]] != nil }
        let mayChange: Bool =
            isKept
            ? !has("annotations", DisruptionMarks.doNotDisrupt) : has("annotations", DisruptionOwner.annotation)
        guard mayChange, !has("labels", NodePool.label) else { return nil }
        return .object(DisruptionMarks.ofOwnedPod.map { .init($0, isKept ? "true" : .null) })
    }

    private func mark(_ target: PodTarget, _ mark: CheckpointMark) async throws(KubernetesError) -> PoolResult {
        try await self.client.patch(
            .pod(target.key.namespace, target.key.name), .merge,
            [
                "metadata": [
                    "uid": .string(target.uid),
                    "annotations": .object([.init(Self.checkpointAnnotation, .string(mark.timeText))]),
                ]
            ])
        return .succeeded
    }

    // MARK: Answers

    private static func result(of error: KubernetesError) -> PoolResult {
        switch ActionPerformer.result(of: error) {
        case .succeeded, .found: .succeeded
        case .conflict: .conflict
        case .notFound: .notFound
        case .rejected(let why): .rejected(why)
        case .unavailable: .unavailable
        case .unknown: .unknown
        }
    }

    private static func result(of error: NodePoolError) -> PoolResult {
        guard error.leftMachines.isEmpty else { return .launched(error.leftMachines) }
        return switch error.code {
        case .noCapacity: .refused(.noCapacity)
        case .quota: .refused(.quota)
        case .denied: .refused(.denied)
        case .invalid: .refused(.invalid)
        case .throttled, .transient: .unknown
        case .inProgress: .underWay
        }
    }
}
