import ClusterImport
import KubernetesAPI
import SchedulingModel
import Testing

@Suite("Prices are true, or marked")
struct PriceTests {
    private static let claims: String =
        "provider: {nodeClaims: {nodeClass: {group: karpenter.k8s.aws, kind: EC2NodeClass, name: c}}}"
    private static let live: KarpenterPrices = KarpenterPrices([
        (["instance_type": "p4d.24xlarge", "capacity_type": "spot", "zone": "eu-west-1a"], 11),
        (["instance_type": "p4d.24xlarge", "capacity_type": "spot", "zone": "eu-west-1b"], -9),
        (["instance_type": "p4d.24xlarge", "capacity_type": "on-demand", "zone": "eu-west-1a"], 0),
        (["instance_type": "p4d.24xlarge", "capacity_type": "on-demand", "zone": "us-east-1a"], 5),
    ])

    /// In whole cents, spot first.
    private func prices(_ configuration: BerthConfiguration) -> [String] {
        NodePoolBuilder(configuration: configuration, topology: Topology()).pools().pools.flatMap(\.offerings)
            .map { "\($0.isPriceEstimated ? "~" : "")\($0.pricePerHourMicroUSD / 10_000)" }
    }

    private func configuration(_ type: String, _ zone: String, _ more: String) -> BerthConfiguration {
        let read = BerthConfiguration.read(
            "pools: [{name: p, instanceTypes: [\(type)], zones: [\(zone)], maxNodes: 9, \(more)}]", file: "f")
        #expect(read.findings.isEmpty)
        return read.configuration
    }

    @Test(
        "the catalogue is certain on demand in its own region, or with a factor",
        arguments: [
            ("p4d.24xlarge", "us-east-1a", "", ["~800", "2195"]),
            ("p4d.24xlarge", "eu-west-1a", "", ["~800", "~2195"]),
            ("p4d.24xlarge", "us-east-1-bos-1a", "", ["~800", "~2195"]),
            ("p4d.24xlarge", "eu-west-1a", "priceFactor: {spot: 1.5, on-demand: 2}", ["1200", "4391"]),
            ("a2-highgpu-8g", "us-central1-a", "", ["~881", "2938"]),
            ("Standard_NC40ads_H100_v5", "eastus-1", "", ["698"]),
            ("Standard_NC40ads_H100_v5", "eastus2-1", "priceFactor: {spot: 0.5}", ["~314", "~698"]),
        ] as [(String, String, String, [String])])
    func catalogue(type: String, zone: String, factor: String, expected: [String]) {
        #expect(self.prices(self.configuration(type, zone, factor)) == expected)
    }

    @Test("a factor must be a positive number of a known capacity type", arguments: ["spot: 0", "spot: x", "spott: 1"])
    func badFactor(text: String) {
        let pool = "{name: p, instanceTypes: [p4d.24xlarge], zones: [a], priceFactor: {\(text)}}"
        let read = BerthConfiguration.read("pools: [\(pool)]", file: "f")
        #expect(read.findings.count == 1)
        #expect(read.configuration.pools.first?.priceFactors.isEmpty == true)
    }

    @Test(
        "Karpenter's prices replace estimates, but not the user's own prices",
        arguments: [
            ("", "1100"), (Self.claims, "1100"), ("priceFactor: {spot: 2}", "1600"),
            ("prices: [{instanceType: p4d.24xlarge, capacityType: spot, usdPerHour: 3}]", "300"),
            ("prices: [{instanceType: p4d.24xlarge, capacityType: spot, usdPerHour: 3, isEstimate: true}]", "1100"),
        ])
    func livePrices(more: String, spot: String) {
        var configuration = self.configuration("p4d.24xlarge", "eu-west-1a", more)
        Self.live.complete(&configuration)
        #expect(self.prices(configuration) == [spot, "~2195"])
    }

    private func discovered(_ overlays: [String]) -> BerthConfiguration {
        let pool = """
            {apiVersion: karpenter.sh/v1, kind: NodePool, metadata: {name: gpu}, spec: {template: {spec: {
             nodeClassRef: {group: karpenter.k8s.aws, kind: EC2NodeClass, name: c}, requirements: [
              {key: node.kubernetes.io/instance-type, operator: In, values: [p4d.24xlarge]},
              {key: topology.kubernetes.io/zone, operator: In, values: [us-east-1a]}]}}}}
            """
        let objects = overlays.enumerated().map {
            "{apiVersion: karpenter.sh/v1alpha1, kind: NodeOverlay, metadata: {name: o\($0)}, \($1)}"
        }
        let pools = FoundPool.all(
            in: ManifestReader.read(([pool] + objects).joined(separator: "\n---\n"), file: "f").objects)
        var configuration = BerthConfiguration.read(FoundPool.yaml(pools), file: "f").configuration
        #expect(configuration.pools == pools.map(\.settings))
        configuration.findsPools = true
        return configuration
    }

    @Test(
        "the matching NodeOverlay with the highest weight sets the price",
        arguments: [
            (["spec: {priceAdjustment: '-50%'}"], ["~400", "1097"]), (["spec: {price: '2.5'}"], ["250", "250"]),
            (["spec: {priceAdjustment: '-10'}"], ["~0", "1195"]), (["spec: {price: many}"], ["~800", "2195"]),
            (["spec: {weight: 9, priceAdjustment: '+1'}", "spec: {price: '1'}"], ["~900", "2295"]),
            (
                [
                    "spec: {price: '7', requirements: [{key: karpenter.sh/capacity-type, operator: NotIn, values: [spot]}]}"
                ],
                ["~800", "700"]
            ),
            (["spec: {price: '1'}, status: {conditions: [{type: Ready, status: 'False'}]}"], ["~800", "2195"]),
        ] as [([String], [String])])
    func overlays(overlays: [String], expected: [String]) {
        #expect(self.prices(self.discovered(overlays)) == expected)
    }

    @Test("an overlay is not applied again to Karpenter's own price")
    func overlayAndLivePrice() {
        var configuration = self.discovered(["spec: {priceAdjustment: '-50%'}"])
        Self.live.complete(&configuration)
        #expect(self.prices(configuration) == ["~400", "500"])
    }

    @Test(
        "a zone in which Karpenter lacks the type is not bought from, unless it knows no zone of the pool",
        arguments: [("eu-west-1a, eu-west-1b", [false, true]), ("eu-west-1b, eu-west-1c", [false, false])])
    func unavailableZone(zones: String, blocked: [Bool]) {
        var configuration = self.configuration("p4d.24xlarge", zones, "capacityTypes: [spot]")
        Self.live.complete(&configuration)
        let pools = NodePoolBuilder(configuration: configuration, topology: Topology()).pools().pools
        #expect(pools.flatMap(\.offerings).map(\.isBlocked) == blocked)
    }
}
