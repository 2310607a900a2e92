/// Recognizes texts that contain no Kubernetes objects, such as tables, and explains how to get the objects.
struct ForeignText: Hashable {
    let found: String
    let expected: String

    /// - Parameter document: UTF-8 text. Only its first lines are checked.
    /// - Returns: Nil if the text is not recognized.
    init?(_ document: some Collection<UInt8>) {
        let head = Array(document.prefix(4096))
        if let archive = Self.archive(head) {
            self.init(found: archive, expected: "the manifests themselves: unpack it first; only gzip is read directly")
            return
        }
        let lines = String(decoding: head, as: UTF8.self).split(whereSeparator: \.isNewline)
            .map { String($0).trimmingSpace }.filter { !$0.isEmpty && !$0.hasPrefix("#") && $0 != "---" }
        guard let first = lines.first else { return nil }
        if let spoilt = SpoiltText(head) {
            self.init(found: spoilt.found, expected: spoilt.expected)
        } else if let found = Self.kubectlOutput(first, lines) {
            self.init(found: found, expected: KubectlOutput.hint)
        } else if first.hasPrefix("<") {
            self.init(
                found: "a web page (HTML or XML)",
                expected: "the manifest itself: copy its text, or use the page's link to the raw file")
        } else if Self.isDiff(first, lines) {
            self.init(found: "a diff", expected: "the file itself: apply the diff first")
        } else if lines.contains(where: { $0.hasPrefix("<<<<<<< ") }) {
            self.init(found: "Git merge conflict markers", expected: "one version: resolve the conflict first")
        } else if Self.isTerraform(lines) {
            self.init(
                found: "a Terraform file",
                expected: "a manifest: get the objects with terraform show -json, or with kubectl after applying")
        } else if lines.contains(where: { $0.contains("${") && $0.contains("}") }) {
            self.init(
                found: "a template with ${ }",
                expected: "a manifest: fill it in with envsubst, or by hand")
        } else if lines.contains(where: { $0.contains("{{") && $0.contains("}}") }) {
            self.init(
                found: "a template with {{ }}",
                expected: "a manifest: write it with helm template, or fill in the template")
        } else {
            return nil
        }
    }

    init(found: String, expected: String) {
        self.found = found
        self.expected = expected
    }

    /// Whether the text is a diff from Git, `diff` or Argo CD.
    private static func isDiff(_ first: String, _ lines: [String]) -> Bool {
        first.hasPrefix("diff --git ") || first.hasPrefix("===== ") && first.hasSuffix("=====")
            || lines.contains { $0.hasPrefix("@@ -") }
            || lines.contains { $0.hasPrefix("< ") } && lines.contains { $0.hasPrefix("> ") }
    }

    /// Whether a line opens a Terraform block, such as `resource "kubernetes_manifest" "x" {`.
    private static func isTerraform(_ lines: [String]) -> Bool {
        let blocks = ["resource \"", "data \"", "module \"", "provider \"", "variable \"", "terraform {", "locals {"]
        return lines.contains { line in line.hasSuffix("{") && blocks.contains(where: line.hasPrefix) }
    }

    /// Output of kubectl that contains no objects: tables, `describe` and `-o name`.
    private static func kubectlOutput(_ first: String, _ lines: [String]) -> String? {
        if KubectlOutput.isHeading(first) || KubectlOutput.areRows(lines) || KubectlOutput.areColumns(lines) {
            return KubectlOutput.table
        }
        if lines.allSatisfy(KubectlOutput.isReport) { return "messages of kubectl about changed objects" }
        if first.hasPrefix("Name:"), lines.contains(where: { $0.hasPrefix("Labels:") || $0.hasPrefix("Namespace:") }) {
            return "the output of kubectl describe"
        }
        let areNames = lines.allSatisfy { line in
            let parts = line.split(separator: "/", omittingEmptySubsequences: false)
            return parts.count == 2 && !line.contains(" ") && !line.contains(":") && parts.allSatisfy { !$0.isEmpty }
        }
        return areNames ? "names of objects, as kubectl prints them with -o name" : nil
    }

    private static func archive(_ head: [UInt8]) -> String? {
        let marks: [(mark: [UInt8], name: String)] = [
            ([0x50, 0x4b, 0x03, 0x04], "a ZIP archive, or a document of an office program"),
            ([0x28, 0xb5, 0x2f, 0xfd], "a file packed with zstd"),
            ([0xfd, 0x37, 0x7a, 0x58, 0x5a], "a file packed with xz"),
            (Array("BZh".utf8), "a file packed with bzip2"), ([0x37, 0x7a, 0xbc, 0xaf], "a 7-Zip archive"),
            (Array("%PDF".utf8), "a PDF document"), (Array("{\\rtf".utf8), "a document in rich text format"),
            (Array("k8s\0".utf8), "objects in the protobuf form of the API server"),
        ]
        if let known = marks.first(where: { head.starts(with: $0.mark) }) { return known.name }
        return head.dropFirst(257).starts(with: "ustar".utf8) ? "a tar archive" : nil
    }
}
