/// A parsed regular expression.
indirect enum PatternNode: Sendable {
    case character(ScalarSet)
    case assertion(Pattern.Assertion)
    case sequence([PatternNode])
    case either([PatternNode])
    /// - Parameter maximum: Nil for no limit.
    case repeated(PatternNode, minimum: Int, maximum: Int?, isGreedy: Bool)
}

/// Turns a regular expression into instructions.
struct PatternCompiler {
    /// The maximum number of instructions. Counted repetitions are unrolled, so a short expression can produce many.
    private static let maximumLength = 5_000

    private(set) var instructions: [Pattern.Instruction] = []

    mutating func add(_ node: PatternNode) throws(Pattern.Problem) {
        guard self.instructions.count < Self.maximumLength else {
            throw .unknown("a regular expression with too many repetitions")
        }
        switch node {
        case .character(let set): self.instructions.append(.character(set))
        case .assertion(let assertion): self.instructions.append(.assertion(assertion))
        case .sequence(let parts): for part in parts { try self.add(part) }
        case .either(let parts): try self.addChoice(of: parts)
        case .repeated(let part, let minimum, let maximum, let isGreedy):
            try self.add(part, minimum: minimum, maximum: maximum, isGreedy)
        }
    }

    private mutating func add(
        _ part: PatternNode, minimum: Int, maximum: Int?, _ isGreedy: Bool
    ) throws(Pattern.Problem) {
        if let maximum {
            for _ in 0..<minimum { try self.add(part) }
            // Each further repetition is optional, and is only tried if the previous repetition matched.
            var exits: [Int] = []
            for _ in minimum..<max(minimum, maximum) {
                exits.append(self.reserve())
                try self.add(part)
            }
            for exit in exits { self.split(at: exit, to: self.instructions.count, isGreedy) }
            return
        }
        for _ in 1..<max(1, minimum) { try self.add(part) }
        let entrance = minimum == 0 ? self.reserve() : nil
        let start = self.instructions.count
        try self.add(part)
        let exit = self.instructions.count + 1
        self.instructions.append(isGreedy ? .split(start, exit) : .split(exit, start))
        if let entrance { self.split(at: entrance, to: exit, isGreedy) }
    }

    private mutating func addChoice(of parts: [PatternNode]) throws(Pattern.Problem) {
        var ends: [Int] = []
        for part in parts.dropLast() {
            let start = self.reserve()
            try self.add(part)
            ends.append(self.reserve())
            self.split(at: start, to: self.instructions.count, true)
        }
        if let last = parts.last { try self.add(last) }
        for end in ends { self.instructions[end] = .jump(self.instructions.count) }
    }

    private mutating func reserve() -> Int {
        self.instructions.append(.jump(0))
        return self.instructions.count - 1
    }

    /// Adds a choice between the next instruction and `exit`.
    private mutating func split(at place: Int, to exit: Int, _ prefersNext: Bool) {
        self.instructions[place] = prefersNext ? .split(place + 1, exit) : .split(exit, place + 1)
    }
}
