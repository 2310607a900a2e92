extension CELValue {
    /// Whether two values are equal; nil if this value cannot be compared with a value of `other`'s type.
    ///
    /// Numbers of different types are compared by value. Most other values of different types are not equal. As in
    /// Kubernetes, elements of lists and maps that cannot be compared count as equal.
    func equals(_ other: CELValue) -> Bool? {
        switch (self, other) {
        case (.null, _), (_, .null):
            if case (.null, .null) = (self, other) { return true }
            return false
        case (.boolean(let left), .boolean(let right)): return left == right
        case (.string(let left), .string(let right)): return left.isSame(as: right)
        case (.bytes(let left), .bytes(let right)): return left == right
        case (.list(let left), .list(let right)):
            guard left.count == right.count else { return false }
            return zip(left, right).allSatisfy { $0.equals($1) != false }
        case (.map(let left), .map(let right)):
            guard left.entries.count == right.entries.count else { return false }
            return left.entries.allSatisfy { entry in
                right.contains(entry.key) && right[entry.key].flatMap { entry.value.equals($0) } != false
            }
        case (.optional(let left), .optional(let right)):
            guard let left, let right else { return left == nil && right == nil }
            return left.equals(right)
        case (.quantity, .quantity), (.version, .version), (.duration, .duration), (.timestamp, .timestamp):
            return self.order(to: other) == .equal
        case (.address(let left), .address(let right)): return left == right
        case (.network(let left), .network(let right)): return left == right
        case (.quantity, _), (.version, _), (.address, _), (.network, _): return nil
        default: return self.isNumber && other.isNumber && self.order(to: other) == .equal
        }
    }

    enum Order {
        case less, equal, greater
        /// One of the values is NaN, which has no order.
        case none

        init<Value: Comparable>(_ left: Value, _ right: Value) {
            self = left < right ? .less : right < left ? .greater : left == right ? .equal : .none
        }
    }

    /// Nil if the types have no common order.
    func order(to other: CELValue) -> Order? {
        switch (self, other) {
        case (.string(let left), .string(let right)):
            if left.isSame(as: right) { return .equal }
            return left.utf8.lexicographicallyPrecedes(right.utf8) ? .less : .greater
        case (.bytes(let left), .bytes(let right)):
            return left == right ? .equal : left.lexicographicallyPrecedes(right) ? .less : .greater
        case (.boolean(let left), .boolean(let right)): return Order(left ? 1 : 0, right ? 1 : 0)
        case (.quantity(let left), .quantity(let right)): return left < right ? .less : right < left ? .greater : .equal
        case (.version(let left), .version(let right)): return Order(left, right)
        case (.duration(let left), .duration(let right)): return Order(left, right)
        case (.timestamp(let left), .timestamp(let right)): return Order(left, right)
        case (.number(let left), .number(let right)): return Order(left, right)
        case (.number(let left), _): return other.wholeNumber.map { Order(left, Double($0)) }
        case (_, .number(let right)): return self.wholeNumber.map { Order(Double($0), right) }
        default:
            guard let left = self.wholeNumber, let right = other.wholeNumber else { return nil }
            return Order(left, right)
        }
    }

    var wholeNumber: Int128? {
        switch self {
        case .integer(let number): Int128(number)
        case .unsigned(let number): Int128(number)
        default: nil
        }
    }

    var isNumber: Bool {
        if case .number = self { return true }
        return self.wholeNumber != nil
    }
}
