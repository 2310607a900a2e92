public import KubernetesAPI
import SchedulingModel

extension BerthConfiguration {
    public static let apiVersion = "berth.dev/v1alpha1"
    public static let kind = "BerthConfiguration"

    /// Reads a configuration file, YAML or JSON.
    ///
    /// - Parameters:
    ///   - file: The file name that findings mention.
    ///   - forController: Whether a pool without a limit is an error. A dry run buys nothing, and only warns.
    /// - Returns: The configuration, with defaults for missing and unusable fields, and one finding for each unknown or
    ///   unusable field.
    public static func read(
        _ bytes: [UInt8], file: String, forController: Bool = false
    ) -> (configuration: Self, findings: [Finding]) {
        let contents = ManifestReader.read(bytes, file: file, apiVersion: Self.apiVersion, kind: Self.kind)
        var configuration = Self()
        // An empty file, or one with only comments, means all defaults.
        if contents.objects.isEmpty, contents.findings.allSatisfy({ $0.severity == .warning }) {
            return (configuration, [])
        }
        var findings = contents.findings
        for (index, object) in contents.objects.enumerated() {
            guard object.kind == Self.kind, object.apiVersion == Self.apiVersion else {
                findings.append(
                    Finding(
                        .error, origin: object.origin, object: object.title,
                        found: "\(object.apiVersion) \(object.kind)", expected: "\(Self.apiVersion) \(Self.kind)"))
                continue
            }
            guard index == 0 else {
                findings.append(
                    Finding(
                        .error, origin: object.origin, object: object.title, found: "another object",
                        expected: "one \(Self.kind)"))
                continue
            }
            configuration = object.read(Self.self, into: &findings, takingText: true) ?? configuration
            findings += configuration.missingLimits(as: forController ? .error : .warning, in: object)
        }
        return (configuration, findings.map(Self.withoutTitle))
    }

    /// The file holds one object, which needs no name. So the file and the key say where a mistake is.
    private static func withoutTitle(_ finding: Finding) -> Finding {
        guard finding.object?.hasPrefix(Self.kind + " ") == true else { return finding }
        return Finding(
            finding.severity, origin: finding.origin, field: finding.field, found: finding.found,
            expected: finding.expected)
    }

    public static func read(_ text: String, file: String) -> (configuration: Self, findings: [Finding]) {
        self.read(Array(text.utf8), file: file)
    }
}

extension BerthConfiguration: ObjectReadable {
    public init?(reading fields: ObjectReader) {
        self.init()
        fields.refuseFields(besides: [
            "apiVersion", "kind", "metadata", "schedulerNames", "extendedSchedulerNames", "placementGate", "topology",
            "allReduce", "sharedDevicesAllocationPolicy", "gpuSharing", "deviceMemoryMiB", "gpushareMemoryUnit",
            "limits", "pools", "catalog", "capacity", "preemption", "nominations", "queue", "aws", "health",
            "ownedDeviceDrivers", "prometheus",
        ])
        if fields.has("schedulerNames") { self.schedulerNames = fields.strings("schedulerNames") }
        if fields.has("extendedSchedulerNames") {
            self.extendedSchedulerNames = fields.strings("extendedSchedulerNames")
        }
        if let gate = fields.field("placementGate") == nil ? nil : fields.requiredString("placementGate") {
            self.placementGate = gate
        }
        if let topology = fields.object("topology") { self.topology = TopologySettings(reading: topology) }
        if let health = fields.object("health") { self.health = HealthSettings(reading: health) }
        if let allReduce = fields.object("allReduce") { self.allReduce = AllReduceModel(reading: allReduce) }
        self.sharedDevicesAllocationPolicy =
            fields.choice("sharedDevicesAllocationPolicy", as: SharedDevicesAllocationPolicy.self) ?? .distributed
        self.gpuSharing = fields.choice("gpuSharing", as: GPUSharingRule.self) ?? .allowed
        self.gpushareMemoryUnit = fields.choice("gpushareMemoryUnit", as: GPUShareMemoryUnit.self) ?? .gibibytes
        self.preemption = fields.choice("preemption", as: Preemption.self) ?? .enabled
        self.nominations = fields.choice("nominations", as: Nominations.self) ?? .released
        if let queue = fields.object("queue") { self.queue = QueuePolicy(reading: queue) }
        if let memory = fields.object("deviceMemoryMiB") {
            for (product, _) in memory.value.members {
                guard let amount = memory.positiveInteger(product) else { continue }
                self.deviceMemoryMiB[product] = min(amount, BerthConfiguration.deviceMemoryMiBLimit)
            }
        }
        self.ownedDeviceDrivers = Set(fields.strings("ownedDeviceDrivers"))
        self.findsPools = fields.field("pools")?.string == "auto"
        if !self.findsPools { self.pools = Self.pools(fields) }
        self.catalog = InstanceCatalog(fields.string("catalog") ?? "") { line in
            fields.report(
                "catalog", expected: "in line \(line), a machine type as Scripts/generate_catalog.py prints it")
        }
        for index in self.pools.indices { self.pools[index].catalog = self.catalog }
        self.aws = fields.object("aws", as: AWSSettings.self)
        if self.aws == nil, !fields.has("aws"), self.pools.contains(where: { $0.provider?.isAWS == true }) {
            fields.report("aws", expected: "clusterName, which pools on AWS require")
        }
        self.prometheus = fields.object("prometheus", as: PrometheusSettings.self)
        if let capacity = fields.object("capacity") { self.capacity = CapacitySettings(reading: capacity) }
        if let limits = fields.object("limits") {
            limits.refuseFields(besides: ["searchSteps"])
            self.limits.searchSteps = limits.positiveInteger("searchSteps").map { Int(clamping: $0) }
        }
    }
}

extension BerthConfiguration {
    /// One mistyped Job could buy a thousand machines. The other providers have node groups with a maximum.
    private func missingLimits(as severity: Finding.Severity, in object: ManifestObject) -> [Finding] {
        self.pools.enumerated().compactMap { index, pool in
            switch pool.provider {
            case .ec2Fleet?, .nodeClaims?: if self.limitsPurchases(of: pool) { return nil }
            case .autoScalingGroups?, .eksNodegroups?, .clusterAPI?, .provisioningRequests?, nil: return nil
            }
            return Finding(
                severity, origin: object.origin, field: "pools[\(index)].maxNodes", found: "nothing",
                expected: "a limit, without which the controller refuses pool \(pool.name): add \(Self.limitHint)")
        }
    }

    /// Reads all pools. If two have the same name, the first counts.
    private static func pools(_ fields: ObjectReader) -> [PoolSettings] {
        var names: Set<String> = []
        let pools = fields.objects("pools", as: PoolSettings.self).filter { names.insert($0.name).inserted }
        guard let all = fields.field("pools"), all.elements.allSatisfy(\.isObject) else { return pools }
        names = []
        for pool in fields.objects("pools") {
            guard let name = pool.field("name")?.string, !names.insert(name).inserted else { continue }
            pool.report("name", expected: "a unique name")
        }
        return pools
    }
}

extension BerthConfiguration.TopologySettings {
    init(reading fields: ObjectReader) {
        self.init()
        fields.refuseFields(besides: ["preset", "levels", "nvlinkLabelKeys"])
        self.preset = fields.choice("preset", as: TopologyPreset.self) ?? .auto
        if fields.has("nvlinkLabelKeys") { self.nvlinkLabelKeys = fields.strings("nvlinkLabelKeys") }
        guard fields.has("levels") else { return }
        var levels: [TopologyLevel] = []
        for level in fields.objects("levels") {
            level.refuseFields(besides: ["name", "labelKey"])
            guard let key = level.requiredString("labelKey") else { continue }
            let name = level.string("name") ?? key
            if BerthConfiguration.reservedLevelNames.contains(name)
                || levels.contains(where: { $0.name == name || $0.labelKey == key })
            {
                level.report("name", expected: "a unique name and a unique label, other than host and nvlink")
                continue
            }
            levels.append(TopologyLevel(name: name, labelKey: key))
        }
        self.levels = levels
    }
}

extension AllReduceModel {
    /// Reads the `allReduce` settings. The user's rates go before the built-in rates, because the first match is used.
    fileprivate init(reading fields: ObjectReader) {
        self.init()
        fields.refuseFields(besides: [
            "payloadBytes", "nvlink", "pcieBytesPerSecond", "network", "tcpBytesPerSecondPerNode",
        ])
        if let payload = fields.quantity("payloadBytes") {
            if payload.isNegative || payload.isZero {
                fields.report("payloadBytes", expected: "an amount above 0")
            } else {
                self.payloadBytes = payload.units(rounding: .up)
            }
        }
        self.nvlinkRates.insert(contentsOf: Self.rates(reading: fields.objects("nvlink"), key: "product"), at: 0)
        self.networkRates.insert(contentsOf: Self.rates(reading: fields.objects("network"), key: "resource"), at: 0)
        self.pcieBytesPerSecond = fields.positiveNumber("pcieBytesPerSecond") ?? self.pcieBytesPerSecond
        self.tcpBytesPerSecondPerNode =
            fields.positiveNumber("tcpBytesPerSecondPerNode") ?? self.tcpBytesPerSecondPerNode
    }

    private static func rates(reading entries: [ObjectReader], key: String) -> [Rate] {
        entries.compactMap { fields in
            fields.refuseFields(besides: [key, "bytesPerSecond"])
            guard let pattern = fields.requiredString(key) else { return nil }
            guard let rate = fields.positiveNumber("bytesPerSecond") else {
                if !fields.has("bytesPerSecond") { fields.report("bytesPerSecond", expected: "a number above 0") }
                return nil
            }
            return Rate(pattern, bytesPerSecond: rate)
        }
    }
}

extension ObjectReader {
    /// Reports each field that is not in `known`, so that a misspelt setting does not silently keep its default.
    func refuseFields(besides known: Set<String>) {
        for (key, _) in self.value.members where !known.contains(key) {
            self.report(key, expected: "one of \(known.sorted().joined(separator: ", "))")
        }
    }

    fileprivate func positiveInteger(_ key: String) -> Int64? {
        guard let number = self.integer(key) else { return nil }
        guard number > 0 else {
            self.report(key, expected: "a whole number above 0")
            return nil
        }
        return number
    }

    /// - Parameter most: An upper limit, for values that are later converted to integers.
    func positiveNumber(_ key: String, atMost most: Int? = nil) -> Double? {
        guard let number = self.number(key) else { return nil }
        guard number > 0, number <= most.map(Double.init) ?? .greatestFiniteMagnitude else {
            self.report(key, expected: "a number above 0" + (most.map { ", at most \($0)" } ?? ""))
            return nil
        }
        return number
    }
}
