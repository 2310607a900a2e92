/// Removes what a terminal shows around the output of a command.
extension PastedText {
    /// Each prompt with its command starts a new document. Log lines and warnings are removed. kubectl's error messages
    /// are reported, because they mean that objects are missing from the input.
    mutating func readTerminal() {
        self.readOutputForPeople()
        var ending: String?
        for index in self.lines.indices {
            let line = self.lines[index].trimmingSpace
            guard let first = self.lines[index].utf8.first, !first.isJSONSpace, first != UInt8(ascii: "#") else {
                continue
            }
            if let word = ending, line == word {
                ending = nil
                self.replace(index, with: "")
            } else if Self.isCommand(line) {
                ending = Self.endOfHereDocument(line) ?? ending
                self.replace(index, with: "---")
            } else if Self.isLogLine(line) {
                self.replace(index, with: "")
            } else if Self.isFailure(line) {
                self.replace(index, with: "")
                let isEmpty = line.hasPrefix("No resources found")
                self.note(
                    .error, index, found: "\"\(line.prefix(200))\"",
                    expected: isEmpty
                        ? "objects; kubectl get -A reads all namespaces"
                        : "objects; kubectl could not read them, so they are missing from this input")
            }
        }
    }

    private static let programs: Set<Substring> = [
        "kubectl", "oc", "k", "k3s", "microk8s", "minikube", "helm", "kustomize", "cat", "less", "more", "head", "tail",
        "sudo", "watch", "curl", "jq", "yq", "vi", "vim", "nano", "echo", "bat", "type", "Get-Content",
    ]

    private static let promptEnds: [Character] = ["$", "#", "%", ">", "❯", "➜"]

    /// Whether the line is a shell command or prompt, such as `$ kubectl get pods -o yaml`, `user@host:~$ cat
    /// pod.yaml`, `PS C:\> kubectl …`, `kubectl get …`, or only a prompt.
    static func isCommand(_ line: String) -> Bool {
        let words = line.split(separator: " ")
        guard let first = words.first else { return false }
        if first == "$" || first == "❯" || first == "➜" || first.contains(">kubectl") { return true }
        if words.count > 1, self.programs.contains(first) { return true }
        guard let last = first.last, !line.contains(": "), !line.contains("\"") else { return false }
        let isPromptLike =
            line.hasPrefix("PS ") || words.contains { $0.contains("@") } || self.promptEnds.contains(last)
        guard isPromptLike, let end = words.firstIndex(where: { $0.last.map(self.promptEnds.contains) ?? false }) else {
            return false
        }
        return end == words.count - 1 || self.programs.contains(words[end + 1])
    }

    /// The delimiter of a here-document, such as `EOF` in `cat <<EOF | kubectl apply -f -`; nil if the command has no
    /// here-document.
    private static func endOfHereDocument(_ line: String) -> String? {
        guard let mark = line.firstRange(of: "<<") else { return nil }
        let word = line[mark.upperBound...].drop { "- '\"".contains($0) }.prefix { $0.isLetter || $0 == "_" }
        return word.isEmpty ? nil : String(word)
    }

    /// Lines that kubectl writes to standard error, such as `W1201 10:00:00.000000   12345 warnings.go:70] …` and
    /// `Warning: …`, and comments in JSON.
    private static func isLogLine(_ line: String) -> Bool {
        if ["Warning: ", "Flag --", "//", "(END)", "--More--", "-- INSERT --", "-- VISUAL"].contains(
            where: line.hasPrefix)
        {
            return true
        }
        // Vim shows these lines after the end of a file, and a status line with the file's name.
        if line == "~" || TerminalText.isStatusOfVim(line.utf8) { return true }
        let words = line.split(separator: " ", maxSplits: 2)
        guard words.count == 3, words[0].utf8.count == 5, let level = words[0].first, "IWEF".contains(level) else {
            return false
        }
        return words[0].dropFirst().allSatisfy(\.isNumber) && words[1].contains(":") && words[1].first?.isNumber == true
    }

    private static func isFailure(_ line: String) -> Bool {
        [
            "Error from server", "error: ", "Unable to connect to the server", "The connection to the server",
            "No resources found",
        ]
        .contains(where: line.hasPrefix)
    }
}

/// Recognizes what programs show in a terminal besides a file's text.
enum TerminalText {
    /// Whether the line is Vim's status line, such as `"pod.yaml" 20L, 300B`.
    static func isStatusOfVim(_ line: some BidirectionalCollection<UInt8>) -> Bool {
        guard line.first == UInt8(ascii: "\"") else { return false }
        let words = line.split(separator: UInt8(ascii: " "))
        guard let place = words.firstIndex(where: { $0.last == UInt8(ascii: "\"") }), place + 2 < words.count else {
            return false
        }
        func isCount(_ word: some Collection<UInt8>, _ units: String) -> Bool {
            let digits = word.prefix { (0x30...0x39).contains($0) }
            return !digits.isEmpty && units.utf8.contains(word.dropFirst(digits.count).first ?? 0)
        }
        return isCount(words[place + 1], "L") && isCount(words[place + 2], "BC")
    }
}

extension String {
    var trimmingSpace: String {
        let start = self.utf8.firstIndex { !$0.isJSONSpace } ?? self.endIndex
        let end = self.utf8.lastIndex { !$0.isJSONSpace }.map(self.utf8.index(after:)) ?? start
        return String(self[start..<end])
    }
}
