import FoundationEssentials
import Primitives
import Testing

@Suite("The calendar and the stable hash")
struct PrimitivesTests {
    @Test(
        "the hash has the published values of FNV-1a",
        arguments: [("", 0xCBF2_9CE4_8422_2325), ("a", 0xAF63_DC4C_8601_EC8C), ("foobar", 0x8594_4171_F739_67E8)]
            as [(String, UInt64)])
    func hash(text: String, expected: UInt64) { #expect(FNV1a.hash(text.utf8) == expected) }

    @Test("times from 1890 to 2110 are written as Foundation writes them, and their dates convert back")
    func calendar() throws {
        for seconds in stride(from: Int64(-2_500_000_000), to: 4_400_000_000, by: 17 * 86_400 + 3_671) {
            let text = UTCCalendar.text(secondsSince1970: seconds)
            try #require(text == Date(timeIntervalSince1970: Double(seconds)).formatted(.iso8601))
            let date = text.prefix(10).split(separator: "-").compactMap { Int64($0) }
            let midnight = UTCCalendar.daysSince1970(year: date[0], month: date[1], day: date[2]) * 86_400
            try #require((0..<86_400).contains(seconds - midnight), "\(text)")
        }
    }

    @Test(
        "only leap years have a 29 February",
        arguments: [(1900, 1), (2000, 2), (2024, 2), (2026, 1), (2100, 1)] as [(Int64, Int64)])
    func leapDay(year: Int64, days: Int64) {
        let march = UTCCalendar.daysSince1970(year: year, month: 3, day: 1)
        #expect(march - UTCCalendar.daysSince1970(year: year, month: 2, day: 28) == days)
        #expect(UTCCalendar.text(secondsSince1970: march * 86_400 - 1) == "\(year)-02-\(27 + days)T23:59:59Z")
    }
}
