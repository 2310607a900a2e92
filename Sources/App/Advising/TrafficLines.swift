import CommandIO
import ServingAdvisor

/// Passes the text of a traffic file to its reader, which expects one row per line. A single JSON document is collected
/// and converted to such lines first.
struct TrafficLines {
    private enum Form { case lines, document }

    /// The number of bytes from which the form is recognized.
    private static let sampleSize = 1 << 18
    private static let byteOrderMark: [UInt8] = [0xEF, 0xBB, 0xBF]

    private let path: String
    private var form: Form?
    /// Text that has not been passed on: the beginning of the file, or all of a document.
    private var held: [UInt8] = []

    init(path: String) { self.path = path }

    /// - Parameter text: The next part of the file, in UTF-8.
    mutating func pass(_ text: UnsafeBufferPointer<UInt8>, to reader: inout TrafficReader) throws {
        if self.form == .lines { return try reader.append(text) }
        self.held += text
        if self.form == nil, self.held.count >= Self.sampleSize { try self.recognize(&reader) }
        guard self.held.count <= JSONTraffic.byteLimit else {
            throw InputError(
                path: self.path, found: "a JSON document of more than 256 MiB", expected: "one object per line")
        }
    }

    mutating func finish(_ reader: inout TrafficReader) throws {
        if self.form == nil { try self.recognize(&reader) }
        guard self.form == .document else { return }
        guard let lines = JSONTraffic.lines(self.held) else {
            throw InputError(
                path: self.path, found: "JSON that is cut off, invalid, or has no list of rows",
                expected: "objects with a time stamp")
        }
        try Array(lines.utf8).withUnsafeBufferPointer { try reader.append($0) }
    }

    private mutating func recognize(_ reader: inout TrafficReader) throws {
        if self.held.starts(with: Self.byteOrderMark) { self.held.removeFirst(Self.byteOrderMark.count) }
        self.form = JSONTraffic.isDocument(Array(self.held.prefix(Self.sampleSize))) ? .document : .lines
        guard self.form == .lines, !self.held.isEmpty else { return }
        try self.held.withUnsafeBufferPointer { try reader.append($0) }
        self.held = []
    }
}
