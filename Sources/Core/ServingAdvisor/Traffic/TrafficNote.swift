/// Something that users should know about how a file was read.
public enum TrafficNote: Hashable, Sendable {
    /// One hour occurred twice, because clocks were put back. Its rows were added up.
    case clocksPutBack(rows: Int)
    /// Rows occurred twice, and were counted once.
    case repeated(rows: Int)
    /// Counts were missing, and were estimated from the time around them.
    case missing(seconds: Int)
    /// The file has no rows for this many seconds. They count as time without requests.
    case silent(seconds: Int)
    /// The column has request durations in an unknown unit, and was not used.
    case unclearUnit(column: String)
}
