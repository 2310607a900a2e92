/// A parsed expression. Chains of operators are lists, so that long ones need no deep nesting.
indirect enum CELNode: Sendable {
    case value(CELValue)
    case name(String)
    /// Operators of the same precedence, from left to right.
    case operation(CELNode, [(sign: CELOperator, right: CELNode)])
    /// `&&` or `||`.
    case logical(isOr: Bool, [CELNode])
    case not(CELNode)
    case negative(CELNode)
    case condition(CELNode, then: CELNode, otherwise: CELNode)
    case list([(value: CELNode, isOptional: Bool)])
    case map([(key: CELNode, value: CELNode, isOptional: Bool)])
    /// For example `a.b[c].d(e)`.
    case path(CELNode, [Step])
    /// For example `has(a.b)`.
    case has(CELNode, field: String)
    case call(CELFunction, [CELNode])
    case matches(CELNode, Pattern)
    case bind(name: String, CELNode, in: CELNode)
    /// An unsupported part, with its description.
    case unknown(String)

    enum Step: Sendable {
        case field(String, isOptional: Bool)
        case element(CELNode, isOptional: Bool)
        /// The value before the dot is the first argument.
        case call(CELFunction, [CELNode])
        case matches(Pattern)
        /// `names` are the macro's variables: one for the element or map key, or two for the index or key and the
        /// value.
        case macro(Macro, names: [String], CELNode, then: CELNode?)
        case unknown(String)
    }

    enum Macro: String {
        case all, exists, filter, map, optMap, optFlatMap
        case existsOne = "exists_one"
        case existsOneToo = "existsOne"
        case transformList, transformMap, transformMapEntry

        /// The minimum and maximum number of variables that the macro declares.
        var nameCounts: ClosedRange<Int> {
            switch self {
            case .all, .exists, .existsOne, .existsOneToo: 1...2
            case .filter, .map, .optMap, .optFlatMap: 1...1
            case .transformList, .transformMap, .transformMapEntry: 2...2
            }
        }

        /// Whether the macro accepts a filter before its result expression, as in `map(x, x > 0, x * 2)`.
        var takesCondition: Bool {
            switch self {
            case .map, .transformList, .transformMap, .transformMapEntry: true
            case .all, .exists, .existsOne, .existsOneToo, .filter, .optMap, .optFlatMap: false
            }
        }
    }
}

enum CELOperator: String {
    case equal = "=="
    case notEqual = "!="
    case less = "<"
    case lessOrEqual = "<="
    case greater = ">"
    case greaterOrEqual = ">="
    case `in`
    case plus = "+"
    case minus = "-"
    case times = "*"
    case dividedBy = "/"
    case modulo = "%"
}
