/// Parses expressions.
struct CELParser {
    /// The nesting limit, which keeps the recursive parser from overflowing the call stack. Deeper expressions count as
    /// unsupported, although Kubernetes allows more.
    private static let maximumDepth = 60

    private var tokens: CELTokenCursor
    private var depth = 0
    private var isTooDeep = false
    /// Variables that the surrounding macros and `cel.bind` have declared.
    private var declared: [String] = []
    private(set) var unknownParts: [String] = []

    init(tokens source: CELLexer.Source) { self.tokens = CELTokenCursor(source: source) }

    mutating func parse() throws(CELSyntaxError) -> CELNode {
        do throws(CELSyntaxError) {
            let root = try self.expression()
            guard case .end = self.tokens.next else { throw self.tokens.surprise }
            return root
        } catch {
            guard self.isTooDeep else { throw error }
            self.unknownParts = []
            return self.unknown("an expression nested too deeply")
        }
    }

    private mutating func unknown(_ part: String) -> CELNode {
        self.unknownParts.append(part)
        return .unknown(part)
    }

    // MARK: Operators

    private mutating func expression() throws(CELSyntaxError) -> CELNode {
        self.depth += 1
        defer { self.depth -= 1 }
        guard self.depth <= Self.maximumDepth else {
            self.isTooDeep = true
            throw self.tokens.surprise
        }
        let condition = try self.logical(isOr: true)
        guard self.tokens.skip("?") else { return condition }
        let then = try self.logical(isOr: true)
        try self.tokens.expect(":")
        return .condition(condition, then: then, otherwise: try self.expression())
    }

    private mutating func logical(isOr: Bool) throws(CELSyntaxError) -> CELNode {
        var parts: [CELNode] = []
        repeat {
            parts.append(isOr ? try self.logical(isOr: false) : try self.operation(rank: 0))
        } while self.tokens.skip(isOr ? "||" : "&&")
        return parts.count == 1 ? parts[0] : .logical(isOr: isOr, parts)
    }

    private static let ranks: [Set<CELOperator>] = [
        [.equal, .notEqual, .less, .lessOrEqual, .greater, .greaterOrEqual, .in], [.plus, .minus],
        [.times, .dividedBy, .modulo],
    ]

    private mutating func operation(rank: Int) throws(CELSyntaxError) -> CELNode {
        guard rank < Self.ranks.count else { return try self.unary() }
        let left = try self.operation(rank: rank + 1)
        var rest: [(sign: CELOperator, right: CELNode)] = []
        while let sign = self.nextOperator, Self.ranks[rank].contains(sign) {
            self.tokens.position += 1
            rest.append((sign, try self.operation(rank: rank + 1)))
        }
        return rest.isEmpty ? left : .operation(left, rest)
    }

    private var nextOperator: CELOperator? {
        switch self.tokens.next {
        case .sign(let text): CELOperator(rawValue: text)
        case .name("in"): .in
        default: nil
        }
    }

    private mutating func unary() throws(CELSyntaxError) -> CELNode {
        if self.tokens.skip("!") {
            var count = 1
            while self.tokens.skip("!") { count += 1 }
            let operand = CELNode.not(try self.path())
            return count % 2 == 0 ? .not(operand) : operand
        }
        guard self.tokens.skip("-") else { return try self.path() }
        switch self.tokens.next {
        case .value(.integer(let number)): return try self.path(behind: .value(.integer(-number)))
        case .value(.number(let number)): return try self.path(behind: .value(.number(-number)))
        case .tooLargeByOne: return try self.path(behind: .value(.integer(.min)))
        default: break
        }
        var count = 1
        while self.tokens.skip("-") { count += 1 }
        let operand = CELNode.negative(try self.path())
        return count % 2 == 0 ? .negative(operand) : operand
    }

    // MARK: Paths

    /// - Parameter literal: The value of the next token.
    private mutating func path(behind literal: CELNode) throws(CELSyntaxError) -> CELNode {
        self.tokens.position += 1
        return try self.steps(from: literal)
    }

    private mutating func path() throws(CELSyntaxError) -> CELNode { try self.steps(from: try self.primary()) }

    private mutating func steps(from first: CELNode) throws(CELSyntaxError) -> CELNode {
        var base = first
        var steps: [CELNode.Step] = []
        while true {
            if self.tokens.skip(".") {
                let isOptional = self.tokens.skip("?")
                let name = try self.tokens.name()
                if isOptional || !self.tokens.skip("(") {
                    steps.append(.field(name, isOptional: isOptional))
                } else if steps.isEmpty, case .name(let space) = base, self.isNamespace(space) {
                    base = try self.function(name, in: space)
                } else {
                    steps.append(try self.method(name))
                }
            } else if self.tokens.skip("[") {
                let isOptional = self.tokens.skip("?")
                steps.append(.element(try self.expression(), isOptional: isOptional))
                try self.tokens.expect("]")
            } else if case .name = base, self.tokens.skip("{") {
                _ = try self.entries()
                return self.unknown("a message literal")
            } else {
                return steps.isEmpty ? base : .path(base, steps)
            }
        }
    }

    private func isNamespace(_ name: String) -> Bool {
        let known = ["cel", "optional", "sets", "math", "strings", "lists", "ip", "cidr", "format", "base64", "regex"]
        return known.contains(name) && !self.declared.contains(name)
    }

    private mutating func function(_ name: String, in space: String) throws(CELSyntaxError) -> CELNode {
        guard space == "cel", name == "bind" else {
            return try self.call("\(space).\(name)", try self.arguments())
        }
        let variable = try self.tokens.name()
        try self.tokens.expect(",")
        let value = try self.expression()
        try self.tokens.expect(",")
        self.declared.append(variable)
        defer { self.declared.removeLast() }
        let body = try self.expression()
        try self.tokens.expect(")")
        return .bind(name: variable, value, in: body)
    }

    private mutating func method(_ name: String) throws(CELSyntaxError) -> CELNode.Step {
        if let macro = CELNode.Macro(rawValue: name) { return try self.macro(macro) }
        let arguments = try self.arguments()
        if name == "matches", arguments.count == 1, case .value(.string(let text)) = arguments[0] {
            return try self.pattern(text).map(CELNode.Step.matches) ?? .unknown("a regular expression")
        }
        if let function = CELFunction(rawValue: name) { return .call(function, arguments) }
        self.unknownParts.append("the function \(name)")
        return .unknown("the function \(name)")
    }

    /// Nil if the regular expression is not supported.
    private mutating func pattern(_ text: String) throws(CELSyntaxError) -> Pattern? {
        do throws(Pattern.Problem) {
            return try Pattern(text)
        } catch {
            switch error {
            case .invalid(let message): throw self.tokens.error("invalid matches argument: \(message)")
            case .unknown(let part):
                self.unknownParts.append(part)
                return nil
            }
        }
    }

    private mutating func macro(_ macro: CELNode.Macro) throws(CELSyntaxError) -> CELNode.Step {
        let outer = self.declared.count
        defer { self.declared.removeSubrange(outer...) }
        self.declared.append(try self.tokens.name())
        try self.tokens.expect(",")
        var body = try self.expression()
        // If a plain name is followed by another argument, it is the second variable and not the body.
        if macro.nameCounts.upperBound > 1, case .name(let second) = body, self.tokens.skip(",") {
            self.declared.append(second)
            body = try self.expression()
        }
        let names = Array(self.declared[outer...])
        guard macro.nameCounts.contains(names.count) else { throw self.tokens.surprise }
        var then: CELNode?
        if macro.takesCondition, self.tokens.skip(",") { then = try self.expression() }
        try self.tokens.expect(")")
        return .macro(macro, names: names, body, then: then)
    }

    private mutating func call(_ name: String, _ arguments: [CELNode]) throws(CELSyntaxError) -> CELNode {
        guard let function = CELFunction(rawValue: name) else { return self.unknown("the function \(name)") }
        return .call(function, arguments)
    }

    /// Reads arguments after their opening bracket.
    private mutating func arguments() throws(CELSyntaxError) -> [CELNode] {
        var arguments: [CELNode] = []
        if self.tokens.skip(")") { return arguments }
        repeat { arguments.append(try self.expression()) } while self.tokens.skip(",")
        try self.tokens.expect(")")
        return arguments
    }

    // MARK: Parts

    private static let reserved: Set<String> = [
        "as", "break", "const", "continue", "else", "for", "function", "if", "import", "in", "let", "loop", "package",
        "namespace", "return", "var", "void", "while",
    ]

    private mutating func primary() throws(CELSyntaxError) -> CELNode {
        if self.tokens.skip("(") {
            let inner = try self.expression()
            try self.tokens.expect(")")
            return inner
        }
        if self.tokens.skip("[") { return .list(try self.elements()) }
        if self.tokens.skip("{") { return .map(try self.entries()) }
        if case .value(let value) = self.tokens.next {
            self.tokens.position += 1
            return .value(value)
        }
        if case .tooLargeByOne = self.tokens.next { throw self.tokens.error("invalid int literal") }
        _ = self.tokens.skip(".")
        guard case .name(let name) = self.tokens.next, !Self.reserved.contains(name) else { throw self.tokens.surprise }
        self.tokens.position += 1
        switch name {
        case "true", "false": return .value(.boolean(name == "true"))
        case "null": return .value(.null)
        default: break
        }
        guard self.tokens.skip("(") else { return .name(name) }
        let arguments = try self.arguments()
        guard name == "has" else { return try self.call(name, arguments) }
        guard arguments.count == 1, case .path(let base, let steps) = arguments[0],
            case .field(let field, isOptional: false) = steps.last
        else { throw self.tokens.error("invalid argument to has() macro") }
        return .has(steps.count == 1 ? base : .path(base, Array(steps.dropLast())), field: field)
    }

    private mutating func elements() throws(CELSyntaxError) -> [(value: CELNode, isOptional: Bool)] {
        var elements: [(value: CELNode, isOptional: Bool)] = []
        while !self.tokens.skip("]") {
            let isOptional = self.tokens.skip("?")
            elements.append((try self.expression(), isOptional))
            if !self.tokens.skip(",") {
                try self.tokens.expect("]")
                break
            }
        }
        return elements
    }

    private mutating func entries() throws(CELSyntaxError) -> [(key: CELNode, value: CELNode, isOptional: Bool)] {
        var entries: [(key: CELNode, value: CELNode, isOptional: Bool)] = []
        while !self.tokens.skip("}") {
            let isOptional = self.tokens.skip("?")
            let key = try self.expression()
            try self.tokens.expect(":")
            entries.append((key, try self.expression(), isOptional))
            if !self.tokens.skip(",") {
                try self.tokens.expect("}")
                break
            }
        }
        return entries
    }
}
