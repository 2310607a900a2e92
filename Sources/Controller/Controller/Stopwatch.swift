#if canImport(Glibc)
import Glibc
#elseif canImport(Musl)
import Musl
#elseif canImport(Darwin)
import Darwin
#endif

/// Measures work that stays on one thread, so not across an `await`.
struct Stopwatch {
    private let start = ContinuousClock.now
    private let threadTimeAtStart = Self.threadTime

    var elapsed: Duration { .now - self.start }

    /// Without the time for which the thread waited for a busy machine.
    var cpuTime: Duration { Self.threadTime - self.threadTimeAtStart }

    private static var threadTime: Duration {
        var time = timespec()
        clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time)
        return .seconds(time.tv_sec) + .nanoseconds(time.tv_nsec)
    }
}
