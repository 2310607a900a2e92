package import KubernetesAPI
package import SchedulingModel

// `berth.yaml` writes amounts and taints as Kubernetes does, so the settings and the import convert them alike.

extension ResourceAmounts {
    /// The resources of a node: rounded down, and 0 for negative amounts.
    package init(offered quantities: [String: Quantity]) {
        var amounts: [ResourceName: Int64] = [:]
        for (name, quantity) in quantities where !quantity.isNegative {
            amounts[ResourceName(name)] = Self.amount(of: quantity, name: name, rounding: .down)
        }
        self.init(amounts)
    }

    /// The requests of a pod, rounded up. Negative amounts are skipped here, and `ContainerDemand` reports them.
    package init(asked quantities: [String: Quantity]) {
        if quantities.isEmpty {
            self.init()
            return
        }
        var amounts: [ResourceName: Int64] = [:]
        for (name, quantity) in quantities where !quantity.isNegative {
            amounts[ResourceName(name)] = Self.amount(of: quantity, name: name, rounding: .up)
        }
        self.init(amounts)
    }

    private static func amount(of quantity: Quantity, name: String, rounding: Quantity.Rounding) -> Int64 {
        name == "cpu" ? quantity.thousandths(rounding: rounding) : quantity.units(rounding: rounding)
    }
}

extension Taint {
    package init(_ wire: Node.Taint) {
        let effect: Effect =
            switch wire.effect {
            case .noSchedule: .noSchedule
            case .preferNoSchedule: .preferNoSchedule
            case .noExecute: .noExecute
            }
        self.init(key: wire.key, value: wire.value, effect: effect)
    }
}
