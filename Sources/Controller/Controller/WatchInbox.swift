import KubernetesClient
import Synchronization

/// The changes that the watches have read and the controller has not taken yet, in their order.
///
/// A watch that waited for the controller would pass on one change between two cycles. With little CPU it would fall
/// minutes behind, and Berth would plan for nodes that are no longer free.
final class WatchInbox: Sendable {
    /// What the watch has to do after it has added a change.
    enum Duty {
        case nothing
        /// Ask the controller to take the changes, and read on.
        case notify
        /// Wait until the controller has taken them.
        case wait
    }

    /// Bounds the memory of the changes that wait.
    static let limit = 512

    private let changes = Mutex<[(change: ReflectorChange, path: ResourcePath)]>([])

    func add(_ change: ReflectorChange, of path: ResourcePath) -> Duty {
        let count = self.changes.withLock { changes in
            changes.append((change, path))
            return changes.count
        }
        return switch change {
        case .upserted, .removed: count >= Self.limit ? .wait : count == 1 ? .notify : .nothing
        case .replaced, .checked, .failed, .unreadable: .wait
        }
    }

    func takeAll() -> [(change: ReflectorChange, path: ResourcePath)] {
        self.changes.withLock { exchange(&$0, with: []) }
    }
}

extension Controller {
    nonisolated func receive(_ change: ReflectorChange, of path: ResourcePath) async {
        switch self.inbox.add(change, of: path) {
        case .nothing: break
        case .notify: Task { await self.emptyInbox() }
        case .wait: await self.emptyInbox()
        }
    }

    func emptyInbox() {
        for (change, path) in self.inbox.takeAll() { self.take(change, of: path) }
    }
}
