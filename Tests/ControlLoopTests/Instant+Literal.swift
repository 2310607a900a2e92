@testable import ControlLoop

/// Tests write the loop's times as numbers of milliseconds.
extension Instant: ExpressibleByIntegerLiteral {
    public init(integerLiteral millis: Int64) { self.init(millis: millis) }
}
