import CommandIO
import ControlLoop
import SchedulingModel
import TestSupport
import Testing

@testable import ClusterHistory

@Suite("A dry run's history")
struct HistoryTests {
    private var story: Story {
        var story = Story(.a)
        story.add(.gpu("lasting", count: 1), at: 5, bound: ("a", 5))
        for job: Int64 in 1...5 {
            story.add(.gpu("\(job)", count: Int(job)), at: job * 100, bound: ("a", job * 100), end: job * 100 + 50)
        }
        return story
    }

    @Test("drops its oldest part at a limit, and keeps what still runs", arguments: [true, false])
    func limits(isByCount: Bool) throws {
        var story = self.story
        if isByCount { story.limits.podCount = 2 } else { story.limits.seconds = 650 }
        let history = try story.history(until: 1000)
        #expect(history.startSeconds == Story.epoch + 350)
        #expect(history.pods.map(\.uid) == ["lasting", "4", "5"] && history.shapes.count == 3)
        #expect(history.pods.map { history.shapes[$0.shapeIndex].devices.first?.count } == [1, 4, 5])
    }

    @Test("goes on after a restart, and skips the time between")
    func restart() throws {
        var (first, second) = (Story(.a), Story())
        first.add(.gpu("ended", count: 8), at: 10, bound: ("a", 10))
        first.add(.gpu("started", count: 8), at: 20)
        let pods = [Story.observed(.gpu("started", count: 8, on: "a"))]
        second.events = [(3700, .observed(ObservedCluster(nodes: [.a], pods: pods, topology: Story.topology)))]
        let earlier = try first.history(until: 100)
        let history = try second.history(until: 4000, continuing: earlier)
        #expect(history.nodes.count == 1 && history.pods.map(\.endSeconds) == [Story.epoch + 3700, nil])
        let comparison = try second.comparison(continuing: earlier)
        #expect(comparison["longestWaitSeconds"] == [80, 80] && comparison.assumes("60 min in all"))
    }

    @Test(
        "refuses a damaged file, and names the cause",
        arguments: [
            ("history/v1", "history/v9", "the format berth.dev/history/v9"), ("]", "", "cut off"),
            (#""shapeIndex":4"#, #""shapeIndex":5"#, "in pods.5"), (#""uid""#, #""id""#, "no pods.0.uid"),
            ("1800000550", "-9223372036854775808", "in pods.5"), ("1800001000", "9223372036854775807", "not in order"),
        ])
    func damage(old: String, new: String, cause: String) throws {
        let text = String(decoding: try self.story.history(until: 1000).bytes(), as: UTF8.self)
        let error = #expect(throws: InputError.self) {
            try History(bytes: Array(text.replacing(old, with: new).utf8), path: "history.json")
        }
        #expect(error?.found.contains(cause) == true)
    }
}
