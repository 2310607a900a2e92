/// A fact about the input that can make the plan wrong.
public struct PlanWarning: Hashable, Sendable {
    /// An identifier for programs, such as `UnreadableInput`.
    public var code: String
    /// One sentence with the cause and what to do.
    public var message: String
    /// The affected objects, for example `Pod ml/trainer-0`.
    public var objects: [String]
    /// Whether the plan lacks a part of the input.
    package var isLoss = false
    /// Whether the input has pods or workloads that the plan leaves out, even if that may be intended.
    package var leavesOutWork = false

    public init(code: String, message: String, objects: [String] = []) {
        self.code = code
        self.message = message
        self.objects = objects
    }

    var value: ReportValue {
        .object([
            .init("code", .string(self.code)), .init("message", .string(self.message)),
            .init("objects", .strings(self.objects)),
        ])
    }
}

extension PlanReport {
    func warningSection(_ style: TableStyle, without codes: [String] = []) -> [String] {
        guard case let warnings = self.warnings.filter({ !codes.contains($0.code) }), !warnings.isEmpty else {
            return []
        }
        return [style.heading("Warnings")]
            + warnings.map { "  \(style.warning($0.code)): \($0.message.onOneLine)" }
    }
}

extension String {
    /// The text with spaces in place of line breaks, which names and values from the input may contain.
    fileprivate var onOneLine: String { String(self.map { $0.isNewline ? " " : $0 }) }
}
