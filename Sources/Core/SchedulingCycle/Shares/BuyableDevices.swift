package import SchedulingModel

/// The most devices that all limits allow one pool to have.
package struct BuyableDevices: Hashable, Sendable {
    let count: Int
    /// The kinds of node that the pool offers.
    let templates: [NodeState]

    package init(count: Int, on templates: [NodeState]) { (self.count, self.templates) = (count, templates) }
}

extension [BuyableDevices] {
    func count(usableBy pod: PodState) -> Int {
        self.filter { $0.templates.contains(where: pod.couldUseDevices) }.reduce(0) { $0 + $1.count }
    }
}
