/// What libcurl's log says about a request's HTTP/2 stream. libcurl has no other interface for this.
///
/// If a version words these lines differently, the only effect is that no write is repeated.
enum CurlLogEvent: Equatable {
    case opened(stream: Int)
    /// Logged for whichever request of the connection reads the frame.
    case goAway(lastStream: Int)
    case leftConnection

    /// Nil for other lines. Only their beginning identifies them, because some lines quote headers.
    init?(_ line: String) {
        // The second spelling of each line is that of libcurl 7.88.
        if line.hasPrefix("received GOAWAY, ") || line.hasPrefix("recveived GOAWAY, ") {
            guard let last = line.split(separator: "=").last.flatMap(Self.number) else { return nil }
            self = .goAway(lastStream: last)
        } else if line.hasPrefix("[HTTP/2] [") || line.hasPrefix("Using Stream ID: ") {
            let words = line.split(separator: " ")
            guard words.count > 3, words[0] == "Using" || words[2] == "OPENED",
                let stream = Self.number(words[0] == "Using" ? words[3] : words[1].dropFirst())
            else { return nil }
            self = .opened(stream: stream)
        } else if line.hasPrefix("Connection died") {
            self = .leftConnection
        } else {
            return nil
        }
    }

    private static func number(_ text: Substring) -> Int? { Int(text.prefix { $0.isNumber }) }
}
