package import SchedulingModel

/// What is known about the machines behind the nodes. A report asks only when it writes the page or explains a node.
package protocol Fleet: Sendable {
    /// One machine for each node, in the same order.
    func machines(of nodes: [NodeState]) -> [NodeMachine]

    /// The machines that Berth has ordered, and that are not among the nodes yet.
    func orders(besides nodes: [NodeState]) -> [MachineOrder]
}

/// The machine of one node.
package struct NodeMachine: Hashable, Sendable {
    package var instanceType: String?
    /// Nil if the machine is of no known cloud. Its price is then what a cloud charges for the same GPUs.
    package var capacityType: CapacityType?
    package var dollarsPerHour: Double?
    /// Whether Berth has bought the machine.
    package var isBought = false
    package var transition: NodeTransition?

    package init() {}

    /// For example `p4d.24xlarge, spot, $8.00 an hour`; nil for a machine of no known cloud.
    var text: String? {
        guard let capacityType else { return nil }
        let microUSD: Int64? = self.dollarsPerHour.flatMap { Int64(exactly: ($0 * 1e6).rounded()) }
        let parts: [String?] = [
            self.instanceType, capacityType.rawValue, microUSD.map { "$\(PurchaseReport.text($0)) an hour" },
            self.isBought ? "bought by Berth" : nil,
        ]
        return parts.compactMap(\.self).joined(separator: ", ")
    }

    var members: [ReportValue.Member] {
        [
            .init("capacityType", .optional(self.capacityType?.rawValue)),
            .init("usdPerHour", self.dollarsPerHour.map(ReportValue.rounded) ?? .null),
        ]
    }
}

/// The machines of one purchase that have no node yet.
package struct MachineOrder: Hashable, Sendable {
    let offering: OfferingKey
    package let count: Int
    let sinceSeconds: Int64
    /// For one machine. Nil until the provider has created the machines, which cost nothing before.
    let dollarsPerHour: Double?

    package init(offering: OfferingKey, count: Int, sinceSeconds: Int64, dollarsPerHour: Double?) {
        self.offering = offering
        self.count = count
        self.sinceSeconds = sinceSeconds
        self.dollarsPerHour = dollarsPerHour
    }

    var value: ReportValue {
        .object([
            .init("offering", .string(self.offering.description)), .init("nodes", .integer(self.count)),
            .init("since", .integer(self.sinceSeconds)),
        ])
    }
}
