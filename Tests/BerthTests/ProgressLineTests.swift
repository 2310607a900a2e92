import Testing

@testable import CommandIO

@Suite("the progress of a command")
struct ProgressLineTests {
    @Test("a step is printed once, and only after two seconds of silence")
    func pace() {
        var pace = ProgressLine.Pace()
        var printed: [String?] = []
        for (step, millis) in [("a", 0), ("b", 1999), (nil, 2000), ("c", 3000), ("d", 4000), (nil, 9000)] {
            if let step { pace.step = step }
            printed.append(pace.takeStep(at: .milliseconds(millis)))
        }
        #expect(printed == [nil, nil, "b", nil, "d", nil])
    }
}
