extension CELEvaluation {
    mutating func result(
        of sign: CELOperator, _ left: CELValue, _ right: CELValue
    ) throws(CELFault) -> CELValue {
        switch sign {
        case .equal, .notEqual:
            try self.charge(characters: min(self.weight(of: left), self.weight(of: right)))
            // Values that cannot be compared count as different for `!=`, but `==` fails.
            guard let isEqual = left.equals(right) else {
                if sign == .notEqual { return .boolean(true) }
                throw .noSuchOverload
            }
            return .boolean(isEqual == (sign == .equal))
        case .less, .lessOrEqual, .greater, .greaterOrEqual:
            try self.charge(characters: min(left.size, right.size))
            return .boolean(try Self.holds(sign, left, right))
        case .in:
            try self.charge(1, characters: self.weight(of: right))
            switch right {
            case .list(let elements):
                // In Kubernetes the result depends on how the list was written.
                switch left {
                case .version, .quantity: throw .unknown("searching a list for a version or quantity")
                default: return .boolean(elements.contains { left.equals($0) == true })
                }
            case .map(let map): return .boolean(map.contains(left))
            default: throw .noSuchOverload
            }
        case .plus, .minus, .times, .dividedBy, .modulo:
            try self.charge(characters: left.size + right.size)
            return try left.result(of: sign, right)
        }
    }

    private static func holds(
        _ sign: CELOperator, _ left: CELValue, _ right: CELValue
    ) throws(CELFault) -> Bool {
        switch left {
        // Quantities and versions cannot be ordered with operators, only with functions such as `isLessThan`.
        case .quantity, .version: throw .noSuchOverload
        default: break
        }
        guard let order = left.order(to: right) else { throw .noSuchOverload }
        if order == .none { throw .failure("NaN values cannot be ordered") }
        return switch sign {
        case .less: order == .less
        case .lessOrEqual: order == .less || order == .equal
        case .greater: order == .greater
        default: order == .greater || order == .equal
        }
    }

    /// The number of characters and elements that comparing the value may read, up to the cost limit. A list may
    /// contain the same list many times, so the value can be much larger than the expression.
    private func weight(of value: CELValue) -> Int {
        var (total, waiting) = (0, [value])
        while let next = waiting.popLast(), total / 10 <= self.costLeft {
            total += next.size + 1
            switch next {
            case .list(let elements): waiting += elements
            case .map(let map): for entry in map.entries { waiting += [entry.key, entry.value] }
            case .optional(let content?): waiting.append(content)
            default: continue
            }
        }
        return total
    }

    func negative(_ value: CELValue) throws(CELFault) -> CELValue {
        switch value {
        case .integer(let number):
            guard number != .min else { throw .failure("integer overflow") }
            return .integer(-number)
        case .number(let number): return .number(-number)
        default: throw .noSuchOverload
        }
    }
}

extension CELValue {
    fileprivate func result(of sign: CELOperator, _ right: CELValue) throws(CELFault) -> CELValue {
        switch (self, right) {
        case (.integer(let left), .integer(let right)): return .integer(try Self.whole(sign, left, right))
        case (.unsigned(let left), .unsigned(let right)): return .unsigned(try Self.whole(sign, left, right))
        case (.number(let left), .number(let right)):
            switch sign {
            case .plus: return .number(left + right)
            case .minus: return .number(left - right)
            case .times: return .number(left * right)
            case .dividedBy: return .number(left / right)
            default: throw .noSuchOverload
            }
        case (.duration(let left), .duration(let right)) where sign == .plus || sign == .minus:
            return .duration(nanoseconds: try Self.whole(sign, left, right))
        case (.timestamp(let left), .duration(let right)) where sign == .plus || sign == .minus:
            return .timestamp(nanoseconds: sign == .plus ? left + Int128(right) : left - Int128(right))
        case (.duration(let left), .timestamp(let right)) where sign == .plus:
            return .timestamp(nanoseconds: right + Int128(left))
        case (.timestamp(let left), .timestamp(let right)) where sign == .minus:
            guard let difference = Int64(exactly: left - right) else { throw .failure("duration overflow") }
            return .duration(nanoseconds: difference)
        case (.string(let left), .string(let right)) where sign == .plus: return .string(left + right)
        case (.bytes(let left), .bytes(let right)) where sign == .plus: return .bytes(left + right)
        case (.list(let left), .list(let right)) where sign == .plus: return .list(left + right)
        default: throw .noSuchOverload
        }
    }

    private static func whole<Number: FixedWidthInteger>(
        _ sign: CELOperator, _ left: Number, _ right: Number
    ) throws(CELFault) -> Number {
        let (result, hasOverflow): (Number, Bool)
        switch sign {
        case .plus: (result, hasOverflow) = left.addingReportingOverflow(right)
        case .minus: (result, hasOverflow) = left.subtractingReportingOverflow(right)
        case .times: (result, hasOverflow) = left.multipliedReportingOverflow(by: right)
        default:
            guard right != 0 else { throw .failure(sign == .modulo ? "modulus by zero" : "division by zero") }
            (result, hasOverflow) =
                sign == .modulo
                ? left.remainderReportingOverflow(dividingBy: right) : left.dividedReportingOverflow(by: right)
        }
        guard !hasOverflow else {
            throw .failure(Number.isSigned ? "integer overflow" : "unsigned integer overflow")
        }
        return result
    }
}
