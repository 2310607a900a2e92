import SchedulingModel

/// Nodes on which kube-scheduler would currently fail with an error on a shape's claims. kube-scheduler then stops
/// trying to place the pod, instead of skipping the node.
struct ClaimFailures: Sendable {
    /// The nodes that kube-scheduler would check.
    let nodes: NodeBitset
    private var shortageByNode: [Int: DeviceShortage] = [:]
    /// The failure on the failing node with the lowest index.
    private(set) var first: DeviceShortage?

    init(on nodes: NodeBitset) { self.nodes = nodes }

    mutating func set(_ shortage: DeviceShortage?, on node: Int) {
        guard shortage != nil || self.shortageByNode[node] != nil else { return }
        self.shortageByNode[node] = shortage
        self.first = self.shortageByNode.min { $0.key < $1.key }?.value
    }
}

extension SolverState {
    /// True if the pod has claims that could cause an allocation error in kube-scheduler, but no node would cause that
    /// error now. False for a pod without such claims.
    public func canNoLongerFail(onClaimsOf pod: Int) -> Bool {
        guard !self.claimFailures.isEmpty, let failures = self.claimFailures[self.classes.known(pod)] else {
            return false
        }
        return failures.first == nil
    }

    /// - Parameter nodes: The nodes that the shape may use, without regard to its claims.
    mutating func findClaimFailures(of shape: Int, on nodes: NodeBitset) {
        let claims = self.classes.shapes[shape].claims
        guard claims.problem == nil, self.claims.layouts.contains(where: claims.mayFail) else { return }
        self.claimFailures[shape] = ClaimFailures(on: nodes)
        for node in 0..<self.nodeCount { self.updateClaimFailure(of: shape, on: node) }
    }

    /// Call this after a pod was placed on the node or removed from it.
    mutating func updateClaimFailures(on node: Int) {
        for shape in self.claimFailures.keys.sorted() {
            guard self.claims.hasRemoteDevices else {
                self.updateClaimFailure(of: shape, on: node)
                continue
            }
            for other in 0..<self.nodeCount { self.updateClaimFailure(of: shape, on: other) }
        }
    }

    private mutating func updateClaimFailure(of shape: Int, on node: Int) {
        guard self.claimFailures[shape]?.nodes.contains(node) ?? false else { return }
        let claims = self.classes.shapes[shape].claims
        let layout = self.claims.layoutIndex(of: node)
        var failure: DeviceShortage?
        if self.amountsFit(shape, on: node), claims.mayFail(on: self.claims.layouts[layout]) {
            let settled = claims.haveSpecialCases ? self.claimsWithoutSearch(claims.claims, on: node) : []
            failure = claims.failure(
                on: self.claims.layouts[layout], at: layout, self.claims.remaining(of: node), settled: settled)
        }
        self.claimFailures[shape]?.set(failure, on: node)
    }
}
