import ClusterImport
import KubernetesAPI
import SchedulingModel
import Testing

@Suite("Workloads whose pods the API server refuses")
struct RefusedWorkloadTests {
    private static func deployment(
        labels: String = "{a: b}", pod: String = "", metadata: String = "", status: String = ""
    ) -> String {
        """
        {apiVersion: apps/v1, kind: Deployment, metadata: {name: d, namespace: ml\(metadata)}, spec: {selector: {matchLabels: {a: b}},
          template: {metadata: {labels: \(labels)}, spec: {containers: [{name: c, image: i}]\(pod)}}}, status: {\(status)}}
        """
    }

    /// Why the only pod cannot be planned; nil if it can.
    private func refusal(_ manifests: String...) -> String? {
        let cluster = ManifestImport.cluster(ManifestImport.node(), manifests.joined(separator: "\n---\n"))
        guard cluster.snapshot.pods.count == 1, case .invalid(let why) = cluster.snapshot.pods[0].schedulingPhase else {
            return nil
        }
        return why
    }

    @Test("a selector that does not match the template, and a priority without a class")
    func manifest() {
        #expect(self.refusal(Self.deployment()) == nil)
        #expect(self.refusal(Self.deployment(labels: "{a: c}"))?.contains("spec.selector: found a=b") == true)
        #expect(self.refusal(Self.deployment(pod: ", priority: 1000"))?.contains("priorityClassName") == true)
    }

    @Test(
        "parts of a pod's spec that contradict each other",
        arguments: [
            (
                "containers: [{name: c, image: i, volumeMounts: [{name: model}]}], volumes: [{name: models}]",
                "one of models"
            ),
            ("containers: [{name: c, image: i}, {name: c, image: j}]", "two containers named c"),
            (
                "containers: [{name: c, image: i}], tolerations: [{key: a, operator: Exists, value: b}]",
                "operator Exists"
            ),
            (
                "containers: [{name: c, image: i}], volumes: [{name: v, emptyDir: {}, hostPath: {path: /a}}]",
                "one source"
            ),
            ("containers: [{name: c, image: i}], overhead: {cpu: 1}", "RuntimeClass"),
            (
                "hostNetwork: true, containers: [{name: c, image: i, ports: [{containerPort: 1, hostPort: 2}]}]",
                "same port"
            ),
            (
                "containers: [{name: c, image: i}], topologySpreadConstraints: [{topologyKey: a, maxSkew: 1, minDomains: 2, "
                    + "whenUnsatisfiable: ScheduleAnyway, labelSelector: {}}]", "minDomains"
            ),
        ])
    func contradiction(spec: String, words: String) {
        let pod = "{apiVersion: v1, kind: Pod, metadata: {name: p}, spec: {\(spec)}}"
        #expect(self.refusal(pod)?.contains(words) == true)
    }

    @Test(
        "the Pod Security Standard of the namespace",
        arguments: [
            ("baseline", ", hostNetwork: true", "spec.hostNetwork"),
            ("baseline", ", volumes: [{name: v, hostPath: {path: /dev/shm}}]", "spec.volumes.hostPath"),
            ("baseline", "", nil), ("privileged", ", hostNetwork: true", nil),
            ("restricted", "", "allowPrivilegeEscalation"),
        ] as [(String, String, String?)])
    func podSecurity(level: String, pod: String, field: String?) {
        let namespace =
            "{apiVersion: v1, kind: Namespace, metadata: {name: ml, labels: {pod-security.kubernetes.io/enforce: \(level)}}}"
        let why = self.refusal(namespace, Self.deployment(pod: pod))
        #expect(why == nil ? field == nil : field.map { why?.contains($0) ?? false } ?? false)
    }

    @Test(
        "the restricted standard lets a container add only NET_BIND_SERVICE", arguments: ["NET_BIND_SERVICE", "CHOWN"])
    func addedCapability(name: String) {
        let namespace = """
            {apiVersion: v1, kind: Namespace, metadata: {name: ml, labels: {pod-security.kubernetes.io/enforce: restricted}}}
            """
        let containers = """
            , containers: [{name: c, image: i, securityContext: {allowPrivilegeEscalation: false, runAsNonRoot: true,
              seccompProfile: {type: RuntimeDefault}, capabilities: {drop: [ALL], add: [\(name)]}}}]
            """
        #expect((self.refusal(namespace, Self.deployment(pod: containers)) == nil) == (name == "NET_BIND_SERVICE"))
    }

    @Test("quotas that count objects and storage")
    func quotas() {
        func quota(_ name: String) -> String {
            "{apiVersion: v1, kind: ResourceQuota, metadata: {name: q, namespace: ml}, spec: {hard: {\(name): 2}}, status: {used: {\(name): 2}}}"
        }
        let set = """
            {apiVersion: apps/v1, kind: StatefulSet, metadata: {name: s, namespace: ml}, spec: {template: {spec: {containers: [{name: c}]}},
              volumeClaimTemplates: [{metadata: {name: v}, spec: {resources: {requests: {storage: 1Gi}}}}]}}
            """
        #expect(
            self.refusal(quota("count/deployments.apps"), Self.deployment())?.contains("ResourceQuota ml/q") == true)
        #expect(self.refusal(quota("count/jobs.batch"), Self.deployment()) == nil)
        // Kept and never enforced.
        let gpus = ", containers: [{name: c, image: i, resources: {limits: {nvidia.com/gpu: 3}}}]"
        #expect(self.refusal(quota("limits.nvidia.com/gpu"), Self.deployment(pod: gpus)) == nil)
        #expect(
            self.refusal(quota("requests.storage"), set)?.contains("requests.storage: 1Gi in addition to 2") == true)
    }

    @Test("errors that a controller reports about refused pods")
    func replicaFailure() {
        let live = Self.deployment(
            metadata: ", uid: u",
            status: "conditions: [{type: ReplicaFailure, status: 'True', message: 'exceeded quota: gpus'}]")
        #expect(self.refusal(live)?.contains("exceeded quota: gpus") == true)
    }
}
