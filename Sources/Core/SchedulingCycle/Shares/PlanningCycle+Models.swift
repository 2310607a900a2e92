import PlacementSolver
import SchedulingModel

/// The GPUs for which one set of guarantees holds: those of one model, or all.
struct GuaranteeScope {
    let model: String?
    /// The nodes with that model, and those without GPUs. Nil for all.
    let nodes: NodeBitset?
    /// The shares before this plan. Nil for all GPUs, whose shares the `Placer` keeps up to date.
    fileprivate let before: OwnerShares?

    static let allModels: GuaranteeScope = GuaranteeScope(model: nil, nodes: nil, before: nil)
}

/// Counts what the owners hold of each GPU model.
extension PlanningCycle {
    /// - Complexity: O(1) if all models count alike. Otherwise a pass over nodes and pods for each model, once in a plan.
    mutating func scopes() -> [GuaranteeScope] {
        if let known = self.guarantees.scopes { return known }
        let (snapshot, policy) = (self.snapshot, self.rules.policy)
        let models: GPUModels = GPUModels(policy, nodes: snapshot.nodes)
        let byNode: [String?] = models.all == [nil] ? [] : snapshot.nodes.map { models[$0.name] }
        let scopes: [GuaranteeScope] = models.all.map { model in
            guard let model else { return .allModels }
            let own: [NodeState] = self.nodesAndTemplates(of: model, among: byNode)
            let pods: [PodState] = snapshot.pods.filter { pod in
                if pod.node != nil || pod.standIn != nil { return models[pod.node ?? pod.nominatedNode] == model }
                return pod.queueStanding == .awaitsNewNode && own.contains(where: pod.couldUseDevices)
            }
            return GuaranteeScope(
                model: model, nodes: NodeBitset(capacity: byNode.count) { byNode[$0] ?? model == model },
                before: OwnerShares(models.policy, of: pods, model: model))
        }
        (self.guarantees.scopes, self.guarantees.models, self.guarantees.modelByNode) = (scopes, models, byNode)
        return scopes
    }

    /// The nodes with this model, and the kinds of such nodes that Berth can buy.
    func nodesAndTemplates(of model: String?, among modelByNode: [String?]) -> [NodeState] {
        let templates: [NodeState] = self.configuration.buyableDevices.flatMap(\.templates)
        guard model != nil else { return templates + self.snapshot.nodes }
        return templates.filter { GPUModels.model(of: $0, self.rules.policy) == model }
            + zip(self.snapshot.nodes, modelByNode).filter { $0.1 == model }.map(\.0)
    }

    /// Whether the node that the pod has or gets in this plan has the model.
    func runs(_ pod: Int, on model: String?) -> Bool {
        model == nil || self.state.node(of: pod).flatMap { self.guarantees.modelByNode[$0] } == model
    }

    mutating func sharesBeforePlan(in scope: GuaranteeScope) -> OwnerShares {
        if let before = scope.before ?? self.memory.shares { return before }
        let shares: OwnerShares = OwnerShares(self.rules.policy, of: self.snapshot.pods)
        self.memory.shares = shares
        return shares
    }

    mutating func sharesOfEachModel() -> [OwnerShares] { self.scopes().map { self.sharesAfterPreemption(in: $0) } }

    /// See `Plan.shares`.
    mutating func reportedShares() -> [GuaranteedShare] {
        self.scopes().flatMap { self.sharesBeforePlan(in: $0).all }.sorted {
            ($0.owner, $0.model ?? "") < ($1.owner, $1.model ?? "")
        }
    }
}

extension NodeBitset? {
    /// The nodes that are in both sets. Nil stands for all nodes.
    func intersection(_ other: NodeBitset?) -> NodeBitset? {
        guard var nodes = self, let other else { return self ?? other }
        nodes.formIntersection(other)
        return nodes
    }
}
