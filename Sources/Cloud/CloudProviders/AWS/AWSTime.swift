import Primitives

/// Formats times as AWS signatures need them.
enum AWSTime {
    /// UTC, as `20150830T123600Z`.
    static func timestamp(_ secondsSince1970: Int64) -> String {
        UTCCalendar.text(secondsSince1970: secondsSince1970).filter { $0 != "-" && $0 != ":" }
    }
}
