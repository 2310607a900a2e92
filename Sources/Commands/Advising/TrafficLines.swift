import CommandIO
import KubernetesAPI
import ServingAdvisor

/// Passes the text of a traffic file to its reader, which expects one row per line, in UTF-8. A single JSON document and
/// a file in UTF-16 are collected and converted first.
struct TrafficLines {
    private enum Form { case lines, document, utf16 }

    /// The number of bytes from which the form is recognized.
    private static let sampleSize = 1 << 18
    private static let byteOrderMark: [UInt8] = [0xEF, 0xBB, 0xBF]

    private let path: String
    private var form: Form?
    /// Bytes that have not been passed on: the beginning of the file, or all of a file that is converted.
    private var held: [UInt8] = []

    init(path: String) { self.path = path }

    /// - Parameter part: The next part of the file.
    mutating func pass(_ part: UnsafeBufferPointer<UInt8>, to reader: inout TrafficReader) throws {
        if self.form == .lines { return try reader.append(part) }
        self.held += part
        if self.form == nil, self.held.count >= Self.sampleSize { try self.recognize(&reader) }
        if self.form == .utf16, self.held.count > InputFile.maximumByteCount {
            throw InputError(path: self.path, found: "more than 2 GiB of UTF-16", expected: "UTF-8")
        }
        if self.form == .document, self.held.count > JSONTraffic.byteLimit {
            throw InputError(
                path: self.path, found: "a JSON document of more than 256 MiB", expected: "one object per line")
        }
    }

    mutating func finish(_ reader: inout TrafficReader) throws {
        if self.form == nil { try self.recognize(&reader) }
        if self.form == .utf16 {
            var text: String = try InputText.decode(self.held)
            self = TrafficLines(path: self.path)
            try text.withUTF8 { try self.pass($0, to: &reader) }
            return try self.finish(&reader)
        }
        guard self.form == .document else { return }
        guard let lines = JSONTraffic.lines(self.held) else {
            throw InputError(
                path: self.path, found: "JSON that is cut off, invalid, or has no list of rows",
                expected: "objects with a time stamp")
        }
        try Array(lines.utf8).withUnsafeBufferPointer { try reader.append($0) }
    }

    private mutating func recognize(_ reader: inout TrafficReader) throws {
        if InputText.declaresUTF16(self.held) { return self.form = .utf16 }
        try InputText.checkStart(of: self.held)
        if self.held.starts(with: Self.byteOrderMark) { self.held.removeFirst(Self.byteOrderMark.count) }
        self.form = JSONTraffic.isDocument(Array(self.held.prefix(Self.sampleSize))) ? .document : .lines
        guard self.form == .lines, !self.held.isEmpty else { return }
        try self.held.withUnsafeBufferPointer { try reader.append($0) }
        self.held = []
    }
}
