import CZlib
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
        guard let encodings, Self.acceptsGzip(encodings), let packed = Self.gzip(bytes) else { return answer }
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

    private static func gzip(_ bytes: [UInt8]) -> [UInt8]? {
        var stream = z_stream()
        // Adding 16 to the window size makes zlib write a gzip header. 8 is zlib's default memory level.
        let size = Int32(MemoryLayout<z_stream>.size)
        guard
            deflateInit2_(&stream, Z_BEST_SPEED, Z_DEFLATED, 15 + 16, 8, Z_DEFAULT_STRATEGY, ZLIB_VERSION, size) == Z_OK
        else { return nil }
        defer { deflateEnd(&stream) }
        var input = bytes
        var output = [UInt8](repeating: 0, count: Int(deflateBound(&stream, uLong(bytes.count))))
        let status = input.withUnsafeMutableBufferPointer { input in
            output.withUnsafeMutableBufferPointer { output in
                stream.next_in = input.baseAddress
                stream.avail_in = uInt(clamping: input.count)
                stream.next_out = output.baseAddress
                stream.avail_out = uInt(clamping: output.count)
                return deflate(&stream, Z_FINISH)
            }
        }
        guard status == Z_STREAM_END else { return nil }
        output.removeLast(Int(stream.avail_out))
        return output
    }
}
