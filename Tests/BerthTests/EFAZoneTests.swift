import Testing

@Suite("Gangs that request EFA")
struct EFAZoneTests {
    private static let zone: String = "topology.kubernetes.io/zone"
    private static let devices: String = "nvidia.com/gpu: 8, vpc.amazonaws.com/efa: 4"
    private static let cpuNode: String = SmallPlan.node("cpu", gpus: 0, labels: "role: cpu, \(Self.zone): c")

    /// One node for each letter, which is its zone. `-` is a node without the label.
    private static func nodes(_ zones: String) -> [String] {
        zones.enumerated().map { index, zone in
            SmallPlan.node("n\(index)", labels: "rack: r\(index), " + (zone == "-" ? "" : "\(Self.zone): \(zone)"))
                .replacing("nvidia.com/gpu: 8", with: Self.devices)
        }
    }

    private static func member(
        _ name: String, of group: String = "g", limits: String = Self.devices, notes: String = "", spec: String = ""
    ) -> String {
        SmallPlan.object(
            "v1/Pod", name, isExported: true, metadata: "annotations: {berth.dev/pod-group: \(group), \(notes)}",
            "containers: [{name: c, image: i, resources: {limits: {\(limits)}}}], \(spec)")
    }

    private static func pair(notes: String = "") -> [String] { ["x", "z"].map { Self.member($0, notes: notes) } }

    @Test(
        "a gang needs one zone if all nodes with EFA name theirs",
        arguments: [("ab", 0), ("abb", 2), ("--", 2), ("a-", 2)])
    func oneZone(zones: String, placedCount: Int) {
        #expect(SmallPlan(Self.nodes(zones) + [Self.cpuNode] + Self.pair()).placed.count == placedCount)
    }

    @Test("the zone need not be a topology level")
    func ownLevels() {
        let plan: SmallPlan = SmallPlan(
            Self.nodes("ab") + Self.pair(), configuration: "topology: {levels: [{name: rack, labelKey: rack}]}")
        #expect(plan.pending == ["x", "z"])
        #expect(!plan.warnings.contains("UnusedSettings"))
    }

    @Test("the reason names EFA")
    func reason() {
        #expect(SmallPlan(Self.nodes("ab") + Self.pair()).table.contains("EFA works only within one zone"))
    }

    @Test("no fix spreads the gang over zones", arguments: ["", "berth.dev/topology-required: rack"])
    func fix(notes: String) {
        let plan: SmallPlan = SmallPlan(Self.nodes("ab") + Self.pair(notes: notes))
        #expect(plan.pending == ["x", "z"])
        #expect(!plan.fixes.contains { $0.lowercased().contains("topology") })
    }

    @Test(
        "a head without EFA may run in another zone than its workers",
        arguments: [["g", "g", "g"], ["g/head", "g/w", "g/w"], ["g/head", "g/x", "g/y"]], [("aa", 3), ("ab", 0)])
    func head(groups: [String], cluster: (zones: String, placedCount: Int)) {
        let pods: [String] = [
            Self.member("head", of: groups[0], limits: "cpu: 1", spec: "nodeSelector: {role: cpu}"),
            Self.member("x", of: groups[1]), Self.member("z", of: groups[2]),
        ]
        #expect(SmallPlan(Self.nodes(cluster.zones) + [Self.cpuNode] + pods).placed.count == cluster.placedCount)
    }

    @Test("a gang that runs in two zones replaces a member in either", arguments: ["aba", "abb"])
    func running(zones: String) {
        let pods: [String] = [
            Self.member("x", spec: "nodeName: n0"), Self.member("z", spec: "nodeName: n1"), Self.member("new"),
        ]
        #expect(SmallPlan(Self.nodes(zones) + pods).placed == ["new": "n2"])
    }

    @Test("members that can run one by one may use any zone")
    func independent() {
        #expect(SmallPlan(Self.nodes("ab") + Self.pair(notes: "berth.dev/min-member: '1'")).placed.count == 2)
    }

    @Test("members that select different zones get them")
    func selected() {
        let pods: [String] = ["a", "b"].map { Self.member($0, spec: "nodeSelector: {\(Self.zone): \($0)}") }
        #expect(SmallPlan(Self.nodes("ab") + pods).placed.count == 2)
    }

    @Test("the Jobs of a JobSet share a zone, unless each wants its own", arguments: [(false, 0), (true, 4)])
    func jobSet(isExclusive: Bool, placedCount: Int) {
        let set: String = SmallPlan.object(
            "jobset.x-k8s.io/v1alpha2/JobSet", "set",
            metadata: isExclusive ? "annotations: {alpha.jobset.sigs.k8s.io/exclusive-topology: \(Self.zone)}" : "",
            """
            replicatedJobs: [{name: w, replicas: 2, template: {spec: {parallelism: 2, completions: 2,
              template: {spec: {containers: [{name: c, image: i, resources: {limits: {\(Self.devices)}}}]}}}}}]
            """)
        #expect(SmallPlan(Self.nodes("aabb") + [set]).placed.count == placedCount)
    }
}
