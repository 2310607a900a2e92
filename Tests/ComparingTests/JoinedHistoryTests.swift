import ControlLoop
import SchedulingModel
import TestSupport
import Testing

@testable import ClusterHistory

@Suite("The histories of two replicas, joined")
struct JoinedHistoryTests {
    private static let seams: [Int64] = [1, 10, 15, 20, 50, 100, 110, 120, 150, 200, 250, 299]

    /// Pods wait, start and end, and nodes come, change and go.
    private var story: Story {
        var story: Story = Story(.a)
        story.add(.gpu("short", count: 1), at: 10, bound: ("a", 20), end: 50)
        story.add(.gpu("long", count: 2), at: 15, bound: ("a", 100))
        story.add(.gpu("withdrawn", count: 8), at: 100, end: 200)
        story.add(.gpu("late", count: 4), at: 150, bound: ("b", 150), end: 250)
        let changed: NodeState = .gpu("a", count: 4, rack: "r1")
        story.events += [(110, .nodeChanged(.b)), (120, .nodeChanged(changed)), (250, .nodeRemoved(NodeName("b")))]
        return story
    }

    /// What a replica records that starts after the events of the second `start`.
    private func history(from start: Int64, until end: Int64, places: Bool = false) throws -> History {
        var story: Story = self.story
        story.places = places
        var (nodes, pods): ([NodeName: NodeState], [String: ObservedPod]) = ([NodeName("a"): .a], [:])
        for (seconds, event) in story.events.sorted(by: { $0.seconds < $1.seconds }) where seconds <= start {
            if case .nodeChanged(let node) = event { nodes[node.name] = node }
            if case .nodeRemoved(let name) = event { nodes[name] = nil }
            if case .podChanged(let pod) = event { pods[pod.uid] = pod }
            if case .podRemoved(_, let uid) = event { pods[uid] = nil }
        }
        let cluster: ObservedCluster = ObservedCluster(
            nodes: Array(nodes.values), pods: Array(pods.values), topology: Story.topology)
        story.events = [(start, .observed(cluster))] + story.events.filter { $0.seconds > start }
        return try story.history(until: end)
    }

    @Test("are what one replica would have recorded, if they overlap", arguments: Self.seams, [0, 30] as [Int64])
    func overlap(seam: Int64, overlapSeconds: Int64) throws {
        let newer: History = try self.history(from: seam, until: 400)
        let joined: History = try self.story.history(until: seam + overlapSeconds).followed(by: newer)
        #expect(try joined == self.story.history(until: 400))
        #expect(joined.followed(by: newer) == joined && joined.followed(by: joined) == joined)
    }

    @Test("are what a restart would have recorded, if neither saw the time between", arguments: Self.seams)
    func gap(end: Int64) throws {
        let joined: History = try self.story.history(until: end).followed(by: self.history(from: end + 45, until: 400))
        #expect(joined.gaps == [History.Gap(startSeconds: Story.epoch + end, endSeconds: Story.epoch + end + 45)])
        #expect(try History(bytes: joined.bytes(), path: "joined") == joined)
        #expect(joined.pods.count(where: { $0.uid == "long" }) == 1)
    }

    @Test("lose their gap when the replica that saw that time saves later")
    func filledGap() throws {
        let newest: History = try self.history(from: 150, until: 400)
        let stored: History = try self.story.history(until: 20).followed(by: newest)
        let filled: History = try stored.followed(by: self.history(from: 10, until: 160)).followed(by: newest)
        let whole: History = try self.story.history(until: 400)
        // The order of the shapes differs.
        func pods(_ history: History) -> [String] {
            history.pods.map { "\($0.uid) \([$0.submitSeconds, $0.boundSeconds, $0.endSeconds])" }
        }
        #expect(filled.gaps.isEmpty && filled.nodes == whole.nodes && pods(filled) == pods(whole))
        #expect(filled.pods.map { filled.shapes[$0.shapeIndex] } == whole.pods.map { whole.shapes[$0.shapeIndex] })
    }

    @Test("have a pod once, although one replica saw its end later")
    func lateEnd() throws {
        var newer: History = try self.history(from: 49, until: 400)
        newer.startSeconds += 2
        newer.pods[try #require(newer.pods.firstIndex { $0.uid == "short" })].endSeconds = Story.epoch + 52
        #expect(try self.story.history(until: 60).followed(by: newer).pods.count(where: { $0.uid == "short" }) == 1)
    }

    @Test("keep the dry run through a switch in which the old replica saves last")
    func acrossTheSwitch() throws {
        let dryRun: History = try self.story.history(until: 200)
        let placing: History = try self.history(from: 200, until: 400, places: true)
        let joined: History = try dryRun.followed(by: placing).followed(by: self.history(from: 150, until: 210))
            .followed(by: placing)
        #expect(joined.isAfterSwitch && joined.dryRun == dryRun && joined.pods == placing.pods)
    }

    @Test("stay within the limits")
    func limits() throws {
        var limits: History.Limits = History.Limits()
        limits.seconds = 300
        let joined: History = try self.story.history(until: 200)
            .followed(by: self.history(from: 200, until: 400), limits: limits)
        #expect(joined.startSeconds == Story.epoch + 100 && joined.pods.map(\.uid) == ["long", "withdrawn", "late"])
    }
}
