/// Says something about each node, by the node's index.
protocol NodeAnswer: Equatable, Sendable {
    mutating func apply(_ shift: IndexShift)
}

extension NodeBitset: NodeAnswer {}

/// Keeps the answers to questions that are asked of every node, such as which nodes allow a pod. When an answer is next
/// needed, only the nodes that have joined or changed since are asked again.
struct NodeAnswers<Question: Hashable & Sendable, Answer: NodeAnswer>: Sendable {
    /// Bounds the memory.
    private static var questionLimit: Int { 8192 }
    /// An answer that has missed about so many changes is dropped, because asking all nodes is then quicker.
    private static var changeLimit: Int { 512 }

    private var entries: [Question: (answer: Answer, seenCount: Int)] = [:]
    /// The latest changes. `droppedCount` others came before them.
    private var changes: [NodeChange] = []
    private var droppedCount: Int = 0

    mutating func note(_ change: NodeChange) {
        guard !self.entries.isEmpty else { return }
        self.changes.append(change)
        guard self.changes.count == Self.changeLimit else { return }
        self.changes.removeFirst(Self.changeLimit / 2)
        self.droppedCount += Self.changeLimit / 2
        self.entries = self.entries.filter { [droppedCount] in $0.value.seenCount >= droppedCount }
    }

    /// - Parameters:
    ///   - askAll: Asks every node.
    ///   - askAgain: Corrects the answer for one node.
    mutating func answer(
        to question: Question, askAll: () -> Answer, askAgain: (inout Answer, Int) -> Void
    ) -> Answer {
        let count: Int = self.droppedCount + self.changes.count
        guard let known = self.entries[question] else {
            if self.entries.count == Self.questionLimit { self.entries = [:] }
            let answer: Answer = askAll()
            self.entries[question] = (answer, count)
            return answer
        }
        guard known.seenCount < count else { return known.answer }
        var (answer, changed): (Answer, [Int]) = (known.answer, [])
        for change in self.changes.dropFirst(known.seenCount - self.droppedCount) {
            switch change {
            case .changed(let node): changed.append(node)
            case .shifted(let shift):
                answer.apply(shift)
                changed = changed.compactMap(shift.moved)
            }
        }
        for node in Set(changed) { askAgain(&answer, node) }
        assert(answer == askAll(), "a kept answer differs from a fresh one")
        self.entries[question] = (answer, count)
        return answer
    }
}

enum NodeChange {
    case shifted(IndexShift)
    /// Also follows each insertion.
    case changed(Int)
}
