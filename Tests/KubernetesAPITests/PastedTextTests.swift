import Testing

@testable import KubernetesAPI

@Suite("Text that was copied or changed by other programs")
struct PastedTextTests {
    private static let node = "apiVersion: v1\nkind: Node\nmetadata:\n  name: m\n"

    @Test(
        "text around a manifest is ignored",
        arguments: [
            ("a fence", "```yaml\n\(node)```\n"),
            ("a fence that was not closed", "```\n\(node)"),
            ("an issue", "It fails:\n```\n\(node)```\nAny idea?"),
            ("a prompt", "$ kubectl get node m -o yaml\n\(node)"),
            ("a prompt with user, host and folder", "[me@box ~]$ kubectl get node m -o yaml\n\(node)[me@box ~]$ "),
            ("PowerShell's prompt", "PS C:\\Users\\me> kubectl get node m -o yaml\n\(node)PS C:\\Users\\me>"),
            ("the prompt of Windows", "C:\\Users\\me>kubectl get node m -o yaml\n\(node)"),
            ("root's prompt", "root@box:/# cat node.yaml\n\(node)root@box:/#"),
            ("a here document", "cat <<EOF | kubectl apply -f -\n\(node)EOF\n"),
            ("a warning of kubectl", "Warning: v1 ComponentStatus is deprecated in v1.19+\n\(node)"),
            ("a quoted mail", "> apiVersion: v1\n> kind: Node\n> metadata:\n>   name: m\n"),
            (
                "the numbers of cat -n",
                "     1\tapiVersion: v1\n     2\tkind: Node\n     3\tmetadata:\n     4\t  name: m\n"
            ),
            ("the numbers of an editor", "  9 apiVersion: v1\n 10 kind: Node\n 11 metadata:\n 12   name: m\n"),
            ("numbers behind a line", "1 │ apiVersion: v1\n2 │ kind: Node\n3 │ metadata:\n4 │   name: m\n"),
            ("numbers between the lines", "1\napiVersion: v1\n2\nkind: Node\n3\nmetadata:\n4\n  name: m\n"),
            (
                "the colours of a terminal",
                "\u{1b}[36mapiVersion\u{1b}[0m: v1\n\u{1b}[36mkind\u{1b}[0m: Node\nmetadata: {name: m}\n"
            ),
            (
                "colours without their escape character",
                "[36mapiVersion[0m: v1\n[36mkind[0m: Node\nmetadata: {name: m}\n"
            ),
            ("what kubectl says behind it", "\(node)node/m created\n"),
            ("what kubectl says before it", "job.batch/a configured (server dry run)\npod \"b\" deleted\n\(node)"),
            ("the lines of a diff", "+apiVersion: v1\n+kind: Node\n+metadata:\n+  name: m\n"),
            (
                "what Helm prints of a release",
                "NAME: a\nSTATUS: pending-install\nMANIFEST:\n---\n\(node)\nNOTES:\nThank you.\n"
            ),
            ("a list written by hand", "items:\n- {apiVersion: v1, kind: Node, metadata: {name: m}}\n"),
            ("items of one kind", "[{metadata: {name: m}, status: {nodeInfo: {architecture: amd64}}}]"),
            ("a list without its kind", "[{apiVersion: v1, kind: Node, metadata: {name: m}}]"),
            ("a message in a chat", "Jane Doe\n  10:42 AM\n\(node)(edited)\n"),
            ("Jira's marks", "{code:yaml}\n\(node){code}\n"),
            ("AsciiDoc", "= Try it\n\n[source,yaml]\n----\n\(node)----\n\nThen run it.\n"),
            (
                "reStructuredText",
                "Try it\n======\n\n.. code-block:: yaml\n   :linenos:\n\n   apiVersion: v1\n   kind: Node\n   metadata:\n     name: m\n\nRun it.\n"
            ),
            (
                "the times of a log",
                "2026-12-01T10:00:00.1Z apiVersion: v1\n2026-12-01T10:00:00.2Z kind: Node\n2026-12-01T10:00:01Z metadata: {name: m}\n"
            ),
            ("what vim shows below a file", "\(node)~\n~\n\"node.yaml\" 4L, 50B      1,1     All\n"),
            ("the prompt of more", "apiVersion: v1\nkind: Node\n--More--(42%)\nmetadata:\n  name: m\n"),
            ("a manifest that is indented as a whole", "  apiVersion: v1\n  kind: Node\n  metadata: {name: m}\n"),
        ])
    func passedOver(name: String, text: String) {
        #expect(summary(of: text) == ["Node m"])
    }

    @Test("text inside a manifest is not changed")
    func inside() {
        let text = "\(Self.node)text: |\n  ```\n  $ kubectl get pods\n  > “quoted”\u{a0}– so it is\n"
        let contents = ManifestReader.read(text, file: "f")
        #expect(contents.findings == [])
        #expect(
            contents.objects.first?.value["text"]?.string == "```\n$ kubectl get pods\n> “quoted”\u{a0}– so it is\n")
    }

    @Test(
        "special characters in the syntax of a manifest are replaced and reported",
        arguments: [
            ("apiVersion: v1\nkind: Node\nmetadata:\u{a0}\n  name: m", "a no-break space (U+00A0) at line 3"),
            ("apiVersion: v1\nkind:\u{a0}Node\nmetadata: {name: m}", "a no-break space (U+00A0) at line 2"),
            ("apiVersion: “v1”\nkind: Node\nmetadata: {name: ‘m’}", "a curly quote (U+201C) at line 1"),
            ("apiVersion: v1\nkind: No\u{200b}de\nmetadata: {name: m}", "an invisible character (U+200B) at line 2"),
            ("# a\n—\napiVersion: v1\nkind: Node\nmetadata: {name: m}", "a special dash (U+2014) at line 2"),
        ])
    func typography(text: String, found: String) {
        let contents = ManifestReader.read(text, file: "f")
        #expect(contents.objects.map(\.title) == ["Node m"])
        #expect(contents.findings.first?.found == found)
        #expect(contents.findings.allSatisfy { $0.severity == .warning })
    }

    @Test("other encodings are read")
    func encodings() {
        let utf16 = Self.node.utf16.flatMap { [UInt8($0 & 0xff), UInt8($0 >> 8)] }
        let utf32 = Self.node.unicodeScalars.flatMap { [0, 0, UInt8($0.value >> 8), UInt8($0.value & 0xff)] }
        let western = Array("# K".utf8) + [0xf6] + Array("ln\n\(Self.node)".utf8)
        for bytes in [[0xff, 0xfe] + utf16, utf16, [0, 0, 0xfe, 0xff] + utf32, western] {
            #expect(ManifestReader.read(bytes, file: "f").objects.map(\.title) == ["Node m"])
        }
        let found = ManifestReader.read(western, file: "f").findings.map(\.found)
        #expect(found == ["text that is not UTF-8"])
    }

    @Test(
        "other kinds of text are named, with the way to get a manifest",
        arguments: [
            ("NAMESPACE  NAME  READY\nml  a  1/1\n", "kubectl's table output", "-o yaml"),
            ("Name:   gpu-1\nLabels: a=b\n        c=d\n", "the output of kubectl describe", "-o yaml"),
            ("NAME CPU(cores) CPU(%)\nm 9m 1%\n", "kubectl's table output", "-o yaml"),
            ("m   Ready   <none>   4d\nn   Ready   <none>   4d\n", "kubectl's table output", "-o yaml"),
            ("pod/a created\npod/b unchanged\n", "messages of kubectl about changed objects", "-o yaml"),
            ("pod/a\npod/b\n", "names of objects, as kubectl prints them with -o name", "-o yaml"),
            ("<!DOCTYPE html>\n<html>", "a web page (HTML or XML)", "raw file"),
            ("diff --git a/x b/x\n@@ -1 +1 @@\n-a: 1\n+a: 2\n", "a diff", "apply"),
            ("a: {{ .Values.a }}\n", "a template with {{ }}", "helm template"),
            ("===== /Pod default/new ======\n12c12\n< a: 1\n---\n> a: 2\n", "a diff", "apply"),
            ("{\n &quot;kind&quot;: &quot;Pod&quot;\n}\n", "text with HTML escapes such as &quot;", "not its source"),
            (
                "apiVersion: v1\\nkind: Pod\\nmetadata:\\n  name: a\\n",
                "a manifest on one line, with \\n in place of line breaks", "printf"
            ),
            (
                "apiVersion: v1\nkind: Pod\nmetadata:\nname: a\nspec:\ncontainers:\n- image: i\nname: c\n",
                "a manifest without indentation", "copy it as code"
            ),
            (
                "apiVersion: v1\nkind: Pod\nspec:\n  ...\n  containers:\n  - name: c\n",
                "... in place of lines that were left out", "whole"
            ),
            (
                "apiVersion: v1$\nkind: Pod$\nmetadata:$\n  name: a$\n", "lines that end with $, as cat -A prints them",
                "cat"
            ),
            (
                "YXBpVmVyc2lvbjogdjEKa2luZDogUG9kCm1ldGFkYXRhOgogIG5hbWU6IG5ldwog\nZTogZGVmYXVsdAo=\n", "base64 text",
                "base64 -d"
            ),
            ("kube_pod_info{pod=\"a\"} 1\nup 1\n", "metrics in the text format of Prometheus", "-o json"),
            ("| NVIDIA-SMI 550.54.15    CUDA Version: 12.4 |\n", "the output of nvidia-smi", "-o json"),
            ("!!python/object:V1Pod\n_kind: Pod\n", "Python objects, written with their types (!!python)", "safe_dump"),
            ("PK\u{3}\u{4}rest", "a ZIP archive, or a document of an office program", "unpack"),
            (
                "Error from server (NotFound): nodes \"m\" not found\n",
                "\"Error from server (NotFound): nodes \"m\" not found\" at line 1", "missing"
            ),
        ])
    func foreign(text: String, found: String, advice: String) throws {
        let contents = ManifestReader.read(text, file: "f")
        let finding = try #require(contents.findings.first)
        #expect(contents.objects.isEmpty)
        #expect(finding.severity == .error)
        #expect(finding.found == found)
        #expect(finding.expected.contains(advice))
    }

    @Test("a table next to a manifest is reported, and the manifest is read")
    func tableBeside() {
        for text in ["\(Self.node)\nNAME  READY\na  1/1\n", "NAME  READY\na  1/1\n\(Self.node)"] {
            let contents = ManifestReader.read(text, file: "f")
            #expect(contents.objects.map(\.title) == ["Node m"])
            #expect(contents.findings.map(\.severity) == [.error])
        }
    }

    @Test("numbers that belong to a text stay")
    func numberedText() {
        let text = "\(Self.node)text: |\n  1 first\n  2 second\n"
        #expect(ManifestReader.read(text, file: "f").objects.first?.value["text"]?.string == "1 first\n2 second\n")
    }

    @Test("fields in other letter case are corrected and reported; labels and resource names are not")
    func fieldSpelling() {
        let text =
            "apiVersion: v1\nkind: Pod\nMetadata: {name: m, labels: {Spec: a}}\nspec: {nodeselector: {NodeName: b}}"
        let contents = ManifestReader.read(text, file: "f")
        #expect(contents.objects.first?.value["spec"]?["nodeSelector"]?["NodeName"]?.string == "b")
        #expect(contents.objects.first?.value["metadata"]?["labels"]?["Spec"]?.string == "a")
        #expect(contents.findings.map(\.found) == ["the field Metadata", "the field nodeselector"])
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
