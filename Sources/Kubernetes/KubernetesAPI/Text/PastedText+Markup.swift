/// Extracts manifests from code blocks in Markdown, Jira, AsciiDoc and reStructuredText.
extension PastedText {
    /// Keeps only the contents of code blocks. Each becomes a document.
    mutating func readMarkup() {
        let kinds: [(String) -> Bool] = [
            { $0.hasPrefix("```") || $0.hasPrefix("~~~") }, { JiraMarkup.isMark($0.utf8) },
            { $0.hasPrefix("----") && $0.allSatisfy { "- \r".contains($0) } },
        ]
        for isFence in kinds {
            let fences = self.lines.indices.filter { isFence(self.lines[$0]) }
            if !fences.isEmpty { return self.read(between: fences) }
        }
        self.readIndentedBlocks()
    }

    /// Keeps the lines between code fences and blanks all others. If there is only one fence, only the fence line is
    /// removed.
    private mutating func read(between fences: [Int]) {
        guard let first = fences.first else { return }
        let isFirstBare = self.lines[first].allSatisfy { "`~- \r".contains($0) }
        let hasTextBefore = self.lines[..<first].contains { !$0.isBlank }
        // An odd number of fences, with text before the first one: the opening fence was not copied.
        var isInside = !fences.count.isMultiple(of: 2) && isFirstBare && hasTextBefore
        let isLone = fences.count == 1
        for (start, end) in zip([-1] + fences, fences + [self.lines.endIndex]) {
            if start >= 0 { isInside.toggle() }
            // Lines of dashes also separate manifests, so a manifest outside the fences is kept.
            let isKept = isInside || self.lines[(start + 1)..<end].contains { $0.hasPrefix("apiVersion:") }
            if start >= 0 { self.replace(start, with: isKept ? "---" : "") }
            if !isKept, !isLone { for index in (start + 1)..<end { self.replace(index, with: "") } }
        }
    }

    /// Reads `.. code-block:: yaml` blocks, which end at the first line without indentation.
    private mutating func readIndentedBlocks() {
        let directives = [".. code-block::", ".. code::", ".. sourcecode::"]
        func isDirective(_ line: String) -> Bool { directives.contains(where: line.hasPrefix) }
        guard self.lines.contains(where: isDirective) else { return }
        var isInside = false
        var indentation: Int?
        for index in self.lines.indices {
            let line = self.lines[index]
            if isDirective(line) {
                (isInside, indentation) = (true, nil)
                self.replace(index, with: "---")
                continue
            }
            guard !line.isBlank else { continue }
            let depth = line.utf8.prefix { $0 == UInt8(ascii: " ") }.count
            isInside = isInside && depth > 0
            // Options such as `:linenos:` come before the code.
            let isOption = indentation == nil && line.trimmingSpace.hasPrefix(":")
            if isInside, !isOption { indentation = indentation ?? depth }
            self.replace(
                index, with: isInside && !isOption ? String(line.dropFirst(min(depth, indentation ?? depth))) : "")
        }
    }

    // MARK: Chats

    /// Removes the names and times that chat applications show above a message, and their `(edited)` marker.
    mutating func removeTalk() {
        guard let start = self.lines.firstIndex(where: { $0.hasPrefix("apiVersion:") || $0.hasPrefix("kind:") }) else {
            return
        }
        let head = self.lines[..<start].map(\.trimmingSpace).filter { !$0.isEmpty }
        let isTalk = head.allSatisfy { line in
            !line.contains(": ") && line.last != ":" && !["-", "#", "{", "["].contains { line.hasPrefix($0) }
        }
        if isTalk { for index in 0..<start { self.replace(index, with: "") } }
        for index in start..<self.lines.endIndex where self.lines[index].trimmingSpace == "(edited)" {
            self.replace(index, with: "")
        }
    }

    // MARK: Times

    /// Removes the time that logs add to each line.
    mutating func removeTimes() {
        let full = self.lines.indices.filter { !self.lines[$0].isBlank }
        let lengths = full.map { Self.timeLength(self.lines[$0].utf8) }
        guard full.count > 1, !lengths.contains(nil) else { return }
        for (index, length) in zip(full, lengths) {
            self.replace(index, with: String(self.lines[index].dropFirst(length ?? 0)))
        }
    }

    /// The length of `2026-12-01T10:00:00.123Z ` or `[2026-12-01T10:00:00.123Z] ` at the start of a line; nil if it
    /// starts differently.
    private static func timeLength(_ line: String.UTF8View) -> Int? {
        let isBracketed = line.first == UInt8(ascii: "[")
        let time = line.dropFirst(isBracketed ? 1 : 0).prefix { $0 != UInt8(ascii: " ") && $0 != UInt8(ascii: "]") }
        let shape = time.prefix(19).map { (0x30...0x39).contains($0) ? UInt8(ascii: "0") : $0 }
        guard shape.elementsEqual("0000-00-00T00:00:00".utf8) else { return nil }
        return (isBracketed ? 2 : 0) + time.count + 1
    }
}

/// `{code:yaml}`, `{code}` and `{noformat}`, which surround a code block.
enum JiraMarkup {
    static func isMark(_ line: some Collection<UInt8>) -> Bool {
        line.starts(with: "{code}".utf8) || line.starts(with: "{code:".utf8) || line.starts(with: "{noformat".utf8)
    }
}
