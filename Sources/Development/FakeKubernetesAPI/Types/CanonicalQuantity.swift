import KubernetesAPI

/// Formats quantities like the server: as whole numbers with the largest possible suffix of the same kind. The smallest
/// unit is one thousandth.
enum CanonicalQuantity {
    private static let binary = ["", "Ki", "Mi", "Gi", "Ti", "Pi", "Ei"]
    private static let decimal: [Int: String] = [-3: "m", 0: "", 3: "k", 6: "M", 9: "G", 12: "T", 15: "P", 18: "E"]

    /// Nil if the value is not a quantity.
    static func text(_ amount: JSONTree) -> String? {
        let written: String
        switch amount {
        case .string(let text): written = text
        case .integer(let integer): written = String(integer)
        case .number(let number): written = "\(number)"
        case .null, .boolean, .array, .object: return nil
        }
        guard let quantity = try? Quantity(parsing: written) else { return nil }
        let isWhole = quantity.isWholeNumber
        var mantissa = isWhole ? quantity.units(rounding: .up) : quantity.thousandths(rounding: .up)
        if mantissa == 0 { return "0" }
        if written.hasSuffix("i"), isWhole, mantissa.magnitude >= 1024 {
            let power = Self.remove(1024, from: &mantissa, atMost: Self.binary.count - 1)
            return "\(mantissa)\(Self.binary[power])"
        }
        var exponent = (isWhole ? 0 : -3) + Self.remove(10, from: &mantissa, atMost: 18)
        while exponent % 3 != 0 {
            mantissa *= 10
            exponent -= 1
        }
        let isExponential = written.dropLast().contains { $0 == "e" || $0 == "E" }
        return "\(mantissa)" + (isExponential && exponent != 0 ? "e\(exponent)" : Self.decimal[exponent] ?? "")
    }

    /// - Returns: How often `number` was divided by `factor`.
    private static func remove(_ factor: Int64, from number: inout Int64, atMost limit: Int) -> Int {
        var count = 0
        while count < limit, number % factor == 0 {
            number /= factor
            count += 1
        }
        return count
    }
}
