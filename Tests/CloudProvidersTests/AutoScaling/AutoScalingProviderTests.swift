import CloudProviders
import ClusterImport
import SchedulingModel
import Synchronization
import Testing

@Suite("Auto Scaling groups")
struct AutoScalingProviderTests {
    /// Repeats the launch request until it succeeds or fails, and lets the simulated group work in between.
    private func grow(
        _ world: AutoScalingWorld, _ provider: NodePoolProviders, _ count: Int, minCount: Int? = nil, token: String
    ) async throws(NodePoolError) -> [LaunchedMachine] {
        var request = AutoScalingWorld.request(count, token: token)
        request.minCount = minCount ?? count
        for _ in 0..<10 {
            do throws(NodePoolError) {
                return try await provider.grow(request)
            } catch {
                if !error.isRetryable { throw error }
            }
            world.work()
        }
        throw NodePoolError(.inProgress, "no outcome")
    }

    @Test("a launch raises the desired capacity once and returns its machines; the same token never buys again")
    func whole() async throws {
        let world = AutoScalingWorld(desired: 1)
        let provider = await world.provider()
        let machines = try await self.grow(world, provider, 2, token: "t")
        #expect(machines.map(\.id.rawValue) == ["i-2", "i-3"])
        #expect(machines.map(\.providerID) == ["aws:///us-east-1a/i-2", "aws:///us-east-1a/i-3"])
        #expect(try await provider.grow(AutoScalingWorld.request(2, token: "t")) == machines)
        #expect(world.desired == 3)
        #expect(world.state.withLock { $0.calls.count { $0 == "SetDesiredCapacity" } } == 1)
        await #expect(throws: NodePoolError(.invalid)) {
            try await provider.grow(AutoScalingWorld.request(1, token: "t"))
        }
        #expect(try await provider.machines(of: "gpus").map(\.clientToken) == [nil, "t", "t"])
        #expect(try await self.grow(world, provider, 1, token: "t2").map(\.id.rawValue) == ["i-4"])
        #expect(try await provider.grow(AutoScalingWorld.request(2, token: "t")) == machines)
    }

    @Test(
        "a lost response does not change the result",
        arguments: ["CreateTags", "CreateOrUpdateTags", "SetDesiredCapacity", "DescribeAutoScalingGroups"])
    func lostReplies(action: String) async throws {
        let world = AutoScalingWorld(desired: 1)
        world.state.withLock { $0.lostReplies = [action, action] }
        let provider = await world.provider()
        #expect(try await self.grow(world, provider, 2, token: "t").map(\.id.rawValue) == ["i-2", "i-3"])
        #expect(world.desired == 3)
    }

    @Test("a partial launch leaves its machines to the caller, and the group requests no others")
    func partial() async throws {
        let world = AutoScalingWorld(desired: 2)
        world.state.withLock { $0.capacity = 1 }
        let provider = await world.provider()
        try await provider.undo(leaving: ["i-3"]) { try await self.grow(world, provider, 3, token: "t") }
        #expect(world.desired == 2)
        world.work()
        #expect(world.names == ["i-1", "i-2"])
        await #expect(throws: NodePoolError(.noCapacity)) {
            try await provider.grow(AutoScalingWorld.request(3, token: "t"))
        }
        world.state.withLock { ($0.capacity, $0.hasFailed) = (100, false) }
        #expect(try await self.grow(world, provider, 3, token: "t2").count == 3)
    }

    @Test("if some machines are useful, they stay, and the group requests no others")
    func part() async throws {
        let world = AutoScalingWorld(desired: 1)
        world.state.withLock { $0.capacity = 2 }
        let provider = await world.provider()
        let machines = try await self.grow(world, provider, 4, minCount: 1, token: "t")
        #expect(machines.map(\.id.rawValue) == ["i-2", "i-3"])
        #expect(try await self.grow(world, provider, 4, minCount: 1, token: "t") == machines)
        world.state.withLock { $0.capacity = 100 }
        world.work()
        #expect(world.desired == 3)
        #expect(world.names == ["i-1", "i-2", "i-3"])
    }

    @Test(
        "a launch that the account's quota ends says so, with or without machines",
        arguments: [
            "You have requested more vCPU capacity than your current vCPU limit of 32 allows for the instance bucket",
            "Could not launch Spot Instances. MaxSpotInstanceCountExceeded - Max spot instance count exceeded.",
            "Max spot instance count exceeded. Placing Spot instance request failed.",
            "Your quota allows for 0 more running instance(s). You requested at least 1.",
        ], [0, 1])
    func quota(message: String, capacity: Int) async throws {
        let world = AutoScalingWorld(desired: 2)
        world.state.withLock { ($0.capacity, $0.failureMessage) = (capacity, message) }
        let provider = await world.provider()
        await #expect(throws: NodePoolError(.quota)) { try await self.grow(world, provider, 3, token: "t") }
    }

    @Test("a cancelled activity ends the launch like a failed one")
    func cancelled() async throws {
        let world = AutoScalingWorld(desired: 2)
        world.state.withLock { ($0.capacity, $0.failedStatus) = (1, "Cancelled") }
        let provider = await world.provider()
        try await provider.undo(leaving: ["i-3"]) { try await self.grow(world, provider, 3, token: "t") }
        #expect(world.desired == 2)
    }

    @Test("a machine that cannot be terminated does not affect the others, and a missing one is no error")
    func oneStays() async throws {
        let world = AutoScalingWorld(desired: 4)
        let provider = await world.provider()
        world.state.withLock { $0.protected = ["i-2"] }
        let wanted = ["i-1", "i-2", "i-3"].map { MachineID($0) }
        await #expect(throws: NodePoolError(.transient)) { try await provider.delete(wanted, of: "gpus") }
        world.work()
        #expect(world.names == ["i-2", "i-4"])
    }

    @Test("an interrupted undo is continued, whichever response was lost")
    func undoIsCutOff() async throws {
        for action in [
            "CreateTags", "SetDesiredCapacity", "CreateOrUpdateTags", "SuspendProcesses",
            "ResumeProcesses",
        ] {
            let world = AutoScalingWorld(desired: 2)
            world.state.withLock { $0.capacity = 2 }
            let provider = await world.provider()
            await #expect(throws: NodePoolError(.inProgress)) {
                try await provider.grow(AutoScalingWorld.request(3, token: "t"))
            }
            world.work()
            world.work()
            world.state.withLock { $0.lostReplies = [action] }
            await #expect(throws: NodePoolError(.transient)) {
                try await provider.grow(AutoScalingWorld.request(3, token: "t"))
            }
            try await provider.undo(leaving: ["i-3", "i-4"]) { try await self.grow(world, provider, 3, token: "t") }
            world.work()
            #expect(world.desired == 2, "\(action)")
            #expect(world.names == ["i-1", "i-2"], "\(action)")
            #expect(world.state.withLock { $0.isLaunching }, "\(action)")
        }
    }

    @Test("a machine that arrives during the undo is reported too, and not replaced")
    func comesLate() async throws {
        let world = AutoScalingWorld(desired: 2)
        world.state.withLock { ($0.capacity, $0.comesLate) = (1, true) }
        let provider = await world.provider()
        try await provider.undo(leaving: ["i-3", "i-4"]) { try await self.grow(world, provider, 3, token: "t") }
        world.work()
        #expect(world.state.withLock { $0.count } == 4)
        #expect(world.names == ["i-1", "i-2"])
    }

    @Test("a launch that takes too long is undone by the next call, and other launches wait for that")
    func late() async throws {
        let world = AutoScalingWorld(desired: 1)
        let provider = await world.provider()
        await #expect(throws: NodePoolError(.inProgress)) {
            try await provider.grow(AutoScalingWorld.request(2, token: "t"))
        }
        await #expect(throws: NodePoolError(.inProgress)) {
            try await provider.grow(AutoScalingWorld.request(1, token: "t2"))
        }
        await #expect(throws: NodePoolError(.transient)) { try await provider.delete([MachineID("i-1")], of: "gpus") }
        #expect(world.desired == 3)
        world.state.withLock { $0.now += AutoScalingProvider.growthPatienceSeconds + 1 }
        try await provider.delete([MachineID("i-1")], of: "gpus")
        #expect(world.desired == 0)
        await #expect(throws: NodePoolError(.noCapacity)) {
            try await provider.grow(AutoScalingWorld.request(2, token: "t"))
        }
    }

    @Test("deleting a machine of a launch in progress ends the launch with the remaining machines")
    func deleteOfOpenLaunch() async throws {
        let world = AutoScalingWorld(desired: 3)
        let provider = await world.provider()
        await #expect(throws: NodePoolError(.inProgress)) {
            try await provider.grow(AutoScalingWorld.request(3, token: "t"))
        }
        world.work()
        #expect(try await provider.machines(of: "gpus").map(\.clientToken) == [nil, nil, nil, "t", "t", "t"])
        world.work()
        try await provider.delete([MachineID("i-1"), MachineID("i-4"), MachineID("i-5")], of: "gpus")
        #expect(world.desired == 3)
        world.work()
        // The sixth machine is kept because pods may run on it.
        #expect(world.names == ["i-2", "i-3", "i-6"])
        #expect(try await provider.machines(of: "gpus").map(\.clientToken) == [nil, nil, "t"])
    }

    @Test("terminating named machines reduces the capacity once, and a missing one is no error")
    func delete() async throws {
        let world = AutoScalingWorld(desired: 4)
        let provider = await world.provider()
        let victims = [MachineID("i-1"), MachineID("i-3"), MachineID("i-99")]
        world.state.withLock { $0.lostReplies = ["TerminateInstanceInAutoScalingGroup"] }
        await #expect(throws: NodePoolError(.transient)) { try await provider.delete(victims, of: "gpus") }
        try await provider.delete(victims, of: "gpus")
        try await provider.delete(victims, of: "gpus")
        #expect(world.desired == 2)
        #expect(try await provider.machines(of: "gpus").map(\.id.rawValue) == ["i-2", "i-4"])
        world.work()
        #expect(world.names == ["i-2", "i-4"])
    }

    @Test("a group at its maximum has no capacity; a group below its desired size is asked again")
    func limits() async throws {
        let world = AutoScalingWorld(desired: 9)
        let provider = await world.provider()
        await #expect(throws: NodePoolError(.noCapacity)) {
            try await provider.grow(AutoScalingWorld.request(2, token: "t"))
        }
        world.state.withLock { $0.desired = 10 }
        world.state.withLock { $0.maxSize = 20 }
        await #expect(throws: NodePoolError(.inProgress)) {
            try await provider.grow(AutoScalingWorld.request(2, token: "t"))
        }
        #expect(world.desired == 10)
    }

    @Test("a managed node group is grown through its Auto Scaling group, and its labels and taints are known")
    func eks() async throws {
        let world = AutoScalingWorld(desired: 0)
        // The sample response of DescribeNodegroup from EKS's API reference.
        world.state.withLock {
            $0.nodegroup = """
                {"nodegroup": {"nodegroupName": "gpus", "clusterName": "prod", "status": "ACTIVE", "capacityType": "ON_DEMAND",
                "scalingConfig": {"minSize": 1, "maxSize": 8, "desiredSize": 2}, "instanceTypes": ["g6.xlarge"],
                "labels": {"team": "ml"}, "taints": [{"key": "gpu", "value": "yes", "effect": "NO_SCHEDULE"}],
                "resources": {"autoScalingGroups": [{"name": "gpus"}]}, "health": {"issues": []}}}
                """
        }
        let provider = await world.provider(eks: true)
        #expect(try await self.grow(world, provider, 2, token: "t").count == 2)
        let supply = try await provider.supply(of: PoolSettings(name: "gpus", instanceTypes: [], zones: []))
        #expect(supply.labels["team"] == "ml")
        #expect(supply.taints == [Taint(key: "gpu", value: "yes", effect: .noSchedule)])
        #expect((supply.minNodes, supply.maxNodes) == (1, 8))
        world.state.withLock { $0.nodegroup = #"{"nodegroup": {"status": "CREATING"}}"# }
        await #expect(throws: NodePoolError(.transient)) { try await provider.machines(of: "gpus") }
        world.state.withLock { $0.nodegroup = #"{"nodegroup": {"status": "CREATE_FAILED"}}"# }
        await #expect(throws: NodePoolError(.invalid)) { try await provider.machines(of: "gpus") }
    }

    @Test("a launch without a caller is ended by the next one, and keeps its machines", arguments: [1, 2])
    func abandoned(capacity: Int) async throws {
        let world = AutoScalingWorld(desired: 0)
        world.state.withLock { $0.capacity = capacity }
        let provider = await world.provider()
        _ = try? await provider.grow(AutoScalingWorld.request(2, token: "t"))
        for _ in 0..<2 { world.work() }
        world.state.withLock { $0.now += AutoScalingProvider.growthPatienceSeconds + 1 }
        world.state.withLock { ($0.capacity, $0.hasFailed) = (100, false) }
        #expect(try await self.grow(world, provider, 1, token: "t2").count == 1)
        #expect(try await provider.machines(of: "gpus").count { $0.clientToken == "t" } == capacity)
        #expect(world.desired == capacity + 1)
    }
}
