extension PodState {
    /// Whether the pod may run on the node, and the node has enough devices for it, free or in use.
    package func couldUseDevices(of node: NodeState) -> Bool {
        let constraints = self.constraints
        return constraints.selects(node) && constraints.untoleratedTaint(of: node) == nil && !self.avoids(node)
            && (self.claimsDevices
                || self.deviceRequests.allSatisfy {
                    node.pool(for: $0.resource) != nil && self.requests[$0.resource] <= node.allocatable[$0.resource]
                })
    }
}
