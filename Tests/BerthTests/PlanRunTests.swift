import PlacementVerifier
import SchedulingModel
import Testing

@testable import CommandIO
@testable import Inspection
@testable import SchedulingCycle

@Suite("berth plan, from bytes to bytes")
struct PlanRunTests {
    static let world = [
        Manifest.node("gpu-1"), Manifest.node("gpu-2", gpus: 4), Manifest.pod("a", gpus: "\"8\""),
        Manifest.pod("b", gpus: "\"3\""), Manifest.pod("c", gpus: "\"2\""),
    ]

    @Test("if all pods fit, the run ends with 0 and names a node for each pod")
    func allPlaced() {
        let response = Manifest.plan(Manifest.list([Manifest.node("gpu-1"), Manifest.pod("a", gpus: "\"8\"")]))
        #expect(response.status == .success)
        #expect(response.standardError == "")
        #expect(response.standardOutput.contains(#""pod":"a","group":null,"rank":null,"node":"gpu-1""#))
    }

    @Test("running pods with a copied annotation of devices get a warning", arguments: ["0,1", "2,3"])
    func copiedDevices(second: String) {
        let pods = zip(["a", "b"], ["0,1", second]).map { name, devices in
            Manifest.pod(
                name, gpus: "2", more: #""nodeName":"gpu-1","#,
                annotations: #"{"berth.dev/devices":"nvidia.com/gpu=\#(devices)"}"#)
        }
        let text = Manifest.plan(Manifest.list([Manifest.node("gpu-1")] + pods)).standardOutput
        #expect(
            text.contains("ml/a and ml/b name the same devices, so the summary counts 2 too few") == (second == "0,1"))
    }

    @Test("if some pods stay pending, the plan is printed and the run ends with 3")
    func somethingPending() {
        let response = Manifest.plan(Manifest.list(Self.world))
        #expect(response.status == .somethingPending)
        #expect(response.standardOutput.contains(#""pod":"c","group":null,"reason":"InsufficientGPUs""#))
    }

    @Test("JSON, YAML and several documents give the same bytes, in any order, in one file or many")
    func orderAndFormat() {
        let expected = Manifest.plan(Manifest.list(Self.world))
        let shuffled = [4, 2, 0, 3, 1].map { Self.world[$0] }
        let inputs = [
            [Manifest.file(Manifest.list(shuffled))],
            [Manifest.file(shuffled.joined(separator: "\n---\n"), name: "cluster.yaml")],
            shuffled.enumerated().map { Manifest.file($0.element, name: "\($0.offset).json") },
        ]
        for files in inputs {
            #expect(PlanRun(request: Manifest.json).respond(to: files) == expected)
            let table = PlanRun(request: Manifest.table).respond(to: files)
            #expect(table == Manifest.plan(Manifest.list(Self.world), Manifest.table))
        }
    }

    @Test("block YAML is read like JSON")
    func blockYAML() {
        let yaml = """
            apiVersion: v1
            kind: Pod
            metadata: {name: a, namespace: ml, creationTimestamp: "2026-11-23T20:00:00Z"}
            spec:
              containers:
              - name: main
                resources:
                  limits:
                    nvidia.com/gpu: 8
                  requests: {cpu: 1}
            status: {phase: Pending}
            """
        let files = [Manifest.file(Manifest.node("gpu-1")), Manifest.file(yaml, name: "a.yaml")]
        let response = PlanRun(request: Manifest.json).respond(to: files)
        #expect(response == Manifest.plan(Manifest.list([Manifest.node("gpu-1"), Manifest.pod("a", gpus: "\"8\"")])))
    }

    @Test("--explain says why a pod is pending; an unknown name ends with 65 and prints no plan")
    func explain() {
        let told = Manifest.plan(Manifest.list(Self.world), .init(explain: "ml/c"))
        #expect(told.status == .somethingPending)
        #expect(told.standardOutput.contains("Pending: InsufficientGPUs"))
        let unknown = Manifest.plan(Manifest.list(Self.world), .init(explain: "ml/nobody"))
        #expect(unknown.status == .badInput)
        #expect(unknown.standardOutput == "")
        #expect(
            unknown.standardError
                == "error: found no pod or group nobody in namespace ml, expected one that has not ended\n")
    }

    @Test(
        "a Deployment is explained by a replica that stays pending",
        arguments: ["deployment/chat", "deploy/chat", "Deployments.apps/chat", "default/chat", "chat"])
    func deployment(name: String) {
        let objects = """
            \(SmallPlan.node("gpu-0"))
            ---
            {apiVersion: apps/v1, kind: Deployment, metadata: {name: chat}, spec: {replicas: 9,
              selector: {matchLabels: {app: chat}},
              template: {metadata: {labels: {app: chat}}, spec: {\(SmallPlan.containers(gpus: 1))}}}}
            """
        let response = PlanRun(request: .init(explain: name)).respond(to: [Manifest.file(objects, name: "input.yaml")])
        #expect(response.standardOutput.contains("Pending: InsufficientGPUs"), "\(response)")
    }

    @Test("a StatefulSet without a probe is found by its kind")
    func statefulSetWithoutProbe() {
        let objects = """
            \(SmallPlan.node("gpu-0"))
            ---
            {apiVersion: apps/v1, kind: StatefulSet, metadata: {name: train}, spec: {replicas: 1,
              selector: {matchLabels: {app: train}},
              template: {metadata: {labels: {app: train}}, spec: {\(SmallPlan.containers(gpus: 1))}}}}
            """
        let run = PlanRun(request: .init(explain: "sts/train"))
        let response = run.respond(to: [Manifest.file(objects, name: "input.yaml")])
        #expect(response.standardOutput.contains("default/train-0"), "\(response)")
    }

    @Test(
        "a name that is not found gets the namespace that was searched, and the node or pod that may be meant",
        arguments: [
            ("gpu-0", "web", "gpu-0 in namespace web; there is node/gpu-0"),
            ("gpu-0", nil, "gpu-0 in any namespace; there is node/gpu-0"),
            ("pod/p", "web", "p in namespace web; there is default/p"),
            ("web/p", nil, "p in namespace web; there is default/p"),
        ] as [(String, String?, String)])
    func notFound(name: String, namespace: String?, message: String) {
        let objects = SmallPlan.node("gpu-0") + "\n---\n" + SmallPlan.pod("p", on: nil, gpus: 1)
        let response = PlanRun(request: .init(explain: name, explainNamespace: namespace))
            .respond(to: [Manifest.file(objects, name: "input.yaml")])
        #expect(response.standardError == "error: found no pod or group \(message)\n")
    }

    @Test("--namespace leaves out pending pods of other namespaces")
    func namespace() {
        let text = Manifest.list(Self.world)
        #expect(Manifest.plan(text, .init(output: .json, demandNamespace: "other")).status == .success)
        #expect(Manifest.plan(text, .init(output: .json, demandNamespace: "ml")) == Manifest.plan(text))
    }

    @Test("a plan that the verifier refuses is not printed: exit code 70, and the broken rules on standard error")
    func refused() {
        let violation = Violation(.unknownNode, pod: PodKey(namespace: "ml", name: "a"), node: NodeName("ghost"))
        let response = PlanRun.response(to: RefusedPlan(plan: Plan(), violations: [violation]))
        #expect(response.status == .internalError)
        #expect(response.standardOutput == "")
        #expect(response.standardError.hasSuffix("  pod ml/a, node ghost: unknownNode\n"))
    }

    @Test("objects of kinds that plans do not need are counted, not refused")
    func ignoredKinds() {
        let secret = #"{"apiVersion":"v1","kind":"Secret","metadata":{"name":"s","namespace":"ml"}}"#
        let response = Manifest.plan(Manifest.list(Self.world + [secret]))
        #expect(response.standardOutput.contains(#""ignoredObjects": {"Secret":1}"#))
        #expect(response.status == .somethingPending)
    }

    @Test("a pod that was released to a node which is gone has to be created again")
    func lostPin() {
        let pin = """
            "affinity":{"nodeAffinity":{"requiredDuringSchedulingIgnoredDuringExecution":{"nodeSelectorTerms":[\
            {"matchFields":[{"key":"metadata.name","operator":"In","values":["lost"]}]}]}}},
            """
        let pod = Manifest.pod("p", gpus: "1", more: pin, annotations: #"{"berth.dev/pinned-node":"lost"}"#)
        let table = Manifest.plan(Manifest.list([Manifest.node("a"), pod]), Manifest.table).standardOutput
        #expect(table.contains("PinnedNodeUnavailable"), "\(table)")
        #expect(table.contains("create it again"))
    }
}
