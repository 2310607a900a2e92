import Testing

@testable import KubernetesAPI

@Suite("Text that was copied or changed by other programs")
struct PastedTextTests {
    private static let node = "apiVersion: v1\nkind: Node\nmetadata:\n  name: m\n"

    @Test(
        "text that kubectl cannot parse is refused with its line and the hint",
        arguments: [
            ("a fence", "```yaml\n\(node)```\n", 1),
            ("a prompt", "$ kubectl get node m -o yaml\n\(node)", 2),
            ("a quoted mail", "> apiVersion: v1\n> kind: Node\n", 1),
            ("what Vim shows below a file", "\(node)~\n~\n", 5),
            ("what kubectl says behind it", "\(node)node/m created\n\n\n", 5),
            ("a no-break space", "apiVersion: v1\nkind:\u{a0}Node\nmetadata: {name: m}", 2),
            ("a tab", "\(node)spec:\n\ttaints: []\n", 6),
            ("a table", "# nodes\nNAME  READY\na  1/1\n", 2),
            ("names of objects", "pod/a\npod/b\n", 1),
            ("a web page", "<!DOCTYPE html>\n<html>", 1),
        ] as [(String, String, Int)])
    func refused(name: String, text: String, line: Int) throws {
        let contents = ManifestReader.read(text, file: "f")
        let finding = try #require(contents.findings.first)
        #expect(contents.objects.isEmpty && finding.severity == .error)
        #expect(finding.found.hasSuffix("at line \(line)") && finding.expected == YAMLError.hint, "\(finding)")
    }

    @Test(
        "objects that were written by hand or cut out of a list are read",
        arguments: [
            "items:\n- {apiVersion: v1, kind: Node, metadata: {name: m}}\n",
            "[{metadata: {name: m}, status: {nodeInfo: {architecture: amd64}}}]",
            "[{apiVersion: v1, kind: Node, metadata: {name: m}}]",
            "  apiVersion: v1\n  kind: Node\n  metadata: {name: m}\n",
        ])
    func byHand(text: String) { #expect(summary(of: text) == ["Node m"]) }

    @Test("text inside a manifest is not changed")
    func inside() {
        let text = "\(Self.node)text: |\n  ```\n  $ kubectl get pods\n  > “quoted”\u{a0}– so it is\n"
        let contents = ManifestReader.read(text, file: "f")
        #expect(contents.findings == [])
        #expect(
            contents.objects.first?.value["text"]?.string == "```\n$ kubectl get pods\n> “quoted”\u{a0}– so it is\n")
    }

    @Test("UTF-16 with a byte order mark is read, also in joined files", arguments: [false, true])
    func utf16(isBigEndian: Bool) {
        let text: String = "\u{feff}\(Self.node)\u{feff}" + Self.node.replacing("name: m", with: "name: k")
        let bytes: [UInt8] = text.utf16.flatMap { unit in
            withUnsafeBytes(of: isBigEndian ? unit.bigEndian : unit.littleEndian) { Array($0) }
        }
        #expect(summary(of: ManifestReader.read(bytes, file: "f")) == ["Node m", "Node k"])
    }

    private static let otherFiles: [([UInt8], String)] = [
        (node.utf8.flatMap { [$0, 0] }, "UTF-16 without a byte order mark"),
        ([0xff, 0xfe, 0, 0] + node.utf8.flatMap { [$0, 0, 0, 0] }, "UTF-32"),
        ([0xff, 0xfe] + node.utf8.flatMap { [$0, 0] } + [0, 0xdc, 10, 0], "damaged UTF-16"),
        ([0xff, 0xfe] + node.utf8.flatMap { [$0, 0] } + Array((node + node).utf8), "UTF-8 and UTF-16 in one file"),
        (Array("\(node)# K".utf8) + [0xf6, 0x6c, 0x6e], "at line 5"),
        (Array(node.replacing("\n", with: "\r").utf8), "carriage return"),
        (Array("PK\u{3}\u{4}rest".utf8), "a ZIP archive"),
    ]

    @Test("other encodings and formats are refused with the cause", arguments: Self.otherFiles)
    func otherFile(bytes: [UInt8], cause: String) {
        let contents = ManifestReader.read(bytes, file: "f")
        #expect(contents.objects.isEmpty && contents.findings.first?.found.contains(cause) == true)
        let problem = #expect(throws: InputText.Problem.self) { try InputText.decode(bytes) }
        #expect(problem?.found.contains(cause) == true)
    }

    @Test("fields in other letter case are reported; labels and resource names are not")
    func fieldSpelling() {
        let text =
            "apiVersion: v1\nkind: Pod\nmetadata: {name: m, labels: {Spec: a}}\nspec: {nodeselector: {NodeName: b}}"
        let findings: [Finding] = ManifestReader.read(text, file: "f").findings
        #expect(findings.map(\.field) == ["spec.nodeselector"])
        #expect(findings.first?.severity == .error && findings.first?.expected == "nodeSelector")
    }

    @Test("objects without a marker between them are separated; a duplicate key alone does not separate objects")
    func joined() {
        #expect(summary(of: Self.node + Self.node.replacing("name: m", with: "name: k")) == ["Node m", "Node k"])
        #expect(summary(of: "\(Self.node)metadata: {name: k}\n") == ["Node k"])
        let lists = "apiVersion: v1\nkind: List\nitems: [{apiVersion: v1, kind: A}]\nitems: [{apiVersion: v1, kind: B}]"
        #expect(summary(of: lists) == ["A without a name", "B without a name"])
    }

    @Test(
        "numbers in a configuration may have quotes and their field's unit",
        arguments: [
            ("maxNodes", "3", 3), ("bootSeconds", "5m", 300), ("consolidateAfterSeconds", "1h30m", 5400),
            ("hoursPerWeek", "40h", 40), ("memoryMiB", "512Gi", 524_288), ("usdPerHour", "$2.50", 2.5),
            ("monthlyInterruptionPercent", "5%", 5), ("maxNodes", "three", nil), ("bootSeconds", "5 GiB", nil),
            ("maxNodes", "0x10", nil), ("bootSeconds", "1.1h", 3960), ("bootSeconds", "3 600 s", 3600),
        ] as [(String, String, Double?)])
    func writtenNumbers(key: String, text: String, expected: Double?) {
        #expect(WrittenScalar.number(text, for: key) == expected)
    }
}
