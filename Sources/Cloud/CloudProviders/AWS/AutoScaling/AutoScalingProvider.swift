public import BerthSettings
import KubernetesAPI
public import SchedulingModel

/// Machines of Auto Scaling groups, including those of EKS managed node groups. Suited to pools whose machines need not
/// all start together.
///
/// A group launches what it can, at its own pace. `grow` raises the desired capacity once, checks the state once and
/// returns. While machines are being launched it throws `inProgress`, and the caller repeats the call with the same
/// token.
///
/// A launch ends early if a scaling activity fails or `growthPatienceSeconds` pass, and keeps the machines that are in
/// service by then. If there are fewer than `minCount`, the launch is undone.
///
/// A group handles one launch at a time. Until that launch ends, the group's older machines cannot be deleted. Deleting
/// a machine that belongs to the launch ends the launch.
public struct AutoScalingProvider: NodePoolProvider {
    public static let growthPatienceSeconds: Int64 = 900
    /// The value of the launch tag on machines that Berth did not launch.
    private static let noLaunch = "none"

    let calls: AutoScalingCalls
    let groups: [ResolvedGroup]
    private let now: @Sendable () -> Int64
    private let gate = SerialGate()

    /// - Parameters:
    ///   - eksCluster: Set if the groups are managed node groups of this EKS cluster.
    ///   - pool: Provides the fields that a group omits, if the pool has only one choice for them.
    public init(
        _ groups: [ProviderSetting.MachineGroup], eksCluster: String? = nil, pool: PoolSettings, account: AWSAccount
    ) throws(NodePoolError) {
        self.groups = try ResolvedGroup.all(groups, of: pool)
        self.now = account.environment.now
        do throws(AWSError) { self.calls = try AutoScalingCalls(account, eksCluster: eksCluster) } catch {
            throw error.poolError
        }
    }

    // MARK: NodePoolProvider

    public func grow(_ request: LaunchRequest) async throws(NodePoolError) -> [LaunchedMachine] {
        let group = try ResolvedGroup.matching(request, self.groups)
        return try await self.alone { () async throws(NodePoolError) in try await self.step(request, group) }
    }

    public func delete(_ machines: [MachineID], of pool: String) async throws(NodePoolError) {
        let wanted = Set(machines.map(\.rawValue))
        try await self.alone { () async throws(NodePoolError) in
            for resolved in self.groups {
                var group = try await self.calls.group(resolved.name)
                guard group.instances.contains(where: { wanted.contains($0.id) }) else { continue }
                if let launch = group.launch, !launch.isOver {
                    guard try await self.mayUndo(launch, of: group, without: wanted) else {
                        throw NodePoolError(.transient, "\(group.name): launch \(launch.token) is in progress")
                    }
                    // The launch ends with the machines that exist, because pods may run on them.
                    let minCount = launch.state == .undoing ? Int.max : 1
                    _ = try await self.end(launch, of: resolved, minCount: minCount)
                    group = try await self.calls.group(resolved.name)
                }
                try await self.calls.terminate(group.instances.map(\.id).filter(wanted.contains))
            }
        }
    }

    public func machines(of pool: String) async throws(NodePoolError) -> [LaunchedMachine] {
        var found: [LaunchedMachine] = []
        for resolved in self.groups {
            let group = try await self.calls.group(resolved.name)
            let launches = try await self.calls.launches(of: group.instances.map(\.id))
            // While a launch is in progress, untagged machines belong to that launch.
            let current = group.launch.flatMap { $0.isOver ? nil : $0.token } ?? Self.noLaunch
            found += group.instances.map { instance in
                let token = launches[instance.id] ?? current
                return instance.launched(resolved, clientToken: token == Self.noLaunch ? nil : token)
            }
        }
        return found.sorted { $0.id < $1.id }
    }

    public func topologyLabels(
        of machines: [MachineID], in pool: String
    ) async throws(NodePoolError) -> [MachineID: [String: String]] {
        try await EC2Topology(client: self.calls.machines).labels(of: machines)
    }

    // MARK: Growing

    private func step(
        _ request: LaunchRequest, _ resolved: ResolvedGroup
    ) async throws(NodePoolError) -> [LaunchedMachine] {
        let group = try await self.calls.group(resolved.name)
        let launches = try await self.calls.launches(of: group.instances.map(\.id))
        let ours = group.instances.filter { launches[$0.id] == request.clientToken }
        guard let launch = group.launch, launch.token == request.clientToken else {
            if !ours.isEmpty { return ours.map { $0.launched(resolved, clientToken: request.clientToken) } }
            if let other = group.launch, !other.isOver {
                guard other.state == .undoing || self.isLate(other) else {
                    throw NodePoolError(.inProgress, "\(group.name): launch \(other.token) is in progress")
                }
                try await self.undo(other, of: resolved)
                throw NodePoolError(.inProgress, "\(group.name): launch \(other.token) was cancelled first")
            }
            return try await self.begin(request, group, launches)
        }
        guard (request.minCount...request.count).contains(launch.count) else {
            throw NodePoolError(.invalid, "token \(request.clientToken) belongs to another launch")
        }
        switch launch.state {
        case .done: return ours.map { $0.launched(resolved, clientToken: launch.token) }
        case .refused: throw NodePoolError(.noCapacity, "\(request.offering): the launch was cancelled")
        case .undoing:
            try await self.undo(launch, of: resolved)
            throw NodePoolError(.noCapacity, "\(request.offering): the launch was cancelled")
        case .open: return try await self.goOn(launch, group, resolved, launches, minCount: request.minCount)
        }
    }

    private func begin(
        _ request: LaunchRequest, _ group: AutoScalingGroup, _ launches: [String: String]
    ) async throws(NodePoolError) -> [LaunchedMachine] {
        let count = min(request.count, group.maxSize - group.desired)
        guard count >= request.minCount else {
            throw NodePoolError(.noCapacity, "\(group.name) has \(group.desired) of at most \(group.maxSize) machines")
        }
        guard group.instances.count >= group.desired else {
            throw NodePoolError(.inProgress, "\(group.name) is still scaling to its size of \(group.desired)")
        }
        // Tag the existing machines first, so that any untagged machine found later belongs to this launch.
        try await self.calls.tag(group.instances.map(\.id).filter { launches[$0] == nil }, launch: Self.noLaunch)
        let launch = AutoScalingLaunch(
            token: request.clientToken, count: count, target: group.desired + count, sinceSeconds: self.now())
        try await self.calls.set(launch, on: group.name)
        try await self.calls.set(desired: launch.target, of: group.name)
        throw NodePoolError(.inProgress, "\(group.name): \(count) machines are requested")
    }

    private func goOn(
        _ launch: AutoScalingLaunch, _ group: AutoScalingGroup, _ resolved: ResolvedGroup,
        _ launches: [String: String], minCount: Int
    ) async throws(NodePoolError) -> [LaunchedMachine] {
        var launch = launch
        let new = group.instances.filter { launches[$0.id] ?? launch.token == launch.token }
        let ready = new.filter(\.isInService).prefix(launch.count)
        if ready.count == launch.count {
            try await self.calls.tag(ready.map(\.id), launch: launch.token)
            launch.state = .done
            try await self.calls.set(launch, on: group.name)
            return ready.map { $0.launched(resolved, clientToken: launch.token) }
        }
        let count = "\(ready.count) of \(launch.count) machines"
        let failure = try await self.calls.failure(of: group.name, since: launch.sinceSeconds)
        // After a failure, wait for the machines that are still starting if the caller accepts a partial launch.
        let isOpen = failure == nil || minCount < launch.count && new.count > ready.count
        guard !isOpen || self.isLate(launch) else {
            // Set the desired capacity in case an earlier call wrote the launch tag but failed before setting it.
            if group.desired < launch.target { try await self.calls.set(desired: launch.target, of: group.name) }
            throw NodePoolError(.inProgress, "\(group.name): \(count) are ready")
        }
        let kept = try await self.end(launch, of: resolved, minCount: minCount)
        guard kept.isEmpty else { return kept.map { $0.launched(resolved, clientToken: launch.token) } }
        throw NodePoolError(
            .noCapacity, "\(resolved.offering): \(count); \(failure ?? "after \(Self.growthPatienceSeconds) s")")
    }

    private func undo(_ launch: AutoScalingLaunch, of resolved: ResolvedGroup) async throws(NodePoolError) {
        _ = try await self.end(launch, of: resolved, minCount: .max)
    }

    /// Ends a launch in three steps:
    ///
    /// 1. Suspend the group's Launch process, so that the list of machines does not change after it is read.
    /// 2. Reduce the desired capacity by the number of machines that were never launched.
    /// 3. Terminate each unwanted machine by its ID, which reduces the desired capacity further.
    ///
    /// Without step 1, a machine could join meanwhile, and the group would then terminate a machine of its own choice.
    ///
    /// - Parameter minCount: If fewer machines of the launch are in service, no machine is kept.
    /// - Returns: The machines that are kept.
    private func end(
        _ launch: AutoScalingLaunch, of resolved: ResolvedGroup, minCount: Int
    ) async throws(NodePoolError) -> [AutoScalingGroup.Instance] {
        var launch = launch
        let name = try await self.calls.group(resolved.name).name
        launch.state = .undoing
        try await self.calls.set(launch, on: name)
        try await self.calls.setLaunching(false, of: name)
        let group = try await self.calls.group(resolved.name)
        let launches = try await self.calls.launches(of: group.instances.map(\.id))
        let new = group.instances.filter { launches[$0.id] ?? launch.token == launch.token }
        try await self.calls.set(desired: launch.target - launch.count + new.count, of: name)
        let ready = Array(new.filter(\.isInService).prefix(launch.count))
        let kept = ready.count >= minCount ? ready : []
        try await self.calls.terminate(new.map(\.id).filter { id in !kept.contains { $0.id == id } })
        try await self.calls.setLaunching(true, of: name)
        if !kept.isEmpty { try await self.calls.tag(kept.map(\.id), launch: launch.token) }
        launch.state = kept.isEmpty ? .refused : .done
        try await self.calls.set(launch, on: name)
        return kept
    }

    /// Whether the launch in progress may be ended so that the machines in `wanted` can be deleted. True if the launch
    /// has failed or timed out. Also true if one of these machines belongs to the launch, because a caller that deletes
    /// part of a launch does not need the missing machines.
    private func mayUndo(
        _ launch: AutoScalingLaunch, of group: AutoScalingGroup, without wanted: Set<String>
    ) async throws(NodePoolError) -> Bool {
        if launch.state == .undoing || self.isLate(launch) { return true }
        let launches = try await self.calls.launches(of: group.instances.map(\.id))
        return group.instances.contains {
            wanted.contains($0.id) && launches[$0.id] ?? launch.token == launch.token
        }
    }

    private func isLate(_ launch: AutoScalingLaunch) -> Bool {
        self.now() - launch.sinceSeconds > Self.growthPatienceSeconds
    }

    /// Runs one change of the groups at a time. Auto Scaling has no conditional writes. A lock in this process is
    /// enough, because only the leader changes groups.
    private func alone<Result: Sendable>(
        _ body: @Sendable () async throws(NodePoolError) -> Result
    ) async throws(NodePoolError) -> Result {
        await self.gate.enter()
        let result: Swift.Result<Result, NodePoolError>
        do throws(NodePoolError) { result = .success(try await body()) } catch { result = .failure(error) }
        await self.gate.leave()
        return try result.get()
    }
}
