import KubernetesAPI
import Testing

@Suite("Objects in the forms in which people save them")
struct InputFormTests {
    private static let pod = #"{"apiVersion":"v1","kind":"Pod","metadata":{"name":"p"},"spec":{"containers":[]}}"#

    private static func names(_ contents: ManifestContents) -> [String] { contents.objects.map(\.key.name) }

    @Test("the last state of each object in a watch counts; an error in it is reported as missing data")
    func watchEvents() {
        func event(_ type: String, _ name: String, _ node: String = "a") -> String {
            #"{"type":"\#(type)","object":{"apiVersion":"v1","kind":"Pod","metadata":{"name":"\#(name)"},"spec":{"nodeName":"\#(node)"}}}"#
        }
        let events = [
            event("ADDED", "gone"), event("ADDED", "moved"), event("BOOKMARK", ""), event("MODIFIED", "moved", "b"),
            event("DELETED", "gone"),
        ]
        let contents = ManifestReader.read(events.joined(separator: "\n"), file: "w")
        #expect(Self.names(contents) == ["moved"])
        #expect(contents.objects.first?.value["spec"]?["nodeName"]?.string == "b")
        #expect(contents.findings.isEmpty)
        let yaml = "type: ADDED\nobject: {apiVersion: v1, kind: Pod, metadata: {name: p}, spec: {containers: []}}\n"
        #expect(Self.names(ManifestReader.read(yaml, file: "w")) == ["p"])
        let error = #"{"type":"ERROR","object":{"kind":"Status","apiVersion":"v1","message":"too old"}}"#
        #expect(ManifestReader.read(events[0] + error, file: "w").findings.first?.found.contains("too old") == true)
    }

    @Test("JSON with comments, JSON inside a string and UTF-16 behind UTF-8 are reported with their line")
    func json() {
        let commented = "// a pod\n" + Self.pod
        let string = "\"" + Self.pod.replacing("\"", with: "\\\"") + "\""
        let appended = Self.pod + "\n-\0-\0-\0\n\0"
        for text in [commented, string, appended] {
            let finding: Finding? = ManifestReader.read(text, file: "f").findings.first
            #expect(finding?.severity == .error && finding?.found.contains("at line") == true, "\(text)")
        }
    }

    @Test("an unfilled placeholder is named; placeholders that a program reads itself are ignored")
    func template() {
        let pod = Self.pod.replacing("\"p\"", with: "\"{{ .Values.name }}\"")
        #expect(ManifestReader.read(pod, file: "f").findings.map(\.field) == ["metadata.name"])
        let arguments = Self.pod.replacing("[]", with: #"[{"name":"c","args":["{{ x }}"]}]"#)
        #expect(ManifestReader.read(arguments, file: "f").findings.isEmpty)
    }
}
