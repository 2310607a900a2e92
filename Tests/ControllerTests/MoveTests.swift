import CloudProviders
import ClusterImport
import ClusterReading
import ControlLoop
import Foundation
import KubernetesAPI
import KubernetesClient
import LoopImport
import PlanReport
import SchedulingModel
import SimulatedProvider
import Testing

@testable import Controller

/// The controller replaces underused and expensive nodes, and keeps scheduled nodes ready, on the fake API server with
/// the permissions from `manifests/`.
@Suite("The controller moves pods off nodes, and keeps some nodes ready")
struct MoveTests {
    private static let spot = BuyingWorld.offering("zone-a")
    private static let onDemand = OfferingKey(instanceType: "gpu-8", zone: "zone-a", capacityType: .onDemand)
    /// A move waits 90 seconds for a checkpoint.
    private static let moveLimit: Duration = .seconds(300)

    private static func impatient(_ options: inout CapacityOptions) {
        options.consolidationDelay = .seconds(1)
    }

    /// A configuration in which spot machines cost less than half of the on-demand price.
    private static func configuration(_ change: (inout PoolSettings) -> Void = { _ in }) -> BerthConfiguration {
        var configuration = BuyingWorld.configuration(zones: ["zone-a"], priceStepMicroUSD: 0)
        configuration.pools[0].capacityTypes = [.spot, .onDemand]
        configuration.pools[0].prices.append(
            .init(instanceType: "gpu-8", capacityType: .onDemand, zone: "zone-a", microUSDPerHour: 22_000_000))
        change(&configuration.pools[0])
        return configuration
    }

    // MARK: Moves

    @Test("a pod is moved off a node that it uses almost alone, and the node is removed")
    func underUsed() async throws {
        let world = try SpotWorld(capacity: [Self.spot: 4], configuration: Self.configuration())
        try await world.run(as: "one", Self.impatient) {
            // The pod on one of the two nodes must not be moved, the other one may.
            world.addOwnedPod("a", gpus: 6, mayMove: false)
            world.addOwnedPod("b", gpus: 6, mayMove: false)
            try await eventually("two nodes are in use") {
                let nodes = [try await world.runs("a"), try await world.runs("b")]
                return Set(nodes.compactMap(\.self)).count == 2
            }
            world.addOwnedPod("c", gpus: 2)
            try await eventually("c runs beside one of them") { try await world.runs("c") != nil }
            let left = try #require(try await world.runs("c"))
            let (ends, stays) = try await world.runs("a") == left ? ("a", "b") : ("b", "a")
            let other = try #require(try await world.runs(stays))
            let uid = try await world.pod(stays)?[path: ["metadata", "uid"]]
            try await world.endPod(ends)
            try await eventually("c runs beside the other", within: Self.moveLimit) {
                try await world.runs("c") == other
            }
            try await eventually("its node is given back") {
                try await world.cloud.machines(of: "gpus").map(\.id.rawValue) == [other]
            }
            #expect(try await world.pod(stays)?[path: ["metadata", "uid"]] == uid)
            try await eventually("one claim is left") { try await world.claims().count == 1 }
            try self.checkOrder(world, left)
        }
        let bought = await world.cloud.boughtCount
        #expect(bought == 2)
        #expect(world.bearer.forbidden.isEmpty)
    }

    @Test("a pod that has a checkpoint notice is not called terminating")
    func explainsNotice() async throws {
        let world = try SpotWorld(capacity: [Self.spot: 4], configuration: Self.configuration())
        try await world.run(as: "one", Self.impatient) {
            for name in ["a", "b"] { world.addOwnedPod(name, gpus: 6, mayMove: false) }
            try await eventually("two nodes are in use") {
                Set([try await world.runs("a"), try await world.runs("b")].compactMap(\.self)).count == 2
            }
            world.addOwnedPod("c", gpus: 2)
            try await eventually("c runs beside one of them") { try await world.runs("c") != nil }
            let node = try #require(try await world.runs("c"))
            try await world.endPod(try await world.runs("a") == node ? "a" : "b")
            try await eventually("c has its notice") { try await world.checkpoint("c") != nil }
            // This pod fits nowhere. It only causes a new plan during the notice.
            world.addOwnedPod("d", gpus: 64)
            var texts: (pod: String, node: String) = ("", "")
            try await eventually("the plan counts on the eviction of c") {
                guard let report = await world.controller.report,
                    let pod = report.snapshot.pods.first(where: { $0.key.name == "c" && $0.isTerminating })
                else { return false }
                texts = (report.explanation(of: .pod(pod.key)), report.explanation(ofNode: NodeName(node)) ?? "")
                return true
            }
            #expect(texts.pod.contains("Berth is about to evict it") && !texts.pod.contains("Terminating"))
            #expect(texts.node.contains("/c (to be evicted)"))
        }
    }

    /// Checks that the node was first cordoned, then emptied, then deleted.
    private func checkOrder(_ world: SpotWorld, _ node: String) throws {
        let tainted = try #require(
            world.position("taint") { $0["node"]?.string == node && $0["value"]?.string == "emptying" })
        let evicted = try #require(world.position("evict") { $0["emptiedNode"]?.string == node })
        let deleted = try #require(world.position("delete_machines") { $0["machines"]?.string == node })
        #expect(tainted < evicted && evicted < deleted)
    }

    // MARK: Replacement

    /// A pod on an on-demand node that an earlier controller process bought, at a time when spot machines are available
    /// again.
    private func dearNode() async throws -> SpotWorld {
        // Without a minimum, the pod would avoid the empty node, and get spot at once.
        let world = try SpotWorld(
            capacity: [Self.spot: 1, Self.onDemand: 1], configuration: Self.configuration { $0.minNodes = 1 })
        let claim = LaunchClaim(
            token: "berth-before-1", pool: "gpus", offering: Self.onDemand, count: 1,
            sinceMillis: Int64(Date().timeIntervalSince1970 * 1000) - 3_600_000)
        let machines = try await world.cloud.grow(
            LaunchRequest(pool: "gpus", offering: Self.onDemand, count: 1, clientToken: claim.token))
        var launched = claim
        launched.phase = .launched
        launched.machines = machines.map { .init(id: $0.id, phase: .joined) }
        try await world.client.create(
            LaunchClaimObject.json(launched, namespace: "berth-system"),
            in: LaunchClaimObject.collection("berth-system"))
        world.addOwnedPod("a", runTime: "24h")
        return world
    }

    private func isReplaced(_ world: SpotWorld) async throws -> Bool {
        let machines = try await world.cloud.machines(of: "gpus")
        guard machines.map(\.offering) == [Self.spot], try await world.claims().count == 1 else { return false }
        return try await world.runs("a") == machines.first?.id.rawValue
    }

    @Test(
        "an on-demand node is replaced by a spot node: bought first, then the pod is moved, then the old one is deleted"
    )
    func replaced() async throws {
        let world = try await self.dearNode()
        try await world.run(as: "one", Self.impatient) {
            try await eventually("the pod runs on spot alone", within: Self.moveLimit) {
                try await self.isReplaced(world)
            }
            let launched = try #require(world.position("launch"))
            let evicted = try #require(world.position("evict") { $0["emptiedNode"]?.string != nil })
            #expect(launched < evicted)
        }
        let bought = await world.cloud.boughtCount
        #expect(bought == 2)
        #expect(world.bearer.forbidden.isEmpty)
    }

    @Test("spot nodes are replaced by others that have become much cheaper while the controller runs")
    func cheaperSpot() async throws {
        let zones = ["zone-a", "zone-b"]
        let world = try SpotWorld(
            capacity: [Self.spot: 1, BuyingWorld.offering("zone-b"): 1],
            configuration: BuyingWorld.configuration(zones: zones, priceStepMicroUSD: 1))
        try await world.run(as: "one", Self.impatient) {
            world.addOwnedPod("a", runTime: "24h")
            try await eventually("the pod runs in the first zone") { try await world.runs("a") != nil }
            #expect(try await world.cloud.machines(of: "gpus").map(\.offering.zone) == ["zone-a"])
            let cheaper = BuyingWorld.configuration(zones: zones, priceStepMicroUSD: -7_000_000)
            await world.controller.use(cheaper.pools)
            try await eventually("the pod runs in the second zone alone", within: Self.moveLimit) {
                let machines = try await world.cloud.machines(of: "gpus")
                guard machines.map(\.offering.zone) == ["zone-b"] else { return false }
                return try await world.runs("a") == machines.first?.id.rawValue
            }
        }
        let bought = await world.cloud.boughtCount
        #expect(bought == 2)
    }

    @Test(
        "if a controller ends after it has bought a replacement, the next one uses it and buys no other")
    func restart() async throws {
        let world = try await self.dearNode()
        try await world.run(as: "one", Self.impatient) {
            try await eventually("the replacement is bought") { await world.cloud.boughtCount == 2 }
        }
        // With these options no node stays unchanged for long enough to be consolidated, and idle nodes are deleted
        // after a second.
        func change(_ options: inout CapacityOptions) {
            options.consolidationDelay = .seconds(3600)
            options.idleDelay = .seconds(1)
        }
        try await world.run(as: "two", change) {
            try await eventually("the pod runs on spot alone", within: Self.moveLimit) {
                try await self.isReplaced(world)
            }
        }
        let bought = await world.cloud.boughtCount
        #expect(bought == 2)
    }

    // MARK: Schedules

    @Test("a schedule's nodes are ready before its window starts, and are removed after it has ended")
    func schedule() async throws {
        let configuration = Self.configuration { pool in
            let window = WeeklyWindow(days: [.mon], startMinute: 510, minuteCount: 30)
            pool.schedules = [ScheduledMinimum(window: window, minNodes: 2)]
            pool.bootSeconds = 600
        }
        let world = try SpotWorld(capacity: [Self.spot: 4], configuration: configuration)
        // 08:30 on the first Monday after 1970-01-01.
        let opens: Int64 = (4 * 86_400 + 510 * 60) * 1000
        try await world.run(as: "early", { $0.epochMillis = opens - 3_600_000 }) {
            try await eventually("the pool is listed") { world.hasLogged("list_machines") }
        }
        var bought = await world.cloud.boughtCount
        #expect(bought == 0)
        try await world.run(as: "ready", { $0.epochMillis = opens - 602_000 }) {
            try await eventually("two nodes stand ready") {
                try await world.claims().flatMap(\.machines).count { $0.phase == .joined } == 2
            }
        }
        func late(_ options: inout CapacityOptions) {
            options.epochMillis = opens + 30 * 60_000
            options.idleDelay = .seconds(1)
        }
        try await world.run(as: "late", late) {
            try await eventually("they are given back") { try await world.cloud.machines(of: "gpus").isEmpty }
        }
        bought = await world.cloud.boughtCount
        #expect(bought == 2)
    }
}
