import SchedulingModel

/// Distinguishes the taints of nodes that have just joined from permanent ones.
extension Taint {
    /// Whether the taint comes from Berth or an autoscaler, or announces an interruption. Such a taint is neither a
    /// start-up taint nor a permanent taint of the pool.
    private var isDecision: Bool {
        NodeSignal.isSignal(self) || Self.decisions.contains { self.key.hasPrefix($0) }
    }

    private static let decisions = [
        "berth.dev/", "ToBeDeletedByClusterAutoscaler", "DeletionCandidateOfClusterAutoscaler", "karpenter.sh/disrupt",
        Taint.statusPrefix + "berth-",
    ]

    /// Whether the taint's key shows that the taint is temporary. This holds for Kubernetes' node condition taints, and
    /// for start-up taints that an agent removes once it runs on the node.
    private var saysThatItEnds: Bool {
        self.key.hasPrefix("node.kubernetes.io/") || Self.beginnings.contains { self.key.lowercased().contains($0) }
    }

    private static let beginnings = [
        "not-ready", "notready", "uninitialized", "unregistered", "unavailable", "startup", "initializing",
    ]

    /// Whether a node with this taint is still starting, given the taints that nodes of its kind keep.
    ///
    /// Any taint that the pool does not declare may be temporary, even a cordon: health checks cordon new nodes until
    /// the checks have passed. A taint named after a device resource, such as `nvidia.com/gpu`, is permanent.
    func isOfStart(besides template: NodeState) -> Bool {
        self.isHard && !self.isDecision && template.allocatable[ResourceName(self.key)] == 0
            && ResourceName(self.key) != .nvidiaGPU
            && !template.taints.contains { $0.key == self.key && $0.effect == self.effect }
    }

    /// Whether the taint counts as permanent if a node still has it after start-up. The pool's next node is then
    /// expected to have it, too.
    var staysOnNodes: Bool { !self.isDecision && !self.saysThatItEnds }
}
