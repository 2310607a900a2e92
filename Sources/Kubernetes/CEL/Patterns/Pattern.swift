/// A regular expression in RE2's syntax, for CEL's `matches` and for other patterns that Go programs evaluate.
///
/// All alternatives are followed at the same time (Thompson, 1968, with Pike's method to keep the preferred match). So
/// the time is at most proportional to the length of the text times the number of instructions. Swift's own regular
/// expressions use backtracking, which can take exponential time.
package struct Pattern: Sendable {
    enum Assertion: Sendable {
        case startOfText, endOfText, startOfLine, endOfLine, wordBoundary, noWordBoundary
    }

    enum Instruction: Sendable {
        case character(ScalarSet)
        case assertion(Assertion)
        /// Continues at both positions, and prefers the first one.
        case split(Int, Int)
        case jump(Int)
        case match
    }

    package enum Problem: Error {
        /// RE2 would refuse the expression.
        case invalid(String)
        /// RE2 may accept the expression, but it is not supported here.
        case unknown(String)
    }

    let instructions: [Instruction]

    /// - Parameter isForNames: Whether only names of Kubernetes objects are matched, which are ASCII. The escapes `\x`,
    ///   `\Q` and `\p` for letters and digits are then supported too.
    package init(_ text: String, isForNames: Bool = false) throws(Problem) {
        var parser = PatternParser(text, isForNames: isForNames)
        var compiler = PatternCompiler()
        try compiler.add(try parser.parse())
        self.instructions = compiler.instructions + [.match]
    }

    /// Whether any part of the text matches.
    package func occurs(in text: String) -> Bool { self.firstMatch(in: Array(text.unicodeScalars)) != nil }

    /// The leftmost match that starts at `start` or later. If several start at the same position, returns the match
    /// that the expression prefers, such as its first alternative.
    ///
    /// - Complexity: O(*t* · *i*) for *t* characters of text and *i* instructions.
    func firstMatch(in text: [Unicode.Scalar], from start: Int = 0) -> Range<Int>? {
        var search = Search(instructions: self.instructions, text: text)
        return search.run(from: start)
    }
}

private struct Search {
    struct Thread {
        let instruction: Int
        let start: Int
    }

    let instructions: [Pattern.Instruction]
    let text: [Unicode.Scalar]
    /// For each instruction, the position in the text at which it was last reached.
    var reached: [Int]

    init(instructions: [Pattern.Instruction], text: [Unicode.Scalar]) {
        self.instructions = instructions
        self.text = text
        self.reached = Array(repeating: -1, count: instructions.count)
    }

    mutating func run(from start: Int) -> Range<Int>? {
        var threads: [Thread] = []
        var best: Range<Int>?
        var position = start
        self.follow(Thread(instruction: 0, start: position), at: position, into: &threads)
        while true {
            let current = threads
            threads.removeAll(keepingCapacity: true)
            search: for thread in current {
                switch self.instructions[thread.instruction] {
                case .match:
                    // The remaining threads are less preferred.
                    best = thread.start..<position
                    break search
                case .character(let set) where position < self.text.count && set.contains(self.text[position]):
                    let next = Thread(instruction: thread.instruction + 1, start: thread.start)
                    self.follow(next, at: position + 1, into: &threads)
                default: continue
                }
            }
            position += 1
            if position > self.text.count { return best }
            if best == nil {
                self.follow(Thread(instruction: 0, start: position), at: position, into: &threads)
            } else if threads.isEmpty {
                return best
            }
        }
    }

    /// Adds all instructions that read a character and can be reached from here without reading one, in order of
    /// preference.
    private mutating func follow(_ thread: Thread, at position: Int, into threads: inout [Thread]) {
        var waiting = [thread.instruction]
        while let instruction = waiting.popLast() {
            guard self.reached[instruction] != position else { continue }
            self.reached[instruction] = position
            switch self.instructions[instruction] {
            case .jump(let target): waiting.append(target)
            case .split(let first, let second): waiting += [second, first]
            case .assertion(let assertion):
                if self.holds(assertion, at: position) { waiting.append(instruction + 1) }
            case .character, .match: threads.append(Thread(instruction: instruction, start: thread.start))
            }
        }
    }

    private func holds(_ assertion: Pattern.Assertion, at position: Int) -> Bool {
        let before = position > 0 ? self.text[position - 1] : nil
        let after = position < self.text.count ? self.text[position] : nil
        let isBoundary = before.map(ScalarSet.word.contains) ?? false != after.map(ScalarSet.word.contains) ?? false
        return switch assertion {
        case .startOfText: before == nil
        case .endOfText: after == nil
        case .startOfLine: before == nil || before == "\n"
        case .endOfLine: after == nil || after == "\n"
        case .wordBoundary: isBoundary
        case .noWordBoundary: !isBoundary
        }
    }
}
