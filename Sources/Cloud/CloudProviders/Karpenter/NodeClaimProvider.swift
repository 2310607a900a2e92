public import BerthSettings
import KubernetesAPI
public import KubernetesClient
import NodeOrders
public import SchedulingModel

/// Machines that Karpenter launches, one for each NodeClaim.
///
/// Claims are named after the client token, so none is created twice, and a restarted process finds them. Karpenter
/// handles each claim on its own. If a claim fails, disappears or gets no machine in time, and fewer than `minCount`
/// claims remain, those without a machine are deleted at once. No claim may wait for long, because Karpenter buys
/// nothing for other pods while a claim has no machine.
///
/// `grow` checks the state once and returns. While machines are being launched it throws `inProgress`.
public struct NodeClaimProvider: NodePoolProvider {
    /// How long a claim may have no machine.
    public static let launchPatienceSeconds = NodeClaimOrder.patienceSeconds

    /// How many claims of a launch are created side by side.
    private static let parallelCreations: Int = 16

    private let objects: KarpenterObjects
    private let setting: ProviderSetting.NodeClaims
    private let pool: PoolSettings
    private let memory = LaunchMemory()
    /// A claim keeps its machine, and is deleted with its UID as precondition. So an old entry deletes nothing else.
    private let known: KnownMachines<MachineClaim.Reference> = KnownMachines()
    private let now: @Sendable () -> Int64

    /// - Parameter now: Seconds since 1970.
    public init(
        _ setting: ProviderSetting.NodeClaims, pool: PoolSettings, client: KubernetesClient,
        now: @escaping @Sendable () -> Int64
    ) {
        self.objects = KarpenterObjects(client: client)
        self.setting = setting
        self.pool = pool
        self.now = now
    }

    // MARK: NodePoolProvider

    public func grow(_ request: LaunchRequest) async throws(NodePoolError) -> [LaunchedMachine] {
        try request.validate()
        var order = NodeClaimOrder(token: request.clientToken, count: request.count, minCount: request.minCount)
        let claims = try await self.objects.claims(LaunchLabels.launch, request.clientToken)
        let launch = await self.memory.launch(request.clientToken, now: self.now())
        if let refusal = launch.refusal { try await self.end(request, because: refusal) }
        guard
            claims.allSatisfy({
                order.names.contains($0.name)
                    && (request.range != nil || $0.offering ?? request.offering == request.offering)
            })
        else { throw NodePoolError(.invalid, "token \(request.clientToken) belongs to another launch") }
        await self.memory.note(claims.map(\.name), of: request.clientToken)
        await self.known.note(Self.machines(among: claims), of: request.pool, isComplete: false)
        let chosen: OfferingKey? = claims.first { $0.providerID != nil && !$0.isTerminating }?.offering
        if request.range != nil {
            if let chosen, request.count > 1 {
                await self.memory.restartWait(of: request.clientToken, now: self.now())
                var progress: NodePoolError = NodePoolError(.inProgress, "Karpenter has chosen \(chosen)")
                progress.chosenOffering = chosen
                throw progress
            }
            (order.count, order.minCount) = (1, 1)
        }

        let waited = self.now() - launch.sinceSeconds
        switch order.next(claims.map(\.ordered), created: launch.created, waitedSeconds: waited) {
        case .undo(let failed, let gone):
            try await self.end(
                request, because: self.refusal(of: request, claims.first { failed.contains($0.name) }, gone))
        case .complete(let launched, let failed):
            for claim in claims where failed.contains(claim.name) { try await self.objects.delete(claim.reference) }
            // If the limits cannot be read, the machines stay.
            if let refusal = try? await self.reasonToGiveWay(for: claims) {
                try await self.end(request, because: NodePoolError(.quota, refusal))
            }
            return claims.filter { launched.contains($0.name) }.map { self.machine($0, chosen ?? request.offering) }
                .sorted { $0.id < $1.id }
        case .wait(let launchedCount, let failed, let missing):
            for claim in claims where failed.contains(claim.name) { try await self.objects.delete(claim.reference) }
            try await self.create(missing, request)
            throw NodePoolError(.inProgress, "\(launchedCount) of \(request.count) NodeClaims have a machine")
        }
    }

    public func delete(_ machines: [MachineID], of pool: String) async throws(NodePoolError) {
        var machines = Set(machines)
        for machine in machines.sorted() {
            guard let claim = await self.known.take(machine, of: pool) else { continue }
            try await self.objects.delete(claim)
            machines.remove(machine)
        }
        guard !machines.isEmpty else { return }
        let claims = try await self.claims(of: pool)
        for claim in claims where machines.contains(claim.id) { try await self.objects.delete(claim.reference) }
        // Until a claim has a machine, its ID is its own name. A caller that still uses that name does not know the
        // machine's node or the pods on it, so the claim is not deleted.
        let launched = claims.filter { !machines.contains($0.id) && machines.contains(MachineID($0.name)) }
        guard launched.isEmpty else {
            throw NodePoolError(
                .transient,
                "\(launched.map(\.name).joined(separator: ", ")): not deleted, because the launch finished after the list was read"
            )
        }
    }

    public func machines(of pool: String) async throws(NodePoolError) -> [LaunchedMachine] {
        try await self.claims(of: pool).compactMap { claim in claim.offering.map { self.machine(claim, $0) } }
            .sorted { $0.id < $1.id }
    }

    /// Those that are not being deleted.
    private func claims(of pool: String) async throws(NodePoolError) -> [MachineClaim] {
        let claims: [MachineClaim] = try await self.objects.claims(LaunchLabels.pool, pool)
        await self.known.note(Self.machines(among: claims), of: pool, isComplete: true)
        return claims.filter { !$0.isTerminating }
    }

    private static func machines(among claims: [MachineClaim]) -> [(machine: MachineID, claim: MachineClaim.Reference)]
    {
        claims.filter { $0.providerID != nil }.map { ($0.id, $0.reference) }
    }

    // MARK: Launching

    private func create(_ names: [String], _ request: LaunchRequest) async throws(NodePoolError) {
        guard !names.isEmpty else { return }
        if let refusal = try await self.objects.refusal(of: self.setting.nodeClass) {
            try await self.end(request, because: NodePoolError(.invalid, refusal))
        }
        var request: LaunchRequest = request
        let nodePool: ManifestObject? = try await self.nodePool(
            allowing: request.range == nil ? names.count : request.count, of: &request)
        let claims: [JSONTree] = names.map { self.setting.object($0, request, of: self.pool, source: nodePool?.value) }
        let errors: [NodePoolError] = await self.create(Array(zip(names, claims)), of: request.clientToken)
        // A claim whose answer was lost may still appear, so the launch cannot end yet.
        if let error = errors.first(where: \.isRetryable) { throw error }
        if let error = errors.first { try await self.end(request, because: error) }
    }

    /// Begins no further call after one has failed.
    private func create(_ claims: [(name: String, object: JSONTree)], of token: String) async -> [NodePoolError] {
        await withTaskGroup(of: NodePoolError?.self) { group in
            var errors: [NodePoolError] = []
            for (index, claim) in claims.enumerated() {
                if index >= Self.parallelCreations, case let error?? = await group.next() {
                    errors.append(error)
                    break
                }
                group.addTask {
                    do throws(NodePoolError) { try await self.objects.create(claim.object) } catch { return error }
                    await self.memory.note([claim.name], of: token)
                    // The time in Berth's queue does not count against Karpenter, even if another creation fails.
                    await self.memory.restartWait(of: token, now: self.now())
                    return nil
                }
            }
            for await case let error? in group { errors.append(error) }
            return errors
        }
    }

    /// The NodePool that the pool follows, if any. Ends a new launch that the NodePool does not allow, and takes the
    /// types that exceed its limits out of a range.
    private func nodePool(
        allowing count: Int, of request: inout LaunchRequest
    ) async throws(NodePoolError) -> ManifestObject? {
        guard self.setting.checksNodePoolLimits, let name = self.setting.nodePool else { return nil }
        let found: ManifestObject? = try await self.objects.nodePool(name)
        // A wide launch has made its first claim earlier.
        guard count >= max(1, request.count - 1) else { return found }
        guard let found else {
            try await self.end(
                request, because: NodePoolError(.quota, "NodePool \(name) does not exist or is being deleted"))
        }
        let limits: NodePoolLimits = try await self.objects.limits(of: found)
        request.range?.instanceTypes.removeAll { limits.exceeded(adding: count, self.pool.machine($0)) != nil }
        if let resource = limits.exceeded(adding: count, self.pool.machine(request.offering.instanceType)) {
            let refusal: String = "\(count) more machines would exceed the limit of NodePool \(name) on \(resource)"
            try await self.end(request, because: NodePoolError(.quota, refusal))
        }
        return found
    }

    /// Why the launch gives way to claims that Karpenter has created at the same time; nil if it need not. Neither program
    /// then counted the other's. A launch with a node stays, because pods may already run there.
    private func reasonToGiveWay(for own: [MachineClaim]) async throws(NodePoolError) -> String? {
        guard self.setting.checksNodePoolLimits, let name = self.setting.nodePool,
            own.allSatisfy({ $0.nodeName == nil }),
            let nodePool = try await self.objects.nodePool(name),
            let resource = try await self.objects.limits(of: nodePool).exceeded(adding: 0, nil)
        else { return nil }
        let hasRival: Bool = try await self.objects.claims(MachineClaim.nodePool, name).contains {
            $0.clientToken == nil && $0.nodeName == nil && !$0.isTerminating
        }
        return hasRival
            ? "Karpenter bought at the same time, so NodePool \(name) exceeds its limit on \(resource)" : nil
    }

    /// Deletes the launch's claims that have no machine, then throws `refusal` with the machines of the others. If a
    /// deletion fails, the next `grow` call continues.
    private func end(_ request: LaunchRequest, because refusal: NodePoolError) async throws(NodePoolError) -> Never {
        await self.memory.refuse(request.clientToken, because: refusal)
        let claims: [MachineClaim]
        do throws(NodePoolError) {
            claims = try await self.objects.claims(LaunchLabels.launch, request.clientToken).filter {
                !$0.isTerminating
            }
            for claim in claims where claim.providerID == nil { try await self.objects.delete(claim.reference) }
        } catch {
            // The error must be retryable. Any other error promises that no further machine appears.
            throw error.isRetryable ? error : NodePoolError(.transient, error.detail)
        }
        throw refusal.leaving(claims.filter { $0.providerID != nil }.map(\.id))
    }

    private func refusal(of request: LaunchRequest, _ failed: MachineClaim?, _ gone: [String]) async -> NodePoolError {
        var (subject, answer): (String, String) = ("", "no machine")
        if let claim = failed {
            (subject, answer) = ("\(claim.name): ", claim.failure ?? "no machine after \(Self.launchPatienceSeconds) s")
        } else if let name = gone.first {
            subject = "\(name) no longer exists: "
            answer = await self.objects.lastWarning(about: name) ?? "Karpenter deleted it"
        }
        let others: String = request.range == nil ? "" : " and others"
        var refusal: NodePoolError = NodePoolError(.noCapacity, "\(request.offering)\(others): \(subject)\(answer)")
        (refusal.answer, refusal.isSoldOut) = (answer, failed == nil)
        return refusal
    }

    /// Karpenter's last warning about the launch's first NodeClaim that is gone; nil if none can be read.
    package static func lateFailure(ofLaunch token: String, count: Int, client: KubernetesClient) async -> String? {
        let objects: KarpenterObjects = KarpenterObjects(client: client)
        let names: [String] = NodeClaimOrder(token: token, count: count, minCount: count).names
        guard let claims = try? await objects.claims(LaunchLabels.launch, token),
            let gone = Set(names).subtracting(claims.filter { !$0.isTerminating }.map(\.name)).min()
        else { return nil }
        return await objects.lastWarning(about: gone)
    }

    private func machine(_ claim: MachineClaim, _ offering: OfferingKey) -> LaunchedMachine {
        LaunchedMachine(
            id: claim.id, offering: offering, clientToken: claim.clientToken, providerID: claim.providerID)
    }
}
