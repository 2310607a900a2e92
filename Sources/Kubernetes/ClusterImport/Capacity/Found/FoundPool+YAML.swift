import Primitives
import SchedulingModel

extension FoundPool {
    /// The pools as the text of a `berth.yaml` file, with the assumptions about each pool in YAML comments.
    public static func yaml(_ pools: [FoundPool]) -> String {
        let head = "apiVersion: \(BerthConfiguration.apiVersion)\nkind: \(BerthConfiguration.kind)\n"
        guard !pools.isEmpty else { return head + "# No pool with accelerators was found.\npools: []\n" }
        return head + "capacity:\n  # Berth buys nothing above this total price. Set your own.\n"
            + "  maxUSDPerHour: \(Self.suggestedUSDPerHour(pools))\n"
            + "  # As in a discovered pool, a Job without checkpoints gets one try on spot.\n  trySpotOnce: true\npools:\n"
            + pools.map(\.yaml).joined()
    }

    /// Enough for eight of the most expensive machine.
    private static func suggestedUSDPerHour(_ pools: [FoundPool]) -> Int64 {
        let prices = pools.map(\.settings).flatMap { settings in
            settings.prices.map(\.microUSDPerHour)
                + settings.instanceTypes.compactMap { settings.catalog[$0]?.prices[.onDemand] }
        }
        return (prices.max() ?? 0) * 8 / 1_000_000 + 1
    }

    private var yaml: String {
        let settings = self.settings
        var lines = ["# \(self.source)." + (self.priceDate.map { " List prices of \($0)." } ?? "")]
        lines += (self.notes + [self.closure.map { "no nodes are added, because \($0)" }].compactMap(\.self))
            .map { "# Note: \($0)." }
        lines += self.exclusions.map { "# Not bought: \($0)." }
        lines.append("- name: \(YAMLScalar(settings.name))")
        lines.append("  instanceTypes: \(YAMLScalar.list(settings.instanceTypes))")
        lines.append("  zones: \(YAMLScalar.list(settings.zones))")
        lines.append("  capacityTypes: \(YAMLScalar.list(settings.capacityTypes.map(\.rawValue)))")
        lines.append("  maxNodes: \(settings.maxNodes)")
        let limits = settings.limits.map { ($0.key.rawValue, "\($0.key == .cpu ? $0.value / 1000 : $0.value)") }
        if !limits.isEmpty { lines.append("  limits: \(YAMLScalar.map(Dictionary(uniqueKeysWithValues: limits)))") }
        if let group = settings.limitGroup { lines.append("  limitGroup: \(YAMLScalar(group))") }
        if settings.priority != 0 { lines.append("  priority: \(settings.priority)") }
        if !settings.labels.isEmpty { lines.append("  labels: \(YAMLScalar.map(settings.labels))") }
        if !settings.taints.isEmpty { lines.append("  taints: \(YAMLScalar.list(settings.taints))") }
        lines += settings.disruptionYAML + settings.nodeYAML
        if !settings.machineTypes.isEmpty { lines.append("  machineTypes:") }
        for machine in settings.machineTypes {
            var parts = [
                "name: \(YAMLScalar(machine.name))", "cpu: \(machine.cpuCount)", "memoryMiB: \(machine.memoryMiB)",
                "deviceResource: \(YAMLScalar(machine.deviceResource.rawValue))", "deviceCount: \(machine.deviceCount)",
            ]
            if let memory = machine.memoryMiBPerDevice { parts.append("memoryMiBPerDevice: \(memory)") }
            if let driver = machine.deviceDriver { parts.append("deviceDriver: \(YAMLScalar(driver))") }
            if machine.architecture != "amd64" { parts.append("architecture: \(YAMLScalar(machine.architecture))") }
            lines.append("  - {\(parts.joined(separator: ", "))}")
        }
        if settings.prices.contains(where: \.isEstimate) {
            lines.append("  # Assumed: set your own, and remove isEstimate.")
        }
        if !settings.prices.isEmpty { lines.append("  prices:") }
        for price in settings.prices {
            let dollars = "\(Double(price.microUSDPerHour) / 1e6)"
            let zone = price.zone.map { "zone: \(YAMLScalar($0)), " } ?? ""
            lines.append(
                "  - {instanceType: \(YAMLScalar(price.instanceType)), capacityType: \(price.capacityType.rawValue), "
                    + "\(zone)usdPerHour: \(dollars)\(price.isEstimate ? ", isEstimate: true" : "")}")
        }
        lines += settings.provider?.yaml ?? []
        return SafeText.lines(lines)
    }
}

extension PoolSettings {
    fileprivate var disruptionYAML: [String] {
        var lines = self.consolidation == .whenEmpty ? ["  consolidation: whenEmpty"] : []
        if self.consolidateAfterSeconds > 0 {
            lines.append("  consolidateAfterSeconds: \(self.consolidateAfterSeconds)")
        }
        func time(_ minute: Int) -> YAMLScalar {
            YAMLScalar(
                [minute % 1440 / 60, minute % 60].map { ($0 < 10 ? "0" : "") + String($0) }.joined(separator: ":"))
        }
        return lines
            + YAMLScalar.entries("  disruptionBudgets", self.disruptionBudgets) { budget in
                let nodes =
                    switch budget.limit {
                    case .count(let count): "nodes: \(count)"
                    case .percent(let percent): "nodes: \(percent)%"
                    }
                let reasons =
                    budget.reasons != Set(NodeDisruptionBudget.Reason.allCases)
                    ? ["reasons: \(YAMLScalar.list(budget.reasons.map(\.rawValue).sorted()))"] : []
                guard let window = budget.window else { return [nodes] + reasons }
                let days = WeeklyWindow.Day.allCases.filter(window.days.contains).map(\.rawValue)
                return [
                    nodes, "days: \(YAMLScalar.list(days))", "from: \(time(window.startMinute))",
                    "until: \(time(window.startMinute + window.minuteCount))",
                ] + reasons
            }
    }

    fileprivate var nodeYAML: [String] {
        let amounts = [("allocatable", self.allocatable), ("reserved", self.reserved)].filter { !$0.1.isEmpty }
        let overlays = YAMLScalar.entries("  overlays", self.overlays) { overlay in
            [
                overlay.instanceTypes.isEmpty ? nil : "instanceTypes: \(YAMLScalar.list(overlay.instanceTypes))",
                overlay.zones.isEmpty ? nil : "zones: \(YAMLScalar.list(overlay.zones))",
                overlay.labels.isEmpty ? nil : "labels: \(YAMLScalar.map(overlay.labels))",
                overlay.allocatable.isEmpty ? nil : "allocatable: \(YAMLScalar.map(overlay.allocatable))",
            ]
        }
        let reservations = YAMLScalar.entries("  reservations", self.reservations) { reservation in
            [
                "instanceType: \(YAMLScalar(reservation.instanceType))", "zone: \(YAMLScalar(reservation.zone))",
                reservation.id.map { "id: \(YAMLScalar($0))" },
                reservation.isInterruptible.map { "interruptible: \($0)" },
                reservation.blockEndSeconds.map { "blockEnd: \(YAMLScalar(UTCCalendar.text(secondsSince1970: $0)))" },
            ]
        }
        return amounts.map { "  \($0): \(YAMLScalar.map($1))" } + overlays + reservations
    }
}

extension ProviderSetting {
    /// The YAML lines of this provider's settings. Empty for providers that a `FoundPool` never uses.
    fileprivate var yaml: [String] {
        switch self {
        case .nodeClaims(let claims):
            let nodeClass = claims.nodeClass
            var lines = [
                "  provider:", "    nodeClaims:",
                "      nodeClass: {group: \(YAMLScalar(nodeClass.group)), kind: \(YAMLScalar(nodeClass.kind)), "
                    + "name: \(YAMLScalar(nodeClass.name))}",
            ]
            if let pool = claims.nodePool { lines.append("      nodePool: \(YAMLScalar(pool))") }
            if claims.checksNodePoolLimits { lines.append("      checksNodePoolLimits: true") }
            lines.append("      expireAfter: \(YAMLScalar(claims.expireAfter))")
            lines.append("      terminationGracePeriod: \(YAMLScalar(claims.terminationGracePeriod))")
            lines += YAMLScalar.entries("      requirements", claims.requirements) {
                [
                    "key: \(YAMLScalar($0.key))", "operator: \(YAMLScalar($0.operation))",
                    "values: \(YAMLScalar.list($0.values))",
                ]
            }
            if !claims.startupTaints.isEmpty {
                lines.append("      startupTaints: \(YAMLScalar.list(claims.startupTaints))")
            }
            return lines
        case .provisioningRequests(let requests):
            return [
                "  provider:", "    provisioningRequests:", "      class: \(requests.provisioningClass.rawValue)",
                "      namespace: \(YAMLScalar(requests.namespace))",
                "      nodeSelector: \(YAMLScalar.map(requests.nodeSelector))",
            ]
        case .clusterAPI(let groups):
            let names = groups.groups.map { "{name: \(YAMLScalar($0.name))}" }.joined(separator: ", ")
            return [
                "  provider:", "    clusterAPI:", "      namespace: \(YAMLScalar(groups.namespace))",
                "      kind: \(groups.kind.rawValue)", "      groups: [\(names)]",
            ]
        case .ec2Fleet, .autoScalingGroups, .eksNodegroups: return []
        }
    }
}

/// A string as a YAML scalar, quoted if YAML could read it as something else.
private struct YAMLScalar: CustomStringConvertible {
    private let text: String

    init(_ text: String) { self.text = text }

    var description: String {
        let isPlain =
            self.text.first.map { $0.isASCII && $0.isLetter } ?? false
            && self.text.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "-_./+".contains($0)) }
            && !["true", "false", "yes", "no", "on", "off", "null", "y", "n"].contains(self.text.lowercased())
        if isPlain { return self.text }
        return "\"" + self.text.replacing("\\", with: "\\\\").replacing("\"", with: "\\\"") + "\""
    }

    static func list(_ texts: [String]) -> String {
        "[" + texts.map { "\(YAMLScalar($0))" }.joined(separator: ", ") + "]"
    }

    static func map(_ texts: [String: String]) -> String {
        let members = texts.sorted { $0.key < $1.key }.map { "\(YAMLScalar($0.key)): \(YAMLScalar($0.value))" }
        return "{" + members.joined(separator: ", ") + "}"
    }

    static func map(_ amounts: ResourceAmounts) -> String {
        let texts = amounts.entries.map { entry in
            let isMiB = entry.amount % (1 << 20) == 0
            let text = entry.name == .cpu ? "\(entry.amount)m" : isMiB ? "\(entry.amount >> 20)Mi" : "\(entry.amount)"
            return (entry.name.rawValue, text)
        }
        return Self.map(Dictionary(texts) { $1 })
    }

    /// A key, with its indentation, and one line for each value; nothing if there are no values.
    static func entries<Value>(_ key: String, _ values: [Value], fields: (Value) -> [String?]) -> [String] {
        let lines = values.map {
            "\(key.prefix { $0 == " " })- {\(fields($0).compactMap(\.self).joined(separator: ", "))}"
        }
        return lines.isEmpty ? [] : ["\(key):"] + lines
    }

    static func list(_ taints: [Taint]) -> String {
        let entries = taints.map { taint in
            let value = taint.value.isEmpty ? "" : ", value: \(YAMLScalar(taint.value))"
            return "{key: \(YAMLScalar(taint.key))\(value), effect: \(taint.effect.rawValue)}"
        }
        return "[" + entries.joined(separator: ", ") + "]"
    }
}
