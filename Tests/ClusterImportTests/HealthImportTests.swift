import ClusterImport
import KubernetesAPI
import SchedulingModel
import Testing

@Suite("Health signals of nodes")
struct HealthImportTests {
    private static func settings(_ health: String) -> (configuration: BerthConfiguration, findings: [Finding]) {
        BerthConfiguration.read(
            "{apiVersion: berth.dev/v1alpha1, kind: BerthConfiguration, health: {\(health)}}", file: "c")
    }

    private static func health(
        condition: String = "", label: String = "", gpus: Int = 8, settings: String = ""
    ) throws -> NodeHealth {
        let text = """
            apiVersion: v1
            kind: Node
            metadata: {name: a, labels: {\(label)}}
            status:
              capacity: {pods: 110, nvidia.com/gpu: 8}
              allocatable: {pods: 110, nvidia.com/gpu: \(gpus)}
              conditions: [\(condition)]
            """
        let (configuration, findings) = self.settings(settings)
        #expect(findings.isEmpty)
        let objects = ManifestReader.read(Array(text.utf8), file: "n").objects
        return try #require(ClusterImporter(configuration: configuration).importCluster(objects).snapshot.nodes.first)
            .health
    }

    @Test(
        "conditions",
        arguments: [
            ("AcceleratedHardwareReady", "False", NodeHealth.State.faulty),
            ("AcceleratedHardwareReady", "True", .healthy),
            ("AcceleratedHardwareReady", "Unknown", .healthy), ("GPUMissing", "True", .faulty),
            ("GpuNvlinkWatch", "True", .faulty), ("GpuNvlinkWatch", "False", .healthy), ("GpuIdle", "True", .healthy),
            ("MaintenancePlanned", "True", .degraded), ("Drained", "True", .maintenance), ("Ready", "False", .notReady),
        ])
    func conditions(type: String, status: String, state: NodeHealth.State) throws {
        #expect(try Self.health(condition: "{type: \(type), status: '\(status)'}").state == state)
    }

    @Test(
        "labels",
        arguments: [
            ("nvidia.com/gpu-driver-upgrade-state: upgrade-required", NodeHealth.State.degraded),
            ("nvidia.com/gpu-driver-upgrade-state: upgrade-done", .healthy),
            ("sagemaker.amazonaws.com/node-health-status: Schedulable", .healthy),
            ("dgxc.nvidia.com/nvsentinel-state: draining", .faulty),
            ("autopilot.ibm.com/gpuhealth: TESTING", .maintenance),
        ])
    func labels(label: String, state: NodeHealth.State) throws { #expect(try Self.health(label: label).state == state) }

    @Test("a node that lost a GPU is degraded")
    func lostDevice() throws {
        let health = try Self.health(gpus: 7)
        #expect(health.state == .degraded)
        #expect(health.report?.text == "1 unhealthy device of 8 (nvidia.com/gpu)")
    }

    @Test("an agent's reason is kept, without control characters")
    func reason() throws {
        let health = try Self.health(condition: #"{type: KernelReady, status: 'False', reason: "Soft\e[2JLockup\n"}"#)
        #expect(health.report?.text == "KernelReady=False (Soft?[2JLockup?)")
    }

    @Test(
        "users add, change and turn off signals",
        arguments: [
            ("signals: [{condition: Mine}]", "Mine", NodeHealth.State.faulty),
            ("signals: [{condition: Mine, status: False}]", "Mine", .healthy),
            ("signals: [{condition: GPUMissing, effect: avoid}]", "GPUMissing", .degraded),
            ("signals: [{condition: 'GPU*', effect: ignore}]", "GPUMissing", .healthy),
            ("builtInSignals: false", "GPUMissing", .healthy),
        ])
    func configured(settings: String, type: String, state: NodeHealth.State) throws {
        #expect(try Self.health(condition: "{type: \(type), status: 'True'}", settings: settings).state == state)
    }

    @Test(
        "a mistaken setting is reported and not used",
        arguments: [
            "signals: [{condition: A, effect: evict}]", "signals: [{condition: A, status: maybe}]", "signals: [{}]",
            "signals: [{label: a, values: []}]", "faultLimitPercent: 101", "repairs: true",
        ])
    func mistakes(text: String) {
        let (configuration, findings) = Self.settings(text)
        #expect(!findings.isEmpty)
        #expect(configuration == BerthConfiguration())
    }

    @Test("a gang asks for spare nodes with a number", arguments: [("2", 2, false), ("two", 0, true), ("-1", 0, true)])
    func spares(text: String, count: Int, hasProblem: Bool) {
        let pod = """
            apiVersion: v1
            kind: Pod
            metadata: {name: p, annotations: {berth.dev/pod-group: g, berth.dev/spare-nodes: '\(text)'}}
            spec: {containers: [{name: c, image: i}]}
            """
        let objects = ManifestReader.read(Array(pod.utf8), file: "p").objects
        let gang = ClusterImporter(configuration: BerthConfiguration()).importCluster(objects).snapshot.groups.first
        #expect(gang?.spareNodes == count && (gang?.problem != nil) == hasProblem)
    }

    @Test("a running gang is warned of a number of spares that is none")
    func sparesOfRunningGang() {
        let pod = """
            apiVersion: v1
            kind: Pod
            metadata: {name: p, annotations: {berth.dev/pod-group: g, berth.dev/spare-nodes: two}}
            spec: {nodeName: n1, containers: [{name: c, image: i}]}
            """
        let findings = ManifestImport.cluster(ManifestImport.node(), pod).findings
        #expect(findings.contains { $0.field == "metadata.annotations[berth.dev/spare-nodes]" })
    }
}
