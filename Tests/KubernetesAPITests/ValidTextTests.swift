import Testing

@testable import KubernetesAPI

@Suite("Files that are valid as they are")
struct ValidTextTests {
    /// What each clean-up of pasted text looks for.
    private static let baits = [
        "[m", "[0m", "[36mred[0m", "^[[1m", "1 first", "2026-12-01T10:00:00Z a", "> quoted", "+added", "```", "~~~",
        "{code}", "----", ".. code-block:: yaml", "$ kubectl get pods", "me@box:~$", "Warning: old", "error: none",
        "(edited)", "NAME READY", "pod/a created", "MANIFEST:", "NAME: a", "~", "// note", "“quoted”", "‘a’, ‘b’",
        "– item", "—", "a:\u{a0}b", "\u{a0}", "zero\u{200b}width", "Köln",
    ]

    /// A linear congruential generator.
    private struct Choices {
        var state: UInt64

        mutating func pick<Choice>(_ choices: [Choice]) -> Choice {
            self.state = self.state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
            return choices[Int(self.state >> 33) % choices.count]
        }
    }

    /// A field with two baits, in one of YAML's styles.
    private static func field(_ key: String, _ choices: inout Choices) -> String {
        let (first, second) = (choices.pick(self.baits), choices.pick(self.baits))
        return choices.pick([
            "  \(key): '\(first) \(second)'\n", "  \(key): |2 # text\n    \(first)\n    \(second)\n",
            "  \(key): \"a\n    \(first)\n    \(second)\"\n", "  \(key): a # \(first)\n# \(second)\n",
            "  \(key): [mon, tue]\n", "  \(key): [100m, 0m]\n", "  \(key): “as written”\n",
            "  \(key): a\n    – b\n", "  \(key): 'a\n\(first)\n\(second)'\n",
        ])
    }

    @Test("no clean-up of pasted text changes a valid file", arguments: UInt64(1)...8)
    func unchanged(seed: UInt64) {
        var choices = Choices(state: seed)
        for _ in 0..<100 {
            var text = choices.pick(["", "# Köln\n", "---\n", "\u{feff}"])
            for document in 0..<choices.pick([1, 2]) {
                text += (document > 0 ? "---\n" : "") + "apiVersion: a.example/v1\nkind: Note\n"
                text += "metadata: {name: n\(document)}\nspec:\n"
                for key in ["a", "b", "c"] { text += Self.field(key, &choices) }
            }
            #expect(ManifestReader.read(text, file: "f").findings.isEmpty, "\(text)")
            #expect(Array(text.utf8).withUnsafeBytes { PastedText($0) == nil }, "\(text)")
        }
    }

    @Test("JSON lines and settings without a kind are not changed")
    func otherForms() {
        let line = "{\"apiVersion\": \"v1\", \"kind\": \"ConfigMap\", \"data\": {\"a\": \"b,\u{a0}c\"}}\n"
        #expect(Array((line + line).utf8).withUnsafeBytes { PastedText($0) == nil })
        #expect(Array("note: “a”\n".utf8).withUnsafeBytes { PastedText($0, needsKind: false) == nil })
    }

    @Test(
        "a list that looks like a colour stays in a text that needs a clean-up",
        arguments: ["$ cat a.yaml\napiVersion: v1", "[36mapiVersion[0m: v1", "\u{1b}[36mapiVersion\u{1b}[m: v1"])
    func listInPastedText(start: String) {
        let contents = ManifestReader.read("\(start)\nkind: Node\nmetadata: {name: m}\ndays: [mon, tue]\n", file: "f")
        #expect(contents.objects.first?.value["days"]?.elements.compactMap(\.string) == ["mon", "tue"])
    }

    @Test("curly quotes are text in a ConfigMap, and a mistake in a port or in Berth's annotations")
    func freeText() {
        func read(_ text: String) -> JSONValue? {
            ManifestReader.read("apiVersion: v1\n\(text)\n", file: "f").objects.first?.value
        }
        let map = read("kind: ConfigMap\nmetadata: {name: m}\ndata:\n  image: “a”")
        #expect(map?["data"]?["image"]?.string == "“a”")
        let pod = read("kind: Pod\nmetadata:\n  name: m\n  annotations:\n    berth.dev/min-member: “2”")
        #expect(pod?["metadata"]?["annotations"]?["berth.dev/min-member"]?.string == "2")
        #expect(read("kind: Pod\nmetadata: {name: m}\nhostPort: “80”")?["hostPort"]?.string == "80")
    }
}
