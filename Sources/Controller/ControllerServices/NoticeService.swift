import CloudProviders
import Controller
import Services

/// Passes interruption notices from the cloud's queue to the controller while this replica is the leader. A notice
/// stays in the queue, and is received again, until the controller reports that it may be removed.
struct NoticeService: Service {
    let queue: NoticeQueue
    let controller: Controller
    let journal: Journal

    func run() async throws {
        while !Task.isCancelled {
            guard await self.controller.isLeader else {
                try? await Task.sleep(for: .seconds(1))
                continue
            }
            await self.receive()
        }
    }

    private func receive() async {
        do throws(AWSError) {
            let batch = try await self.queue.receive()
            var unsettled: Set<CloudNotice> = []
            for notice in batch.notices {
                if await !self.controller.take(notice) { unsettled.insert(notice) }
            }
            for problem in batch.problems { self.journal.log(.warning, "unreadable notice", [("problem", problem)]) }
            try await self.queue.acknowledge(batch, except: unsettled)
        } catch {
            self.journal.log(.warning, "cannot read or acknowledge interruption notices", [("error", "\(error)")])
            try? await Task.sleep(for: .seconds(10))
        }
    }
}
