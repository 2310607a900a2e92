public import KubernetesAPI
public import SchedulingModel

/// Makes node pools from the settings in `berth.yaml`, with one offering for each machine type, zone and capacity type
/// that has a price.
///
/// For each offering, the builder predicts the labels of a new node and imports that node like a real one.
public struct NodePoolBuilder: Sendable {
    let configuration: BerthConfiguration
    let topology: Topology
    let surroundings: NodeSurroundings

    public init(
        configuration: BerthConfiguration, topology: Topology, surroundings: NodeSurroundings = NodeSurroundings()
    ) {
        self.configuration = configuration
        self.topology = topology
        self.surroundings = surroundings
    }

    /// - Returns: The pools in the order of `berth.yaml`, and a finding for each machine type that is unknown or has no
    ///   price.
    public func pools() -> (pools: [NodePool], findings: [Finding]) {
        var findings: [Finding] = []
        let pools = self.configuration.pools.map { settings in
            var offerings: [NodeOffering] = []
            var maxNodes = settings.maxNodes
            for name in settings.instanceTypes {
                guard let machine = Self.machine(name, settings) else {
                    findings.append(
                        Self.finding(
                            settings, "instanceTypes", "machine type \(name)",
                            "a machine type in the built-in catalogue or in machineTypes"))
                    continue
                }
                let found = self.offerings(of: machine, settings)
                let isOnlyReserved = settings.capacityTypes == [.reserved] && !settings.reservations.isEmpty
                if found.isEmpty, !settings.zones.isEmpty, !settings.capacityTypes.isEmpty, !isOnlyReserved {
                    findings.append(
                        Self.finding(settings, "prices", "\(name) without a price", "a price for it in prices"))
                }
                // A GKE node pool with a multi-host TPU topology cannot grow beyond that topology.
                if let slice = TPUSlice(poolLabels: settings.labels, chipsPerHost: machine.deviceCount) {
                    maxNodes = min(maxNodes, slice.hostCount)
                }
                offerings += found
            }
            var pool = NodePool(
                name: settings.name, offerings: offerings, minNodes: min(settings.minNodes, maxNodes),
                maxNodes: maxNodes)
            pool.priority = settings.priority
            pool.warmNodes = settings.warmNodes
            pool.movesPods = settings.consolidation == .whenUnderUsed
            pool.schedules = settings.schedules
            pool.bootSeconds = settings.bootSeconds
            pool.disruptionBudgets = settings.disruptionBudgets
            pool.replacesLostMachines = settings.provider?.replacesLostMachines ?? false
            Self.describeProvider(of: settings, in: &pool)
            pool.providerText = self.configuration.providerText(of: settings)
            pool.mayHaveOtherZones =
                self.configuration.findsPools && pool.usesNodeClaims && pool.isBesideAutoscaler
            pool.consolidateAfterSeconds = settings.consolidateAfterSeconds
            pool.spendLimits = [
                settings.maxPerHourMicroUSD.map { SpendLimit(.pool, maxPerHourMicroUSD: $0) },
                self.configuration.capacity.maxPerHourMicroUSD.map { SpendLimit(.total, maxPerHourMicroUSD: $0) },
                // The controller replaces the amount by what is left of it.
                self.configuration.capacity.maxPerMonthMicroUSD.map { SpendLimit(.month, maxPerHourMicroUSD: $0) },
            ].compactMap(\.self)
            pool.limits = settings.limits
            pool.limitGroup = settings.limitGroup
            pool.daemons = self.surroundings.daemons
            pool.declaredLabels = settings.labels
            pool.declaredAllocatable = settings.allocatable
            pool.launchSharesNVLink = settings.launchShares == "nvlink"
            if let shared = settings.launchShares, shared != "nvlink" {
                pool.launchLevel = self.topology.levels.firstIndex { $0.name == shared || $0.labelKey == shared }
                if pool.launchLevel == nil {
                    let levels = self.topology.levels.map(\.name) + ["nvlink"]
                    findings.append(
                        Self.finding(
                            settings, "launchShares", "launchShares \(shared)",
                            "a topology level of this cluster or nvlink: \(levels.joined(separator: ", "))"))
                }
            }
            return pool
        }
        return (pools, findings)
    }

    private static func describeProvider(of settings: PoolSettings, in pool: inout NodePool) {
        pool.nodeLifeSeconds = settings.provider?.nodeLifeSeconds
        var group = FoundNodeGroup.name(in: settings.labels) == nil ? [:] : settings.labels
        switch settings.provider {
        case .provisioningRequests(let requests):
            pool.launchWaitSeconds = requests.waitSeconds
            pool.groupLabels = requests.nodeSelector
            pool.isBesideAutoscaler = true
            // GKE does not reuse the nodes of a queued request.
            pool.reusesLeavingNodes = requests.provisioningClass == .atomic
            group.merge(requests.nodeSelector) { $1 }
        case .nodeClaims(let claims):
            pool.launchesFailLate = true
            pool.usesNodeClaims = true
            // Karpenter may be unable to buy the machines of a pool that is not one of its own NodePools.
            pool.isBesideAutoscaler = claims.checksNodePoolLimits
            pool.attachesEFAOnRequest = settings.allocatable[.efa] == 0
            pool.openLabels = claims.requirements.filter { $0.isOwnLabel && settings.labels[$0.key] == nil }
                .map(\.labelRequirement)
            // Another NodePool only lends its name to the claims, and its nodes may be of another node class.
            if claims.checksNodePoolLimits { group["karpenter.sh/nodepool"] = claims.nodePool }
        case .ec2Fleet, .autoScalingGroups, .eksNodegroups, .clusterAPI, nil: break
        }
        if !group.isEmpty { pool.peerLabels = settings.labels.merging(group) { $1 } }
    }

    private static func finding(
        _ settings: PoolSettings, _ field: String, _ found: String, _ expected: String
    ) -> Finding {
        Finding(
            .warning, origin: ManifestOrigin(file: "configuration"), field: "pools[\(settings.name)].\(field)",
            found: found,
            expected: expected)
    }

    static func machine(_ name: String, _ settings: PoolSettings) -> MachineType? {
        settings.machineTypes.first { $0.name == name }.map(MachineType.init) ?? settings.catalog[name]
    }

    private func offerings(of machine: MachineType, _ settings: PoolSettings) -> [NodeOffering] {
        let prices = MachinePrices(machine, in: settings)
        return settings.zones.flatMap { zone in
            settings.capacityTypes.compactMap { capacityType in
                let key = OfferingKey(instanceType: machine.name, zone: zone, capacityType: capacityType)
                let reservations = settings.reservations(of: key)
                if capacityType == .reserved, reservations.isEmpty, !settings.reservations.isEmpty { return nil }
                // A reservation is paid for whether it is used or not, so using it costs nothing more.
                let paid = reservations.isEmpty ? nil : MachinePrices.Price(microUSDPerHour: 0, isEstimate: false)
                guard let price = prices.own(capacityType, in: zone) ?? paid ?? prices.price(capacityType, in: zone)
                else { return nil }
                var offering = NodeOffering(
                    pool: settings.name, key: key, pricePerHourMicroUSD: price.microUSDPerHour,
                    interruptionsPerHour: capacityType == .spot ? machine.interruptionsPerHour : 0,
                    template: self.template(machine, key, settings))
                offering.capacity = machine.capacity
                offering.isBlocked = settings.unavailable.contains(key)
                offering.onDemandPerHourMicroUSD = prices.price(.onDemand, in: zone)?.microUSDPerHour
                offering.isPriceEstimated = price.isEstimate
                let counts = reservations.compactMap(\.count)
                if !counts.isEmpty, counts.count == reservations.count { offering.supplyLimit = counts.reduce(0, +) }
                // Karpenter chooses among the reservations, so a machine's end is known only if all end together.
                if Set(reservations.map(\.blockEndSeconds)).count == 1, let end = reservations[0].blockEndSeconds {
                    offering.endSeconds = end.subtractingSaturated(reservations[0].blockLeadSeconds)
                }
                return offering
            }
        }
    }
}
