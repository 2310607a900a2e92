import SchedulingModel

/// Results of earlier extender calls. They can be reused for the nodes whose pods have not changed.
struct AnswerCache {
    /// By pod shape: the filter result for every node, and how many of `changedNodes` it knows. Pods of one shape have the same
    /// requirements.
    private var verdictsByShape: [Int: (verdicts: [ExtenderView.Verdict], changeCount: Int)] = [:]
    private var changedNodes: [Int] = []
    /// The number of idle devices on each node; empty until first requested.
    var idleDevicesByNode: [Int] = []

    /// The cache is cleared when it would hold more verdicts than this.
    private static let limit = 4_000_000

    /// Removes the verdicts, so that the caller can correct those on the changed nodes without a copy.
    mutating func takeVerdicts(of shape: Int) -> (verdicts: [ExtenderView.Verdict], changedNodes: ArraySlice<Int>)? {
        self.verdictsByShape.removeValue(forKey: shape).map { ($0.verdicts, self.changedNodes[$0.changeCount...]) }
    }

    mutating func keep(_ verdicts: [ExtenderView.Verdict], of shape: Int) {
        if (self.verdictsByShape.count + 1) * verdicts.count > Self.limit { self.verdictsByShape = [:] }
        self.verdictsByShape[shape] = (verdicts, self.changedNodes.count)
    }

    mutating func noteChange(of nodes: [Int], by pod: PodState) {
        if pod.keepsOthersAway { self.verdictsByShape = [:] }
        self.changedNodes += nodes
        self.idleDevicesByNode = []
    }
}
