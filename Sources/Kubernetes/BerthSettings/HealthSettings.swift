import KubernetesAPI
package import SchedulingModel

/// The section `health` of `berth.yaml`.
package struct HealthSettings: Hashable, Sendable {
    /// The user's signals, then the built-in ones. For each condition or label, the first entry that matches counts.
    package var signals = HealthSignal.builtIn
    package var policy = HealthPolicy()

    package init() {}

    init(reading fields: ObjectReader) {
        fields.refuseFields(besides: [
            "signals", "builtInSignals", "faultLimitPercent", "memory", "probationSeconds", "repair",
            "startTimeoutSeconds", "maxSpares",
        ])
        self.signals =
            fields.objects("signals").compactMap(HealthSignal.init(reading:))
            + (fields.boolean("builtInSignals") ?? true ? HealthSignal.builtIn : [])
        if let percent = fields.integer("faultLimitPercent", in: 0...100) {
            self.policy.faultLimitPercent = Int(percent)
        }
        self.policy.remembersFaults = fields.boolean("memory") ?? self.policy.remembersFaults
        self.policy.probationSeconds =
            fields.integer("probationSeconds", in: 0...7 * 86_400) ?? self.policy.probationSeconds
        self.policy.repairs = fields.boolean("repair") ?? self.policy.repairs
        self.policy.startTimeoutSeconds = fields.integer("startTimeoutSeconds", in: 0...7 * 86_400)
            .flatMap { $0 > 0 ? $0 : nil }
        self.policy.maxSpares = fields.integer("maxSpares", in: 0...10_000).map(Int.init)
    }
}

/// A node condition or label by which an agent reports the node's health.
package struct HealthSignal: Hashable, Sendable {
    package enum Source: Hashable, Sendable {
        case condition
        case label
    }

    package enum Effect: String, Hashable, Sendable, CaseIterable {
        case fault
        case repairing
        case maintenance
        case avoid
        case ignore

        /// Nil if the signal is ignored.
        package var kind: HealthReport.Kind? {
            switch self {
            case .fault: .fault
            case .repairing: .repairing
            case .maintenance: .maintenance
            case .avoid: .warning
            case .ignore: nil
            }
        }
    }

    package var source: Source
    /// The condition's type or the label's key. One `*` stands for any text.
    package var name: String
    /// The condition's statuses or the label's values that count. Empty for any.
    package var values: [String]
    package var effect: Effect
    /// The condition's reasons that count, each with at most one `*`. Empty for any.
    package var reasons: [String] = []

    package func matches(name: String, value: String, reason: String? = nil) -> Bool {
        (self.values.isEmpty || self.values.contains(value)) && Self.matches(name, pattern: self.name)
            && (self.reasons.isEmpty || self.reasons.contains { Self.matches(reason ?? "", pattern: $0) })
    }

    private static func matches(_ text: String, pattern: String) -> Bool {
        guard let star = pattern.utf8.firstIndex(of: UInt8(ascii: "*")) else { return text == pattern }
        return text.utf8.count >= pattern.utf8.count - 1 && text.hasPrefix(pattern[..<star])
            && text.hasSuffix(pattern[star...].dropFirst())
    }
}

extension HealthSignal {
    fileprivate init?(reading fields: ObjectReader) {
        let isLabel = fields.has("label")
        fields.refuseFields(
            besides: isLabel ? ["label", "values", "effect"] : ["condition", "status", "reasons", "effect"])
        guard let name = fields.requiredString(isLabel ? "label" : "condition"),
            let effect = fields.has("effect") ? fields.choice("effect", as: Effect.self) : .fault
        else { return nil }
        let reasons = isLabel ? [] : fields.strings("reasons")
        // Without its unreadable reasons, the signal would match every reason.
        guard isLabel || !reasons.isEmpty || !fields.has("reasons") else {
            fields.report("reasons", expected: "at least one reason, or no field for any reason")
            return nil
        }
        if isLabel {
            let values = fields.strings("values")
            // Without its unreadable values, the signal would match every value.
            guard !values.isEmpty || !fields.has("values") else {
                fields.report("values", expected: "at least one value, or no field for any value")
                return nil
            }
            self.init(source: .label, name: name, values: values, effect: effect)
        } else if let field = fields.field("status") {
            // YAML reads an unquoted True as a boolean.
            guard let status = field.boolean.map({ $0 ? "True" : "False" }) ?? field.string,
                ["True", "False", "Unknown"].contains(status)
            else {
                fields.report("status", expected: "one of True, False, Unknown")
                return nil
            }
            self.init(source: .condition, name: name, values: [status], effect: effect, reasons: reasons)
        } else {
            let isAnyStatus = effect == .ignore || !reasons.isEmpty
            self.init(
                source: .condition, name: name, values: isAnyStatus ? [] : ["True"], effect: effect, reasons: reasons)
        }
    }
}
