/// Results of earlier extender calls. They can be reused as long as the view's pods do not change.
struct AnswerCache {
    /// The filter result for every node, by pod shape. Pods of one shape have the same requirements.
    private(set) var verdictsByShape: [Int: [ExtenderView.Verdict]] = [:]
    /// The number of idle devices on each node; empty until first requested.
    var idleDevicesByNode: [Int] = []

    /// The cache is cleared when it would hold more verdicts than this.
    private static let limit = 4_000_000

    mutating func keep(_ verdicts: [ExtenderView.Verdict], of shape: Int) {
        if (self.verdictsByShape.count + 1) * verdicts.count > Self.limit { self.verdictsByShape = [:] }
        self.verdictsByShape[shape] = verdicts
    }
}
