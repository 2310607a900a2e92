package import ControlLoop
package import KubernetesAPI
import SchedulingModel

/// Converts a `LaunchClaim`, the persistent record of one purchase of machines, to and from its API object. The object
/// is a ConfigMap in the namespace of the leader election Lease, named after the launch's client token.
package enum LaunchClaimObject {
    /// Distinguishes claims from other ConfigMaps in the namespace.
    package static let label = "berth.dev/launch-claim"

    package static func json(_ claim: LaunchClaim, namespace: String) -> JSONTree {
        var metadata: JSONTree = [
            "name": .string(claim.token), "namespace": .string(namespace),
            "labels": .object([.init(Self.label, "true")]),
        ]
        if claim.version > 0 { metadata["resourceVersion"] = .string(String(claim.version)) }
        var data: JSONTree = [
            "pool": .string(claim.pool), "instanceType": .string(claim.offering.instanceType),
            "zone": .string(claim.offering.zone), "capacityType": .string(claim.offering.capacityType.rawValue),
            "count": .string(String(claim.count)), "since": .string(String(claim.sinceMillis)),
            "phase": .string(claim.phase.rawValue),
            "machines": .string(Self.text(claim.machines)),
        ]
        if claim.minCount < claim.count { data["minCount"] = .string(String(claim.minCount)) }
        if let group = claim.group { data["group"] = .string("\(group)") }
        if !claim.work.isEmpty { data["work"] = .string(JSONTree.array(claim.work.map(\.json)).text) }
        if let node = claim.replaces { data["replaces"] = .string(node.rawValue) }
        if !claim.provider.isEmpty { data["provider"] = .string(claim.provider) }
        if !claim.template.isEmpty { data["template"] = .string(claim.template) }
        if !claim.taints.isEmpty { data["taints"] = .string(claim.taints.map(Self.text).joined(separator: ",")) }
        if let range = claim.range {
            data["allowedTypes"] = .string(range.instanceTypes.joined(separator: ","))
            data["allowedZones"] = .string(range.zones.joined(separator: ","))
        }
        if claim.needsEFA { data["efa"] = "true" }
        if claim.awaitsGPUs { data["awaitsGPUs"] = "true" }
        if !claim.labels.isEmpty {
            data["labels"] = .string(claim.labels.map { "\($0)=\($1)" }.sorted().joined(separator: ","))
        }
        if claim.pricePerHourMicroUSD > 0 { data["price"] = .string(String(claim.pricePerHourMicroUSD)) }
        if let end = claim.endMillis { data["end"] = .string(String(end)) }
        if claim.restsUntilMillis > 0 { data["restsUntil"] = .string(String(claim.restsUntilMillis)) }
        if !claim.lost.isEmpty { data["lost"] = Self.text(claim.lost) }
        if !claim.perhapsLost.isEmpty { data["perhapsLost"] = Self.text(claim.perhapsLost) }
        if let machine = claim.succeeds { data["succeeds"] = .string(machine.rawValue) }
        if let unrelated = claim.unrelatedMachines { data["strangers"] = Self.text(unrelated) }
        return ["apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": data]
    }

    /// Nil if the object is not a claim or is unreadable. The machines of an unreadable claim are then found in the
    /// provider's list.
    package static func claim(_ object: ManifestObject) -> LaunchClaim? {
        guard object.kind == "ConfigMap", object.value["metadata"]?["labels"]?[Self.label]?.string == "true",
            let data = object.value["data"]
        else { return nil }
        func text(_ key: String) -> String? { data[key]?.string }
        guard let pool = text("pool"), let type = text("instanceType"), let zone = text("zone"),
            let capacityType = text("capacityType").flatMap(CapacityType.init(rawValue:)),
            let count = text("count").flatMap({ Int($0) }), count > 0,
            let since = text("since").flatMap({ Int64($0) }),
            let phase = text("phase").flatMap(LaunchClaim.Phase.init(rawValue:)),
            let machines = Self.machines(text("machines") ?? "")
        else { return nil }
        var claim = LaunchClaim(
            token: object.key.name, pool: pool,
            offering: OfferingKey(instanceType: type, zone: zone, capacityType: capacityType), count: count,
            group: text("group").flatMap(Self.group), sinceMillis: since, phase: phase, machines: machines,
            version: object.revision)
        claim.minCount = min(count, text("minCount").flatMap { Int($0) } ?? count)
        claim.work = text("work").flatMap(JSONTree.init(parsing:))?.elements.compactMap(PlannedWork.init) ?? []
        claim.lost = text("lost").map(Self.ids) ?? []
        claim.perhapsLost = text("perhapsLost").map(Self.ids) ?? []
        claim.succeeds = text("succeeds").map { MachineID($0) }
        claim.unrelatedMachines = text("strangers").map(Self.ids)
        claim.replaces = text("replaces").map { NodeName($0) }
        claim.restsUntilMillis = text("restsUntil").flatMap { Int64($0) } ?? 0
        func list(_ key: String) -> [String] { (text(key) ?? "").split(separator: ",").map(String.init) }
        if case let types = list("allowedTypes"), !types.isEmpty {
            claim.range = OfferingRange(
                instanceTypes: types, zones: text("allowedZones") == nil ? [zone] : list("allowedZones"))
        }
        claim.needsEFA = text("efa") == "true"
        claim.awaitsGPUs = text("awaitsGPUs") == "true"
        for label in (text("labels") ?? "").split(separator: ",") {
            let key = label.prefix { $0 != "=" }
            claim.labels[String(key)] = String(label.dropFirst(key.count + 1))
        }
        claim.pricePerHourMicroUSD = max(0, text("price").flatMap { Int64($0) } ?? 0)
        claim.endMillis = text("end").flatMap { Int64($0) }
        claim.provider = text("provider") ?? ""
        claim.template = text("template") ?? ""
        claim.taints = (text("taints") ?? "").split(separator: ",").compactMap(Self.taint)
        return claim
    }

    private static func text(_ machines: Set<MachineID>) -> JSONTree {
        .string(machines.map(\.rawValue).sorted().joined(separator: ","))
    }

    private static func ids(_ text: String) -> Set<MachineID> {
        Set(text.split(separator: ",").map { MachineID(String($0)) })
    }

    private static func group(_ text: String) -> PodGroupKey? {
        guard let slash = text.firstIndex(of: "/") else { return nil }
        return PodGroupKey(namespace: String(text[..<slash]), name: String(text[text.index(after: slash)...]))
    }

    /// The format of kubectl: `key=value:NoSchedule`.
    private static func text(_ taint: Taint) -> String { "\(taint.key)=\(taint.value):\(taint.effect.rawValue)" }

    private static func taint(_ text: Substring) -> Taint? {
        guard let colon = text.lastIndex(of: ":"), let equals = text.firstIndex(of: "="), equals < colon,
            let effect = Taint.Effect(rawValue: String(text[text.index(after: colon)...]))
        else { return nil }
        return Taint(
            key: String(text[..<equals]), value: String(text[text.index(after: equals)..<colon]), effect: effect)
    }

    /// `id=phase` entries, separated by commas.
    package static func text(_ machines: [LaunchClaim.Machine]) -> String {
        machines.map { "\($0.id)=\($0.phase.rawValue)" }.joined(separator: ",")
    }

    private static func machines(_ text: String) -> [LaunchClaim.Machine]? {
        var machines: [LaunchClaim.Machine] = []
        for part in text.split(separator: ",") {
            guard let equals = part.lastIndex(of: "="),
                let phase = LaunchClaim.Machine.Phase(rawValue: String(part[part.index(after: equals)...]))
            else { return nil }
            machines.append(LaunchClaim.Machine(id: MachineID(String(part[..<equals])), phase: phase))
        }
        return machines.sorted { $0.id < $1.id }
    }
}
