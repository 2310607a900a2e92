/// An amount as written in Kubernetes: `2`, `500m`, `1.5Gi`, `1e3`.
///
/// As in the API server, precision is one billionth; smaller digits are rounded away from zero. Binary amounts above
/// `Int64.max` are capped there; other amounts of that size are refused.
public struct Quantity: Hashable, Sendable, CustomStringConvertible {
    /// How to round an amount that is not a whole number of the requested unit.
    public enum Rounding: Hashable, Sendable {
        /// Rounds up. Used for requests.
        case up
        /// Rounds down. Used for available resources.
        case down
    }

    /// The original text.
    public let text: String
    /// The amount in billionths. Its magnitude is at most `Int64.max` × 10⁹, so that multiplication by a small factor
    /// cannot overflow.
    let nanos: Int128

    init(text: String, nanos: Int128) {
        self.text = text
        self.nanos = nanos
    }

    /// - Throws: `QuantityError` if Kubernetes would refuse the text, or if the amount is too large.
    public init(parsing text: String) throws(QuantityError) {
        var parser = QuantityParser(text)
        self.init(text: text, nanos: try parser.parse())
    }

    public static let zero = Quantity(text: "0", nanos: 0)

    /// A whole number of base units.
    public init(_ amount: Int64) { self.init(text: String(amount), nanos: Int128(amount) * Self.nanosPerUnit) }

    // MARK: Reading

    /// In base units: bytes, cores, devices.
    public func units(rounding: Rounding) -> Int64 { self.divided(by: Self.nanosPerUnit, rounding) }

    /// In thousandths of a unit. Amounts outside the range of `Int64` become the nearest bound.
    public func thousandths(rounding: Rounding) -> Int64 { self.divided(by: Self.nanosPerUnit / 1000, rounding) }

    public var isNegative: Bool { self.nanos < 0 }
    public var isZero: Bool { self.nanos == 0 }
    /// Whether the amount is a whole number of base units, as required for extended resources.
    public var isWholeNumber: Bool { self.nanos % Self.nanosPerUnit == 0 }

    public var description: String { self.text }

    /// In base units, rounded to the nearest double.
    public var approximateUnits: Double { Double(self.nanos) / Double(Self.nanosPerUnit) }

    /// The sum; nil if it is too large.
    public func adding(_ other: Quantity) -> Quantity? { Self(nanos: self.nanos + other.nanos) }

    /// The difference; nil if it is too large.
    public func subtracting(_ other: Quantity) -> Quantity? { Self(nanos: self.nanos - other.nanos) }

    private init?(nanos: Int128) {
        guard nanos.magnitude <= UInt128(Int64.max) * UInt128(Self.nanosPerUnit) else { return nil }
        self.init(text: nanos % Self.nanosPerUnit == 0 ? "\(nanos / Self.nanosPerUnit)" : "\(nanos)n", nanos: nanos)
    }

    private static let nanosPerUnit: Int128 = 1_000_000_000

    private func divided(by unit: Int128, _ rounding: Rounding) -> Int64 {
        let (quotient, remainder) = self.nanos.quotientAndRemainder(dividingBy: unit)
        let rounded =
            switch rounding {
            case .up: remainder > 0 ? quotient + 1 : quotient
            case .down: remainder < 0 ? quotient - 1 : quotient
            }
        return Int64(clamping: rounded)
    }
}

extension Quantity: Comparable {
    /// Compares amounts. `1000m` and `1` are the same amount, so neither is smaller; but they are not equal, because
    /// their texts differ.
    public static func < (lhs: Self, rhs: Self) -> Bool { lhs.nanos < rhs.nanos }
}

/// Why a text is not a quantity.
public struct QuantityError: Error, Hashable, Sendable {
    public enum Code: Hashable, Sendable {
        case empty, notANumber, unknownSuffix, tooLarge
    }

    public let code: Code

    /// What would be valid, as text that follows "expected".
    public var expected: String {
        switch self.code {
        case .empty, .notANumber: "a quantity such as 2, 500m or 1.5Gi"
        case .unknownSuffix: "a quantity ending in n, u, m, k, M, G, T, P, E, Ki, Mi, Gi, Ti, Pi, Ei or an exponent"
        case .tooLarge: "a quantity of at most \(Int64.max)"
        }
    }
}

extension Quantity {
    /// The sum, written in base units, or in thousandths if it is not a whole number.
    public static func + (lhs: Self, rhs: Self) -> Self {
        let nanos = lhs.nanos + rhs.nanos
        let (units, rest) = nanos.quotientAndRemainder(dividingBy: Self.nanosPerUnit)
        let text = rest == 0 ? String(units) : "\(nanos / (Self.nanosPerUnit / 1000))m"
        return Quantity(text: text, nanos: nanos)
    }

    /// This amount divided by `other`, which must not be 0.
    public func ratio(to other: Self) -> Double { Double(self.nanos) / Double(other.nanos) }
}
