import KubernetesAPI

/// Functions that Kubernetes adds to CEL, for lists, sets, quantities and versions.
extension CELEvaluation {
    mutating func list(_ function: CELFunction, _ arguments: [CELValue]) throws(CELFault) -> CELValue {
        guard case .list(let elements) = arguments.first else { throw .noSuchOverload }
        if arguments.count == 1 {
            try self.charge(elements.count)
            switch function {
            case .isSorted: return .boolean(try Self.isSorted(elements))
            case .sum: return try self.sum(of: elements)
            case .min, .max: return try Self.extreme(function, of: elements)
            default: throw .noSuchOverload
            }
        }
        guard arguments.count == 2 else { throw .noSuchOverload }
        let other = arguments[1]
        if function == .indexOf || function == .lastIndexOf {
            _ = try self.result(of: .in, other, arguments[0])
            let isOther = { (element: CELValue) in element.equals(other) == true }
            let place = function == .indexOf ? elements.firstIndex(where: isOther) : elements.lastIndex(where: isOther)
            return .integer(Int64(place ?? -1))
        }
        guard case .list(let others) = other else { throw .noSuchOverload }
        switch function {
        case .setsContains: return .boolean(try self.contains(arguments[0], others))
        case .setsIntersects:
            return .boolean(try self.contains(arguments[0], others, deciding: true))
        case .setsEquivalent:
            guard try self.contains(arguments[0], others) else { return .boolean(false) }
            return .boolean(try self.contains(other, elements))
        default: throw .noSuchOverload
        }
    }

    /// Whether `list` contains all of `others`. If `deciding` is true, whether `list` contains at least one of them.
    private mutating func contains(
        _ list: CELValue, _ others: [CELValue], deciding: Bool = false
    ) throws(CELFault) -> Bool {
        for element in others {
            if try self.result(of: .in, element, list).boolean == deciding { return deciding }
        }
        return !deciding
    }

    private static func isSorted(_ elements: [CELValue]) throws(CELFault) -> Bool {
        for (first, second) in zip(elements, elements.dropFirst()) {
            guard let order = first.order(to: second) else { throw .noSuchOverload }
            if order == .greater { return false }
        }
        return true
    }

    private mutating func sum(of elements: [CELValue]) throws(CELFault) -> CELValue {
        guard var sum = elements.first else { return .integer(0) }
        for element in elements.dropFirst() { sum = try self.result(of: .plus, sum, element) }
        return sum
    }

    private static func extreme(_ function: CELFunction, of elements: [CELValue]) throws(CELFault) -> CELValue {
        guard var best = elements.first else { throw .failure("\(function.rawValue) called on empty list") }
        for element in elements.dropFirst() {
            guard let order = element.order(to: best) else { throw .noSuchOverload }
            if order == (function == .min ? .less : .greater) { best = element }
        }
        return best
    }

    // MARK: Quantities and versions

    mutating func parsed(_ function: CELFunction, _ arguments: [CELValue]) throws(CELFault) -> CELValue {
        guard case .string(let text) = arguments.first else { throw .noSuchOverload }
        try self.charge(characters: text.utf8.count)
        if function == .semver || function == .isSemver {
            var isNormalizing = false
            if arguments.count == 2, let flag = arguments[1].boolean { isNormalizing = flag }
            let version = SemanticVersion(text, isNormalizing: isNormalizing)
            if function == .isSemver { return .boolean(version != nil) }
            guard let version else { throw .failure("invalid semantic version: \(text)") }
            return .version(version)
        }
        do throws(QuantityError) {
            let quantity = try Quantity(parsing: text)
            return function == .isQuantity ? .boolean(true) : .quantity(quantity)
        } catch {
            // Kubernetes reads a suffix without a number as 0, and accepts larger amounts than Berth. The result for
            // such text is therefore unknown, not an error.
            if error.code == .tooLarge || error.code == .notANumber { throw .unknown("a quantity of \(text)") }
            if function == .isQuantity { return .boolean(false) }
            throw .failure(
                "quantities must match the regular expression '^([+-]?[0-9.]+)([eEinumkKMGTP]*[-+]?[0-9]*)$'")
        }
    }

    static func quantity(_ function: CELFunction, _ arguments: [CELValue]) throws(CELFault) -> CELValue {
        guard case .quantity(let quantity) = arguments.first else { throw .noSuchOverload }
        switch (function, arguments.count) {
        case (.sign, 1): return .integer(quantity.isZero ? 0 : quantity.isNegative ? -1 : 1)
        case (.isInteger, 1): return .boolean(quantity.isWholeNumber)
        case (.asInteger, 1):
            guard quantity.isWholeNumber else { throw .failure("cannot convert value to integer") }
            return .integer(quantity.units(rounding: .down))
        case (.asApproximateFloat, 1): return .number(quantity.approximateUnits)
        case (.add, 2), (.sub, 2):
            let other: Quantity
            switch arguments[1] {
            case .quantity(let amount): other = amount
            case .integer(let number): other = Quantity(number)
            default: throw .noSuchOverload
            }
            let result = function == .add ? quantity.adding(other) : quantity.subtracting(other)
            guard let result else { throw .unknown("a quantity that is too large") }
            return .quantity(result)
        default: throw .noSuchOverload
        }
    }

    static func part(_ function: CELFunction, of arguments: [CELValue]) throws(CELFault) -> CELValue {
        guard arguments.count == 1, case .version(let version) = arguments[0] else { throw .noSuchOverload }
        let part = function == .major ? version.major : function == .minor ? version.minor : version.patch
        return .integer(Int64(truncatingIfNeeded: part))
    }

    static func comparison(_ function: CELFunction, _ arguments: [CELValue]) throws(CELFault) -> CELValue {
        guard arguments.count == 2 else { throw .noSuchOverload }
        switch (arguments[0], arguments[1]) {
        case (.quantity, .quantity), (.version, .version): break
        default: throw .noSuchOverload
        }
        let order = arguments[0].order(to: arguments[1])
        switch function {
        case .isGreaterThan: return .boolean(order == .greater)
        case .isLessThan: return .boolean(order == .less)
        default: return .integer(order == .less ? -1 : order == .greater ? 1 : 0)
        }
    }
}
