import CloudProviders
import KubernetesAPI
import SchedulingModel
import Synchronization
import Testing

/// Callers stop in the middle of launches, and a new process begins the next launch. Any machine that runs may have pods.
@Suite("Restarts during the launches of a group")
struct RestartDuringLaunchTests {
    private struct Group {
        /// The provider of a new process.
        let start: () async -> NodePoolProviders
        let request: (_ count: Int, _ token: String) -> LaunchRequest
        /// Lets the time pass and the group work, with capacity for this many machines. Returns the running machines.
        let work: (_ seconds: Int64, _ capacity: Int) async throws -> Set<String>
        let loseReply: (inout SeededGenerator) -> Void
    }

    private static func check(_ group: Group, seed: UInt64) async throws {
        var generator = SeededGenerator(seed: seed)
        var running: Set<String> = []
        func work(seconds: Int64, capacity: Int) async throws {
            let now = try await group.work(seconds, capacity)
            try #require(running.subtracting(now) == [], "a running machine was terminated")
            running = now
        }
        for number in 0..<4 {
            let provider = await group.start()
            let request = group.request(generator.int(in: 1...3), "t-\(number)")
            for _ in 0..<generator.int(in: 1...3) {
                if generator.once(in: 4) { group.loseReply(&generator) }
                _ = try? await provider.grow(request)
                try await work(seconds: 2, capacity: generator.pick([0, 1, 9, 9]))
            }
            try await work(seconds: generator.pick([15, 1000]), capacity: generator.pick([0, 9]))
        }
        try await work(seconds: 1000, capacity: 9)
        let provider = await group.start()
        for _ in 0..<20 {
            let machines = try? await provider.grow(group.request(2, "last"))
            try await work(seconds: 2, capacity: 9)
            if machines?.count == 2 { return }
        }
        Issue.record("the group buys no more machines")
    }

    @Test("an Auto Scaling group keeps its running machines, and buys again", arguments: UInt64(1)...20)
    func autoScaling(seed: UInt64) async throws {
        let world = AutoScalingWorld(desired: 1)
        world.state.withLock { $0.maxSize = 100 }
        let writes = ["SetDesiredCapacity", "CreateOrUpdateTags", "CreateTags", "SuspendProcesses", "ResumeProcesses"]
        let group = Group(
            start: { await world.provider() }, request: { AutoScalingWorld.request($0, token: $1) },
            work: { seconds, capacity in
                world.state.withLock { ($0.now, $0.capacity, $0.hasFailed) = ($0.now + seconds, capacity, false) }
                world.work()
                return Set(world.state.withLock { $0.machines }.filter { $0.value.state == "InService" }.keys)
            },
            loseReply: { generator in
                let write = generator.pick(writes)
                world.state.withLock { $0.lostReplies = [write] }
            })
        try await Self.check(group, seed: seed)
    }

    @Test("a MachineDeployment keeps its running machines, and buys again", arguments: UInt64(1)...8)
    func clusterAPI(seed: UInt64) async throws {
        let world = try await ClusterAPIWorld("restarts-\(seed)", replicas: 1)
        let group = Group(
            start: { await world.provider() }, request: { world.request($0, token: $1) },
            work: { seconds, capacity in
                world.pass(seconds: seconds)
                world.setCapacity(capacity)
                try await world.work()
                // A machine that has failed never gets a node.
                let machines = try await world.machines().filter {
                    $0.value["spec"]?["providerID"] != nil && $0.value["status"]?["conditions"] == nil
                }
                return Set(machines.map(\.key.name))
            }, loseReply: { _ in world.lossy.loseReply(to: "PATCH", "machinedeployments") })
        try await Self.check(group, seed: seed)
    }
}
