package import ControlLoop
import ScenarioSupport
package import SchedulingModel

/// The pool of the loop's transcripts and tests. Its nodes have 8 GPUs: spot in zone a, on demand in zone b.
package enum SamplePool {
    package static let spot = OfferingKey(instanceType: "box-8", zone: "a", capacityType: .spot)
    package static let onDemand = OfferingKey(instanceType: "box-8", zone: "b", capacityType: .onDemand)
    static let reserved: OfferingKey = OfferingKey(instanceType: "box-8", zone: "a", capacityType: .reserved)

    package static func pool(maxNodes: Int, minNodes: Int) -> NodePool {
        func offering(_ key: OfferingKey, _ price: Int64) -> NodeOffering {
            NodeOffering(
                pool: "gpus", key: key, pricePerHourMicroUSD: price,
                template: .gpu("template", count: 8, labels: ["topology.kubernetes.io/zone": key.zone]))
        }
        return NodePool(
            name: "gpus", offerings: [offering(self.spot, 1_000_000), offering(self.onDemand, 3_000_000)],
            minNodes: minNodes, maxNodes: maxNodes)
    }

    /// `base` with short delays for purchases and scale-downs.
    package static func configuration(from base: ControlLoopConfiguration) -> ControlLoopConfiguration {
        var configuration = base
        configuration.purchaseDelayMillis = 0
        configuration.joinMillis = 600_000
        configuration.idleMillis = 60_000
        configuration.settleMillis = 5000
        configuration.tokenPrefix = "t"
        return configuration
    }

    package static func node(_ name: String, taints: [Taint] = []) -> NodeState {
        var node = NodeState.gpu(name, count: 8, labels: ["topology.kubernetes.io/zone": "a"], taints: taints)
        node.providerID = "sim:///a/\(name)"
        return node
    }
}
