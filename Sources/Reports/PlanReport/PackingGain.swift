package import SchedulingModel

/// How many nodes the running GPU pods would need if Berth had placed them.
package struct PackingGain: Hashable, Sendable {
    /// The nodes that run GPU pods now.
    let nodeCountInUse: Int
    /// Those of them that would run none. Sorted.
    let freedNodes: [NodeName]
    /// The price of `freedNodes` together; nil if that of any is unknown.
    let freedPricePerHourMicroUSD: Int64?

    package init(nodeCountInUse: Int, freedNodes: [NodeName], freedPricePerHourMicroUSD: Int64?) {
        self.nodeCountInUse = nodeCountInUse
        self.freedNodes = freedNodes
        self.freedPricePerHourMicroUSD = freedPricePerHourMicroUSD
    }

    private var neededNodeCount: Int { self.nodeCountInUse - self.freedNodes.count }

    var text: String {
        let price =
            self.freedPricePerHourMicroUSD.map { ", which saves \(PurchaseReport.text($0)) USD per hour" } ?? ""
        return "with packGPUs, the running GPU pods would need \(self.neededNodeCount) of "
            + "their \(self.nodeCountInUse) nodes\(price)"
    }

    var value: ReportValue {
        .object([
            .init("nodesInUse", .integer(self.nodeCountInUse)), .init("nodesNeeded", .integer(self.neededNodeCount)),
            .init("freedNodes", .strings(self.freedNodes.map(\.rawValue))),
            .init("freedPricePerHourUSD", self.freedPricePerHourMicroUSD.map { .number(Double($0) / 1e6) } ?? .null),
        ])
    }
}
