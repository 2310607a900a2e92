import Testing

@testable import CommandIO
@testable import Inspection

/// A cluster whose GPUs are all in use, with a Karpenter NodePool that could add more.
@Suite("why a pool of the cluster does not help")
struct PoolObstacleTests {
    private static func nodePool(spec: String = "", template: String = "", status: String = "") -> String {
        """
        {"apiVersion":"karpenter.sh/v1","kind":"NodePool","metadata":{"name":"gpu"},"spec":{\(spec)"template":{"spec":{\(template)\
        "nodeClassRef":{"group":"karpenter.k8s.aws","kind":"EC2NodeClass","name":"default"},"requirements":[\
        {"key":"node.kubernetes.io/instance-type","operator":"In","values":["p4d.24xlarge"]},\
        {"key":"topology.kubernetes.io/zone","operator":"In","values":["us-east-1a"]}]}}},"status":{\(status)}}
        """
    }

    private func table(_ pool: String, pod: String = "") -> CommandResponse {
        let objects = [Manifest.node("gpu-1", gpus: 4), pool, Manifest.pod("a", gpus: "\"8\"", more: pod)]
        return Manifest.plan(Manifest.list(objects), Manifest.table)
    }

    @Test("a pod that selects the NodePool, or a label that Karpenter writes, gets a node from it")
    func selected() {
        for label in ["\"karpenter.sh/nodepool\":\"gpu\"", "\"karpenter.k8s.aws/instance-gpu-name\":\"a100\""] {
            let output = self.table(Self.nodePool(), pod: "\"nodeSelector\":{\(label)},").standardOutput
            #expect(output.contains("p4d.24xlarge"))
        }
    }

    @Test(
        "the taint, the zone or the limit is named",
        arguments: [
            (
                nodePool(template: #""taints":[{"key":"dedicated","value":"ml","effect":"NoSchedule"}],"#), "",
                "taint dedicated=ml:NoSchedule"
            ),
            (nodePool(), #""nodeSelector":{"topology.kubernetes.io/zone":"us-east-1b"},"#, "us-east-1b"),
            (
                nodePool(spec: #""limits":{"nvidia.com/gpu":"8"},"#, status: #""resources":{"nvidia.com/gpu":"8"}"#),
                "",
                "NodePool gpu adds no nodes: its limits are reached"
            ),
            (nodePool(spec: #""replicas":2,"#), "", "NodePool gpu adds no nodes: it has a fixed number of nodes"),
        ])
    func named(pool: String, pod: String, words: String) {
        let output = self.table(pool, pod: pod).standardOutput
        #expect(output.contains(words))
        #expect(!output.contains("USD/HOUR"))
    }
}
