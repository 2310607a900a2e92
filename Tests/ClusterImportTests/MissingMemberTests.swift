import KubernetesAPI
import SchedulingModel
import Testing

@testable import ClusterImport

@Suite("Gangs whose members never come")
struct MissingMemberTests {
    private let importer = IncrementalImporter()

    private static let job = """
        {apiVersion: batch/v1, kind: Job, metadata: {name: j, namespace: ml, uid: j}, spec: {completionMode: Indexed,
          completions: 4, parallelism: 4, template: {spec: {restartPolicy: Never,
          containers: [{name: c, resources: {limits: {nvidia.com/gpu: 1}}}]}}}}
        """

    private static func member(_ index: Int, at time: String = "00:00:00", annotations: String = "") -> String {
        """
        {apiVersion: v1, kind: Pod, metadata: {name: j-\(index), namespace: ml, uid: u\(index),
          creationTimestamp: '1970-01-01T\(time)Z',
          annotations: {batch.kubernetes.io/job-completion-index: '\(index)', \(annotations)},
          ownerReferences: [{apiVersion: batch/v1, kind: Job, name: j, uid: j, controller: true}]},
          spec: {containers: [{name: c, resources: {limits: {nvidia.com/gpu: 1}}}]}}
        """
    }

    private static func quota(_ gpus: Int) -> String {
        """
        {apiVersion: v1, kind: ResourceQuota, metadata: {name: q, namespace: ml},
          spec: {hard: {requests.nvidia.com/gpu: \(gpus)}}, status: {used: {requests.nvidia.com/gpu: 2}}}
        """
    }

    /// The gang's minimum after an import at this time.
    private func minimum(at seconds: Int64, _ texts: String..., removed: String = "", quota: String = "") -> Int? {
        func read(_ text: String) -> [ManifestObject] { ManifestReader.read(text, file: "test").objects }
        self.importer.advance(toSeconds: seconds, quotas: read(quota), removed: [])
        _ = self.importer.take(texts.flatMap(read), removed: read(removed))
        return self.importer.cluster.snapshot.groups.first?.minMember
    }

    @Test("five minutes after the last new member, the gang consists of the pods that exist, and they are told once")
    func releases() {
        #expect(self.minimum(at: 1, Self.job, Self.member(0)) == 4)
        #expect(self.minimum(at: 60, Self.member(1, at: "00:01:00")) == 4)
        #expect(self.importer.nextReviewSeconds == 360)
        #expect(self.minimum(at: 359) == 4)
        #expect(self.minimum(at: 360) == 2)
        #expect(self.minimum(at: 400, Self.job) == 2)
        #expect(
            self.importer.takeNotices().map { "\($0.pod) \($0.reason)" }.sorted() == [
                "ml/j-0 MembersNotCreated", "ml/j-1 MembersNotCreated",
            ])
        #expect(self.importer.nextReviewSeconds == nil)
    }

    @Test("a member that comes after the others have started does not wait again")
    func lateMember() {
        #expect(self.minimum(at: 300, ManifestImport.node(), Self.job, Self.member(0)) == 1)
        _ = self.minimum(at: 301, Self.member(0).replacing("spec: {", with: "spec: {nodeName: n1, "))
        #expect(self.minimum(at: 360, Self.member(1, at: "00:06:00")) == 2)
    }

    @Test("a new process does not begin the wait again")
    func restart() { #expect(self.minimum(at: 300, Self.job, Self.member(0), Self.member(1)) == 2) }

    @Test("a stated minimum holds for ever", arguments: ["berth.dev/min-member: '4'", "berth.dev/group-size: '4'"])
    func stated(annotation: String) {
        let members = [0, 1].map { Self.member($0, annotations: annotation) }
        #expect(self.minimum(at: 9000, Self.job, members[0], members[1]) == 4)
    }

    @Test("the wait begins only when no quota refuses the others")
    func quota() {
        #expect(self.minimum(at: 9000, Self.job, Self.member(0), Self.member(1), quota: Self.quota(3)) == 4)
        #expect(self.minimum(at: 9100, quota: Self.quota(4)) == 4)
        #expect(self.minimum(at: 9400) == 2)
    }

    @Test(
        "a quota also refuses members by the defaults that their siblings have got, or by their Jobs",
        arguments: ["requests.cpu", "count/jobs.batch"])
    func otherQuotas(resource: String) {
        let member = Self.member(0).replacing("limits: {", with: "limits: {cpu: 1, ")
        let quota = Self.quota(2).replacing("requests.nvidia.com/gpu", with: resource)
        #expect(self.minimum(at: 1, Self.job, member, quota: quota) == 4)
        #expect(self.minimum(at: 9000) == 4)
    }

    /// A LeaderWorkerSet of three pods with one GPU each, and the leader that its workers wait for.
    private static func leaderFirst(_ name: String) -> String {
        let (key, spec) = (
            "leaderworkerset.sigs.k8s.io", "{containers: [{name: c, resources: {limits: {nvidia.com/gpu: 1}}}]}"
        )
        return """
            {apiVersion: leaderworkerset.x-k8s.io/v1, kind: LeaderWorkerSet, metadata: {name: \(name), namespace: ml, uid: \(name)},
              spec: {replicas: 1, startupPolicy: LeaderReady, leaderWorkerTemplate: {size: 3, workerTemplate: {spec: \(spec)}}}}
            ---
            {apiVersion: v1, kind: Pod, metadata: {name: \(name)-0, namespace: ml, uid: \(name)-0, annotations: {\(key)/size: '3'},
              labels: {\(key)/name: \(name), \(key)/worker-index: '0', \(key)/group-index: '0', \(key)/group-key: \(name)},
              ownerReferences: [{apiVersion: apps/v1, kind: StatefulSet, name: \(name), uid: s, controller: true}]}, spec: \(spec)}
            """
    }

    @Test("members that come after their leader count only while the quota allows them, beside those of other gangs")
    func lateMembersAndQuota() {
        var late: Set<String> = []
        func gangs(quota: Int, _ texts: String...) -> [String] {
            func read(_ text: String) -> [ManifestObject] { ManifestReader.read(text, file: "test").objects }
            self.importer.advance(toSeconds: 1, quotas: read(Self.quota(quota)), removed: [])
            for pod in self.importer.take(texts.flatMap(read), removed: []).pods where pod.object == nil {
                let gang: String = String(pod.state.key.name.prefix(1))
                if pod.isLateMember { late.insert(gang) } else { late.remove(gang) }
            }
            return late.sorted()
        }
        #expect(gangs(quota: 3, Self.leaderFirst("a"), Self.leaderFirst("b")) == [])
        #expect(self.importer.takeNotices().count { $0.reason == "MembersExceedQuota" } == 2)
        #expect(gangs(quota: 5) == ["a"])
        #expect(gangs(quota: 6) == ["a", "b"])
    }

    @Test("an old gang that loses a waiting member gets five minutes for its successor")
    func lostMember() {
        #expect(self.minimum(at: 1, Self.job, Self.member(0), Self.member(1), Self.member(2), Self.member(3)) == 4)
        #expect(self.minimum(at: 9000, removed: Self.member(3)) == 4)
        #expect(self.minimum(at: 9300) == 3)
    }
}
