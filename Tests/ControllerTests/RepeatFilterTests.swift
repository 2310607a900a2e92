import Testing

@testable import Controller

@Suite("A lasting fact")
struct RepeatFilterTests {
    @Test("is reported when it appears, when it returns, and once an hour")
    func repeats() {
        var filter = RepeatFilter<String>()
        #expect(filter.due(["a", "b", "a"], atMillis: 0) == ["a", "b"])
        #expect(filter.due(["a", "c"], atMillis: 1000) == ["c"])
        #expect(filter.due(["a", "b", "c"], atMillis: 3_599_999) == ["b"])
        #expect(filter.due(["a", "b", "c"], atMillis: 3_600_000) == ["a"])
    }
}
