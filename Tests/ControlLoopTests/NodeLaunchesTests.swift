import SchedulingModel
import Testing

@testable import ControlLoop

@Suite("Launches and their claims")
struct NodeLaunchesTests {
    private var launches = NodeLaunches(CapacityWorld.configuration())
    private var outbox = Outbox(CapacityWorld.configuration())
    private let machine = MachineID("m1")

    init() {
        self.launches.takeOver(Self.view(), &self.outbox)
        self.launches.listed("gpus", .machines([]), askedAt: 0, Self.view(), &self.outbox)
    }

    private static func view(at now: Instant = 0) -> PoolView {
        var templates = PoolTemplates()
        templates.declare([CapacityWorld.pool()])
        return PoolView(cluster: ObservedState(), templates: templates, now: now)
    }

    private mutating func buyTwo() throws -> LaunchClaim {
        self.launches.buy(2, CapacityWorld.spot, of: "gpus", minCount: 2, Self.view())
        return try #require(self.launches["t-1"]).claim
    }

    private mutating func step() -> [PoolAction.Kind] {
        self.launches.step("t-1", Self.view(), &self.outbox)
        return self.outbox.takeOutput().poolActions.map(\.kind)
    }

    @Test("the provider is called only after the claim is written")
    mutating func order() throws {
        var claim = try self.buyTwo()
        #expect(self.step() == [.record(claim)])
        #expect(self.step() == [])
        self.launches.recorded(claim, .recorded(version: 7), &self.outbox, 0)
        claim.version = 7
        #expect(self.step() == [.launch(claim)])
    }

    @Test("a launch below its minimum is undone, and its offering is in back-off")
    mutating func partial() throws {
        let claim = try self.buyTwo()
        self.launches.launched(claim, .launched([self.machine]), Self.view(), &self.outbox)
        #expect(self.launches["t-1"]?.claim.machines(.leaving) == [self.machine])
        #expect(self.launches.backoff.blocked(atSeconds: 0).map(\.key) == [CapacityWorld.spot])
    }

    @Test("a claim that arrives after its launch was dropped buys nothing")
    mutating func lateClaim() throws {
        var claim = try self.buyTwo()
        self.launches.recorded(claim, .rejected("forbidden"), &self.outbox, 0)
        #expect(self.launches.all.isEmpty)
        claim.version = 7
        self.launches.claimChanged(claim, Self.view(), &self.outbox)
        #expect(self.launches["t-1"]?.claim.phase == .closing)
    }

    @Test("a claim that arrives just before its next write is rejected is closed too")
    mutating func claimBeforeRejection() throws {
        let claim = try self.buyTwo()
        _ = self.step()
        var written = claim
        written.version = 7
        self.launches.claimChanged(written, Self.view(), &self.outbox)
        self.launches.recorded(claim, .rejected("forbidden"), &self.outbox, 0)
        #expect(self.launches["t-1"]?.claim.phase == .closing)
    }

    @Test("a list that shows a lost machine too soon to be sure is repeated")
    mutating func returnedMachine() {
        self.launches.lists = PoolLists()
        self.launches.lose(self.machine, of: "old", Self.view(), &self.outbox)
        let list = PoolResult.machines([.init(id: self.machine, offering: CapacityWorld.spot, token: "old")])
        self.launches.listed("gpus", list, askedAt: 1000, Self.view(at: 1000), &self.outbox)
        #expect(self.launches.lists.due(59_999) == [])
        #expect(self.launches.lists.due(60_000) == ["gpus"])
    }

    @Test("a launch that gets a machine which was lost meanwhile is followed by a list")
    mutating func returnedForOtherLaunch() throws {
        let claim = try self.buyTwo()
        self.launches.lose(self.machine, of: "old", Self.view(at: 1000), &self.outbox)
        self.launches.lists = PoolLists()
        self.launches.launched(claim, .launched([self.machine, MachineID("m2")]), Self.view(at: 2000), &self.outbox)
        #expect(self.launches.lists.due(60_999) == [])
        #expect(self.launches.lists.due(61_000) == ["gpus"])
    }

    @Test("a machine without a claim counts for its pool at once, and gets a claim from a list a minute later")
    mutating func orphan() {
        let list = PoolResult.machines([.init(id: self.machine, offering: CapacityWorld.spot, token: "old")])
        for now: Instant in [0, 59_999, 60_000] {
            self.launches.listed("gpus", list, askedAt: now, Self.view(at: now), &self.outbox)
            #expect(self.launches.countedPools(Self.view()).map(\.nodeCount) == [1])
            #expect(self.launches.token(of: self.machine) == (now == 60_000 ? "old" : nil))
        }
    }

    @Test("such a claim names the group's other machines, so that the next leader can tell a replacement from them")
    mutating func orphanInGroup() {
        var (pool, templates) = (CapacityWorld.pool(), PoolTemplates())
        pool.replacesLostMachines = true
        templates.declare([pool])
        let other = ListedMachine(id: MachineID("other"), offering: CapacityWorld.spot, token: nil)
        let list = PoolResult.machines([.init(id: self.machine, offering: CapacityWorld.spot, token: "old"), other])
        for now: Instant in [0, 60_000] {
            let view = PoolView(cluster: ObservedState(), templates: templates, now: now)
            self.launches.listed("gpus", list, askedAt: now, view, &self.outbox)
        }
        #expect(self.launches["old"]?.claim.unrelatedMachines == [other.id])
    }
}
