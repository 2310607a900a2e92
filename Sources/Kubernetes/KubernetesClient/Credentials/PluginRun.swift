import Foundation

/// How long a credential plugin may take.
package struct PluginPatience: Sendable {
    /// After this time the plugin is ended. The default leaves time for a login in a browser.
    package var limit = Duration.seconds(60)
    /// Gets a message if the plugin still runs after two seconds.
    package var report: @Sendable (String) -> Void = {
        try? FileHandle.standardError.write(contentsOf: Data("berth: \($0)\n".utf8))
    }

    package init() {}
}

/// One run of a credential plugin, within limits of time and size.
struct PluginRun {
    private static let outputLimit = 1 << 20
    private static let quietTime = Duration.seconds(2)

    let command: String
    let arguments: [String]
    let environment: [String: String]
    let patience: PluginPatience

    /// Blocks until the command has ended. Its standard error goes to that of this process.
    func result() throws(KubernetesError) -> (status: Int32, output: [UInt8]) {
        let process = Process()
        process.executableURL = URL(fileURLWithPath: "/usr/bin/env")
        process.arguments = [self.command] + self.arguments
        process.environment = self.environment
        let pipe = Pipe()
        process.standardOutput = pipe
        process.standardInput = FileHandle.nullDevice
        do { try process.run() } catch { throw .credentials("exec: \(self.command) cannot be run") }
        defer { try? pipe.fileHandleForReading.close() }
        do throws(KubernetesError) {
            let output = try self.output(of: process, from: pipe.fileHandleForReading.fileDescriptor)
            return (process.terminationStatus, output)
        } catch {
            // Foundation gives the command a process group of its own, so this also ends its children.
            if kill(-process.processIdentifier, SIGKILL) != 0, process.isRunning {
                kill(process.processIdentifier, SIGKILL)
            }
            throw error
        }
    }

    /// Reads until the command has closed its output and ended.
    private func output(of process: Process, from descriptor: Int32) throws(KubernetesError) -> [UInt8] {
        let start = ContinuousClock.now
        var (output, chunk) = ([UInt8](), [UInt8](repeating: 0, count: 1 << 14))
        var (isOpen, hasReported) = (true, false)
        while isOpen || process.isRunning {
            let waited = ContinuousClock.now - start
            guard waited < self.patience.limit else {
                throw .credentials(
                    "exec: \(self.command) did not finish within \(self.patience.limit.components.seconds) s and was "
                        + "ended; if it waits for a login, log in with kubectl first")
            }
            if waited >= Self.quietTime, !hasReported {
                hasReported = true
                self.patience.report("waiting for the kubeconfig's credential plugin \(self.command.debugDescription)")
            }
            // A negative descriptor makes this a pause.
            var events = pollfd(fd: isOpen ? descriptor : -1, events: Int16(POLLIN), revents: 0)
            guard poll(&events, 1, isOpen ? 100 : 2) > 0 else { continue }
            let count = chunk.withUnsafeMutableBytes { read(descriptor, $0.baseAddress, $0.count) }
            if count > 0 { output += chunk[..<count] } else if count == 0 || errno != EINTR { isOpen = false }
            guard output.count <= Self.outputLimit else {
                throw .credentials("exec: \(self.command) printed more than 1 MiB and was ended")
            }
        }
        return output
    }
}
