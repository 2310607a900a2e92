import FoundationEssentials
import Testing

@testable import CommandIO
@testable import Inspection

@Suite("Plans for TPU slices")
struct TPUPlanTests {
    private static let gke = "cloud.google.com/gke"

    /// The hosts `pool-0`, `pool-1`, … of a node pool, with four chips each.
    private static func hosts(
        _ pool: String, _ count: Int, _ topology: String, labels: (Int) -> String = { _ in "" }
    ) -> [String] {
        (0..<count).map { index in
            """
            {apiVersion: v1, kind: Node, status: {allocatable: {cpu: 8, pods: 10, google.com/tpu: 4}},
             metadata: {name: \(pool)-\(index), labels: {\(labels(index)) class: tpu,
              \(Self.gke)-tpu-topology: \(topology), \(Self.gke)-nodepool: \(pool)}}}
            """
        }
    }

    private static func tenant(on node: String) -> String {
        """
        {apiVersion: v1, kind: Pod, metadata: {name: on-\(node)}, status: {phase: Running},
         spec: {nodeName: \(node), containers: [{name: c, resources: {limits: {google.com/tpu: 4}}}]}}
        """
    }

    private static func job(_ pods: Int, selects selector: String = "class: tpu", annotations: String = "") -> String {
        """
        {apiVersion: batch/v1, kind: Job, metadata: {name: j}, spec: {parallelism: \(pods), completions: \(pods),
         completionMode: Indexed, template: {metadata: {annotations: {\(annotations)}}, spec: {restartPolicy: Never,
          nodeSelector: {\(selector)}, containers: [{name: c, resources: {limits: {google.com/tpu: 4}}}]}}}}
        """
    }

    private struct Plan: Decodable {
        struct Placement: Decodable { var node: String }
        var placements: [Placement]
    }

    private func plan(_ objects: [[String]], _ request: PlanRun.Request = Manifest.json) -> String {
        let file = Manifest.file(objects.joined().joined(separator: "\n---\n"), name: "cluster.yaml")
        return PlanRun(request: request).respond(to: [file]).standardOutput
    }

    private func nodes(_ objects: [String]...) throws -> [String] {
        try JSONDecoder().decode(Plan.self, from: Data(self.plan(objects).utf8)).placements.map(\.node).sorted()
    }

    @Test("a dynamic slice is several node pools")
    func joinedPools() throws {
        let hosts = ["a", "b"].flatMap { Self.hosts($0, 16, "4x4x8") { _ in "\(Self.gke)-tpu-slice: big," } }
        #expect(try self.nodes(hosts, [Self.job(32, selects: "\(Self.gke)-tpu-topology: 4x4x8")]).count == 32)
    }

    @Test("a slice that GKE has yet to form takes whole partitions")
    func partitions() throws {
        let hosts = ["a", "b", "c"].flatMap { pool in
            Self.hosts(pool, 16, "4x4x4") { _ in "\(Self.gke)-tpu-partition-4x4x4-id: \(pool)," }
        }
        let job = Self.job(32, annotations: "\(Self.gke)-tpu-slice-topology: 4x4x8")
        let nodes = try self.nodes(hosts, [Self.tenant(on: "a-3"), job])
        #expect(nodes.count == 32)
        #expect(!nodes.contains { $0.hasPrefix("a") })
    }

    @Test(
        "a gang that names a part of a slice fills one such part",
        arguments: [
            "cloud.google.com/gke-tpu-slice-topology: 2x4",
            "kueue.x-k8s.io/podset-required-topology: cloud.google.com/gke-tpu-slice-2x4-id",
        ])
    func part(annotation: String) throws {
        let hosts = Self.hosts("a", 4, "4x4") { "\(Self.gke)-tpu-slice-2x4-id: part-\($0 / 2)," }
        let job = Self.job(2, selects: "\(Self.gke)-tpu-topology: 4x4", annotations: annotation)
        #expect(try self.nodes(hosts, [Self.tenant(on: "a-0"), job]) == ["a-2", "a-3"])
    }

    @Test("a gang that selects no topology is not spread over slices")
    func onlyClass() throws {
        let hosts = Self.hosts("a", 2, "2x4") + Self.hosts("b", 2, "2x4")
        #expect(try self.nodes(hosts, [Self.tenant(on: "a-0"), Self.job(2)]) == ["b-0", "b-1"])
        #expect(try self.nodes(hosts, [Self.tenant(on: "a-0"), Self.tenant(on: "b-0"), Self.job(2)]) == [])
        #expect(try self.nodes(hosts, [Self.job(4)]).count == 4)
        #expect(try self.nodes(hosts, [Self.job(3)]) == [])
    }

    @Test("a gang that selects no topology takes no part of a larger slice")
    func severalTopologies() throws {
        let large = Self.hosts("a", 4, "4x4")
        #expect(try self.nodes(large, Self.hosts("b", 2, "2x4"), [Self.tenant(on: "b-0"), Self.job(2)]) == [])
        #expect(try self.nodes(large, Self.hosts("s", 2, "2x2"), [Self.job(2)]) == ["s-0", "s-1"])
    }

    @Test("pods that need not run together use single-host slices, although they would fill a larger one")
    func elastic() throws {
        let hosts = Self.hosts("a", 2, "2x4") + Self.hosts("s", 2, "2x2") + [Self.tenant(on: "a-0")]
        #expect(try self.nodes(hosts, [Self.job(2, annotations: "berth.dev/min-member: '1'")]) == ["s-0", "s-1"])
        #expect(try self.nodes(hosts, [Self.job(2).replacing("completions: 2", with: "completions: 9")]).count == 2)
    }

    @Test("an invalid annotation does not free a gang from the slice that it selects")
    func invalidAnnotation() throws {
        let hosts = Self.hosts("a", 2, "2x4") + Self.hosts("b", 2, "2x4")
        let job = Self.job(
            2, selects: "\(Self.gke)-tpu-topology: 2x4", annotations: "\(Self.gke)-tpu-slice-topology: same")
        #expect(try self.nodes(hosts, [Self.tenant(on: "a-0"), Self.tenant(on: "b-0"), job]) == [])
    }

    @Test("a member without TPUs does not free the others from their slice")
    func leader() throws {
        let hosts = Self.hosts("a", 2, "2x4") + Self.hosts("b", 2, "2x4")
        let gang = [
            Self.job(2, annotations: "berth.dev/pod-group: g"),
            "{apiVersion: v1, kind: Pod, metadata: {name: head, annotations: {berth.dev/pod-group: g}}, spec: {containers: [{name: c}]}}",
        ]
        #expect(try self.nodes(hosts, [Self.tenant(on: "a-0")], gang).count == 3)
        #expect(try self.nodes(hosts, [Self.tenant(on: "a-0"), Self.tenant(on: "b-0")], gang) == [])
    }

    @Test("a gang on a slice gets no time and no note that rest on TCP")
    func ownLinks() {
        let text = self.plan([Self.hosts("a", 2, "2x4"), [Self.job(2)]], PlanRun.Request())
        #expect(text.contains("2 of 2 placed"))
        #expect(!text.contains("all-reduce"))
    }

    @Test("hosts without a topology are used beside those of a slice")
    func noTopology() throws {
        let plain = Self.hosts("p", 2, "none").map { $0.replacing("\(Self.gke)-tpu-topology: none,", with: "") }
        #expect(try self.nodes(Self.hosts("a", 4, "4x4"), plain, [Self.job(2)]) == ["p-0", "p-1"])
    }

    @Test("the reason for a part of a slice that no node has names no label of Berth's model")
    func unknownPart() {
        let job = Self.job(2, annotations: "\(Self.gke)-tpu-slice-topology: 2x4")
        let text = self.plan([Self.hosts("a", 4, "4x4"), [job]], PlanRun.Request())
        #expect(text.contains("need a TPU slice of 2x4, and the labels of the nodes show none"), "\(text)")
    }

    @Test(
        "a gang that lacks members is invalid only if its hosts cannot fill slices",
        arguments: [(4, 5, "TooFewMembers"), (3, 5, "TooFewMembers"), (5, 6, "GroupInvalid"), (2, 3, "GroupInvalid")])
    func missingLeader(pods: Int, minimum: Int, reason: String) {
        let job = Self.job(pods, annotations: "berth.dev/pod-group: g, berth.dev/min-member: '\(minimum)'")
        let text = self.plan([Self.hosts("a", 4, "4x4"), [job]], PlanRun.Request())
        #expect(text.contains("\(reason): "), "\(text)")
    }

    @Test("the reason says if a slice lacks a host", arguments: [3, 4])
    func missingHost(hostCount: Int) {
        let objects = [
            Self.hosts("a", hostCount, "4x4"), Self.hosts("b", 2, "4x4"), [Self.tenant(on: "a-0"), Self.job(4)],
        ]
        let text = self.plan(objects, PlanRun.Request())
        #expect(text.contains("the slice lacks") == (hostCount == 3), "\(text)")
    }

    @Test("a fix says if its move breaks up a free slice", arguments: [false, true])
    func brokenSlice(isUsed: Bool) {
        let tenants = [Self.tenant(on: "a-0")] + (isUsed ? [Self.tenant(on: "s-0")] : [])
        let objects = [Self.hosts("a", 4, "4x4"), Self.hosts("s", 2, "2x4"), tenants, [Self.job(4)]]
        let text = self.plan(objects, PlanRun.Request())
        #expect(text.contains("fix: move") && text.contains("breaks up the free TPU slice s") != isUsed, "\(text)")
    }

    @Test("an invalid annotation gets one warning", arguments: [("4by4", 1), ("4X4", 0)])
    func annotationWarning(topology: String, count: Int) {
        let job = Self.job(4, annotations: "\(Self.gke)-tpu-slice-topology: \(topology)")
        let text = SmallPlan(Self.hosts("a", 4, "4x4") + [job]).standardError
        #expect(text.ranges(of: "expected a topology such as 4x4").count == count, "\(text)")
    }
}
