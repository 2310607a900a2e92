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
/// A launch ends early if a scaling activity fails or `growthPatienceSeconds` pass. The group then requests
/// no further machines, and keeps those that it has.
///
/// A group handles one launch at a time. Until that launch ends, the group's older machines cannot be deleted. Deleting
/// a machine that belongs to the launch ends the launch. Any call ends a launch that is complete or late, because its
/// own caller may be gone.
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
                    let new = group.instances(of: launch, try await self.calls.launches(of: group.instances.map(\.id)))
                    // A caller that deletes part of a launch does not need the missing machines.
                    guard self.isDue(launch, new) || new.contains(where: { wanted.contains($0.id) }) else {
                        throw NodePoolError(.transient, "\(group.name): launch \(launch.token) is in progress")
                    }
                    try await self.end(launch, new, of: resolved)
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
        func outcome(
            _ instances: [AutoScalingGroup.Instance], because failure: String = "the launch was cancelled"
        ) throws(NodePoolError) -> [LaunchedMachine] {
            let detail = "\(request.offering): \(instances.count) of \(request.count) machines; \(failure)"
            return try request.outcome(
                instances.map { $0.launched(resolved, clientToken: request.clientToken) },
                or: NodePoolError(Self.meaning(ofFailure: failure), detail))
        }
        guard let launch = group.launch, launch.token == request.clientToken else {
            if !ours.isEmpty { return try outcome(ours) }
            if let other = group.launch, !other.isOver {
                let new = group.instances(of: other, launches)
                if self.isDue(other, new) { try await self.end(other, new, of: resolved) }
                throw NodePoolError(.inProgress, "\(group.name): launch \(other.token) comes first")
            }
            return try await self.begin(request, group, launches)
        }
        guard (request.minCount...request.count).contains(launch.count) else {
            throw NodePoolError(.invalid, "token \(request.clientToken) belongs to another launch")
        }
        guard !launch.isOver else { return try outcome(ours) }
        let new = group.instances(of: launch, launches)
        if launch.state == .undoing || launch.isComplete(with: new) {
            return try outcome(try await self.end(launch, new, of: resolved))
        }
        let failure = try await self.calls.failure(of: group.name, since: launch.sinceSeconds)
        let readyCount = new.count(where: \.isInService)
        // After a failure, wait for the machines that are still starting if the caller accepts a partial launch.
        let isOpen = failure == nil || request.minCount < launch.count && new.count > readyCount
        guard !isOpen || self.isDue(launch, new) else {
            // Set the desired capacity in case an earlier call wrote the launch tag but failed before setting it.
            if group.desired < launch.target { try await self.calls.set(desired: launch.target, of: group.name) }
            throw NodePoolError(.inProgress, "\(group.name): \(readyCount) of \(launch.count) machines are ready")
        }
        return try outcome(
            try await self.end(launch, new, of: resolved), because: failure ?? "after \(Self.growthPatienceSeconds) s")
    }

    /// A scaling activity has no error code. Its message has EC2's code as a word, or only EC2's sentence.
    private static func meaning(ofFailure message: String) -> NodePoolError.Code {
        let sentences: [String] = ["your current vCPU limit", "Max spot instance count exceeded", "Your quota allows"]
        let codes: [NodePoolError.Code] = message.split { !$0.isLetter }.map {
            AWSError.meaning(ofCode: String($0), status: 400)
        }
        return codes.contains(.quota) || sentences.contains { message.contains($0) } ? .quota : .noCapacity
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

    /// Records a launch as ended. It terminates no machine.
    ///
    /// If machines are missing, the desired capacity is lowered first. The group's Launch process is suspended meanwhile:
    /// if a machine joined after the list was read, the group would terminate a machine of its own choice.
    ///
    /// - Parameter new: The machines of the launch, as last read.
    /// - Returns: The machines of the launch.
    @discardableResult
    private func end(
        _ launch: AutoScalingLaunch, _ new: [AutoScalingGroup.Instance], of resolved: ResolvedGroup
    ) async throws(NodePoolError) -> [AutoScalingGroup.Instance] {
        var (launch, new) = (launch, new)
        let name = try await self.calls.group(resolved.name).name
        if launch.state == .undoing || !launch.isComplete(with: new) {
            launch.state = .undoing
            try await self.calls.set(launch, on: name)
            try await self.calls.setLaunching(false, of: name)
            let group = try await self.calls.group(resolved.name)
            new = group.instances(of: launch, try await self.calls.launches(of: group.instances.map(\.id)))
            let size = max(group.instances.count, launch.target - launch.count + new.count)
            if size < group.desired { try await self.calls.set(desired: size, of: name) }
            try await self.calls.setLaunching(true, of: name)
        }
        if !new.isEmpty { try await self.calls.tag(new.map(\.id), launch: launch.token) }
        launch.state = new.isEmpty ? .refused : .done
        try await self.calls.set(launch, on: name)
        return new
    }

    /// Whether the launch has nothing left to wait for: it has failed, is complete, or is late.
    private func isDue(_ launch: AutoScalingLaunch, _ new: [AutoScalingGroup.Instance]) -> Bool {
        launch.state == .undoing || launch.isComplete(with: new)
            || self.now() - launch.sinceSeconds > Self.growthPatienceSeconds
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
