public import KubernetesAPI
package import SchedulingModel

extension PoolSettings: ObjectReadable {
    public init?(reading fields: ObjectReader) {
        fields.refuseFields(besides: [
            "name", "instanceTypes", "zones", "capacityTypes", "minNodes", "maxNodes", "labels", "taints",
            "allocatable", "launchShares", "prices", "machineTypes", "provider", "priority", "warmNodes", "schedules",
            "disruptionBudgets", "consolidation", "bootSeconds", "limits", "limitGroup", "maxUSDPerHour",
            "consolidateAfterSeconds", "reserved", "overlays", "reservations", "priceFactor",
        ])
        guard let name = Self.name(fields) else { return nil }
        self.init(
            name: name, instanceTypes: Self.names("instanceTypes", fields), zones: Self.names("zones", fields))
        if fields.has("capacityTypes") { self.capacityTypes = Self.capacityTypes(fields) }
        self.minNodes = Int(clamping: fields.integer("minNodes", in: 0...1_000_000) ?? 0)
        // An unreadable limit must not allow unlimited purchases.
        let most = fields.integer("maxNodes", in: 0...1_000_000)
        self.maxNodes = Int(clamping: most ?? (fields.has("maxNodes") ? 0 : 1000))
        self.statesMaxNodes = fields.has("maxNodes")
        if self.minNodes > self.maxNodes { fields.report("minNodes", expected: "at most maxNodes, \(self.maxNodes)") }
        self.priority = Int(clamping: fields.integer("priority", in: Self.priorities) ?? 0)
        self.warmNodes = Int(clamping: fields.integer("warmNodes", in: 0...1_000_000) ?? 0)
        if self.warmNodes > self.maxNodes { fields.report("warmNodes", expected: "at most maxNodes, \(self.maxNodes)") }
        self.consolidation = fields.choice("consolidation", as: Consolidation.self) ?? .whenUnderUsed
        self.bootSeconds = fields.integer("bootSeconds", in: 0...3600) ?? self.bootSeconds
        self.readTimes(fields)
        self.labels = fields.stringMap("labels")
        self.taints = fields.objects("taints", as: Node.Taint.self).map(Taint.init)
        self.allocatable = fields.amounts("allocatable")
        self.reserved = fields.amounts("reserved")
        self.overlays = fields.objects("overlays", as: NodeOverlay.self)
        self.maxPerHourMicroUSD = fields.spendLimit("maxUSDPerHour")
        self.consolidateAfterSeconds = fields.integer("consolidateAfterSeconds", in: 0...(1 << 40)) ?? 0
        self.limitGroup = fields.string("limitGroup")
        self.machineTypes = fields.objects("machineTypes", as: MachineSetting.self)
        let devices: [String] = self.machineTypes.map(\.deviceResource.rawValue)
        let limits = fields.quantities("limits")
        if limits.values.contains(where: \.isNegative) { fields.report("limits", expected: "amounts from 0") }
        if limits.keys.contains(where: { !Self.mayLimit(ResourceName($0)) && !devices.contains($0) }) {
            fields.report("limits", expected: "cpu, memory, nodes, or an accelerator such as nvidia.com/gpu")
        }
        let amounts = ResourceAmounts(offered: limits)
        for name in limits.keys { self.limits[ResourceName(name)] = amounts[ResourceName(name)] }
        self.launchShares = fields.string("launchShares")
        self.prices = fields.objects("prices", as: PriceSetting.self)
        if let factors = fields.object("priceFactor") {
            let types = [CapacityType.spot, .onDemand]
            factors.refuseFields(besides: Set(types.map(\.rawValue)))
            for type in types { self.priceFactors[type] = factors.positiveNumber(type.rawValue, atMost: 100) }
        }
        self.provider = fields.object("provider", as: ProviderSetting.self)
        self.readReservations(fields)
        self.checkNames(fields)
    }

    /// The values that `priority` may have.
    package static let priorities: ClosedRange<Int64> = -1_000_000...1_000_000

    /// Whether `limits` may name the resource.
    package static func mayLimit(_ resource: ResourceName) -> Bool {
        [.cpu, .memory, .nodes].contains(resource) || resource.isAccelerator
    }

    static func capacityTypes(_ fields: ObjectReader) -> [CapacityType] {
        Self.names("capacityTypes", fields).compactMap { text in
            if let type = CapacityType(rawValue: text) { return type }
            fields.report("capacityTypes", expected: "spot, on-demand or reserved")
            return nil
        }
    }
}

extension PoolSettings.PriceSetting: ObjectReadable {
    public init?(reading fields: ObjectReader) {
        fields.refuseFields(besides: ["instanceType", "capacityType", "zone", "usdPerHour", "isEstimate"])
        guard let type = fields.requiredString("instanceType"),
            let capacity = fields.requiredChoice("capacityType", as: CapacityType.self)
        else { return nil }
        guard let price = fields.number("usdPerHour"), price >= 0, price < 1e6 else {
            fields.report("usdPerHour", expected: "dollars per hour, 0 or more")
            return nil
        }
        self.init(
            instanceType: type, capacityType: capacity, zone: fields.string("zone"),
            microUSDPerHour: Int64((price * 1e6).rounded()))
        self.isEstimate = fields.boolean("isEstimate") ?? false
    }
}

extension PoolSettings.MachineSetting: ObjectReadable {
    public init?(reading fields: ObjectReader) {
        fields.refuseFields(besides: [
            "name", "cpu", "memoryMiB", "deviceResource", "deviceCount", "deviceDriver", "memoryMiBPerDevice",
            "architecture",
            "monthlyInterruptionPercent",
        ])
        guard let name = fields.requiredString("name"), let cpus = fields.requiredInteger("cpu", in: 1...100_000),
            let memory = fields.requiredInteger("memoryMiB", in: 1...(1 << 40))
        else { return nil }
        self.init(
            name: name, cpuCount: cpus, memoryMiB: memory,
            deviceResource: ResourceName(fields.string("deviceResource") ?? "nvidia.com/gpu"),
            deviceCount: Int(clamping: fields.integer("deviceCount", in: 0...1024) ?? 0),
            memoryMiBPerDevice: fields.integer("memoryMiBPerDevice", in: 1...(1 << 30)),
            architecture: fields.string("architecture") ?? "amd64",
            monthlyInterruptionPercent: Self.percent(fields))
        self.deviceDriver = fields.string("deviceDriver")
    }

    private static func percent(_ fields: ObjectReader) -> Double? {
        guard let percent = fields.number("monthlyInterruptionPercent") else { return nil }
        guard (0...100).contains(percent) else {
            fields.report("monthlyInterruptionPercent", expected: "a number from 0 to 100")
            return nil
        }
        return percent
    }
}

extension CapacitySettings {
    init(reading fields: ObjectReader) {
        self.init()
        fields.refuseFields(besides: [
            "lostWorkHours", "restartHours", "emptyDelaySeconds", "unreadyDelaySeconds", "consolidateAfterSeconds",
            "hoursPerWeek", "maxUSDPerHour", "maxUSDPerMonth", "leavePodsToAutoscaler", "jobsResume", "trySpotOnce",
        ])
        self.leavesPodsToAutoscaler = fields.boolean("leavePodsToAutoscaler") ?? true
        self.maxPerHourMicroUSD = fields.spendLimit("maxUSDPerHour")
        self.maxPerMonthMicroUSD = fields.spendLimit("maxUSDPerMonth")
        let (hoursOfAYear, secondsOfAMonth) = (8760, 2_592_000)
        self.triesSpotOnce = fields.boolean("trySpotOnce")
        self.jobsResume = fields.boolean("jobsResume") ?? false
        if let hours = fields.positiveNumber("lostWorkHours", atMost: hoursOfAYear) {
            self.lostWorkHours = hours
            // Earlier releases took the number for that statement too.
            if !fields.has("jobsResume") {
                fields.report(
                    "jobsResume",
                    expected:
                        "a choice beside lostWorkHours: `jobsResume: true` if every job with retries resumes from checkpoints, otherwise `jobsResume: false`"
                )
            }
        }
        self.restartHours = fields.positiveNumber("restartHours", atMost: hoursOfAYear) ?? self.restartHours
        self.emptyDelaySeconds =
            fields.positiveNumber("emptyDelaySeconds", atMost: secondsOfAMonth) ?? self.emptyDelaySeconds
        self.unreadyDelaySeconds =
            fields.positiveNumber("unreadyDelaySeconds", atMost: secondsOfAMonth) ?? self.unreadyDelaySeconds
        self.consolidateAfterSeconds =
            fields.positiveNumber("consolidateAfterSeconds", atMost: secondsOfAMonth) ?? self.consolidateAfterSeconds
        if let hours = fields.positiveNumber("hoursPerWeek") {
            if hours > 168 { fields.report("hoursPerWeek", expected: "at most 168") }
            self.hoursPerWeek = min(hours, 168)
        }
    }
}

extension ObjectReader {
    func amounts(_ key: String) -> ResourceAmounts {
        let quantities = self.quantities(key)
        if quantities.values.contains(where: \.isNegative) { self.report(key, expected: "amounts from 0") }
        return ResourceAmounts(offered: quantities)
    }

    /// Dollars as millionths. An unreadable limit is 0, so that it does not allow unlimited purchases.
    fileprivate func spendLimit(_ key: String) -> Int64? {
        guard self.has(key) else { return nil }
        guard let dollars = self.number(key) else { return 0 }
        guard (0...1e12).contains(dollars) else {
            self.report(key, expected: "dollars, 0 or more")
            return 0
        }
        return Int64((dollars * 1e6).rounded())
    }
}
