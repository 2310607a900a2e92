import FakeKubernetesAPI
import Testing

@testable import KubernetesClient

@Suite("The queue of calls", .timeLimit(.minutes(10)))
struct CallQueueTests {
    private func fill(_ queue: CallQueue, _ urgency: CallQueue.Urgency, count: Int) async {
        for _ in 0..<count { #expect(await queue.enter(urgency)) }
    }

    private func wait(for count: Int, in queue: CallQueue) async {
        while queue.waitingCount < count, !Task.isCancelled { await Task.yield() }
    }

    @Test("the most urgent call goes first, and equal ones in the order of their arrival")
    func order() async {
        let queue = CallQueue(limit: 3)
        await self.fill(queue, .placement, count: 2)
        let (started, log) = AsyncStream<Int>.makeStream()
        await withTaskGroup(of: Void.self) { group in
            let urgencies: [CallQueue.Urgency] = [.tidying, .preparation, .placement, .preparation, .placement]
            for (index, urgency) in urgencies.enumerated() {
                group.addTask {
                    guard await queue.enter(urgency) else { return }
                    log.yield(index)
                    queue.leave(urgency)
                }
                await self.wait(for: index + 1, in: queue)
            }
            queue.leave(.placement)
        }
        log.finish()
        let order: [Int] = await started.reduce(into: []) { $0.append($1) }
        #expect(order == [2, 4, 1, 3, 0])
    }

    @Test(
        "calls that hang leave capacity for the more urgent ones",
        arguments: [(CallQueue.Urgency.tidying, 8, CallQueue.Urgency.placement, 20), (.placement, 28, .deadline, 4)])
    func reserve(hanging: CallQueue.Urgency, most: Int, urgent: CallQueue.Urgency, free: Int) async {
        let queue = CallQueue(limit: 32)
        await self.fill(queue, hanging, count: most)
        let late = Task { await queue.enter(hanging) }
        await self.wait(for: 1, in: queue)
        await self.fill(queue, urgent, count: free)
        let tooMany = Task { await queue.enter(urgent) }
        await self.wait(for: 2, in: queue)
        for task in [late, tooMany] {
            task.cancel()
            #expect(await !task.value)
        }
        queue.leave(hanging)
        #expect((queue.runningCount, queue.waitingCount) == (most + free - 1, 0))
    }

    @Test("a write is not sent if the fence closes while it waits")
    func fenced() async {
        let (queue, fence) = (CallQueue(limit: 3), LeadershipFence())
        let transport = FaultyTransport(InProcessTransport(FakeAPIServer(now: { 0 })))
        let client: KubernetesClient = KubernetesClient(transport: transport).fenced(by: fence)
        fence.keepOpen(until: .now + .seconds(3600))
        await self.fill(queue, .placement, count: 2)
        async let error: KubernetesError? = queue.queueingEachRequest(as: .placement) {
            do throws(KubernetesError) { try await client.delete(.node("n1")) } catch { return error }
            return nil
        }
        await self.wait(for: 1, in: queue)
        fence.close()
        queue.leave(.placement)
        #expect(await error == .fenced)
        #expect(transport.requests.isEmpty && queue.runningCount == 1)
    }
}
