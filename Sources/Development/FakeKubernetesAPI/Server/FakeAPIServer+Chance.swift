import KubernetesAPI
import Primitives

extension FakeAPIServer {
    // MARK: Deterministic choices

    mutating func nextRandom() -> UInt64 { Self.nextRandom(&self.uidState) }

    /// SplitMix64, so that a seed gives the same numbers on every machine.
    static func nextRandom(_ state: inout UInt64) -> UInt64 {
        state &+= 0x9e37_79b9_7f4a_7c15
        var value = state
        value = (value ^ (value >> 30)) &* 0xbf58_476d_1ce4_e5b9
        value = (value ^ (value >> 27)) &* 0x94d0_49bb_1331_11eb
        return value ^ (value >> 31)
    }

    mutating func makeUID() -> String {
        let digits = [self.nextRandom(), self.nextRandom()].map { value in
            let text = String(value, radix: 16)
            return String(repeating: "0", count: 16 - text.count) + text
        }.joined()
        let characters = Array(digits)
        return [0..<8, 8..<12, 12..<16, 16..<20, 20..<32].map { String(characters[$0]) }.joined(separator: "-")
    }

    mutating func makeSuffix() -> String {
        let alphabet = Array("bcdfghjklmnpqrstvwxz2456789")
        return String((0..<5).map { _ in alphabet[Int(self.nextRandom() % UInt64(alphabet.count))] })
    }

    var timestamp: JSONTree { .string(Self.timestamp(self.now())) }

    /// RFC 3339 in UTC.
    static func timestamp(_ seconds: Int64) -> String { UTCCalendar.text(secondsSince1970: seconds) }
}
