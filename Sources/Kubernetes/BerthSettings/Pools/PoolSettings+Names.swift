import KubernetesAPI
import SchedulingModel

/// Finds names in a pool's settings that are duplicate, empty or unknown.
extension PoolSettings {
    /// The pool's name. It has to be a valid label value, because nodes carry it as a label.
    static func name(_ fields: ObjectReader) -> String? {
        guard let name = fields.requiredString("name") else { return nil }
        guard !name.isEmpty, LabelRequirement.isValid(value: name) else {
            fields.report(
                "name",
                expected:
                    "a valid label value: at most 63 letters, digits, '-', '_' and '.', starting and ending with a letter or digit"
            )
            return nil
        }
        return name
    }

    /// The names without duplicates, in the order of the file.
    static func names(_ key: String, _ fields: ObjectReader) -> [String] {
        let all = fields.strings(key)
        var names: [String] = []
        for name in all where !name.isEmpty && !names.contains(name) { names.append(name) }
        if let twice = names.first(where: { name in all.count { $0 == name } > 1 }) {
            fields.report(key, expected: "each name once; \(twice) is a duplicate")
        } else if names.isEmpty || names.count < all.count {
            fields.report(key, expected: "at least one name, and no empty ones")
        }
        return names
    }

    /// Warns about prices and machine types that the pool does not offer: they have no effect and are usually misspelt.
    func checkNames(_ fields: ObjectReader) {
        for price in fields.objects("prices") {
            Self.check(price, "instanceType", self.instanceTypes)
            Self.check(price, "zone", self.zones)
            Self.check(price, "capacityType", self.capacityTypes.map(\.rawValue))
        }
        for reservation in fields.objects("reservations") {
            Self.check(reservation, "instanceType", self.instanceTypes)
            Self.check(reservation, "zone", self.zones)
        }
        var seen: Set<String> = []
        for machine in fields.objects("machineTypes") {
            Self.check(machine, "name", self.instanceTypes)
            if let name = machine.field("name")?.string, !seen.insert(name).inserted {
                machine.report("name", expected: "a unique name")
            }
        }
    }

    private static func check(_ fields: ObjectReader, _ key: String, _ known: [String]) {
        guard let name = fields.field(key)?.string, !known.isEmpty, !known.contains(name) else { return }
        fields.report(key, severity: .warning, expected: "one that the pool has: \(known.joined(separator: ", "))")
    }
}
