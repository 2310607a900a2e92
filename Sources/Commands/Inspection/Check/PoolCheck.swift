import ClusterImport
import ClusterReading
import KubernetesAPI
import KubernetesClient
import PlanReport
import SchedulingModel

/// Tests whether the pools offer machines. Like `berth plan`, it asks no cloud, because that needs credentials.
struct PoolCheck {
    /// The configured or found pools.
    let settings: [PoolSettings]
    let outcome: CheckResult.Outcome
    let notes: [String]

    init(_ written: BerthConfiguration, _ nodes: NodeChecks, _ client: KubernetesClient) async {
        var (configuration, problems) = (written, [CheckResult.Problem]())
        if written.findsPools {
            let objects = nodes.objects + (await PoolSources(client).objects())
            configuration.pools = FoundPool.all(in: objects, written).map(\.settings)
            problems += FoundPool.omittedNodePools(in: objects, written).map {
                .init(
                    "UnusablePool", "left out \($0)", remedy: "correct that NodePool, or list the pools in berth.yaml")
            }
            if problems.isEmpty, configuration.pools.isEmpty {
                problems.append(
                    .init(
                        "NoPools", "pools is auto, but no pool was found",
                        remedy: "list the pools in berth.yaml, or remove pools"))
            }
        }
        let (completed, failures) = await LivePlan.completing(configuration, from: client)
        let findings = NodePoolBuilder(configuration: completed, topology: nodes.snapshot.topology).pools().findings
        problems += (failures + findings.map(\.description)).map {
            .init("UnusablePool", $0, remedy: "correct the pool in berth.yaml; see docs/reference/pools.md")
        }
        let names = completed.pools.map { $0.name + ($0.provider == nil ? " (no provider)" : "") }
        let found = AmountText.list(names) + (written.aws == nil ? "" : "; AWS was not asked")
        self.settings = completed.pools
        self.notes = written.findsPools ? FoundPool.omittedNodeGroups(in: nodes.objects).map { "left out \($0)" } : []
        self.outcome = .init(problems, otherwise: names.isEmpty ? "none, so Berth buys no nodes" : found)
    }
}
