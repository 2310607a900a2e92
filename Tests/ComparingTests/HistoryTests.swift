import CommandIO
import ControlLoop
import SchedulingCycle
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

    @Test("keeps the longest dry run through a switch, a pause and another switch")
    func pause() throws {
        var history = try self.story.history(until: 1000)
        let dryRun = history
        for (start, places) in [(2000, true), (3000, false), (4000, true), (5000, true)] as [(Int64, Bool)] {
            var next = Story(.a)
            (next.places, next.events[0].seconds) = (places, start)
            history = try next.history(until: start + 100, continuing: history)
            #expect(history.isAfterSwitch == places && history.dryRun == dryRun)
        }
        #expect(history.startSeconds == Story.epoch + 4000 && history.gaps.count == 1)
    }

    @Test("records a pod that waits for Berth only after the switch", arguments: [true, false])
    func gatedPod(places: Bool) throws {
        var (story, pod) = (Story(.a), Story.observed(.gpu("gated", count: 1)))
        (story.places, pod.mechanism) = (places, .gate)
        story.events.append((10, .podChanged(pod)))
        #expect(try story.history(until: 100).pods.map(\.submitSeconds) == (places ? [Story.epoch + 10] : []))
    }

    @Test("gives a job's suspension to its first pods, and not to a retry")
    func suspension() {
        var recorder = HistoryRecorder(queue: .standard) { _ in nil }
        recorder.take(Story(.a).events.map(\.event), atSeconds: 100)
        let job = PodKey(namespace: "ml", name: "train")
        recorder.take(suspensions: [job: true], atSeconds: 110)
        recorder.take(suspensions: [job: false], atSeconds: 155)
        for seconds: Int64 in [156, 900] {
            var pod = PodState.gpu("train-\(seconds)", count: 1)
            pod.controllerName = "train"
            recorder.take([.podChanged(Story.observed(pod))], atSeconds: seconds)
        }
        #expect(recorder.history(atSeconds: 1000)?.pods.map(\.suspendedSeconds) == [45, nil])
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
