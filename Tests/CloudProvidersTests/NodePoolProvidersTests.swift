import CloudProviders
import ClusterImport
import KubernetesAPI
import KubernetesClient
import SchedulingModel
import Testing

@Suite("Providers that a configuration names")
struct NodePoolProvidersTests {
    private let offering = OfferingKey(instanceType: "p4d.24xlarge", zone: "us-east-1a", capacityType: .spot)
    private let karpenter: RecordedWorld = RecordedWorld()
    private let claims: ProviderSetting = .nodeClaims(
        .init(nodeClass: .init(group: "karpenter.kwok.sh", kind: "KWOKNodeClass", name: "default")))

    init() async throws {
        let version: String = "karpenter.kwok.sh/v1alpha1"
        try await self.karpenter.client.create(
            ["apiVersion": .string(version), "kind": "KWOKNodeClass", "metadata": ["name": "default"]],
            in: ResourcePath(apiVersion: version, plural: "kwoknodeclasses"))
    }

    private func pool(_ name: String, _ provider: ProviderSetting?) -> PoolSettings {
        var settings = PoolSettings(name: name, instanceTypes: ["p4d.24xlarge"], zones: ["us-east-1a"])
        settings.provider = provider
        return settings
    }

    private func request(_ pool: String) -> LaunchRequest {
        LaunchRequest(pool: pool, offering: self.offering, count: 1, clientToken: "t")
    }

    @Test("each call goes to the provider of its pool; a pool without one is reported")
    func routing() async throws {
        var configuration = BerthConfiguration()
        configuration.aws = AWSSettings(clusterName: "prod", region: "eu-west-1")
        configuration.pools = [
            self.pool("claims", self.claims), self.pool("shown", nil),
            self.pool("aws", .ec2Fleet(launchTemplateID: "lt-1", subnets: ["us-east-1a": "subnet-a"])),
        ]
        let world = ScriptedWorld([
            (
                200,
                "<R><fleetInstanceSet><item><instanceIds><item>i-1</item></instanceIds></item></fleetInstanceSet></R>"
            )
        ])
        let keys = ["AWS_ACCESS_KEY_ID": "id", "AWS_SECRET_ACCESS_KEY": "secret", "AWS_REGION": "us-east-1"]
        let providers = await NodePoolProviders(
            configuration, in: ProviderEnvironment(aws: world.environment(keys), kubernetes: self.karpenter.client))
        #expect(providers.problems == [])
        #expect(providers.pools.map(\.name) == ["aws", "claims"])
        await #expect(throws: NodePoolError(.inProgress)) { try await providers.grow(self.request("claims")) }
        let bought: [LaunchedMachine] = try await providers.machines(of: "claims")
        #expect(bought.count == 1)
        try await providers.delete(bought.map(\.id), of: "claims")
        #expect(try await self.karpenter.client.list(RecordedWorld.claims).objects.isEmpty)
        #expect(try await providers.grow(self.request("aws")).first?.providerID == "aws:///us-east-1a/i-1")
        #expect(world.servers == ["https://ec2.eu-west-1.amazonaws.com"])
        await #expect(throws: NodePoolError(.invalid)) { try await providers.grow(self.request("shown")) }
    }

    @Test("the machines of a removed pool are deleted through the provider that their launch claim keeps")
    func removedPool() async throws {
        var configuration = BerthConfiguration()
        configuration.pools = [self.pool("old", self.claims)]
        let environment = ProviderEnvironment(
            aws: ScriptedWorld([]).environment([:]), kubernetes: self.karpenter.client)
        _ = try? await NodePoolProviders(configuration, in: environment).grow(self.request("old"))
        let later = await NodePoolProviders(BerthConfiguration(), in: environment)
            .recalling(configuration.providerText(of: configuration.pools[0]), in: environment)
        let machines = try await later.machines(of: "old")
        #expect(machines.count == 1)
        try await later.delete(machines.map(\.id), of: "old")
        #expect(try await self.karpenter.client.list(RecordedWorld.claims).objects.isEmpty)
    }

    @Test(
        "a launch claim keeps every kind of provider",
        arguments: [
            ProviderSetting.ec2Fleet(launchTemplateID: "lt-1", subnets: ["us-east-1a": "subnet-a"]),
            .autoScalingGroups([.init(name: "g", zone: "us-east-1a", capacityType: .spot)]),
            .eksNodegroups(cluster: "c", [.init(name: "g")]),
            .clusterAPI(.init(namespace: "n", kind: .machinePool, groups: [.init(name: "g")])),
            .nodeClaims(.init(nodeClass: .init(group: "karpenter.k8s.aws", kind: "EC2NodeClass", name: "c"))),
            .provisioningRequests(.init(provisioningClass: .atomic, namespace: "n")),
        ])
    func storedProvider(provider: ProviderSetting) {
        var configuration = BerthConfiguration()
        configuration.aws = AWSSettings(clusterName: "prod", region: "eu-west-1")
        let read = BerthConfiguration.read(configuration.providerText(of: self.pool("p", provider)), file: "claim")
        #expect(read.findings == [])
        #expect(read.configuration.pools.map(\.provider) == [provider])
        #expect(read.configuration.aws == (provider.isAWS ? configuration.aws : nil))
    }

    @Test(
        "a pool that buys single machines needs a limit",
        arguments: [
            ("", "", false), (", maxNodes: 4", "", true), (", limits: {nvidia.com/gpu: 8}", "", true),
            (", maxUSDPerHour: 9", "", true), (", limits: {amd.com/gpu: 8}", "", false),
            ("", "capacity: {maxUSDPerMonth: 900}", true),
        ])
    func limit(ofPool: String, ofAll: String, isAccepted: Bool) {
        let text = """
            apiVersion: berth.dev/v1alpha1
            kind: BerthConfiguration
            pools:
            - {name: p, instanceTypes: [p4d.24xlarge], zones: [a], provider: {nodeClaims: {nodeClass: {group: g, kind: K, name: c}}}\(ofPool)}
            - {name: shown, instanceTypes: [t], zones: [a]}
            - {name: group, instanceTypes: [t], zones: [a], provider: {clusterAPI: {namespace: ns, groups: [{name: g}]}}}
            \(ofAll)
            """
        for (forController, severity) in [(true, Finding.Severity.error), (false, .warning)] {
            let findings = BerthConfiguration.read(Array(text.utf8), file: "f", forController: forController).findings
            #expect(findings.map(\.severity) == (isAccepted ? [] : [severity]))
            #expect(findings.allSatisfy { $0.expected.contains("`maxNodes: 8`") })
        }
    }

    @Test("a provider that cannot be created reports the reason at each call, and the other pools work")
    func problems() async throws {
        var configuration = BerthConfiguration()
        configuration.aws = AWSSettings(clusterName: "prod", noticeQueueURL: "https://sqs.us-east-1.amazonaws.com/1/q")
        configuration.pools = [
            self.pool("aws", .ec2Fleet(launchTemplateID: "lt-1", subnets: [:])), self.pool("claims", self.claims),
        ]
        let nowhere = ScriptedWorld().environment(["AWS_EC2_METADATA_DISABLED": "true"])
        let providers = await NodePoolProviders(
            configuration, in: ProviderEnvironment(aws: nowhere, kubernetes: self.karpenter.client))
        await #expect(throws: NodePoolError(.denied)) { try await providers.grow(self.request("aws")) }
        #expect(providers.problems.count == 2)
        await #expect(throws: NodePoolError(.inProgress)) { try await providers.grow(self.request("claims")) }
        let (completed, problems) = await providers.completing(configuration)
        #expect(completed == configuration)
        #expect(problems.count == 1)
        // The provider's last answer stays valid.
        var last = configuration
        for index in last.pools.indices { last.pools[index].maxNodes = 7 }
        let again = await providers.completing(configuration, last: last).configuration
        for pool in again.pools { #expect(pool.maxNodes == (pool.name == "aws" ? 7 : 1000)) }
    }
}
