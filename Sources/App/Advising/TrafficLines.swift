import CommandIO
import ServingAdvisor

/// Passes the text of a traffic file to its reader, which expects one row per line. A single JSON document is collected
/// and converted to such lines first.
struct TrafficLines {
    private enum Form { case lines, document }

    /// The number of bytes from which the form is recognized.
    private static let sampleSize = 1 << 18
    private static let byteOrderMark: [UInt8] = [0xEF, 0xBB, 0xBF]
    /// Begins and ends a block of code in Markdown.
    private static let fence = Array("```".utf8)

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
        guard let lines = JSONTraffic.lines(Self.beforeFence(self.held[...])) else {
            throw InputError(
                path: self.path, found: "JSON that is cut off, invalid, or has no list of rows",
                expected: "objects with a time stamp")
        }
        try Array(lines.utf8).withUnsafeBufferPointer { try reader.append($0) }
    }

    /// The text without a fence at its end.
    private static func beforeFence(_ text: ArraySlice<UInt8>) -> [UInt8] {
        let trimmed = text[..<(text.lastIndex { $0 > 0x20 }.map { $0 + 1 } ?? text.startIndex)]
        return Array(
            trimmed.suffix(Self.fence.count).elementsEqual(Self.fence) ? trimmed.dropLast(Self.fence.count) : text)
    }

    private mutating func recognize(_ reader: inout TrafficReader) throws {
        if self.held.starts(with: Self.byteOrderMark) { self.held.removeFirst(Self.byteOrderMark.count) }
        let start = self.held.starts(with: Self.fence) ? self.held.firstIndex(of: 0x0A).map { $0 + 1 } ?? 0 : 0
        let sample = Self.beforeFence(self.held[start...].prefix(Self.sampleSize))
        self.form = JSONTraffic.isDocument(sample) ? .document : .lines
        if self.form == .document { self.held.removeFirst(start) }
        guard self.form == .lines, !self.held.isEmpty else { return }
        try self.held.withUnsafeBufferPointer { try reader.append($0) }
        self.held = []
    }
}
