import CloudProviders
import SchedulingModel
import SimulatedProvider
import Testing

@Suite("Simulated provider")
struct SimulatedProviderTests {
    let key = OfferingKey(instanceType: "box", zone: "a", capacityType: .spot)

    private func request(_ count: Int, token: String) -> LaunchRequest {
        LaunchRequest(pool: "gpus", offering: self.key, count: count, clientToken: token)
    }

    @Test("a launch returns all machines or none")
    func atomic() async throws {
        let cloud = SimulatedNodePoolProvider(capacity: [self.key: 3])
        await #expect(throws: NodePoolError(.noCapacity)) { try await cloud.grow(self.request(4, token: "t1")) }
        #expect(try await cloud.machines(of: "gpus") == [])
        #expect(try await cloud.grow(self.request(3, token: "t2")).count == 3)
    }

    @Test("if some machines are useful, a launch returns the available ones")
    func part() async throws {
        let cloud = SimulatedNodePoolProvider(capacity: [self.key: 2])
        var request = self.request(4, token: "t")
        request.minCount = 1
        #expect(try await cloud.grow(request).count == 2)
        #expect(try await cloud.grow(request).count == 2)
        #expect(await cloud.boughtCount == 2)
    }

    @Test("the same token never buys twice, also after a lost response")
    func idempotent() async throws {
        let cloud = SimulatedNodePoolProvider(capacity: [self.key: 8])
        await cloud.loseReplies(1)
        await #expect(throws: NodePoolError(.transient)) { try await cloud.grow(self.request(2, token: "t")) }
        let machines = try await cloud.grow(self.request(2, token: "t"))
        #expect(machines == (try await cloud.machines(of: "gpus")))
        #expect(await cloud.boughtCount == 2)
        await #expect(throws: NodePoolError(.invalid)) { try await cloud.grow(self.request(3, token: "t")) }
    }

    @Test("terminated machines can be bought again, and terminating twice is no error")
    func delete() async throws {
        let cloud = SimulatedNodePoolProvider(capacity: [self.key: 1])
        let first = try await cloud.grow(self.request(1, token: "t1"))
        try await cloud.delete(first.map(\.id), of: "gpus")
        try await cloud.delete(first.map(\.id), of: "gpus")
        let second = try await cloud.grow(self.request(1, token: "t2"))
        #expect(first.map(\.id) != second.map(\.id))
        await #expect(throws: NodePoolError(.noCapacity)) { try await cloud.grow(self.request(1, token: "t3")) }
    }
}
