import SchedulingModel
import TestSupport
import Testing

@testable import SchedulingCycle

@Suite("Placing only what a change can affect")
struct PlacerTests {
    private static func key(_ name: String) -> PodKey { PodKey(namespace: "ml", name: name) }

    private static func gang(
        _ name: String, of size: Int, priority: Int32 = 0, created: Int64 = 0
    ) -> (PodGroup, [PodState]) {
        (
            PodGroup(key: PodGroupKey(namespace: "ml", name: name), minMember: size),
            (0..<size).map { .gpu("\(name)-\($0)", count: 8, priority: priority, created: created, group: name) }
        )
    }

    /// Two nodes with a pod of 7 GPUs each, and 300 gangs that need both nodes.
    private static func backlog() throws -> PlacedCluster {
        var cluster = PlacedCluster()
        let gangs = (0..<300).map { Self.gang("g\($0)", of: 2, created: 300 - Int64($0)) }
        try cluster.change {
            $0.nodes = [.gpu("n0", count: 8), .gpu("n1", count: 8)]
            $0.pods = [.gpu("a", count: 7, on: "n0"), .gpu("b", count: 7, on: "n1")] + gangs.flatMap(\.1)
            $0.groups = gangs.map(\.0)
        }
        return cluster
    }

    @Test("a backlog is not tried again for a new pod, nor for capacity that is too small for it")
    func backlogRests() throws {
        var cluster = try Self.backlog()
        #expect(try cluster.change { $0.pods = [.gpu("small", count: 1)] } == ["small"])
        #expect(cluster.placer.trialCount == 301)
        #expect(try cluster.change { $0.removedPods = [Self.key("a"), Self.key("small")] }.isEmpty)
        #expect(cluster.placer.trialCount == 301)
    }

    @Test("freed capacity goes to the oldest of equal workloads, and one refusal spares the rest a trial")
    func oldestFirst() throws {
        var cluster = try Self.backlog()
        #expect(try cluster.change { $0.removedPods = [Self.key("a"), Self.key("b")] } == ["g299-0", "g299-1"])
        #expect(cluster.placer.trialCount <= 300 + 130)
    }

    @Test("subgroups that arrive before their parent start with it, and a waiting one starts when it is set free")
    func changingGroups() throws {
        var cluster = PlacedCluster()
        var parent = PodGroup(key: PodGroupKey(namespace: "ml", name: "parent"), minMember: 2)
        var children = ["a", "b", "c"].map { Self.gang($0, of: 1) }
        for index in children.indices { children[index].0.parent = parent.key }
        try cluster.change { $0.nodes = (0..<3).map { .gpu("n\($0)", count: 8) } }
        try cluster.change { $0.changedGroups = [children[0].0, children[1].0] }
        let first = try cluster.change { ($0.changedGroups, $0.pods) = ([parent], children[0].1 + children[1].1) }
        #expect(first == ["a-0", "b-0"])
        parent.key = PodGroupKey(namespace: "ml", name: "incomplete")
        children[2].0.parent = parent.key
        #expect(try cluster.change { ($0.changedGroups, $0.pods) = ([parent, children[2].0], children[2].1) }.isEmpty)
        children[2].0.parent = nil
        #expect(
            try cluster.change { ($0.changedGroups, $0.removedGroups) = ([children[2].0], [parent.key]) } == ["c-0"])
    }

    @Test("names the gangs that subgroups leave and join when their parent comes or goes")
    func adoptedGroups() {
        var directory = WorkloadDirectory()
        let parent = PodGroup(key: PodGroupKey(namespace: "ml", name: "parent"), minMember: 1)
        let child = PodGroup(key: PodGroupKey(namespace: "ml", name: "child"), parent: parent.key, minMember: 1)
        #expect(directory.replaceGroups(by: [child], removing: []) == [child.key])
        #expect(directory.replaceGroups(by: [parent], removing: []) == [child.key, parent.key])
        #expect(directory.replaceGroups(by: [], removing: [parent.key]) == [child.key, parent.key])
    }

    @Test("a waiting gang of higher priority gets freed capacity before a pod that arrives at the same moment")
    func priorityHolds() throws {
        var cluster = PlacedCluster()
        let (group, members) = Self.gang("g", of: 1, priority: 9)
        try cluster.change {
            $0.nodes = [.gpu("n0", count: 8)]
            $0.pods = [.gpu("a", count: 8, on: "n0")] + members
            $0.groups = [group]
        }
        let placed = try cluster.change {
            $0.removedPods = [Self.key("a")]
            $0.pods = [.gpu("small", count: 1)]
        }
        #expect(placed == ["g-0"])
    }

    @Test("capacity that terminating pods will free is kept for the waiting pod of higher priority")
    func patience() throws {
        var cluster = PlacedCluster(preempts: true)
        var (leaving, large) = (PodState.gpu("a", count: 4, on: "n0"), PodState.gpu("large", count: 8, priority: 9))
        large.mayPreempt = false
        try cluster.change {
            $0.nodes = [.gpu("n0", count: 8)]
            $0.pods = [leaving, large]
        }
        leaving.isTerminating = true
        try cluster.change { $0.pods = [leaving] }
        #expect(try cluster.change { $0.pods = [.gpu("small", count: 1)] }.isEmpty)
        #expect(try cluster.change { $0.removedPods = [leaving.key] } == ["large"])
    }

    @Test("one terminating pod does not make every cycle try the whole backlog")
    func fewArePatient() throws {
        var cluster = PlacedCluster(preempts: true)
        var leaving = PodState.gpu("a", count: 8, on: "n0")
        try cluster.change {
            $0.nodes = [.gpu("n0", count: 8), .gpu("n1", count: 0)]
            $0.pods =
                [leaving, .gpu("low", count: 0, on: "n1", priority: -1)] + (0..<300).map { .gpu("p\($0)", count: 8) }
        }
        leaving.isTerminating = true
        try cluster.change { $0.pods = [leaving] }
        let before = cluster.placer.trialCount
        try cluster.change { _ in }
        #expect(cluster.placer.trialCount - before <= 32)
        #expect(try cluster.change { $0.removedPods = [leaving.key] } == ["p0"])
    }

    @Test("a new pod does not overtake a due pod of higher priority that the first plan had no time for")
    func noOvertaking() throws {
        var cluster = PlacedCluster()
        // Each passes the quick count, but is larger than the node's only card.
        let hopeless = (0..<260).map { number -> PodState in
            var pod = PodState.pod("h\(number)", requests: [.fraction(memoryMiB: 2000)], priority: 100)
            pod.requests[.cpu] = Int64(number + 1)
            return pod
        }
        try cluster.change {
            $0.nodes = [.gpu("n0", count: 1, memoryMiBPerDevice: 1000)]
            $0.pods = [.gpu("a", count: 1, on: "n0"), .gpu("middle", count: 1, priority: 50)] + hopeless
        }
        let placed = try cluster.change {
            $0.removedPods = [Self.key("a")]
            $0.pods = [.gpu("new", count: 1)]
        }
        #expect(placed == ["middle"])
    }

    @Test("more due pods than one plan tries are all placed, over several plans")
    func severalRounds() throws {
        var cluster = PlacedCluster()
        try cluster.change { $0.pods = (0..<300).map { .pod("p\($0)") } }
        #expect(try cluster.change { $0.nodes = (0..<3).map { .gpu("n\($0)", count: 8) } }.count == 300)
        #expect(cluster.planCount > 2)
    }

    @Test("a pod that was refused because of a planned pod gets that capacity if the planned pod is deleted")
    func plannedPodGoes() throws {
        var cluster = PlacedCluster()
        let placed = try cluster.change(binds: false) {
            $0.nodes = [.gpu("n0", count: 8)]
            $0.pods = [.gpu("a", count: 8), .gpu("b", count: 8)]
        }
        #expect(placed == ["a"])
        #expect(try cluster.change(binds: false) { $0.removedPods = [Self.key("a")] } == ["b"])
    }

    /// Each step turns the cluster into a mix of its present objects and those of another random cluster.
    @Test(
        "after random changes nothing that fits stays pending", .longCalculation,
        arguments: Sample.first(1, of: 0..<UInt64(4)))
    func nothingIsForgotten(part: UInt64) throws {
        for seed in part * 60..<(part + 1) * 60 {
            var generator = SeededGenerator(seed: seed)
            var cluster = PlacedCluster()
            var worlds: [SmallWorld] = []
            for step in 0..<12 {
                if step.isMultiple(of: 4) { worlds.append(SmallWorld(seed: generator.next(), demand: .mixed)) }
                let newer = Self.mix(cluster.snapshot, generator.pick(worlds), isFirst: step == 0, &generator)
                let changes = cluster.snapshot.changes(to: newer)
                try cluster.change { $0 = changes }
                let missed = Planner(configuration: Self.placing).unverifiedPlan(cluster.snapshot).assignments
                #expect(missed.isEmpty, "seed \(seed), step \(step)")
            }
        }
    }

    private static var placing: PlannerConfiguration {
        var configuration = PlannerConfiguration()
        (configuration.searchesFixes, configuration.provesBound) = (false, false)
        return configuration
    }

    private static func mix(
        _ snapshot: ClusterSnapshot, _ world: SmallWorld, isFirst: Bool, _ generator: inout SeededGenerator
    ) -> ClusterSnapshot {
        func mixed<Object, Key: Hashable>(
            _ old: [Object], _ new: [Object], keeps: Int, _ key: (Object) -> Key
        ) -> [Object] {
            let objects =
                old.filter { _ in !generator.once(in: keeps) } + new.filter { _ in isFirst || generator.once(in: 4) }
            return Array(Dictionary(objects.map { (key($0), $0) }) { $1 }.values)
        }
        let nodes = mixed(snapshot.nodes, world.nodes, keeps: 20, \.name)
        let all = mixed(snapshot.groups, world.groups, keeps: 20, \.key)
        let groups = all.filter { group in group.parent.map { key in all.contains { $0.key == key } } ?? true }
        var pods = mixed(snapshot.pods, world.pods, keeps: 8, \.key)
        pods.removeAll { pod in pod.group.map { key in !groups.contains { $0.key == key } } ?? false }
        return ClusterSnapshot(nodes: nodes, pods: pods, groups: groups, topology: SmallWorld.topology)
    }

    @Test("a reservation is planned again only if its nodes have changed", arguments: [("n1", 0), ("n0", 1)])
    func reservationRests(node: String, trials: Int) throws {
        var queued = QueuedCluster(nodes: 2)
        queued.run("job", 4, on: "n0")
        queued.run("service", 4, on: "n1") { $0.runTime.isService = true }
        queued.gang("g", nodes: 1, hours: 48)
        var cluster = try queued.placer().cluster
        let before = cluster.placer.trialCount
        try cluster.change { $0.pods = [.gpu("new", count: 1, on: node)] }
        #expect(cluster.placer.trialCount - before == trials)
        #expect(cluster.reservations.map(\.awaitedPods.count) == [1 + trials])
    }

    @Test("a reservation stops awaiting a pod that turns out to be idle")
    func awaitedPodIdles() throws {
        var queued = QueuedCluster(nodes: 2)
        queued.run("a", 4, on: "n0")
        queued.run("b", 4, on: "n1")
        queued.wait("large", 8, hours: 48)
        var cluster = try queued.placer().cluster
        let first = try #require(cluster.reservations.first?.awaitedPods.first)
        var idle = try #require(queued.pods.first { $0.key == first })
        idle.markIdle()
        try cluster.change { $0.pods = [idle] }
        #expect(cluster.reservations.flatMap(\.awaitedPods) == [Self.key(first.name == "a" ? "b" : "a")])
    }

    @Test("a pod that replaces one of its name does not inherit the reservation")
    func reservationEnds() throws {
        var queued = QueuedCluster(nodes: 1)
        queued.run("job", 4, on: "n0")
        queued.wait("large", 8, hours: 48)
        var cluster = try queued.placer().cluster
        try cluster.change { $0.removedPods = [Self.key("large")] }
        #expect(try cluster.change { $0.pods = [.gpu("large", count: 1)] } == ["large"])
    }
}
