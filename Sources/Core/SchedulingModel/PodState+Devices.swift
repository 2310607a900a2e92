extension PodState {
    /// Whether the pod may run on the node, and the node has enough devices for it, free or in use.
    package func couldUseDevices(of node: NodeState) -> Bool {
        guard
            self.claimsDevices
                || self.deviceRequests.allSatisfy({
                    self.requests[$0.resource] <= node.allocatable[$0.resource] && node.pool(for: $0.resource) != nil
                })
        else { return false }
        return self.constraints.selects(node) && self.constraints.untoleratedTaint(of: node) == nil
            && !self.avoids(node)
    }
}
