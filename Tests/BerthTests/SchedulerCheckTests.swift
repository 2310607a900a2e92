import BerthSettings
import KubernetesAPI
import KubernetesClient
import Testing

@testable import FakeKubernetesAPI
@testable import Inspection

@Suite("berth check and a second scheduler")
struct SchedulerCheckTests {
    @Test(
        "two schedulers are a problem if their pods may use the same GPUs",
        arguments: [
            ("", ["TwoSchedulers"]), ("nodeSelector: {kubernetes.io/hostname: b}", []),
            ("schedulerName: berth-extended", []),
        ])
    func sharedNodes(spec: String, codes: [String]) async throws {
        let client = KubernetesClient(transport: InProcessTransport(FakeAPIServer(now: { 0 })))
        let specs = [
            "first": "schedulerName: berth-extended, nodeSelector: {kubernetes.io/hostname: a}", "second": spec,
        ]
        let objects =
            ["a", "b"].map { ("nodes", SmallPlan.node($0)) }
            + specs.map {
                (
                    "namespaces/default/pods",
                    SmallPlan.consumer($0, "nvidia.com/gpu: 1", spec: "tolerations: [{operator: Exists}], \($1)")
                )
            }
        for (path, yaml) in objects {
            _ = try await client.send("POST", "/api/v1/\(path)", body: JSONTree(yaml: Array(yaml.utf8)))
        }
        let outcome = try await SchedulerCheck(configuration: BerthConfiguration(), servesExtender: true).outcome(
            client)
        #expect(CheckResult(name: "", outcome: outcome).problems.map(\.code) == codes)
    }
}
