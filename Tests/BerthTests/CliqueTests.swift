import Testing

@Suite("Plans on NVLink cliques")
struct CliqueTests {
    /// Cliques of four nodes with that many free ones. Each other node has one Job.
    private static func fleet(free: [Int], zones: Int = 1, annotations: String = "") -> [String] {
        free.enumerated().flatMap { clique, count in
            (0..<4).flatMap { number in
                let name = "c\(clique)-\(number)"
                let node = SmallPlan.node(
                    name, labels: "nvidia.com/gpu.clique: c\(clique).1, topology.kubernetes.io/zone: z\(clique % zones)"
                )
                let pod = SmallPlan.object(
                    "v1/Pod", "on-\(name)", isExported: true,
                    metadata: "annotations: {\(annotations)}, \(SmallPlan.ownedBy("Trainer/\(name)"))",
                    "schedulerName: berth, nodeName: \(name), \(SmallPlan.containers(gpus: 8))")
                return number < count ? [node] : [node, pod]
            }
        }
    }

    private static func gang(of size: Int, annotations: String = "") -> String {
        SmallPlan.object(
            "batch/v1/Job", "train",
            "completionMode: Indexed, completions: \(size), parallelism: \(size), template: {metadata: {annotations: {\(annotations)}}, "
                + "spec: {restartPolicy: Never, \(SmallPlan.containers(gpus: 8))}}")
    }

    private static func segments(of size: Int) -> String {
        "kueue.x-k8s.io/podset-slice-required-topology: nvidia.com/gpu.clique, kueue.x-k8s.io/podset-slice-size: '\(size)'"
    }

    private static func counts(_ plan: SmallPlan) -> [Substring: Int] {
        Dictionary(grouping: plan.placed.values) { $0.prefix(2) }.mapValues(\.count)
    }

    @Test("a single pod spares the whole clique", arguments: [1, 2])
    func single(zones: Int) {
        #expect(
            Self.counts(
                SmallPlan(Self.fleet(free: [4, 2, 0, 3], zones: zones) + [SmallPlan.pod("one", on: nil, gpus: 8)])) == [
                    "c1": 1
                ])
    }

    @Test(
        "a gang over two cliques is split evenly where that fits",
        arguments: [([4, 4], [3, 3]), ([4, 2, 4], [3, 3]), ([4, 2], [2, 4])])
    func even(free: [Int], parts: [Int]) {
        #expect(Self.counts(SmallPlan(Self.fleet(free: free) + [Self.gang(of: 6)])).values.sorted() == parts)
    }

    @Test(
        "the plan shows the moves and the all-reduce time, if the jobs have checkpoints",
        arguments: ["", "berth.dev/topology-required: nvlink"])
    func moves(annotations: String) {
        let objects =
            Self.fleet(free: [3, 1], annotations: "berth.dev/checkpoint-every: 30m") + [
                Self.gang(of: 4, annotations: annotations)
            ]
        let table = SmallPlan(objects, atSeconds: 1000).table
        #expect(
            table.contains("default/on-c0-3 from c0-3 to c1-0")
                && table.contains("it starts in nvlink c0.1; all-reduce"), "\(table)")
        #expect(
            !SmallPlan(objects, configuration: "queue: {moves: never}", atSeconds: 1000).table.contains("with moves"))
        #expect(
            !SmallPlan(Self.fleet(free: [3, 1]) + [Self.gang(of: 4, annotations: annotations)], atSeconds: 1000).table
                .contains(
                    "with moves"))
    }

    @Test("the plan advises a gang for which pods move to wait")
    func waitsForMoves() {
        let objects =
            Self.fleet(free: [3, 1], annotations: "berth.dev/checkpoint-every: 30m")
            + [Self.gang(of: 4, annotations: "berth.dev/topology-required: nvlink")]
        let table = SmallPlan(objects, atSeconds: 1000).table
        #expect(table.contains("fix: wait while Berth moves 1 pod out of its way"), "\(table)")
    }

    @Test("the plan says why no job moves, if only the annotation is missing")
    func whyNoMove() {
        func isSaid(free: [Int], members: Int, configuration: String? = nil) -> Bool {
            let gang = Self.gang(of: members, annotations: "berth.dev/topology-required: nvlink")
            return SmallPlan(Self.fleet(free: free) + [gang], configuration: configuration, atSeconds: 1000).table
                .contains("Berth moves only jobs with retries and berth.dev/checkpoint-every")
        }
        #expect(isSaid(free: [3, 1], members: 4))
        #expect(!isSaid(free: [3, 1], members: 4, configuration: "queue: {moves: never}"))
        #expect(!isSaid(free: [3, 3], members: 5), "no clique is large enough")
        #expect(!isSaid(free: [2, 1], members: 4), "too few nodes are free")
    }

    @Test("the plan does not speak of moves if only cordoned nodes are in the way")
    func cordoned() {
        let fleet = Self.fleet(free: [4, 4]).enumerated().map { index, node in
            index % 4 == 0 ? node.replacing("status:", with: "spec: {unschedulable: true}, status:") : node
        }
        let table = SmallPlan(fleet + [Self.gang(of: 4, annotations: "berth.dev/topology-required: nvlink")]).table
        #expect(table.contains("relax the required topology") && !table.contains("Berth moves"), "\(table)")
    }

    @Test("segments that no clique can hold should be smaller, also if nodes are missing")
    func largeSegmentsWithoutRoom() {
        let table = SmallPlan(Self.fleet(free: [3, 3]) + [Self.gang(of: 10, annotations: Self.segments(of: 5))]).table
        #expect(table.contains("has more than 32 usable GPUs; or add"), "\(table)")
    }

    @Test("segments that no clique can hold should be smaller", arguments: [(4, false), (5, true)])
    func largeSegments(size: Int, isTooLarge: Bool) {
        let table = SmallPlan(
            Self.fleet(free: [3, 3, 3, 3]) + [Self.gang(of: 2 * size, annotations: Self.segments(of: size))]
        )
        .table
        let advice =
            "fix: use smaller subgroups or segments, because no NVLink domain has more than 32 usable GPUs; or relax"
        #expect(table.contains("relax the required topology") && table.contains(advice) == isTooLarge, "\(table)")
    }

    @Test("the plan lets a moved job rest for four hours", arguments: [(3, false), (5, true)])
    func rest(hours: Int64, moves: Bool) {
        let annotations = "berth.dev/checkpoint-every: 30m, berth.dev/follows-move: 'true'"
        let fleet = Self.fleet(free: [3, 1], annotations: annotations).map {
            $0.replacing(
                "annotations: {", with: "namespace: default, creationTimestamp: '1970-01-02T00:00:00Z', annotations: {")
        }
        let table = SmallPlan(fleet + [Self.gang(of: 4)], atSeconds: 86_400 + hours * 3600).table
        #expect(table.contains("with moves") == moves, "\(table)")
    }

    @Test("the plan names the cliques of a gang that has several")
    func namesCliques() {
        let table = SmallPlan(Self.fleet(free: [4, 4]) + [Self.gang(of: 6)]).table
        #expect(table.contains("2 NVLink domains: c0.1 and c1.1"), "\(table)")
    }
}
