import SchedulingCycle
import SchedulingModel
import TestSupport
import Testing

/// Compares the planner with an exhaustive search on thousands of small clusters.
///
/// For a failing seed, the output has the command to run it alone and the smallest cluster that still fails.
@Suite("Planner against brute force")
struct OracleTests {
    @Test("a single pod is placed exactly if it fits somewhere", .longCalculation)
    func singlePods() {
        OracleRun(demand: .singlePod, count: 3000).expect(OracleProperty.singlePodIsPlacedIffItFits)
    }

    @Test("a gang is placed exactly if it fits", .longCalculation)
    func gangs() {
        OracleRun(demand: .gang, count: 1200).expect(
            OracleProperty.gangIsPlacedIffItFits,
            known: [
                867: "a subgroup that is exclusive on the axis of its own parent keeps its siblings out"
            ])
    }

    @Test(
        "no gang of that size fits within a narrower level, and no larger one within the same", .longCalculation
    )
    func gangAxes() {
        OracleRun(demand: .gang, count: 1200).expect(OracleProperty.gangIsAsNarrowAsItGets)
    }

    @Test("a plan for mixed pods is valid, and nothing that it leaves pending would still fit", .longCalculation)
    func mixedDemand() {
        OracleRun(demand: .mixed, count: 1500).expect(OracleProperty.planIsValidAndMaximal)
    }

    @Test("the verifier accepts the first plan for a crowded cluster, with preemption", .longCalculation)
    func crowdedClusters() {
        OracleRun(count: Sample.isEverything ? 3000 : 1000, cluster: CrowdedCluster.snapshot(seed:)).expect(
            OracleProperty.firstPlanIsAccepted)
    }

    @Test("the order of the objects in the input changes nothing", .longCalculation)
    func order() {
        for seed in OracleRun(demand: .mixed, count: 400).seeds {
            let world = SmallWorld(seed: seed, demand: .mixed)
            let planner = Planner()
            let same = planner.unverifiedPlan(world.snapshot) == planner.unverifiedPlan(world.shuffledSnapshot())
            #expect(same, "seed \(seed)")
        }
    }
}
