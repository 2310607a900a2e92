import Foundation
import KubernetesAPI
import SchedulingModel
import Testing

@testable import CommandIO
@testable import Inspection

/// A way in which an exported file may be changed before `berth plan` reads it.
struct InputVariant: Sendable, CustomTestStringConvertible {
    let testDescription: String
    /// Writes the sample in the changed form. All GPUs of the sample but two are in use.
    let write: @Sendable (_ sample: InputSample, _ random: inout SeededGenerator) -> [UInt8]

    init(_ name: String, _ write: @escaping @Sendable (InputSample, inout SeededGenerator) -> [UInt8]) {
        self.testDescription = name
        self.write = write
    }

    init(_ name: String, text: @escaping @Sendable (InputSample, inout SeededGenerator) -> String) {
        self.init(name) { sample, random in Array(text(sample, &random).utf8) }
    }

    /// Changes that keep the meaning: the plan must stay the same.
    static let harmless = [
        InputVariant("two YAML lists without ---") { sample, _ in sample.yaml(sample.pods) + sample.yaml(sample.nodes)
        },
        InputVariant("JSON behind YAML") { sample, _ in sample.yaml(sample.pods) + sample.json(sample.nodes) },
        InputVariant("YAML behind JSON") { sample, _ in sample.json(sample.pods) + "\n" + sample.yaml(sample.nodes) },
        InputVariant("JSON documents in a row") { sample, _ in sample.json(sample.pods) + sample.json(sample.nodes) },
        InputVariant("lists in a list") { sample, _ in
            let lists = [sample.pods, sample.nodes].map { JSONTree(parsing: sample.json($0)) ?? .null }
            return sample.yaml(lists)
        },
        InputVariant("objects twice") { sample, random in
            sample.yaml((sample.all + sample.all).shuffled(using: &random))
        },
        InputVariant("Windows line ends") { sample, _ in sample.yaml.replacing("\n", with: "\r\n") },
        InputVariant("UTF-16 with a mark, as Windows PowerShell writes it") { sample, _ in
            [0xff, 0xfe]
                + sample.yaml.replacing("\n", with: "\r\n").utf16.flatMap { [UInt8($0 & 0xff), UInt8($0 >> 8)] }
        },
        InputVariant("a byte order mark before each part") { sample, _ in
            "\u{feff}" + sample.yaml(sample.pods) + "\u{feff}" + sample.yaml(sample.nodes)
        },
        InputVariant("kinds in other letter case") { sample, random in
            var text = sample.yaml
            for kind in ["Node", "Pod", "List"] {
                let other = [kind.lowercased(), kind.uppercased()].randomElement(using: &random) ?? kind
                text = text.replacing("kind: \"\(kind)\"", with: "kind: \(other)")
            }
            return text
        },
    ]

    /// Changes that kubectl cannot read. They are refused, and never give another plan silently.
    static let refused: [InputVariant] = [
        InputVariant("UTF-16 without a mark") { sample, _ in
            sample.json.utf16.flatMap { [UInt8($0 >> 8), UInt8($0 & 0xff)] }
        },
        InputVariant("Latin-1") { sample, _ in
            Array("# Köln\n".unicodeScalars.map { UInt8($0.value) }) + Array(sample.yaml.utf8)
        },
        InputVariant("a Markdown fence and the text of an issue round it") { sample, _ in
            "This is my cluster:\n\n```yaml\n\(sample.yaml)```\n\nWhy does it wait?\n"
        },
        InputVariant("a fence in a list, indented") { sample, _ in
            sample.lines("```\n\(sample.yaml)```") { "   " + $0 }
        },
        InputVariant("a quoted mail") { sample, _ in sample.lines(sample.yaml) { "> " + $0 } },
        InputVariant("a terminal with two commands") { sample, _ in
            "me@box:~/jobs$ kubectl get pods -A -o yaml\n\(sample.yaml(sample.pods))me@box:~/jobs$ kubectl get nodes -o yaml\n"
                + "\(sample.yaml(sample.nodes))me@box:~/jobs$ \n"
        },
        InputVariant("a log line of kubectl") { sample, _ in
            "W1201 10:00:00.000000   12345 warnings.go:70] v1 ComponentStatus is deprecated in v1.19+\n\(sample.json)"
        },
        InputVariant("no-break spaces behind colons") { sample, random in
            sample.lines(sample.yaml) { line in
                Bool.random(using: &random) ? line.replacing(": ", with: ":\u{a0}") : line
            }
        },
        InputVariant("no-break spaces as indentation") { sample, random in
            sample.lines(sample.yaml) { line in
                let indentation = line.prefix { $0 == " " }.count
                guard Bool.random(using: &random) else { return line }
                return String(repeating: "\u{a0}", count: indentation) + line.dropFirst(indentation)
            }
        },
        InputVariant("curly quotes") { sample, _ in
            sample.lines(sample.yaml) { line in
                guard line.filter({ $0 == "\"" }).count == 2, let first = line.firstIndex(of: "\"") else { return line }
                let rest = line[line.index(after: first)...].replacing("\"", with: "\u{201d}")
                return line[..<first] + "\u{201c}" + rest
            }
        },
    ]

    /// Changes that lose information: the plan must stay the same, or the output must name the cause.
    static let harmful: [(InputVariant, cause: [String])] = [
        (InputVariant("JSON that ends early") { sample, random in sample.cut(sample.json, &random) }, ["cut off"]),
        (InputVariant("YAML that ends early") { sample, random in sample.cut(sample.yaml, &random) }, ["cut off"]),
        (
            InputVariant("tabs as indentation") { sample, _ in
                sample.lines(sample.yaml) { line in
                    let indentation = line.prefix { $0 == " " }.count
                    return String(repeating: "\t", count: indentation / 2) + line.dropFirst(indentation)
                }
            }, ["at line", "tabs"]
        ),
        (
            InputVariant("an error of kubectl in the file") { sample, _ in
                "\(sample.yaml(sample.nodes))Error from server (Forbidden): pods is forbidden\n"
            }, ["Error from server (Forbidden)"]
        ),
        (
            InputVariant("a web page") { sample, _ in
                "<!DOCTYPE html>\n<html><body><pre>\(sample.yaml)</pre></body></html>"
            },
            ["at line", "markup"]
        ),
        (
            InputVariant("a table of kubectl") { _, _ in
                "NAME    STATUS   ROLES    AGE   VERSION   INTERNAL-IP\ngpu-1   Ready    <none>   40d   v1.34.2   10.0.0.1\n"
            }, ["at line 1", "-o yaml"]
        ),
        (InputVariant("names of objects") { _, _ in "pod/a\npod/b\nnode/gpu-1\n" }, ["at line 1", "-o yaml"]),
        (
            InputVariant("a template") { _, _ in
                "apiVersion: v1\nkind: Pod\nmetadata:\n  name: {{ .Release.Name }}\n  {{- if .Values.gpu }}\nspec: {}\n"
            }, ["at line", "template code"]
        ),
    ]
}

/// A small cluster with exactly one correct node for the waiting pod.
struct InputSample: Sendable {
    let nodes = ["gpu-1", "gpu-2"].map { Self.tree(Manifest.node($0)) }
    let pods = [
        Self.tree(Manifest.pod("runs-a", gpus: "\"8\"", more: #""nodeName":"gpu-1","#)),
        Self.tree(Manifest.pod("runs-b", gpus: "\"5\"", more: #""nodeName":"gpu-2","#)),
        Self.tree(Manifest.pod("waits", gpus: "\"3\"")), Self.tree(Manifest.pod("waits-for-ever", gpus: "\"4\"")),
    ]

    var all: [JSONTree] { self.pods + self.nodes }
    var json: String { self.json(self.all) }
    var yaml: String { self.yaml(self.all) }

    private static func tree(_ text: String) -> JSONTree { JSONTree(parsing: text) ?? .null }

    /// A list in the key order of kubectl, which writes `kind` after `items`.
    private func list(_ objects: [JSONTree]) -> JSONTree {
        ["apiVersion": "v1", "items": .array(objects), "kind": "List", "metadata": ["resourceVersion": ""]]
    }

    func json(_ objects: [JSONTree]) -> String { self.list(objects).text }

    func yaml(_ objects: [JSONTree]) -> String { Self.block(self.list(objects), indentation: "") }

    private static func block(_ value: JSONTree, indentation: String) -> String {
        switch value {
        case .object(let members) where !members.isEmpty:
            members.map { member in
                let key = "\(indentation)\(member.key):"
                if member.value.members.isEmpty, member.value.elements.isEmpty {
                    return "\(key) \(member.value.text)\n"
                }
                let deeper = member.value.elements.isEmpty ? indentation + "  " : indentation
                return "\(key)\n\(self.block(member.value, indentation: deeper))"
            }.joined()
        case .array(let elements):
            elements.map { element in
                let text = self.block(element, indentation: indentation + "  ")
                return "\(indentation)- \(text.dropFirst(indentation.count + 2))"
            }.joined()
        default: "\(indentation)\(value.text)\n"
        }
    }

    func lines(_ text: String, _ change: (String) -> String) -> String {
        text.split(separator: "\n", omittingEmptySubsequences: false).map { $0.isEmpty ? "" : change(String($0)) }
            .joined(separator: "\n")
    }

    /// The text, cut off at a random position within the items.
    func cut(_ text: String, _ random: inout SeededGenerator) -> String {
        let end = text.firstRange(of: "waits-for-ever")?.lowerBound ?? text.endIndex
        let length = text.distance(from: text.startIndex, to: end)
        return String(text.prefix(Int.random(in: 40..<length, using: &random)))
    }
}

@Suite("a sample in the forms in which people save it")
struct InputVariantTests {
    private static let expected = Manifest.plan(InputSample().json)

    private func answer(_ variant: InputVariant, seed: UInt64) -> CommandResponse {
        var random = SeededGenerator(seed: seed)
        let bytes = variant.write(InputSample(), &random)
        return PlanRun(request: Manifest.json).respond(to: [InputFile(name: "saved", bytes: bytes)])
    }

    @Test("gives the same plan", arguments: InputVariant.harmless, [1, 2, 3])
    func same(variant: InputVariant, seed: UInt64) {
        let answer = self.answer(variant, seed: seed)
        #expect(Self.expected.standardOutput.contains(#""pod":"waits","group":null,"rank":null,"node":"gpu-2""#))
        #expect(answer.standardOutput == Self.expected.standardOutput, "\(answer.standardError)")
        #expect(answer.status == .somethingPending)
    }

    @Test("or is refused", arguments: InputVariant.refused, [1, 2, 3])
    func refused(variant: InputVariant, seed: UInt64) {
        let answer = self.answer(variant, seed: seed)
        #expect(answer.status == .incompleteInput || answer.status == .badInput, "\(answer.standardError)")
    }

    @Test("or names the problem", arguments: InputVariant.harmful.indices, Array(1...8))
    func told(index: Int, seed: Int) {
        let (variant, causes) = InputVariant.harmful[index]
        let answer = self.answer(variant, seed: UInt64(seed))
        if answer.standardOutput == Self.expected.standardOutput { return }
        #expect(answer.status == .incompleteInput || answer.status == .badInput)
        for cause in causes { #expect(answer.standardError.contains(cause), "\(variant.testDescription)") }
    }
}
