import FoundationEssentials
package import PlanReport
import Primitives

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

    /// Writes messages, without control characters other than line breaks, and without the secrets in URLs.
    package static func writeError(_ text: String) {
        _ = self.write(SafeText.keepingLineBreaks(SafeText.withoutURLSecrets(text)), to: STDERR_FILENO)
    }

    /// Writes a line of the controller's log unchanged, because the audit log has hashes of its lines.
    package static func writeLog(_ line: String) { _ = self.write(line + "\n", to: STDERR_FILENO) }

    /// Ends the process without the exit handlers of its libraries. OpenSSL's would free memory that libcurl's thread
    /// may still use.
    package static func exit(_ status: Int32) -> Never {
        fflush(nil)
        _exit(status)
    }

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
