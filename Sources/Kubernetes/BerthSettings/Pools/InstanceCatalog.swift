package import SchedulingModel

/// A machine type that can be bought, with its shape and prices.
package struct MachineType: Hashable, Sendable {
    package enum Cloud: String {
        case aws, azure, gcp

        /// The date of the on-demand list prices.
        package var priceDate: String {
            switch self {
            case .aws: "2026-07-20"
            case .azure: "2026-06-18"
            case .gcp: "2026-06-23"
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
    package var prices: [CapacityType: Int64] = [:]
    /// Share of spot machines that the cloud reclaims within a month, in percent.
    package var monthlyInterruptionPercent = Self.unknownInterruptionPercent

    package init(name: String, cpuCount: Int64, memoryMiB: Int64) {
        self.name = name
        self.cpuCount = cpuCount
        self.memoryMiB = memoryMiB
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

/// The built-in catalogue of machine types and prices.
package enum InstanceCatalog {
    package static let machines: [String: MachineType] = {
        let rows = Self.table.split(separator: "\n").compactMap { MachineType(catalogRow: $0.split(separator: " ")) }
        return Dictionary(rows.map { ($0.name, $0) }, uniquingKeysWith: { first, _ in first })
    }()
}

extension MachineType {
    fileprivate init?(catalogRow words: [Substring]) {
        guard words.count == 12, let cpus = Int64(words[6]), let memory = Int64(words[7]) else { return nil }
        self.init(name: String(words[1]), cpuCount: cpus, memoryMiB: memory)
        self.cloud = Cloud(rawValue: String(words[0]))
        self.architecture = String(words[2])
        self.deviceResource = ResourceName(String(words[3]))
        self.deviceCount = Int(words[4]) ?? 0
        self.memoryMiBPerDevice = Int64(words[5])
        self.efaInterfaces = Int(words[8]) ?? 0
        self.prices[.onDemand] = Int64(words[9])
        self.prices[.spot] = Int64(words[10])
        self.monthlyInterruptionPercent = Self.percent(ofBand: words[11])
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
