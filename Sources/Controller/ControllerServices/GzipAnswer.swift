import HTTPServing

extension ServedAnswer {
    /// Shorter bodies are not worth compressing.
    private static let leastByteCount = 4096

    /// The answer with a gzipped body, if the client accepts that and the body is long enough.
    ///
    /// - Parameter encodings: The request's `Accept-Encoding` header.
    func gzipped(ifAccepted encodings: String?) -> ServedAnswer {
        guard case .bytes(let bytes) = self.body, bytes.count >= Self.leastByteCount else { return self }
        var answer = self
        answer.headers.append(("Vary", "Accept-Encoding"))
        guard let encodings, Self.acceptsGzip(encodings), let packed = Gzip.packed(bytes) else { return answer }
        answer.headers.append(("Content-Encoding", "gzip"))
        answer.body = .bytes(packed)
        return answer
    }

    /// Whether `gzip` is in the list without a weight of zero.
    private static func acceptsGzip(_ encodings: String) -> Bool {
        encodings.lowercased().split(separator: ",").contains { encoding in
            let parts = encoding.split(separator: ";").map { $0.filter { !$0.isWhitespace } }
            return parts.first == "gzip"
                && !parts.dropFirst().contains { $0.hasPrefix("q=") && Double($0.dropFirst(2)) == 0 }
        }
    }
}
