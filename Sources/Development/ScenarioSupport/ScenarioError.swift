/// An error in a scenario text, with its position.
public struct ScenarioError: Error, Hashable, CustomStringConvertible {
    public let file: String
    /// Starts at 1.
    public let line: Int
    public let message: String

    public init(file: String, line: Int, message: String) {
        self.file = file
        self.line = line
        self.message = message
    }

    public var description: String { "\(self.file):\(self.line): \(self.message)" }
}
