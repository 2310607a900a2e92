import KubernetesAPI
import PlanReport
import TestSupport
import Testing

@testable import CommandIO
@testable import Inspection

@Suite("Text from the cluster stays text")
struct OddTextTests {
    /// Colours, a cleared screen, a bell, line breaks of several kinds, and a reversed direction.
    private static let odd = "\u{1B}[32m\u{1B}[2J\u{7}\r\nFORGED\u{85}\u{9B}2J\u{2028}\u{202E}<script>"

    /// Pods that are placed, running, and pending for many reasons.
    private static let cluster = """
        kind: List
        apiVersion: v1
        items:
        - {apiVersion: v1, kind: Node, metadata: {name: n1, labels: {topology.kubernetes.io/zone: z1, pool: big,
           nvidia.com/gpu.product: H100}}, status: {allocatable: {cpu: 9, pods: 9, nvidia.com/gpu: 8}}}
        - {apiVersion: v1, kind: Node, metadata: {name: n2}, spec: {taints: [{key: team, value: red, effect: NoSchedule}]},
           status: {allocatable: {cpu: 9, pods: 9, nvidia.com/gpu: 16}}}
        - {apiVersion: example.org/v1, kind: Widget, metadata: {name: widget}}
        \(Self.pod("runs", gpus: 1, spec: "nodeName: n1, "))
        \(Self.pod("placed", gpus: 1, annotations: "berth.dev/pod-group: small, berth.dev/min-member: '1'"))
        \(Self.pod("waits", gpus: 7, annotations: "berth.dev/pod-group: large, berth.dev/topology-required: zone"))
        \(Self.pod("tainted", gpus: 16))
        \(Self.pod("selects", gpus: 1, spec: "nodeSelector: {pool: none}, "))
        \(Self.pod("part", gpus: 0, annotations: "berth.dev/gpu-fraction: '0.5'"))
        \(Self.pod("gated", gpus: 1, spec: "schedulingGates: [{name: other/gate}], "))
        \(Self.pod("foreign", gpus: 1, spec: "schedulerName: other, "))
        \(Self.pod("mounts", gpus: 1, spec: "volumes: [{name: data, persistentVolumeClaim: {claimName: disk}}], "))
        \(Self.pod("claims", gpus: 0, spec: "resourceClaims: [{name: card, resourceClaimName: cards}], "))
        """

    private static func pod(_ name: String, gpus: Int, annotations: String = "", spec: String = "") -> String {
        "- {apiVersion: v1, kind: Pod, metadata: {name: \(name), namespace: ml, annotations: {\(annotations)}}, "
            + "spec: {\(spec)containers: [{name: main, image: i, resources: {limits: {nvidia.com/gpu: \(gpus)}}}]}}"
    }

    /// All values, and the keys that users choose.
    private static func texts(in tree: JSONTree, hasOwnKeys: Bool = false) -> [String] {
        let members = tree.members.flatMap { member in
            let hasFreeKeys = ["labels", "nodeSelector", "limits"].contains(member.key)
            return (hasOwnKeys ? [member.key] : []) + self.texts(in: member.value, hasOwnKeys: hasFreeKeys)
        }
        return (tree.string.map { [$0] } ?? []) + tree.elements.flatMap { self.texts(in: $0) } + members
    }

    private static func outputs(of text: String, explaining names: [String]) -> [String] {
        let coloured = TableStyle(usesColour: true)
        let requests =
            [PlanFormat.wide, .json, .name].map { PlanRun.Request(output: $0) }
            + [PlanRun.Request(style: coloured)] + names.map { PlanRun.Request(explain: $0, style: coloured) }
        return requests.map { request in
            let response = Manifest.plan(text, request)
            return response.standardOutput + response.standardError
        }
    }

    @Test("no value of a cluster can control the terminal or begin a line", .longCalculation)
    func everyValue() throws {
        let tree = try #require(JSONTree(yaml: Array(Self.cluster.utf8)))
        var shownCount = 0
        for value in Set(Self.texts(in: tree)).sorted() {
            // All equal values change together, so that references stay valid.
            let text = tree.text.replacing(JSONTree.string(value).text, with: JSONTree.string(value + Self.odd).text)
            let outputs = Self.outputs(of: text, explaining: ["waits", value + Self.odd])
            if outputs.joined().contains("FORGED") { shownCount += 1 }
            for output in outputs {
                let lines = output.unicodeScalars.split(separator: "\n").map { String($0) }
                #expect(!lines.contains { $0.hasPrefix("FORGED") }, "\(value)")
                // Berth's own colours are removed, except green in a line with the odd text, which begins with green.
                let scalars = lines.map { line in
                    (["0", "1", "2", "33"] + (line.contains("[2J") ? [] : ["32"])).reduce(line) {
                        $0.replacing("\u{1B}[\($1)m", with: "")
                    }
                }.joined().unicodeScalars
                #expect(!scalars.contains { $0.properties.generalCategory == .control }, "\(value)")
                #expect(!scalars.contains { $0 == "\u{2028}" || $0 == "\u{202E}" }, "\(value)")
            }
        }
        #expect(shownCount > 25)
    }

    @Test("JSON and YAML keep the exact name, and the page keeps it inside its data")
    func documents() throws {
        let name = JSONTree.string("g" + Self.odd)
        let pod = Manifest.pod("p", gpus: "1", annotations: #"{"berth.dev/pod-group":\#(name.text)}"#)
        let text = Manifest.list([Manifest.node("n1"), pod])
        let json = try #require(JSONTree(parsing: Manifest.plan(text).standardOutput))
        #expect(Self.texts(in: json).contains { $0.hasSuffix("g" + Self.odd) })
        let yaml = Manifest.plan(text, PlanRun.Request(output: .yaml)).standardOutput
        #expect(JSONTree(yaml: Array(yaml.utf8)).map { Self.texts(in: $0) } == Self.texts(in: json))
        let page = Manifest.plan(text, PlanRun.Request(output: .html)).standardOutput
        #expect(page.contains(#"\u202e\u003cscript>"#) && !page.unicodeScalars.contains("\u{9B}"))
    }

    @Test("a long name does not widen the rows of other pods")
    func longName() {
        let name = String(repeating: "g", count: 100_000)
        let long = Manifest.pod("long", gpus: "1", annotations: #"{"berth.dev/pod-group":"\#(name)"}"#)
        let text = Manifest.list([Manifest.node("n1"), long] + ["a", "b", "c"].map { Manifest.pod($0, gpus: "1") })
        #expect(Manifest.plan(text, PlanRun.Request(output: .wide)).standardOutput.utf8.count < 101_000)
    }
}
