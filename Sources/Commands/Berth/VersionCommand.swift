import ArgumentParser

/// `berth version`, which users of kubectl and Helm expect beside `--version`.
struct VersionCommand: ParsableCommand {
    static let configuration = CommandConfiguration(commandName: "version", abstract: "Prints the version.")

    func run() throws { throw CleanExit.message(Berth.configuration.version) }
}
