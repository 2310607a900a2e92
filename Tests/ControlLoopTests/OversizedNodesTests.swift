import SchedulingModel
import Testing

@testable import ControlLoop

@Suite("Pods that wait for a smaller machine")
struct OversizedNodesTests {
    @Test("the others in the queue still name the right workloads ahead of them")
    func queue() {
        var plan = Plan()
        for (index, name) in ["web", "notebook", "first", "second"].enumerated() {
            var entry = QueueEntry(
                group: nil, pods: [PodKey(namespace: "ml", name: name)], owner: "ml", priority: 0, deviceCount: 1,
                waitingSinceSeconds: nil, start: .unknown(.noRunTimes))
            (entry.position, entry.ahead) = (index + 1, Array(0..<index))
            plan.queue.append(entry)
        }
        let avoided = Dictionary(uniqueKeysWithValues: plan.queue.prefix(2).map { ($0.pods[0], [NodeName("large")]) })
        let queue = OversizedNodes.explaining(plan, avoided).queue
        #expect(queue.map(\.name) == ["ml/first", "ml/second"])
        #expect(queue.map(\.ahead) == [[], [0]])
    }
}
