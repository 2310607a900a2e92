/// An expression in the Common Expression Language, as Kubernetes uses it in device selectors and validation rules.
///
/// An expression may contain parts that Berth does not support, such as the `math` functions. The expression still has
/// a result if the other parts decide it.
public struct CELExpression: Sendable {
    let root: CELNode
    /// The functions and syntax in the expression that are not supported here.
    public let unknownParts: [String]

    /// The cost limit that Kubernetes has for one expression.
    public static let costLimit = 1_000_000

    public init(parsing text: String) throws(CELSyntaxError) {
        var parser = CELParser(tokens: try CELLexer.tokens(of: text))
        self.root = try parser.parse()
        self.unknownParts = parser.unknownParts
    }

    /// - Parameter costLimit: In CEL's units: about one for each step and a tenth for each character that is read.
    public func evaluate(_ variables: [String: CELValue], costLimit: Int = Self.costLimit) -> CELOutcome {
        var cost = 0
        return self.evaluate(variables, costLimit: costLimit, addingTo: &cost)
    }

    func evaluate(
        _ variables: [String: CELValue], costLimit: Int = Self.costLimit, addingTo cost: inout Int
    ) -> CELOutcome {
        var evaluation = CELEvaluation(variables, costLimit: costLimit)
        defer { cost += costLimit - evaluation.costLeft }
        do throws(CELFault) {
            return .value(try evaluation.value(of: self.root))
        } catch {
            switch error {
            case .failure(let message): return .failure(message)
            case .unknown(let part): return .unknown(part)
            case .costExceeded: return .failure("operation cancelled: actual cost limit exceeded")
            }
        }
    }
}

public enum CELOutcome: Sendable {
    case value(CELValue)
    /// The evaluation ended with an error. The message is the same as in Kubernetes.
    case failure(String)
    /// The result depends on a part of the expression that Berth does not support. The text describes that part.
    case unknown(String)
}

/// Why a text is not a valid expression.
public struct CELSyntaxError: Error, Hashable, Sendable, CustomStringConvertible {
    public let message: String
    /// Counted from 1.
    public let line: Int
    public let column: Int

    public var description: String { "line \(self.line), column \(self.column): \(self.message)" }
}

enum CELFault: Error {
    case failure(String)
    case unknown(String)
    /// The cost limit was reached. This ends the whole evaluation.
    case costExceeded

    static let noSuchOverload = CELFault.failure("no such overload")
}
