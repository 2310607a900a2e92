/// Unpacks gzip data that is completely in memory.
package enum GzipReader {
    /// Whether the data starts like a gzip file.
    package static func isGzip(_ bytes: [UInt8]) -> Bool { bytes.starts(with: [0x1F, 0x8B]) }

    /// Unpacks the data twice. The first pass only counts, so that data above the limit takes no memory.
    ///
    /// - Parameter limit: The largest number of unpacked bytes. More is an error.
    package static func unpack(_ bytes: [UInt8], file: String, limit: Int) throws(InputError) -> [UInt8] {
        var count = 0
        try self.inflate(bytes, file: file) { part in
            count += part.count
            guard count <= limit else {
                throw InputError(path: file, found: "more than \(limit) bytes unpacked", expected: "a smaller file")
            }
        }
        var output: [UInt8] = []
        output.reserveCapacity(count)
        try self.inflate(bytes, file: file) { output += $0 }
        return output
    }

    private static func inflate(
        _ bytes: [UInt8], file: String, _ receive: (UnsafeBufferPointer<UInt8>) throws -> Void
    ) throws(InputError) {
        do {
            let inflater = try GzipInflater(path: file)
            try bytes.withUnsafeBufferPointer { try inflater.inflate($0, receive) }
            try inflater.finish()
        } catch let error as InputError {
            throw error
        } catch {
            throw InputError(path: file, found: "\(error)", expected: "a gzip file")
        }
    }
}
