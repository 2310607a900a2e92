/// An error in a trace file, with its position.
public struct TraceError: Error, Hashable, Sendable, CustomStringConvertible {
    public let file: String
    /// Starts at 1.
    public let line: Int
    public let field: String?
    public let found: String
    public let expected: String

    package init(file: String, line: Int, field: String?, found: String, expected: String) {
        (self.file, self.line, self.field, self.found, self.expected) = (file, line, field, found, expected)
    }

    public var description: String {
        let place = "\(self.file), line \(self.line)" + (self.field.map { ", \($0)" } ?? "")
        return "\(place): found \(self.found), expected \(self.expected)"
    }
}
