package import BerthSettings
package import ClusterHistory
import Controller
import HTTPServing
import Synchronization

/// Replays a history, and returns the comparison in each format. The executable supplies it, because this layer cannot
/// import the replay.
package typealias HistoryComparer =
    @Sendable (History, BerthConfiguration, _ progress: (String) -> Void) throws -> [ComparisonFormat: String]

/// The routes of the history and of its comparison.
///
/// A replay may take minutes. It runs on request, one at a time, and all clients share its result.
final class ComparisonPages: Sendable {
    private enum State {
        case idle
        case replaying(progress: String)
        case done(Result<[ComparisonFormat: String], any Error>, freshUntil: ContinuousClock.Instant)
    }

    static let paths = ["/history"] + ComparisonFormat.allCases.map(\.path)
    private static let notListed = ServedAnswer.text("the cluster has not been listed yet\n", status: 503)

    let keeper: HistoryKeeper
    private let settings: BerthConfiguration
    private let compare: HistoryComparer
    private let thread = Background("comparison")
    private let state = Mutex(State.idle)

    init(_ keeper: HistoryKeeper, settings: BerthConfiguration, compare: @escaping HistoryComparer) {
        self.keeper = keeper
        self.settings = settings
        self.compare = compare
    }

    /// Answers 202 with the progress if the replay takes more than a few seconds. A browser then asks again.
    func answer(_ path: String) async -> ServedAnswer {
        guard let format = ComparisonFormat.allCases.first(where: { $0.path == path }) else {
            return await self.keeper.bytes().map { .json($0) } ?? Self.notListed
        }
        self.startIfDue()
        let deadline = ContinuousClock.now + .seconds(3)
        while true {
            switch self.state.withLock({ $0 }) {
            case .idle: return Self.notListed
            case .done(.success(let texts), _): return Self.answer(texts[format] ?? "", as: format)
            case .done(.failure(let error), _): return .text("the replay failed: \(error)\n", status: 500)
            case .replaying(let progress) where ContinuousClock.now > deadline || Task.isCancelled:
                var answer = ServedAnswer.text(progress + "\n", status: 202)
                answer.headers += [("Refresh", "1"), ("Cache-Control", "no-store")]
                return answer
            case .replaying: try? await Task.sleep(for: .milliseconds(50))
            }
        }
    }

    private static func answer(_ text: String, as format: ComparisonFormat) -> ServedAnswer {
        switch format {
        case .table: .text(text)
        case .json: .json(Array(text.utf8))
        case .html: .page(text)
        }
    }

    private func startIfDue() {
        self.state.withLock { state in
            if case .replaying = state { return }
            if case .done(_, let freshUntil) = state, ContinuousClock.now < freshUntil { return }
            state = .replaying(progress: "replaying the history")
            Task {
                await self.keeper.refresh()
                await self.thread.run { self.replay() }
            }
        }
    }

    private func replay() {
        guard let history = self.keeper.history else { return self.state.withLock { $0 = .idle } }
        let start = ContinuousClock.now
        let result = Result {
            try self.compare(history, self.settings) { step in self.state.withLock { $0 = .replaying(progress: step) } }
        }
        // Clients can keep the thread busy for at most a fifth of the time.
        let end = ContinuousClock.now
        self.state.withLock { $0 = .done(result, freshUntil: end + (end - start) * 4) }
    }
}
