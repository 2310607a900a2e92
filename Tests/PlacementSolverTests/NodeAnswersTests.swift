import Testing

@testable import PlacementSolver

@Suite("Answers about each node")
struct NodeAnswersTests {
    private var answers = NodeAnswers<String, NodeBitset>()
    private var isOpen = [true, false, true]

    private mutating func flip(_ node: Int) {
        self.isOpen[node].toggle()
        self.answers.note(.changed(node))
    }

    /// Returns the nodes that were asked again.
    @discardableResult
    private mutating func ask(_ question: String) -> [Int] {
        var asked: [Int] = []
        let isOpen = self.isOpen
        let answer = self.answers.answer(to: question) {
            NodeBitset(capacity: isOpen.count) { isOpen[$0] }
        } askAgain: {
            asked.append($1)
            $0.set($1, to: isOpen[$1])
        }
        #expect(answer.members == isOpen.indices.filter { isOpen[$0] })
        return asked
    }

    @Test("an answer is kept through many changes if it is used between them, and dropped otherwise")
    mutating func manyChanges() {
        self.ask("often")
        self.ask("seldom")
        for step in 0..<1200 {
            self.flip(step % 3)
            let asked = self.ask("often")
            #expect(asked == [step % 3])
        }
        self.flip(0)
        let asked = self.ask("seldom")
        #expect(asked.isEmpty)
    }

    @Test("a changed node is asked under its new index, after another has joined before it")
    mutating func shifted() {
        self.ask("open")
        self.flip(1)
        self.isOpen.insert(true, at: 0)
        self.answers.note(.shifted(IndexShift(inserting: 0)))
        self.answers.note(.changed(0))
        let asked = self.ask("open")
        #expect(asked.sorted() == [0, 2])
    }
}
