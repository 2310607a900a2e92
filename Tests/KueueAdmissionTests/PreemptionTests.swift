import KueueAdmission
import SchedulingModel
import Testing

@Suite("Kueue's preemption")
struct PreemptionTests {
    @Test("victims have the lowest priority, then the latest admission, and none is needless")
    func order() {
        var queues = Queues()
        queues.queue("q", ["a": 9]) { $0.withinClusterQueue = .lowerPriority }
        queues.run("tiny", in: "q", gpus: 1, priority: 0)
        queues.run("early", in: "q", gpus: 4, priority: 1)
        queues.run("late", in: "q", gpus: 4, priority: 1)
        queues.submit("new", to: "q", gpus: 4, priority: 2)
        #expect(queues.outcome() == "a preempts late")
        queues.workloads[3].priority = 1
        #expect(queues.outcome() == "waits for 4 a")
    }

    @Test("a preemptor that borrows is told that another queue may get the freed quota", arguments: [false, true])
    func contested(isAwaited: Bool) {
        var queues = Queues()
        queues.queue("own", ["a": 4], cohort: "c") { $0.withinClusterQueue = .lowerPriority }
        queues.queue("other", ["a": 4], cohort: "c")
        queues.run("high", in: "own", gpus: 4, priority: 1)
        queues.run("low", in: "own", gpus: 4)
        if isAwaited { queues.submit("old", to: "other", gpus: 4) { $0.state = .refused } }
        queues.submit("new", to: "own", gpus: 4, priority: 1)
        #expect(queues.outcome() == "a borrows 4 preempts low")
        #expect(queues.answer("new")?.caveats == (isAwaited ? [.contestedQuota] : []))
    }

    @Test("the flavors are chosen again when the victims are gone")
    func secondChoice() {
        var queues = Queues()
        queues.queue("q", ["a": 8, "b": 2]) { $0.withinClusterQueue = .lowerPriority }
        queues.run("low", in: "q", gpus: 8)
        queues.submit("new", to: "q", gpus: 2, 4, priority: 1)
        #expect(queues.outcome() == "a a preempts low")
    }

    @Test(
        "lent quota is reclaimed only as far as the other queue borrows",
        arguments: [
            (ClusterQueue.PreemptionPolicy.any, 8, "a preempts second"), (.lowerPriority, 8, "waits for 8 a"),
            (.any, 12, "waits for 12 a"),
        ])
    func reclaiming(policy: ClusterQueue.PreemptionPolicy, gpus: Int, expected: String) {
        var queues = Queues()
        queues.queue("own", ["a": 8], cohort: "c") { $0.reclaimWithinCohort = policy }
        queues.queue("other", ["a": 8], cohort: "c")
        for name in ["first", "second"] { queues.run(name, in: "other", gpus: 8, priority: 5) }
        queues.submit("new", to: "own", gpus: gpus)
        #expect(queues.outcome() == expected)
    }

    @Test(
        "a borrowing workload preempts in other queues up to the threshold",
        arguments: [(nil, "waits for 4 a"), (0, "waits for 4 a"), (1, "a borrows 4 preempts low")] as [(Int32?, String)]
    )
    func whileBorrowing(threshold: Int32?, expected: String) {
        var queues = Queues()
        queues.queue("own", ["a": 0], cohort: "c") {
            ($0.reclaimWithinCohort, $0.borrowWithinCohortThreshold) = (.lowerPriority, threshold)
        }
        queues.queue("other", ["a": 0], cohort: "c")
        queues.queue("lender", ["a": 4], cohort: "c")
        queues.run("low", in: "other", gpus: 4, priority: 1)
        queues.submit("new", to: "own", gpus: 4, priority: 9)
        #expect(queues.outcome() == expected)
    }

    private static func shared(_ sharesFairly: Bool?, gpus: Int, weight: Double = 1) -> Queues {
        var queues = Queues(sharesFairly: sharesFairly)
        queues.queue("own", ["a": 0], cohort: "c") { ($0.reclaimWithinCohort, $0.weight) = (.any, weight) }
        queues.queue("other", ["a": 0], cohort: "c")
        queues.queue("lender", ["a": 8], cohort: "c")
        for number in 1...4 { queues.run("w\(number)", in: "other", gpus: 2) }
        queues.submit("new", to: "own", gpus: gpus)
        return queues
    }

    @Test("with fair sharing a borrower preempts until the shares are equal, by weight")
    func fairSharing() {
        #expect(Self.shared(true, gpus: 4).outcome() == "a borrows 4 preempts w3 preempts w4")
        #expect(Self.shared(true, gpus: 6).outcome() == "waits for 6 a")
        #expect(Self.shared(true, gpus: 6, weight: 3).outcome() == "a borrows 6 preempts w2 preempts w3 preempts w4")
        #expect(Self.shared(true, gpus: 2, weight: 0).outcome() == "waits for 2 a")
    }

    @Test("with fair sharing a workload within its own quota goes first, although its queue borrows another flavor")
    func ownQuotaFirst() {
        var queues = Queues(sharesFairly: true)
        queues.queue("own", ["a": 4, "b": 0], cohort: "c")
        queues.queue("other", ["a": 0], cohort: "c") { $0.weight = 10 }
        queues.queue("lender", ["b": 4], cohort: "c")
        queues.run("borrower", in: "own", gpus: 4, flavor: "b")
        queues.submit("rival", to: "other", gpus: 4)
        queues.submit("new", to: "own", gpus: 4)
        #expect(["new", "rival"].map(queues.outcome) == ["a", "waits for 4 a"])
    }

    @Test("an answer is marked if it depends on fair sharing, and nothing shows whether that is on")
    func unknownFairSharing() {
        #expect(Self.shared(nil, gpus: 4).answer("new")?.caveats == [.fairSharing])
        #expect(Self.shared(nil, gpus: 6).answer("new")?.caveats == [])
        #expect(Self.shared(false, gpus: 4).answer("new")?.caveats == [])
    }

    @Test("in random queues no limit is exceeded, and the order of the input does not matter", arguments: 0..<200)
    func random(seed: UInt64) {
        var random = SeededGenerator(seed: seed)
        var queues = Queues(sharesFairly: random.once(in: 2))
        var limits: [String: Int128] = [:]
        var total: Int128 = 0
        for name in ["x", "y", "z"] {
            let (nominal, borrows) = (Int128(random.int(in: 0...8)), Int128(random.int(in: 0...8)))
            queues.queue(name, ["a": nominal], cohort: random.pick(["left", "right"]), borrows: borrows) {
                $0.withinClusterQueue = random.pick([.never, .lowerPriority])
                $0.reclaimWithinCohort = random.pick([.never, .lowerPriority, .any])
                $0.isStrictFIFO = random.once(in: 3)
            }
            queues.run("old-\(name)", in: name, gpus: random.int(in: 0...Int(nominal)))
            limits[name] = nominal + borrows
            total += nominal
        }
        for name in ["left", "right"] { queues.system.cohorts[name, default: Cohort()].parent = "root" }
        for number in 0..<6 {
            queues.submit(
                "new-\(number)", to: random.pick(["x", "y", "z"]), gpus: random.int(in: 1...6),
                priority: Int32(random.int(in: 0...2)))
        }
        let answers = AdmissionForecast(queues.system, queues.workloads).answers()
        var holders = Set(0..<3)
        for (index, answer) in answers {
            #expect(answer.caveats.allSatisfy { $0 != .searchLimit })
            guard case .admitted(let admission) = answer.verdict else { continue }
            holders.insert(index)
            holders.subtract(admission.victims.map(\.index))
        }
        var used: [String: Int128] = [:]
        for workload in holders.map({ queues.workloads[$0] }) {
            used[workload.localQueue, default: 0] += Int128(workload.podSets[0].count)
        }
        #expect(used.allSatisfy { $0.value <= limits[$0.key] ?? 0 })
        #expect(used.values.reduce(0, +) <= total)
        var shuffled = queues
        shuffled.workloads = random.shuffled(queues.workloads)
        let names = (0..<6).map { "new-\($0)" }
        #expect(names.map(shuffled.outcome) == names.map(queues.outcome))
    }
}
