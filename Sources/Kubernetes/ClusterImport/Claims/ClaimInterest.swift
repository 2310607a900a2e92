import KubernetesAPI
import SchedulingModel

/// The device attributes and selectors that claims use. Device inventories contain only these, so that nodes whose
/// devices differ in other attributes can share one inventory.
struct ClaimInterest: Hashable {
    var selections: Set<DeviceSelection> = []
    /// Attributes that constraints compare, by full name.
    var attributes: Set<String> = []

    init() {}

    init(_ spec: ResourceClaimSpec) {
        self.selections = Set(spec.requests.flatMap(\.alternatives).map(\.selection))
        self.attributes = Set(
            spec.constraints.map { constraint in
                switch constraint.rule {
                case .matchAttribute(let name), .distinctAttribute(let name): name
                }
            })
    }

    mutating func formUnion(_ other: ClaimInterest) {
        self.selections.formUnion(other.selections)
        self.attributes.formUnion(other.attributes)
    }
}

/// The `ClaimInterest` values of all claims and claim templates. Equal values are reference-counted, so adding a claim
/// that equals an existing one does not change the set.
struct ClaimInterests {
    private var byObject: [ObjectKey: ClaimInterest] = [:]
    private var counts: [ClaimInterest: Int] = [:]

    var all: ClaimInterest { self.counts.keys.reduce(into: ClaimInterest()) { $0.formUnion($1) } }

    /// - Returns: Whether the set of interests changed.
    mutating func put(_ interest: ClaimInterest?, of key: ObjectKey) -> Bool {
        let before = self.byObject[key]
        if before == interest { return false }
        self.byObject[key] = interest
        var hasChanged = false
        if let interest {
            self.counts[interest, default: 0] += 1
            hasChanged = self.counts[interest] == 1
        }
        if let before {
            let left = (self.counts[before] ?? 1) - 1
            self.counts[before] = left == 0 ? nil : left
            hasChanged = hasChanged || left == 0
        }
        return hasChanged
    }
}

extension ClaimRequest.Alternative {
    var selection: DeviceSelection {
        DeviceSelection(deviceClass: self.deviceClassName, conditions: self.selectors.map(\.expression))
    }
}
