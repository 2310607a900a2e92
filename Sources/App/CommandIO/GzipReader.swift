/// Unpacks gzip data that is completely in memory.
package enum GzipReader {
    /// Whether the data starts like a gzip file.
    package static func isGzip(_ bytes: [UInt8]) -> Bool { bytes.starts(with: [0x1F, 0x8B]) }

    /// - Parameter limit: The largest number of unpacked bytes. More is an error.
    package static func unpack(_ bytes: [UInt8], file: String, limit: Int) throws(InputError) -> [UInt8] {
        do {
            let inflater = try GzipInflater(path: file)
            var output: [UInt8] = []
            try bytes.withUnsafeBufferPointer { bytes in
                try inflater.inflate(bytes) { part in
                    guard output.count + part.count <= limit else {
                        throw InputError(
                            path: file, found: "more than \(limit) bytes unpacked", expected: "a smaller file")
                    }
                    output += part
                }
            }
            try inflater.finish()
            return output
        } catch let error as InputError {
            throw error
        } catch {
            throw InputError(path: file, found: "\(error)", expected: "a gzip file")
        }
    }
}
