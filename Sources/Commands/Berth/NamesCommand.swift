import ArgumentParser
import CommandIO
import Inspection

/// `berth names`: prints the names for kubectl's completion of `kubectl berth`, which needs a separate program.
struct NamesCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "names", abstract: "Names for the completion of a command line.", shouldDisplay: false)

    @Argument var kind: ClusterNames.Kind
    @Argument(parsing: .captureForPassthrough, help: "The words typed so far, the last of which may be empty.")
    var words: [String] = []

    func run() async throws {
        let names = await ClusterNames(words: self.words).names(of: self.kind, prefix: self.words.last ?? "")
        _ = Terminal.writeOutput(names.map { $0 + "\n" }.joined())
    }
}

extension ClusterNames {
    /// A completion that reads names from the cluster. Commands that use it must be parsed with `asyncParse`.
    static func completion(of kind: Kind) -> CompletionKind {
        .custom { (words: [String], _: Int, prefix: String) async in
            await Self(words: words).names(of: kind, prefix: prefix)
        }
    }
}

extension ClusterNames.Kind: ExpressibleByArgument {}
