/// Reads Kubernetes objects from a file.
///
/// A file contains documents, separated by `---` lines. A document that starts with `{` or `[` is read as one or more
/// JSON values (JSON lines), or as YAML if that fails, because YAML's flow style looks similar. All other documents are
/// YAML, which is converted to JSON first. An unreadable document or JSON line becomes a finding, and all others are
/// still read.
///
/// The text is not repaired: what kubectl cannot parse is refused with its line. The one exception is exports that were
/// joined without `---`.
public enum ManifestReader {
    /// Larger YAML documents are refused. JSON of this size is read much faster and needs a third of the memory.
    public static let maximumYAMLBytes = 64 << 20

    /// Reading stops after this many unreadable JSON lines, because each one causes a search of the rest of the file.
    static let maximumFailures = 100

    /// - Parameter file: The file name for findings; `-` for standard input.
    /// - Complexity: O(*n*). Besides the input, needs memory for one copy while parsing, and then about half of *n* for
    ///   JSON.
    public static func read(_ bytes: UnsafeRawBufferPointer, file: String) -> ManifestContents {
        self.read(bytes, file: file, maximumYAMLBytes: self.maximumYAMLBytes)
    }

    /// Reads a file in which objects may omit `apiVersion` and `kind`. The arguments are the defaults for these fields.
    public static func read(_ bytes: [UInt8], file: String, apiVersion: String, kind: String) -> ManifestContents {
        let inherited = ObjectCollector.Inherited(apiVersion: apiVersion, kind: kind)
        return bytes.withUnsafeBytes {
            self.read($0, file: file, maximumYAMLBytes: self.maximumYAMLBytes, unlessSaid: inherited)
        }
    }

    /// - Parameter maximumYAMLBytes: Can be reduced in tests.
    static func read(
        _ bytes: UnsafeRawBufferPointer, file: String, maximumYAMLBytes: Int,
        unlessSaid inherited: ObjectCollector.Inherited? = nil
    ) -> ManifestContents {
        func contents(ofUTF8 bytes: UnsafeRawBufferPointer) -> ManifestContents {
            var reading = ManifestReading(bytes: bytes, file: file, maximumYAMLBytes: maximumYAMLBytes)
            reading.unlessSaid = inherited
            if !reading.isOneJSONValue() { reading.run() }
            return reading.finish()
        }
        // UTF-8 needs no copy, because both parsers validate it.
        guard InputText.declaresUTF16(bytes) else { return contents(ofUTF8: bytes) }
        do throws(InputText.Problem) {
            var text: String = try InputText.decode(bytes)
            return text.withUTF8 { contents(ofUTF8: UnsafeRawBufferPointer($0)) }
        } catch {
            var contents = ManifestContents()
            contents.refuse(ManifestOrigin(file: file), found: error.found, expected: error.expected)
            return contents
        }
    }

    public static func read(_ bytes: [UInt8], file: String) -> ManifestContents {
        bytes.withUnsafeBytes { self.read($0, file: file) }
    }

    /// The objects of a parsed document: the document itself, or the items of a list.
    public static func objects(of document: JSONDocument, file: String) -> ManifestContents {
        var contents = ManifestContents()
        ObjectCollector.collect(document.root, origin: ManifestOrigin(file: file), into: &contents)
        contents.finish(file: file)
        return contents
    }

    public static func read(_ text: String, file: String) -> ManifestContents {
        var text = text
        return text.withUTF8 { self.read(UnsafeRawBufferPointer($0), file: file) }
    }
}

/// The state of reading one file.
private struct ManifestReading {
    private var bytes: UnsafeRawBufferPointer
    private let file: String
    private let maximumYAMLBytes: Int
    var unlessSaid: ObjectCollector.Inherited?
    private var contents = ManifestContents()
    private var documentCount = 0
    private var aliasBudget = YAMLToJSON.aliasBudget
    private var lastLine = (offset: 0, line: 1)

    private static let byteOrderMark: [UInt8] = [0xef, 0xbb, 0xbf]

    init(bytes: UnsafeRawBufferPointer, file: String, maximumYAMLBytes: Int) {
        self.bytes = bytes.slice(from: bytes.starts(with: Self.byteOrderMark) ? 3 : 0)
        self.file = file
        self.maximumYAMLBytes = maximumYAMLBytes
    }

    /// Reads the whole file as a single JSON value, if it is one. This is the usual case, and the only one for large
    /// files.
    mutating func isOneJSONValue() -> Bool {
        guard let start = DocumentSplitter.contentStart(of: 0..<self.bytes.count, in: self.bytes),
            self.looksLikeJSON(start), let document = try? JSONDocument(parsing: self.bytes.slice(from: start))
        else { return false }
        self.take(document)
        return true
    }

    mutating func run() {
        do throws(InputText.Problem) {
            try InputText.checkStart(of: self.bytes)
        } catch {
            return self.refuse(found: error.found, expected: error.expected)
        }
        guard self.bytes.contains(Self.byteOrderMark[0]) else { return self.readDocuments(in: self.bytes) }
        // Each of several joined files may begin with a byte order mark.
        let lines = self.bytes.split(separator: 0x0a, omittingEmptySubsequences: false)
        let plain = lines.map { $0.dropFirst($0.starts(with: Self.byteOrderMark) ? 3 : 0) }.joined(separator: [0x0a])
        Array(plain).withUnsafeBytes { self.readDocuments(in: $0) }
    }

    private mutating func readDocuments(in bytes: UnsafeRawBufferPointer) {
        self.bytes = bytes
        DocumentSplitter.forEachDocument(in: bytes) { self.readDocument($0) }
    }

    mutating func finish() -> ManifestContents {
        if self.documentCount == 0, self.contents.findings.isEmpty {
            let origin = ManifestOrigin(file: self.file)
            self.contents.append(Finding(.warning, origin: origin, found: "no content", expected: "Kubernetes objects"))
        }
        self.contents.finish(file: self.file)
        return self.contents
    }

    private func looksLikeJSON(_ position: Int) -> Bool {
        self.bytes[position] == UInt8(ascii: "{") || self.bytes[position] == UInt8(ascii: "[")
    }

    private mutating func readDocument(_ range: Range<Int>) {
        guard let start = DocumentSplitter.contentStart(of: range, in: self.bytes) else { return }
        if self.looksLikeJSON(start) {
            self.readJSON(start..<range.upperBound, document: range)
        } else {
            self.readYAML(range)
        }
    }

    private var origin: ManifestOrigin { ManifestOrigin(file: self.file, documentIndex: self.documentCount) }

    // MARK: JSON

    /// Reads several JSON values in a row. If one of them is not valid JSON, the whole document is tried as YAML. If
    /// that fails too, reading continues at the next line that starts with a bracket.
    private mutating func readJSON(_ range: Range<Int>, document: Range<Int>) {
        let before = (self.contents, self.documentCount)
        var failureCount = 0
        var rest = range
        while let value = DocumentSplitter.nextJSONValue(in: self.bytes, range: rest) {
            rest = value.upperBound..<range.upperBound
            // YAML follows the JSON values, and more JSON may follow the YAML.
            if self.documentCount > before.1, !self.looksLikeJSON(value.lowerBound) {
                let json = DocumentSplitter.nextBracketLine(in: self.bytes, range: value)
                self.readYAML(value.lowerBound..<json.lowerBound)
                rest = json
                continue
            }
            switch self.parse(self.bytes.slice(value)) {
            case .success(let document): self.take(document)
            case .failure(let error):
                if failureCount == 0, let documents = self.convertWhole(document) {
                    (self.contents, self.documentCount) = before
                    return documents.forEach { self.take($0, at: document.lowerBound) }
                }
                failureCount += 1
                self.refuse(error, at: value.lowerBound)
                self.documentCount += 1
                guard failureCount < ManifestReader.maximumFailures else {
                    let expected = "JSON; the rest is not read"
                    return self.refuse(found: "too many invalid JSON values", expected: expected)
                }
                let place = value.lowerBound + (error.offset ?? value.count)
                rest = DocumentSplitter.nextBracketLine(in: self.bytes, range: place..<range.upperBound)
            }
        }
    }

    /// The whole document, read as YAML; nil if it is not valid YAML or too large to try.
    private mutating func convertWhole(_ document: Range<Int>) -> [YAMLToJSON.Document]? {
        guard document.count <= self.maximumYAMLBytes else { return nil }
        let (documents, error) = YAMLToJSON.convert(self.bytes.slice(document), budget: &self.aliasBudget)
        return error == nil ? documents : nil
    }

    private func parse(_ bytes: UnsafeRawBufferPointer) -> Result<JSONDocument, JSONSyntaxError> {
        Result { () throws(JSONSyntaxError) in try JSONDocument(parsing: bytes) }
    }

    private mutating func take(_ document: JSONDocument) {
        self.reviewPage(document.root)
        self.reviewMessages(in: document.root)
        for object in JoinedObjects.split(document) {
            ObjectCollector.collect(
                object.root, origin: self.origin, unlessSaid: self.unlessSaid, into: &self.contents)
            self.documentCount += 1
        }
    }

    /// YAML reads an error of kubectl next to a list as a field of that list. It means that objects are missing.
    private mutating func reviewMessages(in list: JSONValue) {
        guard list["items"] != nil else { return }
        for (key, _) in list.members where key == "error" || key.contains(where: \.isWhitespace) {
            self.refuse(found: "the text \"\(key.prefix(80))\" next to a list", expected: YAMLError.hint)
        }
    }

    /// Reports an error if a list is only one page of a longer list, that is, if `metadata.continue` is set.
    private mutating func reviewPage(_ list: JSONValue) {
        let metadata = list["metadata"]
        guard list["items"] != nil, metadata?["continue"]?.string?.isEmpty == false else { return }
        let count = metadata?["remainingItemCount"]?.integer.map { "\($0) more objects" } ?? "more objects"
        self.contents.refuse(
            self.origin, field: "metadata.continue", found: "one page of a list that has \(count)",
            expected: "all pages, as kubectl get -o json writes them")
    }

    // MARK: YAML

    private mutating func readYAML(_ range: Range<Int>) {
        guard range.count <= self.maximumYAMLBytes else {
            let limit = self.maximumYAMLBytes >> 20
            self.refuse(
                found: "a YAML document of \(range.count >> 20) MiB at line \(self.line(of: range.lowerBound))",
                expected: "at most \(limit) MiB of YAML; pass JSON instead (kubectl get -o json)")
            self.documentCount += 1
            return
        }
        let (documents, error) = YAMLToJSON.convert(self.bytes.slice(range), budget: &self.aliasBudget)
        guard let error else { return documents.forEach { self.take($0, at: range.lowerBound) } }
        if let parts = self.partsBeforeJSON(range) {
            self.readYAML(parts.yaml)
            return self.readJSON(parts.json, document: parts.json)
        }
        documents.forEach { self.take($0, at: range.lowerBound) }
        self.refuse(error, at: range.lowerBound)
        self.documentCount += 1
    }

    /// Splits a document in which JSON follows YAML. A line that starts with a bracket without indentation cannot be
    /// part of a YAML mapping.
    private func partsBeforeJSON(_ range: Range<Int>) -> (yaml: Range<Int>, json: Range<Int>)? {
        let json = DocumentSplitter.nextBracketLine(in: self.bytes, range: range)
        guard !json.isEmpty, !self.looksLikeJSON(range.lowerBound) else { return nil }
        return (range.lowerBound..<json.lowerBound, json)
    }

    private mutating func take(_ document: YAMLToJSON.Document, at start: Int) {
        for finding in document.findings { self.refuse(finding, at: start) }
        switch document.json.withUnsafeBytes(self.parse) {
        case .success(let json) where json.root.string != nil:
            // YAML reads most text that is no manifest, such as a table, as one string.
            self.refuse(YAMLError(line: document.line, found: json.root.summary, expected: YAMLError.hint), at: start)
            self.documentCount += 1
        case .success(let json): self.take(json)
        case .failure(let error):
            self.refuse(found: "\(error.found) after expanding aliases", expected: error.expected)
            self.documentCount += 1
        }
    }

    // MARK: Findings

    private mutating func refuse(found: String, expected: String) {
        self.contents.refuse(self.origin, found: found, expected: expected)
    }

    private mutating func refuse(_ error: JSONSyntaxError, at start: Int) {
        guard let offset = error.offset else { return self.refuse(found: error.found, expected: error.expected) }
        let place = "at line \(self.line(of: start + offset)) (byte \(start + offset))"
        let advice = self.isEnd(start + offset) ? "; if the file was cut off, export it again" : ""
        self.refuse(found: "\(error.found) \(place)", expected: error.expected + advice)
    }

    private mutating func refuse(_ error: YAMLError, at start: Int) {
        let line = self.line(of: start) + error.line - 1
        self.refuse(found: "\(error.found) at line \(line)", expected: error.expected)
    }

    /// Whether the text ends here, or inside a string that starts here.
    private func isEnd(_ offset: Int) -> Bool {
        let rest = self.bytes[min(offset, self.bytes.count)...]
        let quote = UInt8(ascii: "\"")
        return rest.first == quote ? !rest.dropFirst().contains(quote) : rest.allSatisfy(\.isJSONSpace)
    }

    /// The line of a position, from 1. Counting continues from the previous result, so findings in file order need only
    /// one pass.
    private mutating func line(of offset: Int) -> Int {
        if offset < self.lastLine.offset { self.lastLine = (0, 1) }
        self.lastLine.line += self.bytes[self.lastLine.offset..<offset].count { $0 == 0x0a }
        self.lastLine.offset = offset
        return self.lastLine.line
    }
}

extension UnsafeRawBufferPointer {
    func slice(_ range: Range<Int>) -> UnsafeRawBufferPointer {
        UnsafeRawBufferPointer(rebasing: self[range])
    }

    func slice(from start: Int) -> UnsafeRawBufferPointer { self.slice(start..<self.count) }
}
