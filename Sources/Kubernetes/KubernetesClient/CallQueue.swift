import Synchronization

/// Limits the calls to the API server that are in progress. The most urgent call goes first; equal ones go in the order
/// of their arrival. So a slow server gets fewer calls, and these are the ones that matter most.
///
/// There are two ways to use it. Never use one inside the other, because the caller would wait for itself.
///
/// - Work whose requests must follow each other closely, such as a check and a deletion, calls `enter`, and then `leave`.
/// - Work that also waits for other things, or that sends requests side by side, runs in `queueingEachRequest`.
///
/// The lease and the watches do not use the queue.
package final class CallQueue: Sendable {
    package enum Urgency: Int, CaseIterable, Sendable {
        /// A node is about to end. An eighth of the limit is kept free for these calls.
        case deadline
        /// Starts a pod, or buys a machine.
        case placement
        /// Prepares a placement. Thousands may wait, and a gang that is ready must not lose its nodes behind them.
        case preparation
        /// Only reports or tidies up. These calls take at most a quarter of the limit.
        case tidying
    }

    /// Where the requests of the current task wait, if each does so by itself.
    @TaskLocal static var ofEachRequest: (queue: CallQueue, urgency: Urgency)?

    private let state: Mutex<State>

    /// - Parameter limit: The most calls in progress. At least three are allowed, so that no urgency can block a higher one.
    package init(limit: Int) { self.state = Mutex(State(limit: max(3, limit))) }

    package var runningCount: Int { self.state.withLock { $0.runningCount } }

    package var waitingCount: Int { self.state.withLock { $0.waiters.count } }

    /// Whether a call waits that does more than tidy up.
    package var isCongested: Bool { self.state.withLock { $0.isCongested } }

    /// Waits for the caller's turn.
    ///
    /// - Returns: False if the task was cancelled first. Otherwise the caller must `leave`.
    package func enter(_ urgency: Urgency, isolation: isolated (any Actor)? = #isolation) async -> Bool {
        guard !Task.isCancelled else { return false }
        guard let ticket: UInt64 = self.state.withLock({ $0.startOrDrawTicket(urgency) }) else { return true }
        return await withTaskCancellationHandler {
            await withCheckedContinuation { (waiter: Waiter) in
                self.update { state in
                    if Task.isCancelled { return waiter.resume(returning: false) }
                    state.waiters[ticket] = waiter
                    state.lines[urgency.rawValue].append(ticket)
                }
            }
        } onCancel: {
            self.state.withLock { $0.waiters.removeValue(forKey: ticket) }?.resume(returning: false)
        }
    }

    package func leave(_ urgency: Urgency) { self.update { $0.running[urgency.rawValue] -= 1 } }

    /// Lets each request that `work` sends through any `KubernetesClient` wait for its own turn.
    package func queueingEachRequest<Value: Sendable>(
        as urgency: Urgency, _ work: @Sendable () async -> Value
    ) async -> Value {
        await Self.$ofEachRequest.withValue((self, urgency)) { await work() }
    }

    private func update(_ change: (inout State) -> Void) {
        let started: [Waiter] = self.state.withLock { state in
            change(&state)
            return state.startWaiters()
        }
        for waiter in started { waiter.resume(returning: true) }
    }
}

extension CallQueue {
    private typealias Waiter = CheckedContinuation<Bool, Never>

    private struct State {
        let limit: Int
        /// By urgency.
        var running: [Int] = Urgency.allCases.map { _ in 0 }
        /// By urgency, the oldest first. The ticket of a cancelled caller stays until it is first.
        var lines: [ArraySlice<UInt64>] = Urgency.allCases.map { _ in [] }
        var waiters: [UInt64: Waiter] = [:]
        var lastTicket: UInt64 = 0

        var runningCount: Int { self.running.reduce(0, +) }

        var isCongested: Bool { self.lines[..<Urgency.tidying.rawValue].contains { !$0.isEmpty } }

        /// - Returns: Nil if the call has started. Nothing waits that may start, so it passes no other call.
        mutating func startOrDrawTicket(_ urgency: Urgency) -> UInt64? {
            guard self.mayStart(urgency) else {
                self.lastTicket += 1
                return self.lastTicket
            }
            self.running[urgency.rawValue] += 1
            return nil
        }

        mutating func startWaiters() -> [Waiter] {
            var started: [Waiter] = []
            for urgency in Urgency.allCases {
                while self.mayStart(urgency), let ticket = self.lines[urgency.rawValue].popFirst() {
                    // An empty slice would keep its storage.
                    if self.lines[urgency.rawValue].isEmpty { self.lines[urgency.rawValue] = [] }
                    guard let waiter = self.waiters.removeValue(forKey: ticket) else { continue }
                    self.running[urgency.rawValue] += 1
                    started.append(waiter)
                }
            }
            return started
        }

        private func mayStart(_ urgency: Urgency) -> Bool {
            let hasSharedTurn: Bool = self.runningCount < self.limit - max(1, self.limit / 8)
            return switch urgency {
            case .deadline: self.runningCount < self.limit
            case .placement, .preparation: hasSharedTurn
            // One may borrow a turn of the deadlines, so that a stream of placements does not stop all tidying.
            case .tidying where self.running[urgency.rawValue] == 0: hasSharedTurn || self.runningCount < self.limit - 1
            case .tidying: hasSharedTurn && self.running[urgency.rawValue] < max(1, self.limit / 4)
            }
        }
    }
}
