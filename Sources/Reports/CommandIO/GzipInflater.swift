import CZlib

/// Unpacks gzip data in chunks. Concatenated gzip files, as written by `cat a.gz b.gz`, are unpacked as one stream.
package final class GzipInflater {
    private let path: String
    /// On the heap, because zlib's state contains a pointer to this value, which must not move.
    private let stream: UnsafeMutablePointer<z_stream>
    private var output = [UInt8](repeating: 0, count: 1 << 18)
    private var isAtEnd = false

    package init(path: String) throws(InputError) {
        self.path = path
        self.stream = .allocate(capacity: 1)
        self.stream.initialize(to: z_stream())
        // Adding 16 to the window size makes zlib expect a gzip header.
        guard inflateInit2_(self.stream, 15 + 16, ZLIB_VERSION, Int32(MemoryLayout<z_stream>.size)) == Z_OK else {
            throw InputError(path: path, found: "a zlib initialization error", expected: "zlib \(ZLIB_VERSION)")
        }
    }

    deinit {
        inflateEnd(self.stream)
        self.stream.deallocate()
    }

    package func inflate(
        _ bytes: UnsafeBufferPointer<UInt8>, _ receive: (UnsafeBufferPointer<UInt8>) throws -> Void
    ) throws {
        self.stream.pointee.next_in = UnsafeMutablePointer(mutating: bytes.baseAddress)
        self.stream.pointee.avail_in = uInt(bytes.count)
        repeat {
            if self.isAtEnd {
                guard self.stream.pointee.avail_in > 0 else { return }
                inflateReset(self.stream)
                self.isAtEnd = false
            }
            try self.output.withUnsafeMutableBufferPointer { output in
                self.stream.pointee.next_out = output.baseAddress
                self.stream.pointee.avail_out = uInt(output.count)
                let status = CZlib.inflate(self.stream, Z_NO_FLUSH)
                guard status == Z_OK || status == Z_STREAM_END || status == Z_BUF_ERROR else { throw self.broken }
                self.isAtEnd = status == Z_STREAM_END
                let count = output.count - Int(self.stream.pointee.avail_out)
                try receive(UnsafeBufferPointer(rebasing: output[..<count]))
            }
        } while self.stream.pointee.avail_in > 0 || self.stream.pointee.avail_out == 0
    }

    package func finish() throws {
        guard self.isAtEnd else { throw self.broken }
    }

    private var broken: InputError {
        InputError(path: self.path, found: "a damaged or incomplete gzip file", expected: "a complete one")
    }
}
