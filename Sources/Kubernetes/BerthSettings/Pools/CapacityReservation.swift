package import KubernetesAPI
package import SchedulingModel

/// Capacity that a cloud holds for the account and that is paid for whether it is used or not.
package struct CapacityReservation: Hashable, Sendable {
    package var instanceType: String
    package var zone: String
    package var id: String?
    /// How many machines Berth may run in it; nil if the provider refuses more by itself.
    package var count: Int?
    /// The end of a Capacity Block, in seconds since 1970. Nil for a reservation whose machines outlive it.
    package var blockEndSeconds: Int64?
    /// For EC2 fleets: the launch template that targets this reservation.
    package var launchTemplateID: String?
    /// Whether the reservation's owner may reclaim its machines. Nil if that is not stated.
    package var isInterruptible: Bool?

    /// How long before the end of a block its machines are lost. EC2 terminates them 30 minutes before the end, or 60
    /// minutes if they form UltraServers. Karpenter drains them 10 minutes before that.
    package var blockLeadSeconds: Int64 {
        let family = self.instanceType.prefix { $0 != "." }
        // p6e-gb200 and p6e-gb300; trn2u and its successors.
        let isUltraServer = family.hasPrefix("p6e-") || family.hasPrefix("trn") && family.hasSuffix("u")
        return isUltraServer ? 4200 : 2400
    }

    /// The value of Karpenter's label `capacity-reservation-type`.
    package var type: String { self.blockEndSeconds == nil ? "default" : "capacity-block" }

    package init(instanceType: String, zone: String) {
        self.instanceType = instanceType
        self.zone = zone
    }
}

extension CapacityReservation: ObjectReadable {
    package init?(reading fields: ObjectReader) {
        fields.refuseFields(besides: [
            "instanceType", "zone", "id", "count", "blockEnd", "launchTemplateID", "interruptible",
        ])
        guard let type = fields.requiredString("instanceType"), let zone = fields.requiredString("zone") else {
            return nil
        }
        self.init(instanceType: type, zone: zone)
        self.id = fields.string("id")
        self.count = fields.integer("count", in: 0...1_000_000).map { Int($0) }
        self.blockEndSeconds = fields.timestamp("blockEnd")
        self.launchTemplateID = fields.string("launchTemplateID")
        self.isInterruptible = fields.boolean("interruptible")
    }
}

extension PoolSettings {
    /// The reservations behind the offering; none unless its capacity type is `reserved`.
    package func reservations(of key: OfferingKey) -> [CapacityReservation] {
        guard key.capacityType == .reserved else { return [] }
        return self.reservations.filter { $0.instanceType == key.instanceType && $0.zone == key.zone }
    }

    mutating func readReservations(_ fields: ObjectReader) {
        self.reservations = fields.objects("reservations", as: CapacityReservation.self)
        guard !self.reservations.isEmpty else { return }
        if !fields.has("capacityTypes") { self.capacityTypes.append(.reserved) }
        if !self.capacityTypes.contains(.reserved) {
            fields.report("capacityTypes", expected: "a list with reserved, because the pool has reservations")
        }
        guard case .ec2Fleet? = self.provider else { return }
        // Without such a template, a fleet launches on demand what the reservation cannot hold. Berth would take those
        // machines as paid for.
        if self.reservations.contains(where: { $0.launchTemplateID == nil }) {
            fields.report("reservations", expected: "in each entry, a launchTemplateID that targets the reservation")
            self.reservations.removeAll { $0.launchTemplateID == nil }
        }
        if Set(self.reservations.map { [$0.instanceType, $0.zone] }).count < self.reservations.count {
            fields.report("reservations", expected: "one entry for each instance type and zone; use one pool for each")
        }
    }
}
