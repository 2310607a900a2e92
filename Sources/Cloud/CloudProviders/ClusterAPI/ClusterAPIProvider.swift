public import BerthSettings
import KubernetesAPI
public import KubernetesClient
public import SchedulingModel

/// Buys machines through Cluster API by raising the replica count of a MachineDeployment or MachinePool. To delete
/// machines, it sets the `delete-machine` annotation on their Machine objects and lowers the replica count.
///
/// The size and the client token are written in one patch, which fails if the object has changed meanwhile. `grow`
/// checks the state once and returns. While machines are being created it throws `inProgress`, and the caller repeats
/// the call with the same token.
///
/// A group handles one launch at a time. Deleting a machine that belongs to the launch ends the launch. The launch also
/// ends if a machine fails, or if machines are still missing after `growthPatienceSeconds`. The replica count is then
/// lowered by the number of missing machines. A call for another launch ends it in the same way, because its own caller
/// may be gone.
public struct ClusterAPIProvider: NodePoolProvider {
    /// How long the machines of a launch may take before the launch ends.
    public static let growthPatienceSeconds: Int64 = 900
    /// The maximum number of attempts in one call if writes fail with a conflict.
    private static let attemptLimit = 5

    let objects: ClusterAPIObjects
    let groups: [ResolvedGroup]
    private let pool: String
    private let now: @Sendable () -> Int64

    /// - Parameters:
    ///   - pool: Provides the fields that a group omits, if the pool has only one choice for them.
    ///   - now: Seconds since 1970.
    /// - Throws: `invalid` for groups whose offering is unknown.
    public init(
        _ setting: ProviderSetting.ClusterAPIGroups, pool: PoolSettings, client: KubernetesClient,
        now: @escaping @Sendable () -> Int64
    ) throws(NodePoolError) {
        self.objects = ClusterAPIObjects(client: client, namespace: setting.namespace, kind: setting.kind)
        self.groups = try ResolvedGroup.all(setting.groups, of: pool)
        self.pool = pool.name
        self.now = now
    }

    // MARK: NodePoolProvider

    public func grow(_ request: LaunchRequest) async throws(NodePoolError) -> [LaunchedMachine] {
        let group = try ResolvedGroup.matching(request, self.groups)
        for _ in 0..<Self.attemptLimit {
            do throws(NodePoolConflict) {
                return try await self.step(request, group)
            } catch {
                guard case .failure(let failure) = error else { continue }
                throw failure
            }
        }
        throw NodePoolError(.transient, "\(group.name) was changed by another client at each attempt")
    }

    public func delete(_ machines: [MachineID], of pool: String) async throws(NodePoolError) {
        let machines = Set(machines)
        var provided: [String] = []
        for group in self.groups {
            let present = try await self.objects.machines(of: group.name)
            let victims = present.filter { machines.contains($0.id) && !$0.isTerminating }
            if !victims.isEmpty { try await self.shrink(group.name, by: victims, of: present) }
            provided += present.filter {
                !machines.contains($0.id) && machines.contains(MachineID($0.name)) && !$0.isTerminating
            }.map(\.name)
        }
        // Until a Machine has infrastructure, its ID is its own name. A caller that still uses that name does not know
        // the Machine's node or the pods on it, so the Machine is not deleted.
        guard provided.isEmpty else {
            throw NodePoolError(
                .transient,
                "\(provided.joined(separator: ", ")): not deleted, because provisioning finished after the list was read"
            )
        }
    }

    public func machines(of pool: String) async throws(NodePoolError) -> [LaunchedMachine] {
        var found: [LaunchedMachine] = []
        for group in self.groups {
            let record = try await self.objects.record(group.name)
            let machines = try await self.objects.machines(of: group.name)
            found += machines.filter { !$0.isTerminating && !record.removing.contains($0.name) }
                .map { group.launched($0.id.rawValue, record.token(of: $0.name), providerID: $0.providerID) }
        }
        return found.sorted { $0.id < $1.id }
    }

    // MARK: Growing

    /// Advances the launch by at most one write to the group.
    private func step(
        _ request: LaunchRequest, _ resolved: ResolvedGroup
    ) async throws(NodePoolConflict) -> [LaunchedMachine] {
        let group = try await self.objects.group(resolved.name)
        guard var record = group.record else { throw .failure(Self.unreadable(group.name)) }
        let machines = try await self.machines(resolved.name)
        if let closed = record.closed.last(where: { $0.token == request.clientToken }) {
            return try Self.outcome(of: closed, request, resolved, machines)
        }
        guard let launch = record.launch else {
            try await self.begin(request, group, record, machines)
            throw .failure(NodePoolError(.inProgress, "\(group.name): \(request.count) machines are requested"))
        }
        guard launch.token != request.clientToken || Self.isAnswer(launch.count, to: request) else {
            throw .failure(Self.mismatch(request))
        }
        let new = machines.filter { !launch.before.contains($0.name) && !record.removing.contains($0.name) }
        let ready = Array(new.filter { $0.providerID != nil && $0.refusal == nil }.prefix(launch.count))
        if let refusal = self.refusal(of: launch, new, readyCount: ready.count) {
            try await self.end(launch, group, record, new, among: machines, refusal)
        } else if ready.count == launch.count {
            record.close(launch, machines: ready.map(\.name))
            try await self.objects.write(group.patch(replicas: group.replicas, record), to: group.name)
        } else {
            let progress = "\(ready.count) of \(launch.count) machines of launch \(launch.token) are ready"
            throw .failure(NodePoolError(.inProgress, "\(group.name): \(progress)"))
        }
        // The next attempt finds the outcome in the record, or begins this launch.
        throw .written
    }

    /// Whether a launch of this size matches the request. The group's size limit may have made the launch smaller than
    /// requested.
    private static func isAnswer(_ count: Int, to request: LaunchRequest) -> Bool {
        (request.minCount...request.count).contains(count)
    }

    private func begin(
        _ request: LaunchRequest, _ group: ScalableGroup, _ record: ScalingRecord, _ machines: [ClusterMachine]
    ) async throws(NodePoolConflict) {
        if let reason = self.reasonAgainstShrinking(group, machineCount: machines.count) {
            throw .failure(NodePoolError(.invalid, reason))
        }
        // Wait until the Machines marked for deletion are terminating. Raising the replica count now would keep them.
        let going = machines.filter { record.removing.contains($0.name) && !$0.isTerminating }
        guard going.isEmpty else {
            throw .failure(
                NodePoolError(.inProgress, "\(group.name): waiting for the deletion of \(going.count) machines"))
        }
        let most = group.maxSize ?? .max
        let count = min(request.count, most - min(most, group.replicas))
        guard count >= request.minCount else {
            throw .failure(
                NodePoolError(.noCapacity, "\(group.name) has \(group.replicas) of at most \(most) machines"))
        }
        var record = record
        record.removing.formIntersection(machines.map(\.name))
        record.launch = ScalingRecord.Launch(
            token: request.clientToken, count: count, minCount: request.minCount, sinceSeconds: self.now(),
            before: Set(machines.map(\.name)))
        try await self.objects.write(group.patch(replicas: group.replicas + count, record), to: group.name)
    }

    private static func outcome(
        of closed: ScalingRecord.ClosedLaunch, _ request: LaunchRequest, _ group: ResolvedGroup,
        _ machines: [ClusterMachine]
    ) throws(NodePoolConflict) -> [LaunchedMachine] {
        guard self.isAnswer(closed.count, to: request) else { throw .failure(self.mismatch(request)) }
        if let refusal = closed.refusal {
            let left = machines.filter { closed.machines.contains($0.name) && !$0.isTerminating }
            throw .failure(NodePoolError(.noCapacity, "\(request.offering): \(refusal)").leaving(left.map(\.id)))
        }
        let present = Dictionary(machines.map { ($0.name, $0) }, uniquingKeysWith: { $1 })
        return closed.machines.map { name in
            group.launched(present[name]?.id.rawValue ?? name, closed.token, providerID: present[name]?.providerID)
        }
    }

    private func isLate(_ launch: ScalingRecord.Launch) -> Bool {
        self.now() - launch.sinceSeconds > Self.growthPatienceSeconds
    }

    /// Why a launch ends without all of its machines; nil if it is complete or may still become so. If the caller
    /// accepts a partial launch, Berth waits for the machines that may still come.
    private func refusal(of launch: ScalingRecord.Launch, _ new: [ClusterMachine], readyCount: Int) -> String? {
        guard readyCount < launch.count else { return nil }
        let isLate = self.isLate(launch)
        let refusals = new.compactMap(\.refusal)
        let isOpen = launch.minCount < launch.count && readyCount + refusals.count < launch.count
        if let refusal = refusals.first, isLate || !isOpen { return refusal }
        return isLate ? "\(readyCount) of \(launch.count) machines after \(Self.growthPatienceSeconds) s" : nil
    }

    /// Ends a launch and lowers the replica count. The new machines that cannot be in service are marked for deletion
    /// first, so that Cluster API deletes exactly those machines.
    private func end(
        _ launch: ScalingRecord.Launch, _ group: ScalableGroup, _ record: ScalingRecord, _ new: [ClusterMachine],
        among machines: [ClusterMachine], _ refusal: String
    ) async throws(NodePoolConflict) {
        let kept = new.filter(\.mayBeInService).prefix(launch.count)
        let going = new.filter { !$0.mayBeInService }
        try await self.mark(going)
        var record = record
        record.close(launch, machines: kept.map(\.name), refusal: kept.count < launch.minCount ? refusal : nil)
        record.removing.formUnion(going.map(\.name))
        // Another client may have lowered the count already. Cluster API would then delete machines of its own choice.
        let least = min(group.replicas, machines.count(where: \.mayBeInService))
        let size = max(least, group.replicas - (launch.count - kept.count))
        try await self.objects.write(group.patch(replicas: size, record), to: group.name)
    }

    // MARK: Shrinking

    private func shrink(
        _ name: String, by victims: [ClusterMachine], of present: [ClusterMachine]
    ) async throws(NodePoolError) {
        for _ in 0..<Self.attemptLimit {
            do throws(NodePoolConflict) {
                return try await self.shrinkOnce(name, by: victims, of: present)
            } catch {
                guard case .failure(let failure) = error else { continue }
                throw failure
            }
        }
        throw NodePoolError(.transient, "\(name) was changed by another client at each attempt")
    }

    private func shrinkOnce(
        _ name: String, by victims: [ClusterMachine], of present: [ClusterMachine]
    ) async throws(NodePoolConflict) {
        let group = try await self.objects.group(name)
        guard var record = group.record else { throw .failure(Self.unreadable(name)) }
        // If all machines are to be deleted, the group can shrink even if the cloud chooses which machine to delete.
        // Berth does not buy from such a group, but may already own machines in it.
        let staying = present.filter { machine in
            !machine.isMarkedForDeletion && !victims.contains { $0.name == machine.name }
        }
        if present.isEmpty || !staying.isEmpty,
            let reason = self.reasonAgainstShrinking(group, machineCount: present.count)
        {
            try await self.mark(victims)
            throw .failure(NodePoolError(.invalid, reason))
        }
        // Skip machines for which an earlier call has already reduced the size.
        let rest = victims.filter { !record.removing.contains($0.name) }
        guard !rest.isEmpty else { return }
        var lost = rest.count
        if let launch = record.launch, rest.contains(where: { !launch.before.contains($0.name) }) {
            // The launch ends with the machines that exist, because pods may run on them. Missing machines are no
            // longer requested.
            let staying = present.filter { machine in
                !launch.before.contains(machine.name) && !record.removing.contains(machine.name)
                    && !rest.contains { $0.name == machine.name }
            }
            record.close(
                launch, machines: staying.map(\.name), refusal: staying.isEmpty ? "its machines were deleted" : nil)
            lost = rest.count { launch.before.contains($0.name) } + launch.count - staying.count
            // As in `end`, the count never falls below the machines that stay in service.
            let servingCount = present.count { machine in
                machine.mayBeInService && !rest.contains { $0.name == machine.name }
            }
            lost = min(lost, max(0, group.replicas - servingCount))
        }
        try await self.mark(rest)
        record.removing.formIntersection(present.map(\.name))
        record.removing.formUnion(rest.map(\.name))
        try await self.objects.write(group.patch(replicas: max(0, group.replicas - lost), record), to: name)
    }

    // MARK: Calls

    private func mark(_ machines: [ClusterMachine]) async throws(NodePoolConflict) {
        for machine in machines where !machine.isMarkedForDeletion {
            do throws(NodePoolError) { try await self.objects.mark(machine.name) } catch { throw .failure(error) }
        }
    }

    private func machines(_ group: String) async throws(NodePoolConflict) -> [ClusterMachine] {
        do throws(NodePoolError) {
            return try await self.objects.machines(of: group).sorted { $0.name < $1.name }
        } catch { throw .failure(error) }
    }

    private static func unreadable(_ group: String) -> NodePoolError {
        NodePoolError(.invalid, "\(group): the annotation \(ScalingRecord.annotation) is not a record that Berth wrote")
    }

    private static func mismatch(_ request: LaunchRequest) -> NodePoolError {
        NodePoolError(.invalid, "token \(request.clientToken) belongs to another launch")
    }
}

/// Why one attempt failed.
enum NodePoolConflict: Error {
    /// The object was written meanwhile, so the state that was read is outdated.
    case written
    case failure(NodePoolError)
}
