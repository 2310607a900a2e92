import ClusterImport
import ControlLoop
import LoopImport
import Testing

@Suite("The loop's settings from berth.yaml")
struct LoopConfigurationTests {
    @Test(
        "machines get longer than 15 minutes to join if a pool boots slowly",
        arguments: [(300, 900), (1800, 2100)] as [(Int, Int64)])
    func slowBoot(bootSeconds: Int, joinSeconds: Int64) {
        let settings = BerthConfiguration.read(
            "pools: [{name: p, instanceTypes: [g5.xlarge], zones: [a], bootSeconds: \(bootSeconds)}]",
            file: "berth.yaml")
        #expect(ControlLoopConfiguration(settings.configuration).joinMillis == joinSeconds * 1000)
    }
}
