package import SchedulingModel

/// A machine type that can be bought, with its shape and prices.
package struct MachineType: Hashable, Sendable {
    package enum Cloud: String {
        case aws, azure, gcp

        /// Whether the zone is in the region whose prices the catalogue has.
        package func hasListPrices(in zone: String) -> Bool {
            switch self {
            case .aws: zone.dropLast() == "us-east-1"
            case .azure: zone.dropLast() == "eastus-"
            case .gcp: zone.dropLast() == "us-central1-"
            }
        }
    }

    package var name: String
    /// Nil for a machine that is not in the catalogue.
    package var cloud: Cloud?
    package var architecture = "amd64"
    /// Nil for a machine without accelerators.
    package var deviceResource: ResourceName?
    package var deviceCount = 0
    /// The DRA driver that publishes the devices, if the settings name one.
    package var deviceDriver: String?
    package var memoryMiBPerDevice: Int64?
    package var cpuCount: Int64
    package var memoryMiB: Int64
    package var efaInterfaces = 0
    /// How many pods with a security group of their own the machine can run.
    package var podInterfaces: Int64 = 0
    /// Whether the cloud no longer sells the type to everyone.
    package var isRetired: Bool = false
    package var prices: [CapacityType: Int64] = [:]
    /// Whether the spot price is the on-demand price less a published average saving.
    package var isSpotPriceEstimated = false
    /// The date of the list prices; nil if unknown.
    package var priceDate: String?
    /// Further properties. At AWS: Karpenter's labels without `karpenter.k8s.aws/instance-`, and `neuroncores`. At
    /// Google: `accelerator`, the value of GKE's accelerator label.
    package var facts: [String: String] = [:]
    /// Share of spot machines that the cloud reclaims within a month, in percent.
    package var monthlyInterruptionPercent = Self.unknownInterruptionPercent

    package init(name: String, cpuCount: Int64, memoryMiB: Int64) {
        self.name = name
        self.cpuCount = cpuCount
        self.memoryMiB = memoryMiB
    }

    package init(_ own: PoolSettings.MachineSetting) {
        self.init(name: own.name, cpuCount: own.cpuCount, memoryMiB: own.memoryMiB)
        self.deviceResource = own.deviceCount > 0 ? own.deviceResource : nil
        self.deviceCount = own.deviceCount
        self.deviceDriver = own.deviceDriver
        self.memoryMiBPerDevice = own.memoryMiBPerDevice
        self.architecture = own.architecture
        self.monthlyInterruptionPercent = own.monthlyInterruptionPercent ?? Self.unknownInterruptionPercent
    }

    package var capacity: ResourceAmounts {
        var amounts = ResourceAmounts([
            .cpu: min(self.cpuCount, 1 << 40) * 1000, .memory: min(self.memoryMiB, 1 << 40) << 20,
        ])
        if let deviceResource { amounts[deviceResource] = Int64(self.deviceCount) }
        return amounts
    }

    /// The monthly interruption rate assumed for machine types without a known rate: the highest rate in the catalogue.
    package static let unknownInterruptionPercent = 25.0

    /// Interruptions expected per hour: -ln(1 - share) / 730, where share is the monthly interruption rate. The
    /// logarithm is computed as a series, so that the result is identical on every platform.
    package var interruptionsPerHour: Double {
        let share = min(max(self.monthlyInterruptionPercent / 100, 0), 0.9)
        var (power, sum) = (share, 0.0)
        for term in 1...64 {
            sum += power / Double(term)
            power *= share
        }
        return sum / 730
    }
}

/// Machine types and their list prices: the built-in ones, and those of the field `catalog` in `berth.yaml`.
///
/// A catalogue has one machine type per line: cloud, type, architecture, resource, devices, MiB per device, vCPUs,
/// memory in MiB, EFA interfaces, on-demand and spot price in micro-dollars per hour, monthly interruptions in percent,
/// and any `key=value` facts. A dash means unknown, and `~` marks an estimate. A line `date CLOUD DAY` dates the prices
/// of the lines below it.
package struct InstanceCatalog: Hashable, Sendable {
    /// The built-in machine types, by name.
    package static let machines = InstanceCatalog(Self.table) { _ in }.own

    /// They take precedence over the built-in types.
    private var own: [String: MachineType] = [:]

    package init() {}

    /// - Parameter refuse: Called with the number of each line that cannot be read.
    init(_ text: String, refuse: (Int) -> Void) {
        var dates: [Substring: String] = [:]
        for (index, line) in text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline).enumerated() {
            let words = line.split(whereSeparator: \.isWhitespace)
            if words.count == 3, words[0] == "date" {
                dates[words[1]] = String(words[2])
            } else if var machine = MachineType(catalogRow: words) {
                machine.priceDate = dates[words[0]]
                self.own[machine.name] = machine
            } else if !words.isEmpty {
                refuse(index + 1)
            }
        }
    }

    package subscript(name: String) -> MachineType? { self.own[name] ?? Self.machines[name] }

    /// Sorted by name.
    package var all: [MachineType] { Self.machines.merging(self.own) { $1 }.values.sorted { $0.name < $1.name } }
}

extension MachineType {
    fileprivate init?(catalogRow words: [Substring]) {
        func number(_ word: Substring, in range: ClosedRange<Int64>) -> Int64? {
            Int64(word).flatMap { range.contains($0) ? $0 : nil }
        }
        guard words.count >= 12, let devices = number(words[4], in: 1...1024),
            let cpus = number(words[6], in: 1...100_000), let memory = number(words[7], in: 1...(1 << 40)),
            let interfaces = number(words[8], in: 0...1024)
        else { return nil }
        self.init(name: String(words[1]), cpuCount: cpus, memoryMiB: memory)
        self.cloud = Cloud(rawValue: String(words[0]))
        self.architecture = String(words[2])
        self.deviceResource = ResourceName(String(words[3]))
        self.deviceCount = Int(devices)
        self.memoryMiBPerDevice = number(words[5], in: 1...(1 << 30))
        self.efaInterfaces = Int(interfaces)
        self.isSpotPriceEstimated = words[10].hasPrefix("~")
        for (type, word) in [(CapacityType.onDemand, words[9]), (.spot, words[10].drop { $0 == "~" })] where word != "-"
        {
            guard let price = number(word, in: 0...1_000_000_000_000) else { return nil }
            self.prices[type] = price
        }
        self.monthlyInterruptionPercent = Self.percent(ofBand: words[11])
        for word in words.dropFirst(12) {
            guard let equals = word.firstIndex(of: "=") else { return nil }
            self.facts[String(word[..<equals])] = String(word[equals...].dropFirst())
        }
        self.podInterfaces = self.facts.removeValue(forKey: "pod-eni").flatMap { number($0[...], in: 0...1024) } ?? 0
        self.isRetired = self.facts.removeValue(forKey: "retired") == "true"
    }

    /// The middle of the band that AWS publishes, in percent; 25 for `>20`.
    private static func percent(ofBand band: Substring) -> Double {
        switch band {
        case "<5": 2.5
        case "5-10": 7.5
        case "10-15": 12.5
        case "15-20": 17.5
        default: self.unknownInterruptionPercent
        }
    }
}
