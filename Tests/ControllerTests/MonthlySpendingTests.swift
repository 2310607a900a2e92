import CloudProviders
import ClusterImport
import ControlLoop
import FakeKubernetesAPI
import Foundation
import KubernetesAPI
import KubernetesClient
import LoopImport
import PlanReport
import SchedulingModel
import SimulatedProvider
import Testing

@testable import Controller

@Suite("The month's limit in dollars")
struct MonthlySpendingTests {
    private static let day: Int64 = 86_400

    @Test("the record counts the time without a controller, and starts again with each month")
    func record() {
        var record = MonthlySpending(atSeconds: 29 * Self.day)
        record.advance(toSeconds: 29 * Self.day, perHourMicroUSD: 10)
        record.advance(toSeconds: 30 * Self.day, perHourMicroUSD: 1)
        #expect(record.spentMicroUSD == 240)
        record.advance(toSeconds: 31 * Self.day + 7200, perHourMicroUSD: 1)
        #expect(record.spentMicroUSD == 2)
    }

    @Test("the record grows while a machine runs, and a new controller stops buying at the limit")
    func spending() async throws {
        let (server, token) = try BuyingWorld.server(components: ["buy-nodes"])
        let inner = InProcessTransport(server)
        let (client, transport) = (KubernetesClient(transport: inner), BearerTransport(inner, token: token))
        let cloud = SimulatedNodePoolProvider(capacity: [BuyingWorld.offering("eu-west-1a"): 4])
        func run(limitMicroUSD limit: Int64, _ body: (Controller) async throws -> Void) async throws {
            var configuration = BuyingWorld.configuration(zones: ["eu-west-1a"], priceStepMicroUSD: 1_000_000)
            configuration.capacity.maxPerMonthMicroUSD = limit
            var options = ControllerOptions()
            (options.capacity, options.spendingInterval) = (CapacityOptions(provider: cloud), .milliseconds(200))
            let controller = Controller(
                KubernetesClient(transport: transport), configuration: configuration, options: options)
            let running = Task { try await controller.run() }
            defer { running.cancel() }
            try await body(controller)
            running.cancel()
            _ = await running.result
        }
        func recorded(_ key: String) async -> Int64 {
            let path = ResourcePath(
                apiVersion: "v1", plural: "configmaps", namespace: "berth-system", name: MonthlySpending.name)
            return (try? await client.get(path))?.root["data"]?[key]?.string.flatMap { Int64($0) } ?? 0
        }
        try await client.addPodGroup("pair", minMember: 1)
        try await client.addGatedMember("a")
        try await run(limitMicroUSD: 1_000_000_000) { controller in
            try await eventually("a second write of the record") { await recorded("spentMicroUSD") > 0 }
            try await client.addPodGroup("news", minMember: 1)
            try await eventually("the plan has the savings") { await controller.report?.savings != nil }
            let text = controller.metrics.text()
            for name in ["if_on_demand", "idle", "repeated"] {
                #expect(text.contains("\nberth_spend_\(name)_usd_total"))
            }
        }
        // This limit would pay for an hour of two machines, if nothing had been spent.
        let price = await recorded("perHourMicroUSD")
        try await client.addGatedMember("b")
        try await run(limitMicroUSD: 2 * price) { controller in
            try await eventually("the limit holds the second pod") {
                controller.metrics.text().contains("berth_pods_held_by_spend_limit{limit=\"month\",pool=\"\"} 1")
                    && controller.metrics.text().contains("berth_spend_usd_this_month 0.")
            }
        }
        #expect(await cloud.boughtCount == 1)
    }

    @Test("a new controller reads the record, and buys only if the rest pays for an hour", arguments: [false, true])
    func restart(isUsedUp: Bool) async throws {
        let (server, token) = try BuyingWorld.server(components: ["buy-nodes"])
        let inner = InProcessTransport(server)
        let (client, transport) = (KubernetesClient(transport: inner), BearerTransport(inner, token: token))
        var configuration = BuyingWorld.configuration(zones: ["eu-west-1a"], priceStepMicroUSD: 1_000_000)
        configuration.capacity.maxPerMonthMicroUSD = 1_000_000_000
        // A time in the future keeps the test independent of the month's end.
        var data = MonthlySpending(atSeconds: 4_000_000_000).data
        data["spentMicroUSD"] = isUsedUp ? "999999999" : "0"
        try await RecordObject(namespace: "berth-system", name: MonthlySpending.name, label: MonthlySpending.label)
            .write(data, replacing: nil, with: client)
        try await client.addPodGroup("pair", minMember: 1)
        try await client.addGatedMember("a")
        let cloud = SimulatedNodePoolProvider(capacity: [BuyingWorld.offering("eu-west-1a"): 4])
        var options = ControllerOptions()
        options.leaseNamespace = "berth-system"
        options.capacity = CapacityOptions(provider: cloud)
        let controller = Controller(
            KubernetesClient(transport: transport), configuration: configuration, options: options)
        let running = Task { try await controller.run() }
        defer { running.cancel() }
        try await eventually("the limit decides") {
            guard isUsedUp else { return await cloud.boughtCount == 1 }
            let text = controller.metrics.text()
            return text.contains("berth_pods_held_by_spend_limit{limit=\"month\",pool=\"\"} 1")
                && text.contains("berth_spend_usd_this_month 999.99")
        }
        #expect(await cloud.boughtCount == (isUsedUp ? 0 : 1))
        #expect(transport.forbidden.isEmpty)
    }

    @Test("if the record is unreadable, the pod's condition says so")
    func unreadable() async throws {
        let cluster = Cluster()
        try await RecordObject(namespace: "default", name: MonthlySpending.name, label: MonthlySpending.label)
            .write(["spentMicroUSD": "12.5"], replacing: nil, with: cluster.client)
        try await cluster.addPod("a", gated: true)
        var configuration = BuyingWorld.configuration(zones: ["eu-west-1a"], priceStepMicroUSD: 0)
        configuration.capacity.maxPerMonthMicroUSD = 1_000_000_000
        var options = ControllerOptions()
        options.leaseNamespace = "default"
        options.capacity = CapacityOptions(provider: SimulatedNodePoolProvider(capacity: [:]))
        try await cluster.withController(Controller(cluster.client, configuration: configuration, options: options)) {
            try await eventually("the condition names the record") {
                let message = try await cluster.condition("berth.dev/Placed", of: "a")?["message"]?.string
                return message?.contains(MonthlySpending.name) == true
            }
        }
    }
}
