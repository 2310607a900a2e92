import KubernetesAPI
import Testing

@Suite("Times in the form of RFC 3339")
struct RFC3339Tests {
    @Test("a day that its month lacks is refused", arguments: ["2027-02-29", "2028-02-30", "2027-04-31", "2100-02-29"])
    func missingDay(date: String) { #expect(RFC3339.seconds(date + "T08:00:00Z") == nil) }

    @Test(
        "the last day of a month is read, also if it has ended in UTC",
        arguments: [("2028-02-29", "2028-03-01"), ("2027-12-31", "2028-01-01"), ("2027-04-30", "2027-05-01")])
    func lastDay(date: String, next: String) throws {
        let seconds = try #require(RFC3339.seconds(date + "T23:00:00-02:00"))
        #expect(seconds == RFC3339.seconds(next + "T01:00:00Z"))
    }
}
