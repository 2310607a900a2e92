public import BerthSettings
public import SchedulingModel

/// Buys EC2 machines with instant fleets. Each fleet has one instance type, one zone, and at least `minCount` machines.
///
/// Every machine has the tags of `EC2Tag`. So machines that were bought before a crash are found again, and two
/// clusters in one account may have pools with the same name.
public struct EC2FleetProvider: NodePoolProvider {
    /// The launch settings of a pool.
    public struct Template: Sendable {
        public var launchTemplateID: String
        /// The subnet ID for each zone.
        public var subnets: [String: String]
        package var reservations: [CapacityReservation] = []

        public init(launchTemplateID: String, subnets: [String: String]) {
            self.launchTemplateID = launchTemplateID
            self.subnets = subnets
        }
    }

    /// The machines of partial launches. The caller deletes them so soon that EC2 may not find them yet.
    private actor LeftMachines {
        private var ids: Set<MachineID> = []

        func add(_ machines: [MachineID]) { self.ids.formUnion(machines) }

        func remove(_ machines: [MachineID]) { self.ids.subtract(machines) }

        func contains(anyOf machines: [MachineID]) -> Bool { !self.ids.isDisjoint(with: machines) }
    }

    /// How often EC2 has throttled each launch. It repeats that answer for the same token, so each further attempt has a
    /// token of its own. These follow from the first, so a new process goes through the same ones and buys nothing twice.
    private actor Attempts {
        private var counts: [String: Int] = [:]

        func token(for launch: String) -> String { self.counts[launch].map { "\(launch.prefix(56))-r\($0)" } ?? launch }

        func noteThrottled(_ launch: String) { self.counts[launch, default: 0] += 1 }
    }

    private let attempts: Attempts = Attempts()
    private let left: LeftMachines = LeftMachines()
    private let client: AWSServiceClient
    private let cluster: String
    private let templates: [String: Template]

    /// - Parameters:
    ///   - cluster: The name of the cluster that owns the machines; unique in the account and region.
    ///   - templates: The launch settings by pool name.
    public init(account: AWSAccount, cluster: String, templates: [String: Template]) throws(AWSError) {
        self.client = try account.client(.ec2)
        self.cluster = cluster
        self.templates = templates
    }

    // MARK: NodePoolProvider

    public func grow(_ request: LaunchRequest) async throws(NodePoolError) -> [LaunchedMachine] {
        let answer = try await self.call(
            try self.createFleet(request, token: await self.attempts.token(for: request.clientToken)))
        let machines = answer.list("fleetInstanceSet").flatMap { $0.list("instanceIds") }.map { MachineID($0.text) }
        guard (request.minCount...request.count).contains(machines.count) else {
            await self.left.add(machines)
            let refusal: NodePoolError = Self.refusal(of: request, launched: machines.count, answer)
            if refusal.code == .throttled { await self.attempts.noteThrottled(request.clientToken) }
            throw refusal.leaving(machines)
        }
        return machines.sorted().map { EC2Instance.launched($0, request.offering, clientToken: request.clientToken) }
    }

    public func delete(_ machines: [MachineID], of pool: String) async throws(NodePoolError) {
        try await EC2Termination(client: self.client).terminate(
            machines, areNew: await self.left.contains(anyOf: machines))
        await self.left.remove(machines)
    }

    public func machines(of pool: String) async throws(NodePoolError) -> [LaunchedMachine] {
        var (found, token) = ([LaunchedMachine](), String?.none)
        repeat {
            var parameters: [(key: String, value: String)] = [
                ("Filter.1.Name", "tag:\(EC2Tag.pool)"), ("Filter.1.Value.1", pool),
                ("Filter.2.Name", "tag:\(EC2Tag.cluster)"), ("Filter.2.Value.1", self.cluster),
                ("Filter.3.Name", "instance-state-name"), ("Filter.3.Value.1", "pending"),
                ("Filter.3.Value.2", "running"),
            ]
            if let token { parameters.append(("NextToken", token)) }
            let answer = try await self.call(Self.query("DescribeInstances", parameters))
            let instances = answer.list("reservationSet").flatMap { $0.list("instancesSet") }
            found += instances.compactMap { EC2Instance($0)?.launched }
            token = answer.text("nextToken")
        } while token != nil
        return found.sorted { $0.id < $1.id }
    }

    public func supply(of pool: PoolSettings) async throws(NodePoolError) -> PoolSupply {
        await EC2Offerings(client: self.client).supply(of: pool)
    }

    public func topologyLabels(
        of machines: [MachineID], in pool: String
    ) async throws(NodePoolError) -> [MachineID: [String: String]] {
        try await EC2Topology(client: self.client).labels(of: machines)
    }

    // MARK: Launching

    private func createFleet(_ request: LaunchRequest, token: String) throws(NodePoolError) -> AWSQuery {
        guard let template = self.templates[request.pool], let subnet = template.subnets[request.offering.zone] else {
            throw NodePoolError(.invalid, "pool \(request.pool) has no subnet in \(request.offering.zone)")
        }
        try request.validate()
        let count = String(request.count)
        let isSpot = request.offering.capacityType == .spot
        let reservation = template.reservations.first {
            request.offering == OfferingKey(instanceType: $0.instanceType, zone: $0.zone, capacityType: .reserved)
        }
        let isBlock = reservation?.blockEndSeconds != nil
        let isInterruptible = reservation?.isInterruptible == true
        let options = isSpot ? "SpotOptions" : "OnDemandOptions"
        var parameters: [(key: String, value: String)] = [
            ("Type", "instant"), ("ClientToken", token),
            (
                "LaunchTemplateConfigs.1.LaunchTemplateSpecification.LaunchTemplateId",
                reservation?.launchTemplateID ?? template.launchTemplateID
            ),
            ("LaunchTemplateConfigs.1.LaunchTemplateSpecification.Version", "$Default"),
            ("LaunchTemplateConfigs.1.Overrides.1.InstanceType", request.offering.instanceType),
            ("LaunchTemplateConfigs.1.Overrides.1.SubnetId", subnet),
            ("TargetCapacitySpecification.TotalTargetCapacity", count),
            (
                "TargetCapacitySpecification.DefaultTargetCapacityType",
                isSpot ? "spot" : isBlock ? "capacity-block" : isInterruptible ? "reserved-capacity" : "on-demand"
            ),
            ("\(options).AllocationStrategy", isSpot ? "capacity-optimized" : "lowest-price"),
            ("\(options).SingleInstanceType", "true"), ("\(options).SingleAvailabilityZone", "true"),
            ("\(options).MinTargetCapacity", String(request.minCount)),
            ("TagSpecification.1.ResourceType", "instance"),
        ]
        if isBlock {
            // EC2 refuses these options for a Capacity Block. So a launch may get too few machines.
            parameters.removeAll { $0.key.hasPrefix(options) }
        } else if isInterruptible {
            parameters.removeAll { $0.key.hasPrefix(options) }
            parameters.append(("ReservedCapacityOptions.ReservationType.1", "interruptible-capacity-reservation"))
        } else if request.offering.capacityType == .reserved, reservation == nil {
            // Open capacity reservations of the account are used first. Machines beyond them would be bought on demand.
            parameters.append(
                ("\(options).CapacityReservationOptions.UsageStrategy", "use-capacity-reservations-first"))
        }
        for (index, tag) in EC2Tag.all(of: request, cluster: self.cluster).enumerated() {
            parameters.append(("TagSpecification.1.Tag.\(index + 1).Key", tag.key))
            parameters.append(("TagSpecification.1.Tag.\(index + 1).Value", tag.value))
        }
        return Self.query("CreateFleet", parameters)
    }

    /// The error for a fleet with too few machines; `noCapacity` by default. Only a throttled fleet without any
    /// machine is tried again.
    private static func refusal(of request: LaunchRequest, launched: Int, _ answer: XMLElement) -> NodePoolError {
        let errors = answer.list("errorSet").map {
            (code: $0.text("errorCode") ?? "", message: $0.text("errorMessage") ?? "")
        }
        let meanings = errors.map { AWSError.meaning(ofCode: $0.code, status: 400) }
        let byRank: [NodePoolError.Code] =
            [.denied, .quota] + (launched == 0 ? [.throttled] : []) + [.noCapacity, .invalid]
        let texts = errors.map { "\($0.code): \($0.message)" }.joined(separator: "; ")
        return NodePoolError(
            byRank.first(where: meanings.contains) ?? .noCapacity,
            "\(request.offering): \(launched) of \(request.count) machines; \(texts)")
    }

    // MARK: Calls

    private static func query(_ action: String, _ parameters: [(key: String, value: String)]) -> AWSQuery {
        AWSQuery(action, version: "2016-11-15", parameters)
    }

    private func call(_ query: AWSQuery) async throws(NodePoolError) -> XMLElement {
        do throws(AWSError) { return try await self.client.send(query) } catch { throw error.poolError }
    }
}
