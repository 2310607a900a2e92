public import SchedulingModel

/// Why a pod may not run on each node of a cluster. An answer is the list of rejection reasons for one node. A large
/// cluster has few distinct answers, so nodes share them and callers evaluate each answer only once.
public struct NodeRejections: Sendable {
    /// In the order of the first node of each answer. Empty for nodes on which the pod may run. Equal answers may occur
    /// more than once.
    public private(set) var answers: [[RejectionReason]] = []
    /// The number of nodes with each answer.
    public private(set) var nodeCounts: [Int] = []
    /// The lowest node index with each answer.
    public private(set) var firstNodes: [Int] = []
    /// For each node, the position of its answer in `answers`.
    public private(set) var answerByNode: [Int32] = []

    init(nodeCount: Int) { self.answerByNode.reserveCapacity(nodeCount) }

    public subscript(node: Int) -> [RejectionReason] { self.answers[Int(self.answerByNode[node])] }

    /// The nodes whose answers satisfy `isWanted`, ascending.
    public func nodes(where isWanted: ([RejectionReason]) -> Bool) -> [Int] {
        let wanted = self.answers.map(isWanted)
        return self.answerByNode.indices.filter { wanted[Int(self.answerByNode[$0])] }
    }

    /// Adds the answer for the next node.
    mutating func append(_ answer: [RejectionReason]) {
        if let last = self.answerByNode.last, self.answers[Int(last)] == answer { return self.appendLike(Int(last)) }
        self.firstNodes.append(self.answerByNode.count)
        self.answers.append(answer)
        self.nodeCounts.append(0)
        self.appendLike(self.answers.count - 1)
    }

    /// Adds the next node with the same answer as an earlier one.
    mutating func append(answerOf node: Int) { self.appendLike(Int(self.answerByNode[node])) }

    private mutating func appendLike(_ answer: Int) {
        self.answerByNode.append(Int32(answer))
        self.nodeCounts[answer] += 1
    }
}
