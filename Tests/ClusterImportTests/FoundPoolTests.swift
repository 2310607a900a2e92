import ClusterImport
import KubernetesAPI
import SchedulingModel
import Testing

@Suite("Pools found in the cluster")
struct FoundPoolTests {
    private func pools(_ manifests: String) -> [FoundPool] {
        FoundPool.all(in: ManifestReader.read(Array(manifests.utf8), file: "dump.yaml").objects)
    }

    private func node(_ name: String, type: String, zone: String, labels: String, gpus: Int = 8) -> String {
        """
        ---
        apiVersion: v1
        kind: Node
        metadata:
          name: \(name)
          labels: {node.kubernetes.io/instance-type: \(type), topology.kubernetes.io/zone: \(zone), \(labels)}
        spec: {taints: [{key: nvidia.com/gpu, value: present, effect: NoSchedule}]}
        status: {capacity: {cpu: "96", memory: 1000Gi, nvidia.com/gpu: "\(gpus)"}}

        """
    }

    private static let nodePool = """
        apiVersion: karpenter.sh/v1
        kind: NodePool
        metadata: {name: trainers}
        spec:
          weight: 5
          limits: {nvidia.com/gpu: "40"}
          template:
            metadata: {labels: {team: ml}}
            spec:
              nodeClassRef: {group: karpenter.k8s.aws, kind: EC2NodeClass, name: gpus}
              requirements:
              - {key: karpenter.k8s.aws/instance-family, operator: In, values: [p5, p5en, g6]}
              - {key: karpenter.k8s.aws/instance-gpu-count, operator: Gt, values: ["4"]}
              - {key: topology.kubernetes.io/zone, operator: In, values: [us-east-1a, us-east-1b]}
              - {key: karpenter.sh/capacity-type, operator: In, values: [spot]}
              taints: [{key: gpu, effect: NoSchedule}]
              startupTaints: [{key: node.cilium.io/agent-not-ready, value: "true", effect: NoExecute}]
        status: {resources: {nvidia.com/gpu: "8"}}

        """

    @Test("a NodePool gives the catalogue's machines that meet its requirements, within the rest of its limits")
    func karpenter() throws {
        let pool = try #require(self.pools(Self.nodePool).first)
        #expect(pool.source == "NodePool trainers")
        #expect(pool.settings.instanceTypes == ["g6.48xlarge", "p5.48xlarge", "p5en.48xlarge"])
        #expect(pool.settings.zones == ["us-east-1a", "us-east-1b"])
        #expect(pool.settings.capacityTypes == [.spot])
        #expect(pool.settings.maxNodes == 4)
        #expect(pool.settings.priority == 5)
        #expect(pool.settings.labels == ["team": "ml"])
        #expect(pool.priceDate == "2026-07-20")
        // The catalogue has a spot price or an estimate for each type, so none is assumed.
        #expect(pool.settings.prices.isEmpty)
        guard case .nodeClaims(let claims)? = pool.settings.provider else {
            Issue.record("no NodeClaims")
            return
        }
        #expect(claims.nodeClass == .init(group: "karpenter.k8s.aws", kind: "EC2NodeClass", name: "gpus"))
        #expect(claims.startupTaints.map(\.key) == ["node.cilium.io/agent-not-ready"])
    }

    @Test("nodes that Berth bought through a NodePool count only once towards its limit")
    func ownNodes() throws {
        let own = self.node(
            "a", type: "p5.48xlarge", zone: "us-east-1a",
            labels: "karpenter.sh/nodepool: trainers, berth.dev/pool: trainers")
        #expect(try #require(self.pools(Self.nodePool + own).first).settings.maxNodes == 5)
    }

    @Test("without a status, the NodePool's nodes count towards its limit")
    func withoutStatus() throws {
        let pool = Self.nodePool.replacing("status: {resources: {nvidia.com/gpu: \"8\"}}", with: "")
        let node = self.node("a", type: "p5.48xlarge", zone: "us-east-1a", labels: "karpenter.sh/nodepool: trainers")
        #expect(try #require(self.pools(pool + node).first).settings.maxNodes == 4)
    }

    @Test("the pools for the values of a label share the NodePool's limit on nodes")
    func sharedNodeLimit() {
        let text = Self.nodePool.replacing("limits: {nvidia.com/gpu: \"40\"}", with: "limits: {nodes: 3}")
            .replacing("requirements:", with: "requirements:\n      - {key: tier, operator: In, values: [a, b]}")
        let settings = self.pools(text).map(\.settings)
        #expect(settings.map(\.limits) == [[.nodes: 3], [.nodes: 3]])
        #expect(settings.map(\.limitGroup) == ["trainers", "trainers"])
    }

    @Test("a node group without nodes is remembered with all its zones")
    func emptied() {
        let group = self.node(
            "a", type: "ct5lp-hightpu-4t", zone: "us-central1-a",
            labels: "cloud.google.com/gke-nodepool: tpus, cloud.google.com/gke-tpu-topology: 4x4", gpus: 0
        ).replacing("nvidia.com/gpu: \"0\"", with: "google.com/tpu: \"4\"")
        let found = self.pools(group)
        #expect(found.map(\.settings.maxNodes) == [3])
        #expect(self.pools("").keeping(found).map(\.settings.maxNodes) == [4])
        #expect(self.pools(Self.nodePool).keeping(self.pools(Self.nodePool + group)).count == 2)
        #expect(self.pools(group).keeping(self.pools(Self.nodePool + group)).count == 1)
    }

    @Test("a NodePool without accelerators gives no pool")
    func withoutAccelerators() {
        let text = Self.nodePool.replacing("[p5, p5en, g6]", with: "[m7i, c7i]")
        #expect(self.pools(text).isEmpty)
    }

    @Test("a GKE node pool with a reservation costs nothing more, and can be bought from", arguments: [false, true])
    func gkeReservation(isQueued: Bool) throws {
        let labels = [
            "cloud.google.com/gke-nodepool": "held", "cloud.google.com/gke-queued": "\(isQueued)",
            "cloud.google.com/reservation-name": "r1", "cloud.google.com/reservation-affinity": "specific",
        ]
        let text = labels.map { "\($0): \"\($1)\"" }.joined(separator: ", ")
        let found = self.pools(self.node("n", type: "a4-highgpu-8g", zone: "us-central1-a", labels: text))
        let configuration = BerthConfiguration.read(FoundPool.yaml(found), file: "berth.yaml").configuration
        #expect(configuration.pools == found.map(\.settings))
        let pools = NodePoolBuilder(configuration: configuration, topology: Topology()).pools().pools
        let offerings = pools.flatMap(\.offerings)
        #expect(offerings.map(\.key.capacityType) == [.reserved])
        #expect(offerings.map(\.pricePerHourMicroUSD) == [0])
        #expect(offerings.first?.template.labels.filter { labels[$0.key] != nil } == labels)
        let classes = configuration.pools.compactMap {
            if case .provisioningRequests(let requests)? = $0.provider { requests.provisioningClass } else { nil }
        }
        #expect(classes == [isQueued ? .queued : .atomic])
    }

    @Test("node groups of EKS, AKS and GKE are found by their nodes' labels, with a provider if one is supported")
    func labels() {
        let manifests =
            self.node(
                "a", type: "p4d.24xlarge", zone: "us-east-1a",
                labels: "eks.amazonaws.com/nodegroup: p4d, eks.amazonaws.com/capacityType: SPOT")
            + self.node(
                "b", type: "Standard_ND96isr_H100_v5", zone: "eastus-1", labels: "kubernetes.azure.com/agentpool: h100")
            + self.node(
                "c", type: "a3-highgpu-8g", zone: "us-central1-a",
                labels: "cloud.google.com/gke-nodepool: dws, cloud.google.com/gke-queued: \"true\"")
            + self.node(
                "d", type: "n1-standard-8", zone: "us-central1-a",
                labels: "cloud.google.com/gke-nodepool: t4, cloud.google.com/gke-accelerator: nvidia-tesla-t4, "
                    + "cloud.google.com/gke-flex-start: \"true\"", gpus: 1)
        let pools = self.pools(manifests)
        #expect(
            pools.map(\.source) == [
                "GKE node pool dws", "AKS node pool h100", "EKS node group p4d", "GKE node pool t4",
            ])
        #expect(pools.map { $0.settings.provider != nil } == [true, true, false, false])
        #expect(pools[3].settings.instanceTypes == ["n1-standard-8+1xT4"])
        #expect(pools[2].settings.capacityTypes == [.spot])
        #expect(pools.allSatisfy { $0.settings.taints.map(\.key) == ["nvidia.com/gpu"] })
    }

    @Test("a machine that the catalogue lacks is described by its node, with an assumed price that is reported")
    func unknownMachine() throws {
        let pool = try #require(
            self.pools(
                self.node("a", type: "new.gpu", zone: "us-east-1a", labels: "eks.amazonaws.com/nodegroup: new")
            ).first)
        #expect(pool.settings.machineTypes.map(\.deviceCount) == [8])
        #expect(pool.settings.prices.count == 1)
        #expect(pool.priceDate == nil)
        #expect(pool.notes.contains { $0.contains("the price of new.gpu on-demand is unknown") })
    }

    @Test("the printed berth.yaml gives the same pools")
    func roundTrip() {
        let group = """
            ---
            apiVersion: cluster.x-k8s.io/v1beta1
            kind: MachineDeployment
            metadata:
              name: racks
              namespace: clusters
              annotations:
                capacity.cluster-autoscaler.kubernetes.io/cpu: "96"
                capacity.cluster-autoscaler.kubernetes.io/memory: 1000Gi
                capacity.cluster-autoscaler.kubernetes.io/gpu-count: "8"
                capacity.cluster-autoscaler.kubernetes.io/labels: topology.kubernetes.io/zone=rack-1
            spec: {replicas: 0}

            """
        let node = self.node(
            "b", type: "Standard_ND96isr_H100_v5", zone: "eastus-1",
            labels: "kubernetes.azure.com/agentpool: \"1\", odd: \"yes\", quoted: 'a \"b\"'")
        let pools = self.pools(Self.nodePool + group + node)
        #expect(pools.count == 3)
        let read = BerthConfiguration.read(FoundPool.yaml(pools), file: "berth.yaml")
        #expect(read.findings.isEmpty)
        #expect(read.configuration.pools == pools.map(\.settings))
    }

    @Test("pools: auto enables them")
    func auto() {
        let read = BerthConfiguration.read(
            "apiVersion: berth.dev/v1alpha1\nkind: BerthConfiguration\npools: auto\n", file: "berth.yaml")
        #expect(read.findings.isEmpty)
        #expect(read.configuration.findsPools)
    }

    @Test("pods may select the values that a label of the NodePool can have")
    func ownLabels() {
        let text = Self.nodePool.replacing(
            "      taints: [{key: gpu",
            with: "      - {key: project, operator: In, values: [vision, speech]}\n      taints: [{key: gpu")
        let pools = self.pools(text)
        #expect(pools.map(\.settings.name) == ["trainers", "trainers-speech"])
        #expect(pools.map { $0.settings.labels["project"] } == ["vision", "speech"])
        #expect(pools.allSatisfy { $0.notes.allSatisfy { !$0.contains("project") } })
    }

    @Test(
        "a NodePool that adds no nodes gives the reason",
        arguments: [
            (
                "metadata: {name: trainers}", "metadata: {name: trainers, deletionTimestamp: '2026-12-01T00:00:00Z'}",
                "deleted"
            ),
            ("weight: 5", "replicas: 2", "fixed number of nodes"),
            ("nvidia.com/gpu: \"40\"", "nvidia.com/gpu: \"8\"", "limits are reached"),
            ("nvidia.com/gpu: \"40\"", "nvidia.com/gpu: sixteen", "limit on nvidia.com/gpu is not a quantity"),
            ("nvidia.com/gpu: \"40\"", "nvidia.com/gpu: null", "is not a quantity"),
            (
                "status: {",
                "status: {conditions: [{type: NodeClassReady, status: 'False'}, {type: Ready, status: 'False'}], ",
                "NodeClassReady"
            ),
        ])
    func closed(old: String, new: String, reason: String) throws {
        let pool = try #require(self.pools(Self.nodePool.replacing(old, with: new)).first)
        #expect(pool.settings.maxNodes == 0)
        #expect(pool.closure?.contains(reason) == true)
        #expect(FoundPool.yaml([pool]).contains("# Note: no nodes are added, because \(pool.closure ?? "")."))
    }

    @Test("a new node has the labels that Karpenter writes and pods select")
    func karpenterLabels() throws {
        var configuration = BerthConfiguration()
        configuration.pools = self.pools(Self.nodePool).map(\.settings)
        let pools = NodePoolBuilder(configuration: configuration, topology: Topology()).pools().pools
        let offering = try #require(pools.first?.offerings.first { $0.key.instanceType == "p5.48xlarge" })
        let expected = [
            "karpenter.sh/nodepool": "trainers", "karpenter.sh/capacity-type": "spot",
            "karpenter.k8s.aws/instance-family": "p5", "karpenter.k8s.aws/instance-gpu-name": "h100",
            "karpenter.k8s.aws/instance-gpu-count": "8", "karpenter.k8s.aws/ec2nodeclass": "gpus",
        ]
        for (key, value) in expected { #expect(offering.template.labels[key] == value) }
        #expect(offering.template.labels["eks.amazonaws.com/instance-family"] == nil)
    }
}
