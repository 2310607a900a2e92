import CEL
import Foundation
import KubernetesAPI
import Testing

@testable import FakeKubernetesAPI

/// Evaluates the CEL expressions that select the pods which get the scheduling gate.
@Suite("The conditions of hold-gangs and pack-gpus")
struct HoldGangsTests {
    private static let root = URL(fileURLWithPath: #filePath).deletingLastPathComponent()
        .appendingPathComponent("../..").standardizedFileURL

    private static let policy = "hold-gangs/admission-policy.yaml"

    /// - Parameter file: A file in `manifests/components` that begins with a policy or a webhook.
    private static func conditions(in file: String) throws -> [(name: String, expression: String)] {
        let text = try String(
            contentsOf: Self.root.appendingPathComponent("manifests/components/\(file)"), encoding: .utf8)
        let object = JSONTree(try #require(ManifestReader.read(text, file: file).objects.first).value)
        let rule = try #require(object["spec"] ?? object["webhooks"]?.elements.first)
        return try #require(rule["matchConditions"]).elements.map {
            ($0["name"]?.string ?? "", $0["expression"]?.string ?? "")
        }
    }

    /// Whether the pod gets the gate, which requires that all conditions of the policy are true.
    private static func isHeld(_ pod: String, by file: String = Self.policy) throws -> Bool {
        let object = try #require(ManifestReader.read(pod, file: "pod").objects.first)
        return try Self.conditions(in: file).allSatisfy { condition in
            let names = ["object": CELValue(JSONTree(object.value))]
            guard case .value(.boolean(true)) = try CELExpression(parsing: condition.expression).evaluate(names) else {
                return false
            }
            return true
        }
    }

    private static func pod(
        labels: String = "", annotations: String = "", spec: String = "", limits: String = "nvidia.com/gpu: '8'"
    ) -> String {
        """
        {apiVersion: v1, kind: Pod, metadata: {name: p, labels: {\(labels)}, annotations: {\(annotations)}}, \
        spec: {schedulerName: default-scheduler, containers: [{name: c, resources: {limits: {\(limits)}}}]\
        \(spec.isEmpty ? "" : ", \(spec)")}}
        """
    }

    @Test(
        "members of gangs are gated, however the gang is declared",
        arguments: [
            Self.pod(annotations: "berth.dev/pod-group: g"), Self.pod(labels: "berth.dev/pod-group: g"),
            Self.pod(spec: "schedulingGroup: {podGroupName: g}"), Self.pod(labels: "scheduling.x-k8s.io/pod-group: g"),
            Self.pod(annotations: "scheduling.k8s.io/group-name: g"),
            Self.pod(labels: "scheduling.volcano.sh/group-name: g"),
            Self.pod(annotations: "yunikorn.apache.org/task-group-name: g"),
            Self.pod(labels: "kueue.x-k8s.io/pod-group-name: g"),
            Self.pod(annotations: "gang.scheduling.koordinator.sh/name: g"),
            Self.pod(labels: "pod-group.scheduling.sigs.k8s.io/name: g"),
            Self.pod(annotations: "autoscaling.x-k8s.io/provisioning-class-name: berth.dev"),
            Self.pod(labels: "leaderworkerset.sigs.k8s.io/name: g"),
            Self.pod(labels: "jobset.sigs.k8s.io/jobset-name: g"),
            Self.pod(labels: "training.kubeflow.org/job-name: g"),
            Self.pod(labels: "ray.io/cluster: g"), Self.pod(labels: "batch.kubernetes.io/job-completion-index: '0'"),
            Self.pod(annotations: "batch.kubernetes.io/job-completion-index: '0'"),
            Self.pod(labels: "ray.io/cluster: g", limits: "nvidia.com/mig-1g.5gb: '1'"),
            Self.pod(labels: "jobset.sigs.k8s.io/jobset-name: g", limits: "google.com/tpu: '4'"),
            Self.pod(labels: "ray.io/cluster: g", limits: "aws.amazon.com/neuron: '16'"),
            Self.pod(labels: "ray.io/cluster: g", limits: "huawei.com/Ascend910: '8'"),
            Self.pod(
                labels: "ray.io/cluster: g", spec: "resourceClaims: [{name: gpus, resourceClaimTemplateName: t}]",
                limits: "cpu: 1"),
        ])
    func held(_ pod: String) throws { #expect(try Self.isHeld(pod)) }

    @Test(
        "other pods are not",
        arguments: [
            Self.pod(), Self.pod(labels: "app: web, batch.kubernetes.io/job-name: j"),
            Self.pod(annotations: "autoscaling.x-k8s.io/provisioning-class-name: queued-provisioning.gke.io"),
            Self.pod(labels: "ray.io/cluster: g", limits: "cpu: 1"),
            Self.pod(labels: "ray.io/cluster: g", limits: "vpc.amazonaws.com/efa: '4'"),
            Self.pod(labels: "ray.io/cluster: g", limits: "nvidia.com/gpu: '0'"),
            Self.pod(labels: "ray.io/cluster: g", spec: "nodeName: n1"),
            Self.pod(labels: "ray.io/cluster: g", spec: "schedulingGates: [{name: berth.dev/placement}]"),
            Self.pod(labels: "scheduling.x-k8s.io/pod-group: g").replacing(
                "default-scheduler", with: "scheduler-plugins"),
            Self.pod(annotations: "scheduling.k8s.io/group-name: g").replacing("default-scheduler", with: "volcano"),
            Self.pod(labels: "berth.dev/pod-group: g").replacing("default-scheduler", with: "kai-scheduler"),
        ])
    func letThrough(_ pod: String) throws { #expect(try !Self.isHeld(pod)) }

    @Test(
        "pack-gpus gates every pod with an accelerator that Berth can release",
        arguments: [
            (Self.pod(), true), (Self.pod(labels: "ray.io/cluster: g"), true),
            (Self.pod(spec: "resourceClaims: [{name: gpus, resourceClaimName: c}]", limits: "cpu: 1"), true),
            (Self.pod(spec: "initContainers: [{resources: {limits: {amd.com/gpu: '1'}}}]", limits: "cpu: 1"), true),
            (Self.pod(spec: "schedulingGates: [{name: kueue.x-k8s.io/admission}]"), true),
            (Self.pod().replacing("name: p,", with: "ownerReferences: [{kind: ReplicaSet}],"), true),
            (Self.pod().replacing("name: p,", with: "ownerReferences: [{kind: DaemonSet}],"), false),
            (Self.pod(limits: "squat.ai/uinput: '1'"), false), (Self.pod(limits: "cpu: 1"), false),
            (Self.pod(spec: "nodeName: n1"), false),
            (Self.pod().replacing("default-scheduler", with: "volcano"), false),
        ])
    func packed(_ pod: String, isGated: Bool) throws {
        #expect(try Self.isHeld(pod, by: "pack-gpus/webhook.yaml") == isGated)
    }

    @Test(
        "the accelerators of every vendor that Berth knows count",
        arguments: [
            "gpu.intel.com/xe", "npu.intel.com/accel", "amd.com/cpx_nps4", "amd.com/spx_nps1", "furiosa.ai/rngd",
            "rebellions.ai/ATOM", "tenstorrent.com/n300", "enflame.com/gcu", "qualcomm.com/qaic",
            "microsoft.com/directx",
            "habana.ai/gaudi", "hygon.com/dcunum", "cambricon.com/mlu370", "example.com/npu", "aliyun.com/gpu-mem",
        ])
    func vendors(resource: String) throws {
        #expect(try Self.isHeld(Self.pod(labels: "ray.io/cluster: g", limits: "\(resource): '1'")))
    }

    @Test(
        "the webhook tells AKS not to edit it",
        arguments: ["manifests/components/pack-gpus/webhook.yaml", "charts/berth/templates/gating.yaml"])
    func enforcer(file: String) throws {
        let text: String = try String(contentsOf: Self.root.appendingPathComponent(file), encoding: .utf8)
        let head: Substring = try #require(text.firstMatch(of: /(?s)kind: MutatingWebhook.*?\nwebhooks:/)).output
        let annotations: JSONTree? = JSONTree(yaml: Array(head.utf8))?["metadata"]?["annotations"]
        #expect(annotations?["admissions.enforcer/disabled"]?.string == "true")
    }

    @Test("the chart has the same conditions, with the configured scheduler names and gate")
    func chart() throws {
        let file = Self.root.appendingPathComponent("charts/berth/files/gate-conditions.yaml")
        let text = try String(contentsOf: file, encoding: .utf8)
            .replacing("SCHEDULER_NAMES", with: "['default-scheduler', 'berth', 'berth-extended']")
            .replacing("PLACEMENT_GATE", with: "berth.dev/placement")
        let chart = try #require(JSONTree(yaml: Array(text.utf8)))
        let manifests = try Self.conditions(in: Self.policy) + Self.conditions(in: "pack-gpus/webhook.yaml")
        #expect(Set(chart.members.map(\.key)) == Set(manifests.map(\.name)))
        for (name, expression) in manifests { #expect(chart[name]?.string == expression) }
    }
}
