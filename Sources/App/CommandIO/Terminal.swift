import FoundationEssentials
package import PlanReport

#if canImport(Glibc)
import Glibc
#elseif canImport(Musl)
import Musl
#elseif canImport(Darwin)
import Darwin
#endif

/// Writes to the standard streams without buffering, so that nothing is lost at exit.
package enum Terminal {
    /// Colours are used if the output is a terminal and `NO_COLOR` (https://no-color.org) is not set.
    package static func tableStyle() -> TableStyle {
        let environment = ProcessInfo.processInfo.environment
        let isUnwanted = environment["NO_COLOR"].map { !$0.isEmpty } ?? false || environment["TERM"] == "dumb"
        return TableStyle(usesColour: self.isOutputTerminal && !isUnwanted)
    }

    package static var isOutputTerminal: Bool { isatty(STDOUT_FILENO) == 1 }

    /// - Returns: False if writing failed. A reader that closed the pipe, such as `head`, is not a failure.
    package static func writeOutput(_ text: String) -> Bool { self.write(text, to: STDOUT_FILENO) != .failed }

    /// - Returns: False if the output is closed.
    package static func writeToReader(_ text: String) -> Bool { self.write(text, to: STDOUT_FILENO) == .written }

    package static func writeError(_ text: String) { _ = self.write(text, to: STDERR_FILENO) }

    private enum Outcome {
        case written
        case readerHasLeft
        case failed
    }

    private static func write(_ text: String, to descriptor: Int32) -> Outcome {
        // A closed pipe should give an error instead of a signal that ends the process.
        signal(SIGPIPE, SIG_IGN)
        var text = text
        return text.withUTF8 { utf8 in
            var rest = UnsafeRawBufferPointer(utf8)
            while let base = rest.baseAddress, !rest.isEmpty {
                let count = self.writeOnce(descriptor, base, rest.count)
                if count < 0 {
                    if errno == EINTR || errno == EAGAIN { continue }
                    return errno == EPIPE ? .readerHasLeft : .failed
                }
                rest = UnsafeRawBufferPointer(rebasing: rest[count...])
            }
            return .written
        }
    }

    private static func writeOnce(_ descriptor: Int32, _ base: UnsafeRawPointer, _ count: Int) -> Int {
        #if canImport(Glibc)
        Glibc.write(descriptor, base, count)
        #elseif canImport(Musl)
        Musl.write(descriptor, base, count)
        #else
        Darwin.write(descriptor, base, count)
        #endif
    }
}
