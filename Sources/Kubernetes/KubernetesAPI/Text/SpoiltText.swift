/// Recognizes manifests that another program has changed so that they cannot be read, and output that contains no
/// objects.
struct SpoiltText {
    let found: String
    let expected: String

    private static let objects = "objects: kubectl get nodes,pods -A -o json writes them"

    /// - Parameter head: The first bytes of the text.
    /// - Returns: Nil if the text is not recognized.
    init?(_ head: [UInt8]) {
        let raw = String(decoding: head, as: UTF8.self).split(whereSeparator: \.isNewline).map(String.init)
        let lines = raw.map(\.trimmingSpace).filter { !$0.isEmpty && !$0.hasPrefix("#") && $0 != "---" }
        guard let first = lines.first else { return nil }
        func has(_ text: String) -> Bool { lines.contains { $0.contains(text) } }
        let isManifest = lines.contains { $0.hasPrefix("apiVersion:") || $0.hasPrefix("kind:") }

        if has("&quot;") || isManifest && (has("&#39;") || has("&gt;") || has("&lt;")) {
            self.init(
                "text with HTML escapes such as &quot;",
                "plain characters: copy from the page as it is shown, not its source")
        } else if first.hasPrefix("apiVersion:"), first.contains("\\n") {
            self.init(
                "a manifest on one line, with \\n in place of line breaks",
                "line breaks: printf '%b' \"$TEXT\" writes them")
        } else if has("Content-Transfer-Encoding:")
            || isManifest && has("=3D") && lines.contains(where: { $0.hasSuffix("=") })
        {
            self.init(
                "the raw source of an email (quoted-printable or base64)",
                "the manifest: save the attachment, or copy the text that the mail program shows")
        } else if has("!!python/") {
            self.init(
                "Python objects, written with their types (!!python)",
                "plain values: yaml.safe_dump(client.ApiClient().sanitize_for_serialization(object))")
        } else if lines.count > 1, lines.allSatisfy({ $0.hasSuffix("$") }) {
            self.init("lines that end with $, as cat -A prints them", "the file as it is: cat without -A")
        } else if isManifest, lines.contains(where: { ["...", "…", "- ...", "# ..."].contains($0) }) {
            self.init("... in place of lines that were left out", "the whole manifest")
        } else if isManifest, Self.isFlat(head) {
            self.init(
                "a manifest without indentation",
                "indented lines; a chat or a form may have removed the spaces: copy it as code, or send the file")
        } else if first.contains("NVIDIA-SMI") || has("| NVIDIA-SMI") {
            self.init("the output of nvidia-smi", Self.objects)
        } else if lines.allSatisfy(Self.isMetric), has("{") || has("_") {
            self.init("metrics in the text format of Prometheus", Self.objects)
        } else if Self.isBase64(lines) {
            self.init("base64 text", "the manifest: base64 -d decodes it")
        } else {
            return nil
        }
    }

    private init(_ found: String, _ expected: String) {
        self.found = found
        self.expected = expected
    }

    /// Whether nested keys have lost their indentation.
    static func isFlat(_ text: some Collection<UInt8>) -> Bool {
        let lines = text.prefix(4096).split(separator: 0x0a)
        guard lines.count > 2, !lines.contains(where: { $0.first == 0x20 || $0.first == 0x09 }) else { return false }
        return lines.contains { $0.starts(with: "name:".utf8) }
            && lines.contains { $0.starts(with: "metadata:".utf8) && $0.dropFirst(9).allSatisfy(\.isJSONSpace) }
    }

    /// Whether the line is a Prometheus sample, such as `kube_pod_info{namespace="default"} 1`.
    private static func isMetric(_ line: String) -> Bool {
        let name = line.utf8.prefix { $0.isLetterOrDigit || $0 == UInt8(ascii: "_") || $0 == UInt8(ascii: ":") }
        guard !name.isEmpty, let value = line.split(separator: " ").last, Double(value) != nil else { return false }
        let rest = line.utf8.dropFirst(name.count).first
        return rest == UInt8(ascii: "{") || rest == UInt8(ascii: " ")
    }

    private static func isBase64(_ lines: [String]) -> Bool {
        lines.reduce(0) { $0 + $1.utf8.count } >= 40
            && lines.allSatisfy { line in line.utf8.allSatisfy { $0.isLetterOrDigit || "+/=".utf8.contains($0) } }
    }
}
