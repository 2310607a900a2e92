import KueueAdmission
import SchedulingModel
import Testing

@Suite("Kueue's quota and flavors")
struct AdmissionTests {
    @Test(
        "a queue borrows what its own limit and the lender's allow",
        arguments: [
            (nil, nil, "a borrows 6"), (4, nil, "waits for 2 a"), (nil, 3, "waits for 3 a"), (6, 6, "a borrows 6"),
        ] as [(Int128?, Int128?, String)])
    func borrowing(borrows: Int128?, lends: Int128?, expected: String) {
        var queues = Queues()
        queues.queue("own", ["a": 8], cohort: "c", borrows: borrows)
        queues.queue("other", ["a": 16], cohort: "c", lends: lends)
        queues.run("old", in: "own", gpus: 6)
        queues.submit("new", to: "own", gpus: 8)
        #expect(queues.outcome() == expected)
    }

    @Test("quota is lent through the whole tree of cohorts, and a cycle stops its queues")
    func tree() {
        var queues = Queues()
        queues.queue("own", ["a": 0], cohort: "left")
        queues.queue("other", ["a": 4], cohort: "right")
        for name in ["left", "right"] { queues.system.cohorts[name, default: Cohort()].parent = "root" }
        queues.system.cohorts["root", default: Cohort()].quotas[FlavorResource("a", .nvidiaGPU)] = Quota(nominal: 4)
        queues.submit("new", to: "own", gpus: 8)
        #expect(queues.outcome() == "a borrows 8")
        queues.system.cohorts["root"]?.parent = "left"
        #expect(queues.answer("new")?.verdict == .blocked(.inactiveClusterQueue("its cohorts form a cycle")))
    }

    @Test("a pod set gets one flavor, and each pod set may get another")
    func podSets() {
        var queues = Queues()
        queues.queue("q", ["a": 8, "b": 8])
        queues.submit("whole", to: "q", gpus: 16)
        queues.submit("new", to: "q", gpus: 8, 8)
        #expect(queues.outcome("whole") == "never")
        #expect(queues.outcome() == "a b")
        for index in 0..<2 { queues.workloads[1].podSets[index].group = "together" }
        #expect(queues.outcome() == "never")
    }

    @Test("if a later pod set finds no flavor, an earlier one tries its next flavor")
    func secondAttempt() {
        var queues = Queues()
        queues.queue("q", ["a": 8, "b": 2])
        queues.submit("new", to: "q", gpus: 2, 8)
        #expect(queues.outcome() == "b a")
    }

    @Test("a flavor is skipped for its taint or its labels, but not for other keys of the selector")
    func eligibility() {
        var queues = Queues()
        queues.queue("q", ["tainted": 8, "other": 8, "right": 8])
        queues.system.flavors["tainted", default: .init()].nodeTaints = [Taint(key: "spot", effect: .noSchedule)]
        queues.system.flavors["other", default: .init()].nodeLabels = ["model": "t4"]
        queues.submit("new", to: "q", gpus: 1) { $0.podSets[0].nodeSelector = ["model": "h100", "zone": "z"] }
        #expect(queues.outcome() == "right")
        queues.system.flavors["tainted"]?.tolerations = [Toleration(key: "spot")]
        #expect(queues.outcome() == "tainted")
    }

    @Test("a topology-aware flavor serves pods that ask for a topology, or all pods if the queue has no other")
    func topology() {
        var queues = Queues()
        queues.queue("mixed", ["racks": 8, "plain": 8])
        queues.queue("only", ["racks": 8])
        queues.system.flavors["racks", default: .init()].topologyLevels = ["rack"]
        queues.submit("silent", to: "mixed", gpus: 1)
        queues.submit("implied", to: "only", gpus: 1)
        queues.submit("rack", to: "mixed", gpus: 1) { $0.podSets[0].topologyLevels = ["rack"] }
        queues.submit("block", to: "mixed", gpus: 1) { $0.podSets[0].topologyLevels = ["block"] }
        #expect(["silent", "implied", "rack", "block"].map(queues.outcome) == ["plain", "racks", "racks", "never"])
    }

    @Test(
        "flavorFungibility chooses between borrowing, preempting and the next flavor",
        arguments: [(false, "a borrows 4"), (true, "b")])
    func fungibility(triesNext: Bool, expected: String) {
        var queues = Queues()
        queues.queue("own", ["a": 0, "b": 4], cohort: "c") { $0.triesNextFlavorBeforeBorrowing = triesNext }
        queues.queue("other", ["a": 4], cohort: "c")
        queues.submit("new", to: "own", gpus: 4)
        #expect(queues.outcome() == expected)

        queues = Queues()
        queues.queue("q", ["a": 4, "b": 4]) {
            ($0.withinClusterQueue, $0.triesNextFlavorBeforePreempting) = (.lowerPriority, triesNext)
        }
        queues.run("low", in: "q", gpus: 4)
        queues.submit("new", to: "q", gpus: 4, priority: 1)
        #expect(queues.outcome() == (triesNext ? "b" : "a preempts low"))
    }

    @Test("a partial admission takes as many pods as the quota allows")
    func partial() throws {
        var queues = Queues()
        queues.queue("q", ["a": 5])
        queues.submit("new", to: "q", gpus: 8) { $0.podSets[0].minCount = 2 }
        #expect(queues.answer("new")?.verdict == .admitted(.init(podSets: [.init(count: 5, flavors: ["a"])])))
    }

    @Test("the first workload blocks a StrictFIFO queue, unless the new one has a higher priority")
    func strict() {
        var queues = Queues()
        queues.queue("q", ["a": 16]) { $0.isStrictFIFO = true }
        queues.run("running", in: "q", gpus: 8)
        queues.submit("large", to: "q", gpus: 16) { $0.state = .refused }
        queues.submit("new", to: "q", gpus: 4)
        #expect(queues.outcome() == "waits for large")
        queues.workloads[2].priority = 1
        #expect(queues.outcome() == "a")
        queues.workloads[2].priority = 0
        queues.system.clusterQueues["q"]?.isStrictFIFO = false
        #expect(queues.outcome() == "a")
    }

    @Test("nothing is borrowed from a StrictFIFO queue whose first workload could not take it back")
    func keptQuota() {
        var queues = Queues()
        queues.queue("lender", ["a": 8], cohort: "c") { $0.isStrictFIFO = true }
        queues.queue("own", ["a": 0], cohort: "c")
        queues.run("running", in: "own", gpus: 4)
        queues.submit("head", to: "lender", gpus: 8) { $0.state = .refused }
        queues.submit("new", to: "own", gpus: 2)
        #expect(queues.outcome() == "waits for head")
    }

    @Test("a wait names the holders that matter and the workloads ahead")
    func explanation() throws {
        var queues = Queues()
        queues.queue("own", ["a": 8], cohort: "c")
        queues.queue("borrower", ["a": 0], cohort: "c")
        queues.queue("apart", ["a": 8], cohort: "c", lends: 0)
        queues.run("small", in: "own", gpus: 2)
        queues.run("large", in: "borrower", gpus: 6)
        queues.run("unrelated", in: "apart", gpus: 8)
        queues.submit("older", to: "own", gpus: 4)
        queues.submit("new", to: "own", gpus: 4)
        guard case .waits(let wait) = try #require(queues.answer("new")).verdict else { throw CancellationError() }
        #expect(wait.holders.map(\.name.name) == ["large", "small"])
        #expect(wait.ahead.map(\.name) == ["older"])
    }

    @Test("a workload that Kueue has refused stays refused, and takes no quota from a new one")
    func refused() {
        var queues = Queues()
        queues.queue("q", ["a": 8])
        queues.submit("old", to: "q", gpus: 8) { $0.state = .refused }
        queues.submit("new", to: "q", gpus: 8)
        #expect(["old", "new"].map(queues.outcome) == ["waits for 8 a", "a"])
    }

    @Test("a waiting workload is not called hopeless because the input lacks all queues")
    func noQueues() {
        var queues = Queues()
        queues.submit("new", to: "q", gpus: 8) { $0.state = .refused }
        #expect(queues.outcome() == "waits for")
        #expect(queues.answer("new")?.caveats == [.missingObjects(kind: "LocalQueue")])
    }

    @Test("a resource without quota stops a workload, unless the configuration excludes it")
    func uncovered() {
        var queues = Queues()
        queues.queue("q", ["a": 8])
        queues.submit("new", to: "q", gpus: 1) { $0.podSets[0].requests[.cpu] = 1000 }
        #expect(queues.answer("new")?.verdict == .blocked(.noFlavor([.uncovered(.cpu)])))
        #expect(queues.answer("new")?.caveats == [.unreadSetting("resources")])
        queues.system.settings.excludedResourcePrefixes = ["cpu"]
        #expect(queues.outcome() == "a")
    }

    @Test("the largest numbers do not overflow")
    func large() {
        var queues = Queues()
        for name in ["x", "y"] { queues.queue(name, ["a": Int128(Int64.max)], cohort: "c", borrows: Int128(Int64.max)) }
        queues.submit("new", to: "x", gpus: Int(Int32.max)) { $0.podSets[0].requests[.nvidiaGPU] = .max }
        #expect(queues.outcome() == "never")
    }
}
