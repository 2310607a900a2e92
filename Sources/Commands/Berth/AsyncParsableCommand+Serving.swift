import ArgumentParser
import CommandIO
import HTTPServing
import KubernetesClient

extension AsyncParsableCommand {
    /// Runs a server. If it cannot start, prints the cause and throws the exit code.
    func serve(_ server: () async throws -> Void) async throws {
        do {
            try await server()
        } catch let error as KubernetesError {
            Terminal.writeError("berth: cannot access the cluster: \(error)\n")
            throw ExitCode(ExitStatus.unavailable.rawValue)
        } catch let error as ListeningError {
            Terminal.writeError("berth: cannot listen on \(error)\n")
            throw ExitCode(ExitStatus.unavailable.rawValue)
        } catch let error as InputError {
            Terminal.writeError("berth: \(error)\n")
            throw ExitCode(ExitStatus.badInput.rawValue)
        }
    }
}
