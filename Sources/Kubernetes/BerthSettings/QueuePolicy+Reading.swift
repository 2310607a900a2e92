import KubernetesAPI
import SchedulingModel

extension QueuePolicy {
    private enum Switch: String, CaseIterable { case enabled, never }

    /// Ten years.
    private static let longestSeconds: Int64 = 315_360_000

    /// Reads the `queue` settings.
    init(reading fields: ObjectReader) {
        self = .standard
        fields.refuseFields(besides: [
            "order", "ownerLabel", "weights", "guarantees", "reservations", "reserveAfterSeconds", "minRunSeconds",
            "moves",
        ])
        self.order = fields.choice("order", as: Order.self) ?? self.order
        if fields.has("ownerLabel") { self.ownerLabel = fields.requiredString("ownerLabel") }
        if let weights = fields.object("weights") {
            for (owner, _) in weights.value.members { self.weights[owner] = weights.positiveNumber(owner) }
        }
        self.reserveAfterSeconds =
            fields.integer("reserveAfterSeconds", in: 0...Self.longestSeconds) ?? self.reserveAfterSeconds
        self.minRunSeconds = fields.integer("minRunSeconds", in: 0...Self.longestSeconds) ?? 0
        self.readGuarantees(fields)
        if let moves = fields.choice("moves", as: Switch.self) { self.moves = moves == .enabled ? .enabled : .never }
        guard fields.choice("reservations", as: Switch.self) == .never else { return }
        self.reserveAfterSeconds = nil
        if self.moves == .enabled {
            fields.report("moves", expected: "never, because the freed nodes must be reserved for the gang")
        }
        self.moves = .never
    }

    private mutating func readGuarantees(_ fields: ObjectReader) {
        guard let guarantees = fields.object("guarantees") else { return }
        func namesModels(_ value: JSONValue) -> Bool { value.members.contains { _ in true } }
        let isByModel: Bool = guarantees.value.members.contains { namesModels($0.value) }
        for (namespace, value) in guarantees.value.members {
            guard isByModel else {
                self.guarantees[namespace] = Self.gpuCount(namespace, in: guarantees)
                continue
            }
            guard namesModels(value), let models = guarantees.object(namespace) else {
                guarantees.report(namespace, expected: "a number for each GPU model, as other namespaces have")
                continue
            }
            for (model, _) in value.members {
                guard let count = Self.gpuCount(model, in: models) else { continue }
                self.guarantee(count, of: model.uppercased(), to: namespace)
            }
        }
        guard !self.guarantees.isEmpty else { return }
        if self.ownerLabel.take() != nil {
            fields.report("ownerLabel", expected: "none beside guarantees, because any user can set a label")
        }
        if self.order != .fair { fields.report("order", expected: "fair, which guarantees need") }
        self.order = .fair
    }

    private static func gpuCount(_ key: String, in fields: ObjectReader) -> Int? {
        // YAML reads `{vision:16}` as one key without a value.
        if !fields.has(key) { fields.report(key, expected: "a number of GPUs, after a colon and a space") }
        return fields.integer(key, in: 0...10_000_000).map(Int.init)
    }
}
