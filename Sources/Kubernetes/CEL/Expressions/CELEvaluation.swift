/// The state of evaluating an expression once.
struct CELEvaluation {
    private var variables: [(name: String, value: CELValue)]
    /// The remaining cost budget, in CEL's cost units.
    private(set) var costLeft: Int

    init(_ variables: [String: CELValue], costLimit: Int) {
        self.variables = variables.map { ($0.key, $0.value) }
        self.costLeft = costLimit
    }

    /// Subtracts from the cost budget, and throws `costExceeded` if the budget is exceeded.
    ///
    /// - Parameter characters: The number of characters that are read. Ten characters cost as much as one step.
    mutating func charge(_ steps: Int = 1, characters: Int = 0) throws(CELFault) {
        self.costLeft -= steps + (characters + 9) / 10
        guard self.costLeft >= 0 else { throw .costExceeded }
    }

    mutating func value(of node: CELNode) throws(CELFault) -> CELValue {
        switch node {
        case .value(let value): return value
        case .name(let name):
            try self.charge()
            guard let variable = self.variables.last(where: { $0.name == name }) else {
                throw .failure("undeclared reference to '\(name)'")
            }
            return variable.value
        case .operation(let first, let rest):
            var left = try self.value(of: first)
            for (sign, right) in rest { left = try self.result(of: sign, left, try self.value(of: right)) }
            return left
        case .logical(let isOr, let parts): return .boolean(try self.decision(of: parts, deciding: isOr))
        case .not(let operand): return .boolean(!(try self.boolean(operand)))
        case .negative(let operand): return try self.negative(try self.value(of: operand))
        case .condition(let condition, let then, let otherwise):
            return try self.value(of: try self.boolean(condition) ? then : otherwise)
        case .list(let elements): return .list(try self.list(elements))
        case .map(let entries): return .map(try self.map(entries))
        case .path(let first, let steps):
            var value = try self.value(of: first)
            for step in steps { value = try self.value(of: step, behind: value) }
            return value
        case .has(let holder, let field): return .boolean(try self.has(try self.value(of: holder), field))
        case .call(let function, let arguments): return try self.call(function, try self.values(of: arguments))
        case .matches(let text, let pattern):
            return .boolean(try self.matches(try self.value(of: text), pattern))
        case .bind(let name, let value, let body):
            return try self.value(of: body, with: [name], [try self.value(of: value)])
        case .unknown(let part): throw .unknown(part)
        }
    }

    private mutating func values(of nodes: [CELNode]) throws(CELFault) -> [CELValue] {
        var values: [CELValue] = []
        for node in nodes { values.append(try self.value(of: node)) }
        return values
    }

    mutating func value(
        of body: CELNode, with names: [String], _ values: [CELValue]
    ) throws(CELFault) -> CELValue {
        for (name, value) in zip(names, values) { self.variables.append((name, value)) }
        defer { self.variables.removeLast(names.count) }
        return try self.value(of: body)
    }

    private mutating func boolean(_ node: CELNode) throws(CELFault) -> Bool {
        guard case .boolean(let flag) = try self.value(of: node) else { throw .noSuchOverload }
        return flag
    }

    /// Evaluates `&&` or `||`. One part can decide the result even if others end with an error.
    private mutating func decision(of parts: [CELNode], deciding: Bool) throws(CELFault) -> Bool {
        var fault: CELFault?
        for part in parts {
            do throws(CELFault) {
                if try self.boolean(part) == deciding { return deciding }
            } catch {
                fault = try Self.worse(fault, error)
            }
        }
        if let fault { throw fault }
        return !deciding
    }

    /// Chooses the fault to report if no operand decides the result. `unknown` takes precedence over `failure`, because
    /// the unsupported operand might have decided the result. `costExceeded` is thrown immediately.
    static func worse(_ known: CELFault?, _ other: CELFault) throws(CELFault) -> CELFault {
        if case .costExceeded = other { throw other }
        guard let known else { return other }
        if case .failure = known, case .unknown = other { return other }
        return known
    }

    // MARK: Lists and maps

    private mutating func list(_ elements: [(value: CELNode, isOptional: Bool)]) throws(CELFault) -> [CELValue] {
        try self.charge(10)
        var values: [CELValue] = []
        for element in elements {
            let value = try self.value(of: element.value)
            if let value = element.isOptional ? try Self.content(of: value) : value { values.append(value) }
        }
        return values
    }

    private mutating func map(
        _ entries: [(key: CELNode, value: CELNode, isOptional: Bool)]
    ) throws(CELFault) -> CELMap {
        try self.charge(30)
        var values: [CELMap.Entry] = []
        for entry in entries {
            let key = try self.value(of: entry.key)
            switch key {
            case .string, .integer, .unsigned, .boolean: break
            default: throw .failure("unsupported key type")
            }
            try self.charge(characters: values.count)
            if values.contains(where: { $0.key.equals(key) == true }) { throw .failure("duplicate key in map") }
            let value = try self.value(of: entry.value)
            if let value = entry.isOptional ? try Self.content(of: value) : value { values.append(.init(key, value)) }
        }
        return CELMap(values)
    }

    private static func content(of value: CELValue) throws(CELFault) -> CELValue? {
        guard case .optional(let content) = value else { throw .noSuchOverload }
        return content
    }

    private func has(_ holder: CELValue, _ field: String) throws(CELFault) -> Bool {
        switch holder {
        case .map(let map): return map.contains(.string(field))
        case .optional(let content):
            return try content.map { value throws(CELFault) in try self.has(value, field) } ?? false
        case .list: throw .failure("unsupported index type 'string' in list")
        default: return false
        }
    }

    // MARK: Steps

    private mutating func value(of step: CELNode.Step, behind holder: CELValue) throws(CELFault) -> CELValue {
        switch step {
        case .field(let name, let isOptional):
            try self.charge()
            return try self.member(of: holder, isOptional) { value throws(CELFault) in
                switch value {
                case .map(let map): return (map[name], "no such key: \(name)")
                case .list: throw .failure("unsupported index type 'string' in list")
                default: return (nil, "no such key: \(name)")
                }
            }
        case .element(let place, let isOptional):
            let place = try self.value(of: place)
            try self.charge()
            return try self.member(of: holder, isOptional) { value throws(CELFault) in
                try Self.element(place, of: value)
            }
        case .call(let function, let arguments):
            return try self.call(function, [holder] + (try self.values(of: arguments)))
        case .matches(let pattern): return .boolean(try self.matches(holder, pattern))
        case .macro(let macro, let names, let body, let then):
            return try self.each(macro, in: holder, names, body, then)
        case .unknown(let part): throw .unknown(part)
        }
    }

    /// Looks up a field or element. If `holder` is an optional value, the result is optional too, as in `a.?b.c`.
    private func member(
        of holder: CELValue, _ isOptional: Bool,
        _ find: (CELValue) throws(CELFault) -> (value: CELValue?, failure: String)
    ) throws(CELFault) -> CELValue {
        if case .optional(let content) = holder {
            guard let content else { return holder }
            return .optional(try find(content).value)
        }
        let found = try find(holder)
        if isOptional { return .optional(found.value) }
        guard let value = found.value else { throw .failure(found.failure) }
        return value
    }

    private static func element(
        _ place: CELValue, of holder: CELValue
    ) throws(CELFault) -> (value: CELValue?, failure: String) {
        switch holder {
        case .map(let map): return (map[place], "no such key: \(place.keyText)")
        case .list(let elements):
            guard let index = place.index else { throw .failure("unsupported index type 'string' in list") }
            let isInside = index >= 0 && index < elements.count
            return (isInside ? elements[Int(index)] : nil, "index out of bounds: \(index)")
        default: throw .noSuchOverload
        }
    }
}

extension CELValue {
    var boolean: Bool? {
        if case .boolean(let flag) = self { flag } else { nil }
    }

    /// A list index: a whole number, which may be written as 1.0.
    fileprivate var index: Int128? {
        if case .number(let number) = self { return number.magnitude < 1e18 ? Int128(exactly: number) : nil }
        return self.wholeNumber
    }

    fileprivate var keyText: String {
        switch self {
        case .string(let text): text
        case .boolean(let flag): "\(flag)"
        case .number(let number): "\(number)"
        default: self.wholeNumber.map { "\($0)" } ?? "?"
        }
    }
}
