import ClusterImport
import KubernetesAPI
import SchedulingModel
import Testing

@Suite("The retries of a Job")
struct JobFailureTests {
    private let importer = IncrementalImporter(configuration: BerthConfiguration())
    private static let tracked = "finalizers: [batch.kubernetes.io/job-tracking]"
    private static let ignore = "{action: Ignore, onPodConditions: [{type: DisruptionTarget, status: 'True'}]}"

    private static func job(_ version: Int, spec: String = "backoffLimit: 2", status: String = "") -> String {
        """
        {apiVersion: batch/v1, kind: Job, metadata: {namespace: ml, name: w, uid: w, resourceVersion: '\(version)'},
          spec: {parallelism: 2, template: {spec: {containers: [{name: c}]}}, \(spec)}, status: {\(status)}}
        """
    }

    private static func pod(_ name: String, _ version: Int, _ metadata: String = tracked, exit: Int? = nil) -> String {
        let status = exit.map {
            "phase: Failed, containerStatuses: [{name: c, state: {terminated: {exitCode: \($0)}}}]"
        }
        return """
            {apiVersion: v1, kind: Pod, metadata: {namespace: ml, name: \(name), uid: \(name), resourceVersion: '\(version)',
              ownerReferences: [{apiVersion: batch/v1, kind: Job, name: w, uid: w, controller: true}], \(metadata)},
              spec: {restartPolicy: Never, containers: [{name: c}]}, status: {\(status ?? "")}}
            """
    }

    @discardableResult
    private func take(_ changed: String..., removing removed: String = "") -> [PodState] {
        func read(_ text: String) -> [ManifestObject] {
            ManifestReader.read(text, file: "test.yaml").objects.map { $0.trimmed() }
        }
        return self.importer.take(changed.flatMap(read), removed: read(removed)).pods.map(\.state)
    }

    private var left: Int? {
        self.importer.cluster.snapshot.pods.first { $0.key.name == "a" }?.jobRetries?.evictionsLeft
    }

    @Test("a failed pod counts once at each step, whichever watch is late", arguments: [false, true])
    func lateStatus(isJobLate: Bool) {
        self.take(Self.job(1), Self.pod("a", 2), Self.pod("b", 3))
        #expect(self.left == 2)
        let (listed, released) = (
            Self.job(5, status: "uncountedTerminatedPods: {failed: [b]}"), Self.pod("b", 6, "", exit: 1)
        )
        for step in [Self.pod("b", 4, exit: 1)] + (isJobLate ? [released, listed] : [listed, released]) {
            self.take(step)
            #expect(self.left == 1)
        }
        self.take(Self.job(7, status: "failed: 1"))
        self.take(Self.pod("b", 8, "labels: {a: b}", exit: 1))
        #expect(self.left == 1)
    }

    @Test("a deleted pod counts until a later version of its Job has come")
    func deletion() {
        self.take(Self.job(1), Self.pod("a", 2), Self.pod("b", 3))
        self.take(removing: Self.pod("b", 6, ""))
        #expect(self.left == 1)
        self.take(Self.job(7, status: "failed: 1"))
        #expect(self.left == 1)
    }

    @Test("a new process counts the same, but no failure that a rule ignores", arguments: [(1, 1), (42, 2)])
    func firstImport(exit: Int, left: Int) {
        let rule =
            "backoffLimit: 2, podFailurePolicy: {rules: [{action: Ignore, onExitCodes: {operator: In, values: [42]}}]}"
        self.take(Self.pod("b", 4, exit: exit), Self.pod("a", 2), Self.job(1, spec: rule))
        #expect(self.left == left)
    }

    @Test(
        "a gang is evicted whole if the exit of a peer would use its last retries",
        arguments: [
            ("backoffLimit: 99", "{action: FailJob, onExitCodes: {operator: In, values: [1]}}", true),
            ("backoffLimitPerIndex: 1", "", true), ("backoffLimitPerIndex: 2", "", false),
            ("backoffLimit: 99", "{action: FailJob, onExitCodes: {operator: In, values: [42]}}", false),
        ])
    func peers(limit: String, rule: String, isEvictedWhole: Bool) {
        let spec =
            "completionMode: Indexed, completions: 2, \(limit), podFailurePolicy: {rules: [\(Self.ignore), \(rule)]}"
        let members = (0...1).map {
            Self.pod(
                "p\($0)", 2,
                "annotations: {batch.kubernetes.io/job-completion-index: '\($0)', berth.dev/checkpoint-every: 5m}"
            )
            .replacing("{name: c}", with: "{name: c, resources: {limits: {nvidia.com/gpu: 8}}}")
        }
        let losses = self.take(Self.job(1, spec: spec), members[0], members[1]).map(\.stopCost.peerLoss)
        #expect(losses == Array(repeating: isEvictedWhole ? .spendsLastRestarts : .restarts, count: 2))
    }

    @Test(
        "a Job without retries may use spot if it has both annotations, unless it has used them up",
        arguments: [(0, "true", false), (0, "false", true), (2, "true", true)])
    func launchers(limit: Int, consent: String, endsWithNode: Bool) throws {
        let notes = "annotations: {berth.dev/checkpoint-every: 5m, berth.dev/may-be-stopped: '\(consent)'}"
        let job = Self.job(1, spec: "completions: 9, backoffLimit: \(limit)", status: "failed: \(limit), succeeded: 1")
        let cost = try #require(self.take(job, Self.pod("a", 2, notes)).first).stopCost
        #expect(cost.endsWithNode == endsWithNode && cost.cause.hasNoSuccessor)
    }

    @Test("a work queue replaces no pod after its first success", arguments: ["", "completions: 9"])
    func workQueue(completions: String) throws {
        let notes = "annotations: {berth.dev/checkpoint-every: 5m, berth.dev/may-be-stopped: 'true'}"
        let before = try #require(self.take(Self.job(1, spec: completions), Self.pod("a", 2, notes)).first).stopCost
        let after = self.take(Self.job(3, spec: completions, status: "succeeded: 1")).first?.stopCost ?? before
        #expect(before.kind == .resumes)
        #expect(after.cause.hasNoSuccessor == completions.isEmpty && after.endsWithNode == completions.isEmpty)
    }

    @Test("the last try of a Volcano Job stays off spot, although it has both annotations")
    func lastTry() throws {
        let job = """
            {apiVersion: batch.volcano.sh/v1alpha1, kind: Job, metadata: {namespace: ml, name: w, uid: w},
              spec: {maxRetry: 3, policies: [{event: PodEvicted, action: RestartJob}], tasks: []}, status: {retryCount: 2}}
            """
        let pod = Self.pod("a", 2, "annotations: {berth.dev/checkpoint-every: 5m, berth.dev/may-be-stopped: 'true'}")
            .replacing("batch/v1", with: "batch.volcano.sh/v1alpha1")
        let cost = try #require(self.take(job, pod).first).stopCost
        #expect(cost.cause.hasNoSuccessor && cost.endsWithNode)
    }
}
