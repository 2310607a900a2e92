import FoundationEssentials
import Testing

@testable import CommandIO
@testable import Inspection

@Suite("What berth plan buys from limited pools and TPU slices")
struct PoolPurchaseTests {
    private func plan(
        _ objects: [String], configuration: String? = nil, _ request: PlanRun.Request = Manifest.json
    ) -> String {
        let file = Manifest.file(
            ([Manifest.node("a", gpus: 0)] + objects).joined(separator: "\n---\n"), name: "cluster.yaml")
        return PlanRun(request: request).respond(
            to: [file], configuration: configuration.map { Manifest.file($0, name: "berth.yaml") }
        ).standardOutput
    }

    private func bought(_ objects: [String], configuration: String? = nil) throws -> [String] {
        try JSONDecoder().decode(BoughtNodes.self, from: Data(self.plan(objects, configuration: configuration).utf8))
            .lines
    }

    private func nodePool(_ key: String, _ values: String) -> String {
        """
        {apiVersion: karpenter.sh/v1, kind: NodePool, metadata: {name: gpu}, spec: {limits: {nvidia.com/gpu: 8}, template: {spec: {
          nodeClassRef: {group: karpenter.k8s.aws, kind: EC2NodeClass, name: default},
          requirements: [{key: \(key), operator: In, values: [\(values)]}, {key: topology.kubernetes.io/zone, operator: In, values: [us-east-1a]},
            {key: karpenter.sh/capacity-type, operator: In, values: [on-demand]}]}}}}
        """
    }

    @Test("a NodePool's limit allows many small machines, and is not exceeded", arguments: [(5, 5), (11, 8)])
    func limit(pods: Int, nodes: Int) throws {
        let pool = self.nodePool("node.kubernetes.io/instance-type", "g5.2xlarge, g5.48xlarge")
        #expect(
            try self.bought([pool] + (0..<pods).map { Manifest.pod("p\($0)", gpus: "1") }) == ["\(nodes) g5.2xlarge"])
    }

    @Test(
        "the pools for the values of a NodePool's own label share its limit",
        arguments: ["nvidia.com/gpu: 8", "nodes: 1"])
    func sharedLimit(limit: String) throws {
        let pool = self.nodePool("node.kubernetes.io/instance-type", "p5.48xlarge")
            .replacing("nvidia.com/gpu: 8", with: limit)
            .replacing("requirements: [", with: "requirements: [{key: team, operator: In, values: [a, b]}, ")
        let pods = ["a", "b"].map { Manifest.pod($0, gpus: "8", more: #""nodeSelector":{"team":"\#($0)"},"#) }
        #expect(try self.bought([pool] + pods) == ["1 p5.48xlarge"])
    }

    @Test("a limit in dollars holds a gang back and says so")
    func spendLimit() {
        let pods = ["a", "b"].map { Manifest.pod($0, gpus: "8", annotations: #"{"berth.dev/pod-group":"g"}"#) }
        let pools = """
            pools: [{name: p, instanceTypes: [p5.48xlarge], zones: [a], capacityTypes: [on-demand], provider: {ec2Fleet: {launchTemplateID: lt-1, subnets: {a: s}}}}]
            aws: {clusterName: test}
            """
        let text = self.plan(pods, configuration: pools + "\ncapacity: {maxUSDPerHour: 100}", PlanRun.Request())
        #expect(text.contains("No node is bought for it: 110.08 USD per hour more would exceed the limit of 100.00"))
        var request = PlanRun.Request(atSeconds: 1_800_000_000)
        request.listQueue(in: nil)
        let queue = self.plan(pods, configuration: pools + "\ncapacity: {maxUSDPerHour: 100}", request)
        #expect(queue.contains("unknown: it needs new nodes, and a limit"), "\(queue)")
    }

    @Test("an estimated spot price is marked")
    func estimate() {
        let pools = "capacity: {jobsResume: true}\npools: [{name: p, instanceTypes: [g6.xlarge], zones: [a]}]"
        #expect(self.plan([Manifest.jobPod("p", gpus: "1")], configuration: pools, PlanRun.Request()).contains("~0.41"))
    }

    @Test(
        "a new node has the resources and labels that every such machine has",
        arguments: [
            ("trn1.32xlarge", "aws.amazon.com/neuroncore", ""),
            ("g2-standard-8", "nvidia.com/gpu", #""nodeSelector":{"cloud.google.com/gke-accelerator":"nvidia-l4"},"#),
        ])
    func machineFacts(type: String, resource: String, selector: String) throws {
        let pod = Manifest.pod("p", gpus: "1", more: selector).replacing("nvidia.com/gpu", with: resource)
        let pools = "pools: [{name: p, instanceTypes: [\(type)], zones: [a], capacityTypes: [on-demand]}]"
        #expect(try self.bought([pod], configuration: pools) == ["1 \(type)"])
    }

    @Test("a discovered pool learns from the nodes that Karpenter bought that their GPUs are shared")
    func peers() throws {
        let node = """
            {apiVersion: v1, kind: Node, status: {allocatable: {cpu: 8, memory: 29Gi, pods: 110, nvidia.com/gpu: 4}}, metadata: {name: shared,
              labels: {karpenter.sh/nodepool: gpu, node.kubernetes.io/instance-type: g5.2xlarge, topology.kubernetes.io/zone: us-east-1a,
                nvidia.com/gpu.replicas: "4", nvidia.com/gpu.count: "1", nvidia.com/gpu.sharing-strategy: time-slicing}}}
            """
        let pool = self.nodePool("node.kubernetes.io/instance-type", "g5.2xlarge")
        #expect(try self.bought([pool, node] + (0..<12).map { Manifest.pod("p\($0)", gpus: "1") }) == ["2 g5.2xlarge"])
    }

    @Test("a pool whose machines have too few GPUs is named")
    func tooSmall() {
        let objects = [self.nodePool("node.kubernetes.io/instance-type", "g5.2xlarge"), Manifest.pod("p", gpus: "2")]
        #expect(self.plan(objects, PlanRun.Request()).contains("g5.2xlarge on-demand in us-east-1a of pool gpu"))
    }

    @Test("a pod that requests nvidia.com/gpu gets a node beside a DRA driver only if a device plugin will run")
    func withoutPlugin() throws {
        let objects = [
            "{apiVersion: resource.k8s.io/v1, kind: DeviceClass, metadata: {name: gpu.nvidia.com}, spec: {}}",
            Manifest.pod("p", gpus: "1"),
        ]
        let plugin = """
            {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: nvidia-device-plugin}, spec: {selector: {matchLabels: {a: b}},
              template: {metadata: {labels: {a: b}}, spec: {containers: [{name: c, image: x}]}}}}
            """
        let pools = "pools: [{name: p, instanceTypes: [g5.2xlarge], zones: [a]}]"
        #expect(self.plan(objects, configuration: pools, PlanRun.Request()).contains("extendedResourceName"))
        #expect(try self.bought(objects + [plugin], configuration: pools) == ["1 g5.2xlarge"])
    }

    @Test("a pod whose host port a DaemonSet takes on every new node is told so")
    func hostPort() {
        let ports = #""ports":[{"containerPort":9400,"hostPort":9400}],"#
        let daemon = """
            {"apiVersion":"apps/v1","kind":"DaemonSet","metadata":{"name":"agent"},"spec":{"selector":{"matchLabels":{"a":"b"}},\
            "template":{"metadata":{"labels":{"a":"b"}},"spec":{"containers":[{\(ports)"name":"c","image":"x"}]}}}}
            """
        let pod = Manifest.pod("p", gpus: "8").replacing(#""image":"x","#, with: #""image":"x","# + ports)
        let text = self.plan(
            [daemon, pod], configuration: "pools: [{name: p, instanceTypes: [p5.48xlarge], zones: [a]}]",
            PlanRun.Request())
        #expect(text.contains("would not fit it after its DaemonSets"))
    }

    @Test("the lowest possible weight of a NodePool does not end the process")
    func lowestWeight() throws {
        let pool = self.nodePool("node.kubernetes.io/instance-type", "g5.2xlarge, g5.4xlarge")
            .replacing("spec: {limits", with: "spec: {weight: \(Int.min), limits")
        let pods = ["a", "b"].map { Manifest.pod($0, gpus: "1", annotations: #"{"berth.dev/pod-group":"g"}"#) }
        #expect(try self.bought([pool] + pods) == ["2 g5.2xlarge"])
    }

    @Test("the largest possible count in a claim does not end the process")
    func largestCount() {
        let objects = [
            "{apiVersion: resource.k8s.io/v1, kind: DeviceClass, metadata: {name: gpu}, spec: {}}",
            "{apiVersion: resource.k8s.io/v1, kind: ResourceClaim, metadata: {name: c, namespace: ml}, spec: {devices: "
                + "{requests: [{name: r, exactly: {deviceClassName: gpu, count: \(Int.max)}}]}}}",
            Manifest.pod("p", gpus: "0", more: #""resourceClaims":[{"name":"c","resourceClaimName":"c"}],"#),
        ]
        #expect(self.plan(objects).contains(#""pod":"p""#))
    }

    @Test("minimums of pools keep to the limit that they share")
    func sharedLimitOfMinimums() throws {
        let pools = ["a", "b"].map {
            "{name: \($0), instanceTypes: [p5.48xlarge], zones: [z], capacityTypes: [on-demand], minNodes: 1, "
                + "limits: {nvidia.com/gpu: 8}, limitGroup: both}"
        }
        #expect(try self.bought([], configuration: "pools: [\(pools.joined(separator: ", "))]") == ["1 p5.48xlarge"])
    }

    @Test("a NodePool that requires NVIDIA's GPUs gets no Trainium")
    func manufacturer() throws {
        let pod = Manifest.pod("p", gpus: "1").replacing("nvidia.com/gpu", with: "aws.amazon.com/neuron")
        #expect(try self.bought([self.nodePool("karpenter.k8s.aws/instance-gpu-manufacturer", "nvidia"), pod]) == [])
    }

    @Test("a gang beyond a pool's limit is told so, and changes nothing for a smaller one")
    func gangBeyondLimit() throws {
        let configuration =
            "pools: [{name: p, instanceTypes: [g5.2xlarge, p5.48xlarge], zones: [a], capacityTypes: [on-demand], "
            + "limits: {nvidia.com/gpu: 12}}]"
        let pods = [("large", "8"), ("small", "1")].flatMap { gang, gpus in
            (0..<2).map {
                Manifest.pod("\(gang)-\($0)", gpus: gpus, annotations: #"{"berth.dev/pod-group":"\#(gang)"}"#)
            }
        }
        #expect(try self.bought(pods, configuration: configuration) == ["2 g5.2xlarge"])
        var request = PlanRun.Request()
        request.explain = "ml/large"
        #expect(
            self.plan(pods, configuration: configuration, request).contains(
                "p would exceed its limit on nvidia.com/gpu"))
    }

    @Test("a NodePool that names its GPU gets no machine with another")
    func gpuName() throws {
        #expect(
            try self.bought([
                self.nodePool("karpenter.k8s.aws/instance-gpu-name", "h100"), Manifest.pod("p", gpus: "1"),
            ]) == ["1 p5.4xlarge"])
    }

    @Test(
        "a machine is bought for a claim only if its driver will publish such a device",
        arguments: [
            ("gpu.nvidia.com", "p5.48xlarge", "79Gi", true), ("gpu.nvidia.com", "p5.48xlarge", "80Gi", false),
            ("gpu.amd.com", "Standard_ND96isr_MI300X_v5", "80Gi", true),
        ])
    func claimed(driver: String, machine: String, memory: String, isBought: Bool) throws {
        let objects = """
            {apiVersion: resource.k8s.io/v1, kind: DeviceClass, metadata: {name: \(driver)},
             spec: {selectors: [{cel: {expression: "device.driver == '\(driver)'"}}]}}
            ---
            {apiVersion: resource.k8s.io/v1, kind: ResourceClaim, metadata: {name: c}, spec: {devices: {requests: [
              {name: r, exactly: {deviceClassName: \(driver), selectors: [{cel: {
                expression: "device.capacity['\(driver)'].memory.compareTo(quantity('\(memory)')) >= 0"}}]}}]}}}
            ---
            {apiVersion: v1, kind: Pod, metadata: {name: p}, spec: {containers: [{name: c}], resourceClaims: [{name: g, resourceClaimName: c}]}}
            """
        let pools =
            "pools: [{name: p, instanceTypes: [\(machine)], zones: [z], capacityTypes: [on-demand], "
            + "prices: [{instanceType: \(machine), capacityType: on-demand, usdPerHour: 50}]}]"
        #expect(try self.bought([objects], configuration: pools) == (isBought ? ["1 \(machine)"] : []))
    }

    @Test("a pod does not lower the bill for a node that the pool keeps anyway")
    func keptNode() {
        let configuration = """
            capacity: {hoursPerWeek: 10}
            pools: [{name: p, instanceTypes: [g5.2xlarge], zones: [a], capacityTypes: [on-demand], minNodes: 1,
              prices: [{instanceType: g5.2xlarge, capacityType: on-demand, usdPerHour: 1}]}]
            """
        #expect(
            self.plan([Manifest.pod("p", gpus: "1")], configuration: configuration).contains(
                #""pricePerMonthUSD": 728"#))
    }

    private func hosts(
        _ count: Int, annotations: String = "berth.dev/pod-group: job, berth.dev/group-size: '2'"
    ) -> [String] {
        (0..<count).map {
            """
            {apiVersion: v1, kind: Pod, metadata: {name: p\($0), annotations: {\(annotations)}}, spec: {
              schedulingGates: [{name: berth.dev/placement}],
              nodeSelector: {cloud.google.com/gke-tpu-topology: 2x4}, containers: [{name: c, resources: {limits: {google.com/tpu: 4}}}]}}
            """
        }
    }

    @Test("a TPU slice is bought whole for a gang, and not in part for a single pod or a minimum")
    func slice() throws {
        let configuration = """
            pools: [{name: p, instanceTypes: [ct5lp-hightpu-4t], zones: [a], capacityTypes: [on-demand], minNodes: 1,
              labels: {cloud.google.com/gke-tpu-topology: 2x4}, provider: {provisioningRequests: {
                class: queued-provisioning.gke.io, namespace: default, nodeSelector: {cloud.google.com/gke-nodepool: s}}}}]
            """
        #expect(try self.bought(self.hosts(2), configuration: configuration) == ["2 ct5lp-hightpu-4t"])
        #expect(try self.bought(self.hosts(1, annotations: ""), configuration: configuration) == [])
    }

    @Test("a gang that finds free hosts only in different slices is told to add a slice")
    func sliceFix() {
        let nodes = ["s1", "s2"].map {
            """
            {apiVersion: v1, kind: Node, status: {allocatable: {cpu: 8, pods: 10, google.com/tpu: 4}},
              metadata: {name: \($0), labels: {cloud.google.com/gke-tpu-topology: 2x4, cloud.google.com/gke-nodepool: \($0)}}}
            """
        }
        #expect(
            self.plan(nodes + self.hosts(2), PlanRun.Request()).contains(
                "add TPU slices like that of s1, with 2 hosts in all"))
    }
}
