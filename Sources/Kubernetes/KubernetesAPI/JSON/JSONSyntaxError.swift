import CJSONDocument

/// Why and where a text is not valid JSON.
public struct JSONSyntaxError: Error, Hashable, Sendable {
    /// The position of the first invalid byte, from 0; nil if the error is not at one position.
    public let offset: Int?
    public let found: String
    public let expected: String

    static let empty = JSONSyntaxError(offset: nil, found: "nothing", expected: "a JSON value")

    init(offset: Int?, found: String, expected: String) {
        self.offset = offset
        self.found = found
        self.expected = expected
    }

    /// - Parameter code: The parser's error code. It does not contain the position, which a second pass finds.
    init(code: Int32, in bytes: UnsafeRawBufferPointer) {
        let message = String(cString: cjson_error_message(code))
        if cjson_error_is_capacity(code) != 0 {
            self.init(
                offset: nil, found: "\(bytes.count) bytes (\(message))", expected: "at most 4 GiB, and enough memory")
        } else if let problem = JSONSyntaxScanner.firstProblem(in: bytes) {
            self.init(offset: problem.offset, found: problem.found, expected: problem.expected)
        } else {
            self.init(offset: nil, found: message, expected: "a JSON value")
        }
    }
}
