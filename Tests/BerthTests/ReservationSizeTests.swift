import Testing

@Suite("Purchases from a capacity reservation")
struct ReservationSizeTests {
    @Test("a plan gives the price on demand if the size is unknown", arguments: [("", true), ("count: 2", false)])
    func warning(count: String, warns: Bool) {
        let plan: SmallPlan = SmallPlan(
            [SmallPlan.node("cpu", gpus: 0)] + ["x", "z"].map { SmallPlan.pod($0, on: nil, gpus: 8) },
            configuration: """
                pools:
                - name: gpu
                  instanceTypes: [p4d.24xlarge]
                  zones: [a]
                  prices: [{instanceType: p4d.24xlarge, capacityType: on-demand, usdPerHour: 20}]
                  reservations: [{instanceType: p4d.24xlarge, zone: a, \(count)}]
                """)
        #expect(plan.purchaseCount > 0)
        #expect(plan.warnings.contains("UnknownReservationSize") == warns)
        #expect(plan.table.contains("would cost about $40.00 per hour") == warns)
    }
}
