import KubernetesAPI
import KubernetesClient
import Testing

@testable import Controller

@Suite("The pace of repeated work")
struct WorkPaceTests {
    private let start = ContinuousClock.now

    @Test("a change does not wait after a few quick cycles, and endless cycles take a fifth of the time")
    func following() throws {
        var pace = WorkPace.following
        var now = self.start
        for count in 1...1000 {
            now += .milliseconds(2)
            pace.took(.milliseconds(2), until: now)
            let next = try #require(pace.nextStart)
            if count <= 10 { #expect(next <= now) }
            now = max(now, next)
        }
        #expect((.seconds(9.5)...(.seconds(10))).contains(now - self.start))
        pace.took(.seconds(9), until: now + .seconds(9))
        #expect(pace.nextStart == now + .milliseconds(10_850))
    }

    @Test("ten cycles of 40 ms a second delay other changes, but no new pod")
    func waitingPods() throws {
        var pace = ImportPace()
        func start(after json: String) throws -> ContinuousClock.Instant {
            let text = #"{"apiVersion":"v1","kind":"Pod","metadata":{"name":"p"},"spec":\#(json)}"#
            let pod = try #require(
                Array(text.utf8).withUnsafeBytes { ManifestReader.read($0, file: "p") }.objects.first)
            return try #require(pace[ImportPace.Urgency(.upserted(pod), of: .pods)].nextStart)
        }
        let end = self.start + .seconds(5)
        for count in 1...50 { pace.took(.milliseconds(40), until: self.start + .milliseconds(100 * count)) }
        #expect(try start(after: "{}") <= end)
        #expect(try start(after: #"{"nodeName":"n"}"#) > end + .seconds(1))
        let reported = #"{},"status":{"conditions":[{"type":"berth.dev/Placed","status":"False"}]}"#
        #expect(try start(after: reported) > end + .seconds(1))
    }

    @Test("work that does not wait for its pauses delays the next import by less than two seconds")
    func debt() {
        var pace = WorkPace.following
        for count in 1...150 { pace.took(.milliseconds(20), until: self.start + .milliseconds(20 * count)) }
        #expect(pace.nextStart == self.start + .milliseconds(4850))
    }
}
