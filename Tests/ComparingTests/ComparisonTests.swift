import ClusterHistory
import ControlLoop
import SchedulingCycle
import SchedulingModel
import TestSupport
import Testing

@testable import Comparing

@Suite("The comparison of a history with Berth's replay", .longCalculation)
struct ComparisonTests {
    /// Two small pods are spread over both nodes, so a large one waits for an hour.
    private func spread(large: PodState = .gpu("large", count: 8)) -> Story {
        var story = Story(.a, .b)
        story.add(.gpu("one", count: 1), at: 100, bound: ("a", 100), end: 3700)
        story.add(.gpu("two", count: 1), at: 100, bound: ("b", 100), end: 3700)
        story.add(large, at: 100, bound: ("a", 3700), end: 7300)
        return story
    }

    @Test("jobs that a guarantee keeps from starting are no gain")
    func notStarted() throws {
        var (story, pod) = (Story(.a), PodState.gpu("bare", count: 8))
        pod.stopCost = StopCost(.noRetries)
        story.add(pod, at: 100, bound: ("a", 100), end: 3700)
        var configuration = ControlLoopConfiguration()
        configuration.planner.queue = .standard
        configuration.planner.queue.guarantees = ["ml": 4, "other": 4]
        let comparison = try Comparison(
            story.history(until: 10_000), configuration: configuration, settings: story.settings)
        #expect(comparison.headline.answer == "Berth would have done only 0 % of this work in the same time.")
    }

    @Test("packing saves a wait, idle GPUs and a node")
    func packing() throws {
        let comparison = try self.spread().comparison()
        #expect(comparison["meanWaitSeconds"] == [1200, 0])
        #expect(comparison["idleGPUHoursWhileJobsWait"] == [8, 0])
        #expect(comparison["idleUSD"] == [8, 0])
        #expect(comparison["nodesInUseUSD"] == [24, 16])
        #expect(comparison.text(as: .table).hasPrefix("With Berth, jobs would have waited 100 % less"))
    }

    @Test("a full cluster gains nothing")
    func nothing() throws {
        var story = Story(.a)
        story.add(.gpu("running", count: 8), at: 0, bound: ("a", 0), end: 1000)
        story.add(.gpu("next", count: 8), at: 100, bound: ("a", 1000), end: 2000)
        let comparison = try story.comparison()
        #expect(comparison["meanWaitSeconds"] == [900, 900])
        #expect(comparison.headline.answer == "Berth would have gained nothing on these jobs.")
        #expect(try story.comparison(until: 0).headline.answer == "There is nothing to compare yet.")
    }

    @Test(
        "a wait that Berth could not have avoided is no gain",
        arguments: ["selector", "affinity", "volume", "taint", "cordon", "removed", "late", "cpu", "port"])
    func unavoidable(cause: String) throws {
        var (node, pod, story) = (NodeState.b, PodState.gpu("next", count: 8), Story(.a))
        let selector = NodeSelector([NodeSelectorTerm(labels: [LabelRequirement(key: "rack", .isNotIn(["r2"]))])])
        var hog = PodState.pod("hog")
        (hog.requests[.cpu], pod.requests[.cpu]) = (96_000, 1000)
        switch cause {
        case "selector": pod.constraints.nodeSelector = ["rack": "r1"]
        case "affinity": pod.constraints.requiredNodeAffinity = selector
        case "volume": pod.constraints.volumes = .nodes([selector])
        case "taint": node.taints = [Taint(key: "team", effect: .noSchedule)]
        case "cordon": node.taints = [.unschedulable]
        case "removed": story.events.append((50, .nodeRemoved(node.name)))
        case "cpu": story.add(hog, at: 1, bound: ("b", 1))
        case "port": pod.constraints.hostPorts = [HostPort(port: 80)]
        default: break
        }
        story.events.append((cause == "late" ? 1000 : 5, .nodeChanged(node)))
        story.add(.gpu("running", count: 8), at: 0, bound: ("a", 0), end: 1000)
        story.add(pod, at: 100, bound: ("a", 1000), end: 2000)
        #expect(try story.comparison()["meanWaitSeconds"] == [900, 900])
    }

    @Test("the time behind a scheduling gate is reported, but is no wait")
    func gate() throws {
        var (story, gated) = (Story(.a), PodState.gpu("pod", count: 1))
        gated.schedulingPhase = .gatedElsewhere(gate: "kueue.x-k8s.io/admission")
        story.add(gated, at: 10)
        story.add(.gpu("pod", count: 1), at: 500, bound: ("a", 500), end: 600)
        let comparison = try story.comparison()
        #expect(comparison["meanWaitSeconds"] == [0, 0] && comparison["meanSuspendedSeconds"] == [490, 490])
    }

    @Test("the early member of a gang is idle if it ends with the others", arguments: [(7300, 8.0), (3700, 4.0)])
    func partialGang(firstEnd: Int64, idleHours: Double) throws {
        var story = Story(.a, .gpu("b", count: 4, rack: "r2"))
        story.addGang("g", minimum: 2)
        story.add(.gpu("running", count: 4), at: 0, bound: ("b", 0), end: 3700)
        story.add(.gpu("g-0", count: 4, group: "g"), at: 100, bound: ("a", 100), end: firstEnd)
        story.add(.gpu("g-1", count: 4, group: "g"), at: 100, bound: ("b", 3700), end: 7300)
        let comparison = try story.comparison()
        #expect(comparison["gangsStartedInPart"] == [1, 0])
        #expect(comparison["racksPerGang"] == [2, 1])
        #expect(comparison["idleGPUHoursWhileJobsWait"] == [idleHours, 0])
        #expect(abs(comparison.berth.timeline.total(.workingGPUs) - 8 - 4 * 3700 / 3600) < 0.01)
    }

    @Test("a member that ends early frees its node for its successor")
    func successor() throws {
        var story = Story(.a, .b)
        story.addGang("g", minimum: 2)
        story.add(.gpu("g-0", count: 8, group: "g"), at: 100, bound: ("a", 100), end: 5000)
        story.add(.gpu("g-1", count: 8, group: "g"), at: 100, bound: ("b", 100), end: 1000)
        story.add(.gpu("g-2", count: 8, group: "g"), at: 1200, bound: ("b", 1200), end: 5000)
        #expect(try story.comparison()["longestWaitSeconds"] == [0, 0])
    }

    @Test("a member that is deleted while pending does not make its gang's run a wait", arguments: [true, false])
    func deletedMember(hasSuccessor: Bool) throws {
        var story = Story(.a, .b)
        story.addGang("g", minimum: 2)
        story.add(.gpu("g-0", count: 8, group: "g"), at: 100, bound: ("a", 100), end: 5000)
        story.add(.gpu("g-1", count: 8, group: "g"), at: 100, end: 110)
        if hasSuccessor { story.add(.gpu("g-2", count: 8, group: "g"), at: 111, bound: ("b", 111), end: 5000) }
        #expect(try story.comparison()["longestWaitSeconds"] == [0, 0])
    }

    @Test("a member above the minimum gains nothing by leaving its gang's required rack")
    func elasticGang() throws {
        var story = Story(.a, .b)
        story.addGang("g", minimum: 1) { $0.topology = [TopologyConstraint(axis: .level(0), isRequired: true)] }
        story.add(.gpu("g-0", count: 8, group: "g"), at: 100, bound: ("a", 100), end: 1000)
        story.add(.gpu("g-1", count: 8, group: "g"), at: 100, bound: ("a", 1000), end: 2000)
        #expect(try story.comparison()["longestWaitSeconds"] == [900, 900])
    }

    @Test("a pod group that is declared after its pods counts as valid")
    func lateDeclaration() throws {
        var story = self.spread(large: .gpu("large", count: 8, group: "g"))
        story.addGang("g", minimum: 1) { $0.problem = "no PodGroup" }
        story.addGang("g", minimum: 1, at: 101)
        #expect(try story.comparison()["longestWaitSeconds"] == [3600, 0])
    }

    @Test("a binding during the deletion of a stuck gang is no start")
    func cancelledGang() throws {
        var story = Story(.a)
        story.addGang("g", minimum: 2)
        story.add(.gpu("g-0", count: 8, group: "g"), at: 100, bound: ("a", 100), end: 1000)
        story.add(.gpu("g-1", count: 8, group: "g"), at: 100, bound: ("a", 1001), end: 1001)
        let comparison = try story.comparison()
        #expect(comparison["jobsNotStarted"] == [1, 1] && comparison["longestWaitSeconds"] == [901, 901])
    }

    @Test("a wait beside a free node is no gain, because a quota may have caused it")
    func quota() throws {
        var story = Story(.a)
        story.add(.gpu("held", count: 8), at: 100, bound: ("a", 1000), end: 2000)
        let comparison = try story.comparison()
        #expect(comparison["meanWaitSeconds"] == [900, 900] && comparison.assumes("had room (1)"))
    }

    @Test("brief jobs get a caution, because the replay binds pods at once", arguments: [20, 600])
    func briefJobs(seconds: Int64) throws {
        var story = Story(.a)
        story.add(.gpu("pod", count: 1), at: 100, bound: ("a", 100), end: 100 + seconds)
        #expect(try story.comparison().assumes("optimistic") == (seconds == 20))
    }

    @Test("a service that starts earlier does not end earlier")
    func service() throws {
        var pod = PodState.gpu("large", count: 8)
        pod.runTime.isService = true
        #expect(try self.spread(large: pod).comparison()["nodeHoursInUse"] == [3, 3])
    }

    @Test("a job waits until it is deleted or the history ends, and one that fits no node is left out")
    func neverStarted() throws {
        var story = Story(.a)
        story.add(.gpu("running", count: 8), at: 0, bound: ("a", 0))
        story.add(.gpu("deleted", count: 8), at: 100, end: 200)
        story.add(.gpu("waiting", count: 8), at: 700)
        story.add(.gpu("huge", count: 9), at: 100)
        let comparison = try story.comparison(until: 1000)
        #expect(comparison["meanWaitSeconds"] == [200, 200] && comparison["jobsNotStarted"] == [2, 2])
        #expect(comparison.assumes("even an empty one (1)"))
    }

    @Test("a job that Berth preempts waits again, unless it was really preempted too", arguments: [5000, 1030])
    func preemption(end: Int64) throws {
        var story = Story(.a)
        story.add(.gpu("low", count: 8), at: 100, bound: ("a", 100), end: end)
        story.add(.gpu("high", count: 8, priority: 9), at: 1000, bound: ("a", end), end: end + 600)
        #expect(try story.comparison().berth.schedule.jobs.map(\.waitSeconds) == (end == 5000 ? [600, 0] : [0, 30]))
    }

    @Test("slots count as parts of their card")
    func slots() throws {
        var story = Story(.shared("a", cards: 1, slots: 4))
        for name in ["x", "y"] { story.add(.slot(name), at: 100, bound: ("a", 100), end: 3700) }
        let comparison = try story.comparison()
        #expect([comparison.observed, comparison.berth].map { $0.timeline.total(.workingGPUs) } == [0.5, 0.5])
    }

    @Test(
        "a history can be compared at any moment, and both sides do the same work", .longCalculation, arguments: 1...5)
    func random(seed: Int) throws {
        var (story, chance) = (Story(.a, .b), SeededGenerator(seed: UInt64(seed)))
        var free: [String: Int64] = ["a": 0, "b": 0]
        for job in 0..<20 {
            let (submit, isGang) = (Int64.random(in: 0...500, using: &chance), job % 3 == 0)
            if isGang { story.addGang("g\(job)", minimum: 2) }
            for node in isGang ? ["a", "b"] : [job % 2 == 0 ? "a" : "b"] {
                let start = max(submit, free[node, default: 0])
                free[node] = start + .random(in: 0...100, using: &chance)
                let pod = PodState.gpu("\(job)\(node)", count: 1 << (job % 4), group: isGang ? "g\(job)" : nil)
                story.add(pod, at: submit, bound: (node, start), end: free[node])
            }
        }
        for end: Int64 in [200, 500, 900] {
            #expect(try story.comparison(until: end).berth.timeline.means(.workingGPUs).allSatisfy { $0 <= 16 })
        }
        let whole = try story.comparison()
        #expect(whole.observed.timeline.total(.workingGPUs) == whole.berth.timeline.total(.workingGPUs))
    }
}
