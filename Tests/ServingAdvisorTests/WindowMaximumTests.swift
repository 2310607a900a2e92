import SchedulingModel
import Testing

@testable import ServingAdvisor

@Suite("The largest value in a window")
struct WindowMaximumTests {
    @Test("equals the largest of the last values, also while they only fall", arguments: [1, 2, 3, 4, 20, 63, 64])
    func agrees(length: Int) {
        var random = SeededGenerator(seed: UInt64(length))
        let values = (0..<200).map { _ in random.int(in: 0...30) } + (0..<200).reversed()
        var window = WindowMaximum(length: length)
        #expect(values.map { window.add($0) } == values.indices.map { values[...$0].suffix(length).max() })
    }
}
