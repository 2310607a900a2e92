import CapacityPlanner
import ControlLoop
import SchedulingModel
import TestSupport

/// Sells machines with 8 GPUs, and stores the records of the launches.
struct Cloud {
    private static let offering = OfferingKey(instanceType: "gpu-8", zone: "z", capacityType: .onDemand)
    static let pool = NodePool(
        name: "gpus",
        offerings: [
            NodeOffering(
                pool: "gpus", key: Self.offering, pricePerHourMicroUSD: 1_000_000,
                template: .gpu("template", count: 8, labels: [NodePool.label: "gpus"]))
        ], maxNodes: 4)

    private(set) var claims: [String: LaunchClaim] = [:]
    /// The token of each machine's launch.
    private(set) var machines: [MachineID: String] = [:]
    private(set) var boughtCount = 0

    /// The node of a machine that has started.
    func node(of machine: MachineID) -> NodeState? {
        var node = self.machines[machine].flatMap {
            Self.pool.expectedNode(Self.offering, as: NodeName(machine.rawValue), launch: $0)
        }
        node?.providerID = "sim:///z/\(machine)"
        return node
    }

    /// - Returns: The answer, and what the watch of the claims shows. Nil for an action on a node or pod.
    mutating func perform(_ action: PoolAction.Kind, version: UInt64) -> (PoolResult, [Event])? {
        switch action {
        case .record(var claim):
            guard self.claims[claim.token]?.version ?? 0 == claim.version else { return (.conflict, []) }
            claim.version = version
            self.claims[claim.token] = claim
            return (.recorded(version: version), [.claimChanged(claim)])
        case .forget(let claim):
            self.claims[claim.token] = nil
            return (.succeeded, [.claimRemoved(token: claim.token)])
        case .launch(let claim):
            let ids = (0..<claim.count).map { MachineID("\(claim.token)-\($0)") }
            for id in ids where self.machines.updateValue(claim.token, forKey: id) == nil { self.boughtCount += 1 }
            return (.launched(ids), [])
        case .delete(_, let ids):
            for id in ids { self.machines[id] = nil }
            return (.succeeded, [])
        case .list:
            let listed = self.machines.map { ListedMachine(id: $0.key, offering: Self.offering, token: $0.value) }
            return (.machines(listed.sorted { $0.id < $1.id }), [])
        case .taint, .mark: return nil
        }
    }
}
