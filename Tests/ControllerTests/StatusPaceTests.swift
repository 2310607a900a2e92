import SchedulingModel
import Testing

@testable import Controller

@Suite("How often status updates are written")
struct StatusPaceTests {
    /// The times of those plans for which an event about the gang's first pod is written.
    private func told(_ pace: inout StatusPace, _ plans: [(members: Int, atMillis: Int64)]) -> [Int64] {
        plans.filter { plan in
            pace.begin()
            defer { pace.end() }
            let pending = PendingPod(
                pod: PodKey(namespace: "ml", name: "g-0"), reason: .tooFewMembers,
                fix: .lowerMinMember(to: plan.members))
            return pace.isDue("uid", pending, at: plan.atMillis)
        }.map(\.atMillis)
    }

    @Test("a gang that grows pod by pod is updated after two seconds, and then after twice that time")
    func growingGang() {
        var pace = StatusPace()
        let plans = stride(from: Int64(0), through: 100_000, by: 500).map { (members: Int($0), atMillis: $0) }
        #expect(self.told(&pace, plans) == [2000, 4000, 8000, 16_000, 32_000, 64_000])
    }

    @Test("a pod that has waited for hours gets news within a minute, and a broken promise is withdrawn at once")
    func longWait() {
        var pace = StatusPace()
        let hour: Int64 = 3_600_000
        #expect(
            self.told(&pace, [(1, 0), (2, hour), (3, hour + 59_000), (3, hour + 60_000)]) == [hour, hour + 60_000])
        var pending = PendingPod(pod: PodKey(namespace: "ml", name: "g-0"), reason: .insufficientGPUs)
        let steps: [(fix: Fix?, at: Int64)] = [(.waitForTermination(pods: [], nodes: []), 0), (nil, 1000), (nil, 3000)]
        let told = steps.map { step in
            pending.fix = step.fix
            return pace.isDue("uid", pending, at: 2 * hour + step.at)
        }
        #expect(told == [true, false, true])
    }

    @Test("objects beyond the limit of a pass stay due for the next")
    func limit() {
        var pace = StatusPace()
        let pending = PendingPod(pod: PodKey(namespace: "ml", name: "p"), reason: .tooFewMembers)
        let reported = [0, 2000, 2001, 2002].map { (now: Int64) in
            pace.begin()
            defer { pace.end() }
            pace.reportsLeft = 2
            let due = ["a", "b", "c"].filter { pace.isDue($0, pending, at: now) }
            #expect((pace.nextMillis == nil) == (now > 2000))
            return due
        }
        #expect(reported == [[], ["a", "b"], ["c"], []])
    }

    @Test("an unchanged message is not written again")
    func sameNews() {
        var pace = StatusPace()
        #expect(self.told(&pace, [(1, 0)]).isEmpty)
        #expect(pace.nextMillis == 2000)
        #expect(self.told(&pace, [(1, 2000), (1, 1_000_000)]) == [2000])
        #expect(pace.nextMillis == nil)
    }

    @Test("a node that is bought for the pods is written at once")
    func newNode() {
        var pace = StatusPace()
        let pending = PendingPod(pod: PodKey(namespace: "ml", name: "a"), reason: .insufficientGPUs)
        let node = OfferingKey(instanceType: "box", zone: "z", capacityType: .spot)
        let plans: [(newNode: OfferingKey?, atMillis: Int64)] = [
            (nil, 0), (nil, 2000), (nil, 4000), (node, 4000), (node, 9000),
        ]
        let told = plans.map { pace.isDue("uid", pending, newNode: $0.newNode, at: $0.atMillis) }
        #expect(told == [false, true, false, true, false])
    }

    @Test("a position is written again when it has moved by more than a fifth")
    func movingQueue() {
        var pace = StatusPace()
        let pending = PendingPod(pod: PodKey(namespace: "ml", name: "a"), reason: .insufficientGPUs)
        _ = pace.isDue("uid", pending, position: 20, at: 0)
        let told = (1...20).reversed().filter { pace.isDue("uid", pending, position: $0, at: Int64(21 - $0) * 60_000) }
        #expect(told == [20, 15, 11, 8, 6, 4, 3, 2, 1])
    }

    @Test("a position is compared with the one that was written last, for whatever reason")
    func positionOfOtherNews() {
        var pace = StatusPace()
        let plans: [(reason: ReasonCode, position: Int)] = [
            (.insufficientGPUs, 100), (.insufficientGPUs, 100), (.insufficientCPU, 120), (.insufficientCPU, 80),
        ]
        let told = plans.enumerated().map { minute, plan in
            let pending = PendingPod(pod: PodKey(namespace: "ml", name: "a"), reason: plan.reason)
            return pace.isDue("uid", pending, position: plan.position, at: Int64(minute) * 60_000)
        }
        #expect(told == [false, true, true, true])
    }

    @Test("pods that were placed and are pending again start with a short wait")
    func waitsAgain() {
        var pace = StatusPace()
        #expect(self.told(&pace, [(1, 0), (1, 2000)]) == [2000])
        pace.begin()
        pace.end()
        #expect(self.told(&pace, [(1, 3000), (1, 5000)]) == [5000])
    }
}
