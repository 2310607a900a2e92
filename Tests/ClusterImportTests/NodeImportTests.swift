import ClusterImport
import KubernetesAPI
import SchedulingModel
import Testing

@Suite("Nodes")
struct NodeImportTests {
    private func node(_ spec: String, conditions: String) -> NodeState? {
        ManifestImport.cluster(
            """
            apiVersion: v1
            kind: Node
            metadata: {name: n1}
            spec: {\(spec)}
            status: {allocatable: {pods: "10", cpu: 1500m, memory: 1Gi}, capacity: {cpu: "4"}, conditions: [\(conditions)]}
            """
        ).snapshot.nodes.first
    }

    @Test(
        "a node's state becomes a taint if the taint is missing",
        arguments: [
            ("", "{type: Ready, status: \"True\"}", []),
            ("", "", []),
            ("", "{type: Ready, status: Unknown}", [Taint.notReady]),
            ("unschedulable: true", "{type: Ready, status: \"True\"}", [.unschedulable]),
            (
                "unschedulable: true, taints: [{key: node.kubernetes.io/unschedulable, effect: NoSchedule}]", "",
                [.unschedulable]
            ),
            (
                "unschedulable: true, taints: [{key: a, effect: NoSchedule}]", "",
                [.unschedulable, Taint(key: "a", effect: .noSchedule)]
            ),
            (
                "taints: [{key: node.kubernetes.io/unreachable, effect: NoExecute}]", "{type: Ready, status: Unknown}",
                [Taint(key: "node.kubernetes.io/unreachable", effect: .noExecute)]
            ),
            (
                "",
                "{type: VMEventScheduled, status: \"True\", message: \"Preempt Scheduled: Mon, 02 Mar 2026 19:01:45 GMT\"}",
                [.scheduledEvent("Preempt", atSeconds: 1_772_478_105)]
            ),
            ("", "{type: TerminateScheduled, status: \"True\"}", [.scheduledEvent("Terminate", atSeconds: nil)]),
            ("", "{type: VMEventScheduled, status: \"False\", message: VM has no scheduled event}", []),
            ("", "{type: VMEventScheduled, status: \"True\", message: \"Freeze Scheduled: soon\"}", []),
            (
                "", "{type: Ready, status: \"False\", message: node is shutting down}",
                [.notReady, .scheduledEvent("Shutdown", atSeconds: nil)]
            ),
        ])
    func taints(spec: String, conditions: String, expected: [Taint]) {
        #expect(self.node(spec, conditions: conditions)?.taints == expected)
    }

    @Test(
        "the start of a notice from AKS names the event, and text may follow its date",
        arguments: [
            ("VMEventScheduled", "Redeploy Scheduled: DATE. DurationInSeconds: -1. More.", "Redeploy@1772478105"),
            ("RebootScheduled", "Reboot Scheduled: 2026-03-02T19:01:45Z. Times are GMT.", "Reboot@1772478105"),
            ("PreemptionScheduled", "Preempt Scheduled: DATE. More.", "Preempt@1772478105"),
            ("PreemptionScheduled", "Preempt Scheduled: soon.", "Preempt"),
            ("PreemptionScheduled", "Preempt Started: DATE.", "Preempt"),
            ("PreemptionScheduled", "SpotRebalanceRecommendation Advisory: DATE.", ""),
            ("PreemptScheduled", "SpotRebalanceRecommendation Advisory: DATE.", ""),
            ("PreemptionScheduled", "", ""),
        ])
    func notice(type: String, message: String, event: String) {
        let text: String = message.replacing("DATE", with: "Mon, 02 Mar 2026 19:01:45 GMT")
        let node: NodeState? = self.node("", conditions: "{type: \(type), status: 'True', message: '\(text)'}")
        #expect(node?.taints.map(\.value).joined() == event)
    }

    @Test("allocatable counts, not capacity; cpu in thousandths, the rest in base units")
    func allocatable() {
        let node = self.node("", conditions: "")
        #expect(node?.allocatable[.cpu] == 1500)
        #expect(node?.allocatable[.memory] == 1 << 30)
    }

    @Test("as in the API server, a node without allocatable gets its capacity")
    func capacityOnly() {
        let cluster = ManifestImport.cluster(
            """
            {apiVersion: v1, kind: Node, metadata: {name: n1}, status: {capacity: {cpu: 2, pods: 5, nvidia.com/gpu: 4}}}
            """)
        #expect(cluster.snapshot.nodes.first?.allocatable[.cpu] == 2000)
        #expect(cluster.snapshot.nodes.first?.pool(for: .nvidiaGPU)?.deviceCount == 4)
    }

    @Test(
        "annotations of Karpenter and cluster-autoscaler forbid the removal of a node",
        arguments: [
            ("", false), ("karpenter.sh/do-not-disrupt: \"true\"", true),
            ("cluster-autoscaler.kubernetes.io/scale-down-disabled: \"true\"", true),
            ("cluster-autoscaler.kubernetes.io/scale-down-disabled: \"false\"", false),
            ("berth.dev/owns-disruption: 'true', karpenter.sh/do-not-disrupt: 'true'", false),
            (
                "berth.dev/owns-disruption: 'true', karpenter.sh/do-not-disrupt: 'true', "
                    + "cluster-autoscaler.kubernetes.io/scale-down-disabled: 'true'", true
            ),
        ])
    func refusesDisruption(annotation: String, expected: Bool) {
        let cluster = ManifestImport.cluster(
            "{apiVersion: v1, kind: Node, metadata: {name: n1, annotations: {\(annotation)}}, status: {allocatable: {pods: 1}}}"
        )
        #expect(cluster.snapshot.nodes.first?.refusesDisruption == expected)
    }

    @Test("a node that is being deleted takes no new pods")
    func beingDeleted() {
        let node = ManifestImport.node().replacing(
            "{name: n1,", with: "{name: n1, deletionTimestamp: \"2026-11-23T10:00:00Z\",")
        let taints = ManifestImport.cluster(node).snapshot.nodes.first?.taints
        #expect(taints?.map(\.isHard) == [true])
        #expect(taints?.map(\.isCondition) == [true])
    }

    @Test("negative amounts count as zero and are reported")
    func negative() {
        let cluster = ManifestImport.cluster(
            "{apiVersion: v1, kind: Node, metadata: {name: n1}, status: {allocatable: {pods: 1, nvidia.com/gpu: -8}}}")
        #expect(cluster.snapshot.nodes.first?.allocatable[.nvidiaGPU] == 0)
        #expect(cluster.findings.map(\.field) == ["status.allocatable[nvidia.com/gpu]"])
    }

    @Test("topology path and NVLink domain come from labels")
    func topology() {
        let cluster = ManifestImport.cluster(
            ManifestImport.node(
                "a", labels: "topology.kubernetes.io/zone: z, rack: r1, nvidia.com/gpu.clique: u.1"),
            ManifestImport.node("b", labels: "topology.kubernetes.io/zone: z"))
        #expect(cluster.snapshot.topology.levels.map(\.name) == ["zone", "rack"])
        #expect(cluster.snapshot.nodes.map(\.topologyPath) == [["z", "r1"], ["z", nil]])
        #expect(cluster.snapshot.nodes.map(\.nvlinkDomain) == ["u.1", nil])
    }
}
