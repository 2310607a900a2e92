import CloudProviders
import ClusterImport
import HTTPTransport
import SchedulingModel
import Testing

@Suite("EC2 fleets")
struct EC2FleetProviderTests {
    let request = LaunchRequest(
        pool: "gpus", offering: OfferingKey(instanceType: "p4d.24xlarge", zone: "us-east-1a", capacityType: .spot),
        count: 2, clientToken: "token-1")

    private func provider(_ world: ScriptedWorld, reservations: [CapacityReservation] = []) throws -> EC2FleetProvider {
        let keys = AWSCredentials(accessKeyID: "AKIDEXAMPLE", secretAccessKey: "secret")
        let account = AWSAccount(
            region: "us-east-1", credentials: StaticAWSCredentials(keys), environment: world.environment())
        var template = EC2FleetProvider.Template(launchTemplateID: "lt-1", subnets: ["us-east-1a": "subnet-a"])
        template.reservations = reservations
        return try EC2FleetProvider(account: account, cluster: "test", templates: ["gpus": template])
    }

    private func fleet(_ ids: [String], errors: [String] = []) -> (Int, String) {
        let items = ids.map { "<item>\($0)</item>" }.joined()
        let set = errors.map { "<item><errorCode>\($0)</errorCode></item>" }.joined()
        return (
            200,
            "<CreateFleetResponse><errorSet>\(set)</errorSet><fleetInstanceSet><item><instanceIds>\(items)"
                + "</instanceIds></item></fleetInstanceSet></CreateFleetResponse>"
        )
    }

    private func error(_ code: String, status: Int = 400) -> (Int, String) {
        (status, "<Response><Errors><Error><Code>\(code)</Code><Message>m</Message></Error></Errors></Response>")
    }

    private let done = (200, "<TerminateInstancesResponse/>")

    @Test("a gang is one instant fleet in one zone, of one type, with all machines or none, and with its token")
    func createFleet() async throws {
        let world = ScriptedWorld([self.fleet(["i-2", "i-1"])])
        let machines = try await self.provider(world).grow(self.request)
        #expect(machines.map(\.id.rawValue) == ["i-1", "i-2"])
        let form = try #require(await world.transport.forms.first)
        for parameter in [
            "Action=CreateFleet", "Type=instant", "ClientToken=token-1", "SpotOptions.SingleInstanceType=true",
            "SpotOptions.SingleAvailabilityZone=true", "SpotOptions.MinTargetCapacity=2", "SubnetId=subnet-a",
            "DefaultTargetCapacityType=spot", "Key=berth.dev%2Fpool&TagSpecification.1.Tag.1.Value=gpus",
            "Key=berth.dev%2Fcluster&TagSpecification.1.Tag.2.Value=test",
        ] {
            #expect(form.contains(parameter), "\(parameter)")
        }
        let request = try #require(await world.transport.requests.first)
        let signed = request.headers["authorization"] ?? ""
        #expect(signed.hasPrefix("AWS4-HMAC-SHA256 Credential=AKIDEXAMPLE/20150830/us-east-1/ec2/aws4_request"))
        #expect(request.headers["host"] == "ec2.us-east-1.amazonaws.com")
        #expect(world.servers == ["https://ec2.us-east-1.amazonaws.com"])
    }

    @Test("a fleet for a Capacity Block has the block's market type and template, and no on-demand options")
    func block() async throws {
        let world = ScriptedWorld([self.fleet(["i-2", "i-1"])])
        var block = CapacityReservation(instanceType: "p4d.24xlarge", zone: "us-east-1a")
        (block.blockEndSeconds, block.launchTemplateID) = (1, "lt-block")
        var request = self.request
        request.offering = OfferingKey(instanceType: block.instanceType, zone: block.zone, capacityType: .reserved)
        _ = try await self.provider(world, reservations: [block]).grow(request)
        let form = try #require(await world.transport.forms.first)
        #expect(form.contains("DefaultTargetCapacityType=capacity-block") && form.contains("LaunchTemplateId=lt-block"))
        #expect(!form.contains("OnDemandOptions"))
    }

    @Test("a fleet for an interruptible reservation asks for reserved capacity")
    func interruptible() async throws {
        let world = ScriptedWorld([self.fleet(["i-2", "i-1"])])
        var reservation = CapacityReservation(instanceType: "p4d.24xlarge", zone: "us-east-1a")
        (reservation.isInterruptible, reservation.launchTemplateID) = (true, "lt-lent")
        var request = self.request
        request.offering = OfferingKey(instanceType: "p4d.24xlarge", zone: "us-east-1a", capacityType: .reserved)
        _ = try await self.provider(world, reservations: [reservation]).grow(request)
        let form = try #require(await world.transport.forms.first)
        #expect(form.contains("DefaultTargetCapacityType=reserved-capacity") && !form.contains("OnDemandOptions"))
        #expect(form.contains("ReservedCapacityOptions.ReservationType.1=interruptible-capacity-reservation"))
    }

    @Test("if some machines are useful, the fleet may be smaller, and its machines stay")
    func part() async throws {
        let world = ScriptedWorld([self.fleet(["i-1"], errors: ["InsufficientInstanceCapacity"])])
        var request = self.request
        request.minCount = 1
        #expect(try await self.provider(world).grow(request).map(\.id.rawValue) == ["i-1"])
        #expect(try #require(await world.transport.forms.first).contains("SpotOptions.MinTargetCapacity=1"))
    }

    @Test("a partial launch leaves its machines to the caller")
    func partial() async throws {
        let world = ScriptedWorld([self.fleet(["i-1"], errors: ["InsufficientInstanceCapacity"]), self.done])
        let provider = try self.provider(world)
        try await provider.undo(leaving: ["i-1"]) { try await provider.grow(self.request) }
        #expect(await world.transport.forms.last == "Action=TerminateInstances&Version=2016-11-15&InstanceId.1=i-1")
    }

    @Test(
        "EC2's errors are translated",
        arguments: [
            ("InsufficientInstanceCapacity", 500, NodePoolError.Code.noCapacity),
            ("MaxSpotInstanceCountExceeded", 400, .quota), ("RequestLimitExceeded", 503, .throttled),
            ("UnauthorizedOperation", 403, .denied), ("InvalidLaunchTemplateId.NotFound", 400, .invalid),
            ("InternalError", 500, .transient), ("SomethingNew", 503, .transient), ("SomethingNew", 403, .denied),
            ("SomethingNew", 429, .throttled), ("SomethingNew", 400, .invalid),
            ("IdempotentParameterMismatch", 400, .invalid), ("MaxFleetCountExceeded", 400, .quota),
            ("AuthFailure.ServiceLinkedRoleCreationNotPermitted", 400, .denied),
        ])
    func errors(code: String, status: Int, expected: NodePoolError.Code) async {
        let world = ScriptedWorld([self.error(code, status: status)])
        await #expect(throws: NodePoolError(expected)) { try await self.provider(world).grow(self.request) }
    }

    @Test(
        "errors in a fleet's response are final: the same token is not used again",
        arguments: [
            (["InternalError"], NodePoolError.Code.noCapacity),
            ([], .noCapacity),
            (["InsufficientInstanceCapacity", "VcpuLimitExceeded"], .quota),
            (["InvalidFleetConfiguration", "UnfulfillableCapacity"], .noCapacity),
            (["InvalidFleetConfiguration"], .invalid), (["UnauthorizedOperation"], .denied),
        ])
    func fleetErrors(codes: [String], expected: NodePoolError.Code) async {
        let world = ScriptedWorld([self.fleet([], errors: codes)])
        await #expect(throws: NodePoolError(expected)) { try await self.provider(world).grow(self.request) }
    }

    @Test("a throttled fleet is tried again with a new token, and its machines keep the launch's tag")
    func throttledFleet() async throws {
        let throttled = self.fleet([], errors: ["UnfulfillableCapacity", "RequestLimitExceeded"])
        let world = ScriptedWorld([throttled, self.fleet(["i-1"], errors: [])])
        let provider = try self.provider(world)
        var request = self.request
        request.minCount = 1
        await #expect(throws: NodePoolError(.throttled)) { try await provider.grow(request) }
        #expect(try await provider.grow(request).map(\.clientToken) == [request.clientToken])
        let second = try #require(await world.transport.forms.last)
        #expect(
            second.contains("ClientToken=\(request.clientToken)-r1&")
                && second.contains("Value=\(request.clientToken)&"))
    }

    @Test("a lost connection, a response that is not XML, and a zone without a subnet are errors")
    func otherErrors() async {
        await #expect(throws: NodePoolError(.transient)) {
            try await self.provider(ScriptedWorld()).grow(self.request)
        }
        await #expect(throws: NodePoolError(.transient)) {
            try await self.provider(ScriptedWorld([(200, "<cut")])).grow(self.request)
        }
        var elsewhere = self.request
        elsewhere.offering = OfferingKey(instanceType: "p4d.24xlarge", zone: "us-east-1f", capacityType: .spot)
        await #expect(throws: NodePoolError(.invalid)) {
            try await self.provider(ScriptedWorld()).grow(elsewhere)
        }
    }

    @Test("a pool's machines are read page by page")
    func machines() async throws {
        func page(_ id: String, token: String, tags: String = "") -> (Int, String) {
            (
                200,
                "<DescribeInstancesResponse><reservationSet><item><instancesSet><item><instanceId>\(id)</instanceId>"
                    + "<tagSet>\(tags)</tagSet><instanceType>p4d.24xlarge</instanceType><placement>"
                    + "<availabilityZone>us-east-1a</availabilityZone></placement><instanceLifecycle>spot"
                    + "</instanceLifecycle></item></instancesSet></item></reservationSet>\(token)"
                    + "</DescribeInstancesResponse>"
            )
        }
        let reserved = "<item><key>berth.dev/capacity-type</key><value>reserved</value></item>"
        let world = ScriptedWorld([
            page("i-2", token: "<nextToken>a&amp;b</nextToken>"), page("i-1", token: "<nextToken/>", tags: reserved),
        ])
        let machines = try await self.provider(world).machines(of: "gpus")
        #expect(machines.map(\.id.rawValue) == ["i-1", "i-2"])
        #expect(machines.map(\.offering.capacityType) == [.reserved, .spot])
        #expect(machines.last?.offering == self.request.offering)
        #expect(await world.transport.forms.last?.contains("NextToken=a%26b") == true)
    }
}
