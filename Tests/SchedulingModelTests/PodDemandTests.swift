import SchedulingModel
import TestSupport
import Testing

@Suite("What makes pods equal")
struct PodDemandTests {
    @Test("names, ages, priorities, gangs and labels do not count, and requests do")
    func plain() {
        var other = PodState.gpu("b", count: 1, on: "n", priority: 3, created: 9, group: "g", rank: 2)
        other.labels = ["app": "x"]
        #expect(Set([PodDemand(.gpu("a", count: 1)), PodDemand(other)]).count == 1)
        #expect(PodDemand(other).podAlone == PodDemand(.gpu("a", count: 1)).podAlone)
        #expect(PodDemand(other) != PodDemand(.gpu("a", count: 2)))
    }

    @Test("a pod with rules about other pods differs by its namespace, and by the labels that the rules select by")
    func rules() {
        func demand(_ namespace: String, _ labels: [String: String]) -> PodDemand {
            var pod = PodState(key: PodKey(namespace: namespace, name: "p"), labels: labels)
            let selector = LabelSelector([LabelRequirement(key: "app", .isIn(["x"]))])
            pod.constraints.topologySpread = [.init(maxSkew: 1, topologyKey: "zone", selector: selector)]
            return PodDemand(pod)
        }
        #expect(demand("ml", ["app": "x"]) == demand("ml", ["app": "x", "ordinal": "1"]))
        #expect(demand("ml", ["app": "x"]) != demand("ml", ["app": "y"]))
        #expect(demand("ml", ["app": "x"]) != demand("web", ["app": "x"]))
        #expect(!demand("ml", ["app": "x"]).podAlone.looksAtOtherPods)
    }
}
