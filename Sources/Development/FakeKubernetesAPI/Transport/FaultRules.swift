public import KubernetesAPI

/// Rules that decide which requests fail, and how. The rules are an ordered list with a random seed, read from JSON or
/// YAML.
///
///     {"seed": 7, "rules": [
///       {"method": "POST", "path": "/binding", "fault": "status", "code": 429, "percent": 50, "times": 3}]}
///
/// A rule matches if `method` equals the request's method and `path` occurs in the request's target. A rule with
/// neither field matches every request. The first matching rule that causes a fault is used. The same rules and the
/// same sequence of requests give the same faults.
public struct FaultRules: Sendable {
    /// An error in the fault rules. The description names the invalid rule or key.
    public struct Invalid: Error, Equatable, Sendable, CustomStringConvertible {
        public let description: String
    }

    public enum Fault: Equatable, Sendable {
        /// The request is refused with a Status with this code, and has no effect.
        case status(code: Int, retryAfterSeconds: Int?)
        /// The connection ends before the request takes effect.
        case reset
        /// The request takes effect, but the connection ends before the response.
        case lostReply
        /// The response ends in the middle of a chunk, after this many complete chunks. A watch sends one event per
        /// chunk.
        case cut(afterPieces: Int)
        /// The request is delayed by this time, and then processed as usual.
        case delay(milliseconds: Int)
        /// Every chunk of the response is delayed by this time.
        case slow(milliseconds: Int)
    }

    struct Rule: Sendable {
        var method: String?
        var path: String
        var fault: Fault
        var percent: Int64
        /// How often the rule can still cause a fault. Nil: without a limit.
        var timesLeft: Int64?
    }

    private(set) var rules: [Rule] = []
    private var state: UInt64 = 0

    /// No faults.
    public init() {}

    /// - Throws: `Invalid` for an unknown key, an unknown fault or a number out of range.
    public init(_ tree: JSONTree) throws(Invalid) {
        try Self.check(tree, ["seed", "rules"], "the rules")
        self.state = UInt64(bitPattern: try Self.number(tree, "seed", 0...Int64.max, "the rules") ?? 1)
        guard case .array(let rules)? = tree["rules"] else { throw Invalid(description: "rules: a list is needed") }
        for (index, rule) in rules.enumerated() { self.rules.append(try Self.rule(rule, "rules[\(index)]")) }
    }

    /// The fault for this request, if any. Updates the rule's count, and draws a random number for each matching rule
    /// with a probability below 100 %.
    mutating func fault(method: String, target: String) -> Fault? {
        for index in self.rules.indices {
            let rule = self.rules[index]
            guard rule.method == nil || rule.method == method, rule.path.isEmpty || target.contains(rule.path),
                rule.timesLeft != 0, rule.percent == 100 || self.draw(below: 100) < UInt64(rule.percent)
            else { continue }
            self.rules[index].timesLeft = rule.timesLeft.map { $0 - 1 }
            return rule.fault
        }
        return nil
    }

    /// A pseudo-random number below `bound` (SplitMix64).
    private mutating func draw(below bound: UInt64) -> UInt64 {
        self.state &+= 0x9E37_79B9_7F4A_7C15
        var mixed = self.state
        mixed = (mixed ^ (mixed >> 30)) &* 0xBF58_476D_1CE4_E5B9
        mixed = (mixed ^ (mixed >> 27)) &* 0x94D0_49BB_1331_11EB
        return (mixed ^ (mixed >> 31)) % bound
    }

    // MARK: Reading

    private static func rule(_ tree: JSONTree, _ place: String) throws(Invalid) -> Rule {
        let fault: Fault
        var keys = ["method", "path", "fault", "percent", "times"]
        switch tree["fault"]?.string {
        case "status":
            keys += ["code", "retryAfterSeconds"]
            guard let code = try Self.number(tree, "code", 400...599, place) else {
                throw Invalid(description: "\(place).code: 400 to 599 is needed")
            }
            let wait = try Self.number(tree, "retryAfterSeconds", 0...3_600, place)
            fault = .status(code: Int(code), retryAfterSeconds: wait.map { Int($0) })
        case "reset": fault = .reset
        case "lostReply": fault = .lostReply
        case "cut":
            keys.append("afterPieces")
            fault = .cut(afterPieces: Int(try Self.number(tree, "afterPieces", 0...1_000_000, place) ?? 0))
        case let name? where ["delay", "slow"].contains(name):
            keys.append("milliseconds")
            guard let wait = try Self.number(tree, "milliseconds", 0...600_000, place) else {
                throw Invalid(description: "\(place).milliseconds: 0 to 600000 is needed")
            }
            fault = name == "delay" ? .delay(milliseconds: Int(wait)) : .slow(milliseconds: Int(wait))
        default:
            throw Invalid(
                description: "\(place).fault: one of status, reset, lostReply, cut, delay and slow is needed")
        }
        try Self.check(tree, keys, place)
        return Rule(
            method: try Self.text(tree, "method", place), path: try Self.text(tree, "path", place) ?? "", fault: fault,
            percent: try Self.number(tree, "percent", 0...100, place) ?? 100,
            timesLeft: try Self.number(tree, "times", 0...Int64.max, place))
    }

    private static func check(_ tree: JSONTree, _ keys: [String], _ place: String) throws(Invalid) {
        guard case .object(let members) = tree else { throw Invalid(description: "\(place): an object is needed") }
        for member in members where !keys.contains(member.key) {
            throw Invalid(description: "\(place): unknown key \(member.key)")
        }
    }

    private static func text(_ tree: JSONTree, _ key: String, _ place: String) throws(Invalid) -> String? {
        guard let value = tree[key] else { return nil }
        guard let text = value.string else { throw Invalid(description: "\(place).\(key): text is needed") }
        return text
    }

    private static func number(
        _ tree: JSONTree, _ key: String, _ range: ClosedRange<Int64>, _ place: String
    ) throws(Invalid) -> Int64? {
        guard let value = tree[key] else { return nil }
        guard let number = value.integer, range.contains(number) else {
            throw Invalid(description: "\(place).\(key): \(range.lowerBound) to \(range.upperBound) is needed")
        }
        return number
    }
}
