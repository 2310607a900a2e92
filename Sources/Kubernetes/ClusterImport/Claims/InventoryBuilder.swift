import CEL
import KubernetesAPI
import SchedulingModel

/// Builds the device inventories of nodes. Nodes share one inventory in memory if their devices differ only in
/// attributes that no claim uses.
struct InventoryBuilder {
    private let interest: ClaimInterest
    /// Sorted, because the judge's budget makes its results depend on the order.
    private let selections: [DeviceSelection]
    private var judge: SelectorJudge
    private let taintRules: DeviceTaintRules
    private var known: [Draft: DeviceInventory] = [:]
    /// Each different inventory once. Different drafts give equal inventories if selectors read serial numbers.
    private var inventories: Set<DeviceInventory> = []
    /// What each attribute is used for, by driver and attribute name.
    private var roles: [String: [String: AttributeRole]] = [:]

    init(_ interest: ClaimInterest, _ judge: SelectorJudge, _ taintRules: DeviceTaintRules) {
        self.interest = interest
        self.selections = interest.selections.sorted()
        self.judge = judge
        self.taintRules = taintRules
    }

    /// Everything that an inventory depends on.
    private struct Draft: Hashable {
        var devices: [ClaimableDevice] = []
        var contents: [DeviceContent] = []
        var counters: [SharedCounter] = []
        var incompleteDrivers: [String] = []
    }

    /// - Parameters:
    ///   - pools: All pools that may have devices for the node.
    ///   - allocated: Devices that the inventory has even if no pool lists them.
    /// - Returns: Nil if the node has no devices.
    mutating func inventory(
        of node: NodeName, _ labels: [String: String], _ pools: [PublishedPool],
        allocated: [DeviceAllocation.Result] = []
    ) -> DeviceInventory? {
        var draft = Draft()
        var numbers = AttributeNumbers()
        for pool in pools.sorted(by: Self.isBefore) {
            let reached = pool.devices.filter { $0.reach.includes(node, labels) }
            if reached.isEmpty { continue }
            guard pool.isComplete else {
                draft.incompleteDrivers.append(pool.id.driver)
                continue
            }
            let counters = self.addCounters(of: pool, on: node, to: &draft)
            for device in reached {
                guard var claimable = Self.device(device, of: pool, on: node, counters) else { continue }
                claimable.taints += self.taintRules.taints(of: device.published, in: pool.id)
                let visible = self.readAttributes(of: device.published, &claimable, &numbers)
                draft.devices.append(claimable)
                draft.contents.append(DeviceContent(device.published, driver: pool.id.driver, attributes: visible))
            }
        }
        for result in allocated where result.position(among: draft.devices, on: node) == nil {
            var device = ClaimableDevice(
                driver: result.driver, pool: result.pool == node.rawValue ? nil : result.pool, name: result.device)
            device.isPublished = false
            draft.devices.append(device)
        }
        if draft.devices.isEmpty, draft.incompleteDrivers.isEmpty { return nil }
        draft.incompleteDrivers = Set(draft.incompleteDrivers).sorted()
        if let known = self.known[draft] { return known }
        let visible = draft.contents.map { CELValue(device: $0.device, driver: $0.driver) }
        let unmodelled: [String?] = draft.contents.map(\.device.unmodelledField)
        let new = DeviceInventory(
            devices: draft.devices, counters: draft.counters,
            selections: self.judge.select(self.selections, among: visible, unmodelled: unmodelled),
            incompleteDrivers: draft.incompleteDrivers)
        let inventory = self.inventories.insert(new).memberAfterInsert
        self.known[draft] = inventory
        return inventory
    }

    private static func isBefore(_ lhs: PublishedPool, _ rhs: PublishedPool) -> Bool {
        lhs.hasBindingConditions != rhs.hasBindingConditions ? rhs.hasBindingConditions : lhs.id < rhs.id
    }

    // MARK: One device

    private static func device(
        _ device: PublishedPool.Device, of pool: PublishedPool, on node: NodeName, _ counters: [String: Int]
    ) -> ClaimableDevice? {
        let published = device.published
        var claimable = ClaimableDevice(
            driver: pool.id.driver, pool: pool.id.name == node.rawValue ? nil : pool.id.name, name: published.name)
        if claimable.isAccelerator,
            case .string(let product)? = published.attributes["productName"] ?? published.attributes["model"]
        {
            claimable.product = product
        }
        claimable.isReachedByOthers = !device.reach.isOneNode
        claimable.capacities = published.capacity.map { name, capacity in
            ClaimableDevice.Capacity(
                name: name, amount: capacity.value.thousandths(rounding: .down),
                rounding: CapacityRounding(capacity.requestPolicy))
        }.sorted { $0.name < $1.name }
        claimable.servesSeveralClaims = published.allowsMultipleAllocations
        for use in published.consumesCounters.sorted(by: { $0.counterSet < $1.counterSet }) {
            for (counter, amount) in use.counters.sorted(by: { $0.key < $1.key }) {
                // An unknown counter makes the pool unusable for kube-scheduler too.
                guard let position = counters["\(use.counterSet)/\(counter)"] else { return nil }
                claimable.draws.append(.init(counter: position, amount: amount.thousandths(rounding: .up)))
            }
        }
        claimable.taints = published.taints.compactMap(Taint.init)
        return claimable
    }

    static func fullName(_ name: String, driver: String) -> String {
        name.utf8.contains(UInt8(ascii: "/")) ? name : "\(driver)/\(name)"
    }

    private func addCounters(
        of pool: PublishedPool, on node: NodeName, to draft: inout Draft
    ) -> [String: Int] {
        var positions: [String: Int] = [:]
        let isShared = pool.reachesSeveralNodes || pool.nodeNames.count > 1
        for set in pool.counterSets {
            for (name, amount) in set.counters.sorted(by: { $0.key < $1.key }) {
                let poolName = pool.id.name == node.rawValue ? "" : "\(pool.id.name)/"
                positions["\(set.name)/\(name)"] = draft.counters.count
                draft.counters.append(
                    SharedCounter(
                        name: "\(pool.id.driver)/\(poolName)\(set.name)/\(name)",
                        amount: amount.thousandths(rounding: .down), isReachedByOthers: isShared))
            }
        }
        return positions
    }

    // MARK: Attributes

    /// What an attribute is used for.
    private struct AttributeRole {
        let fullName: String
        /// Whether the attribute's values are compared, either by claim constraints or to keep neighbouring devices
        /// together. Such values are encoded as numbers.
        let isNumbered: Bool
        /// Whether a selector mentions the attribute. Selectors do not see other attributes, because values such as
        /// serial numbers would give every node a different inventory.
        let isMentioned: Bool
    }

    /// Stores the attribute values that the planner compares in `device`, encoded as numbers.
    ///
    /// - Returns: The attributes that selectors use.
    private mutating func readAttributes(
        of published: PublishedDevice, _ device: inout ClaimableDevice, _ numbers: inout AttributeNumbers
    ) -> [String: DeviceAttribute] {
        var visible: [String: DeviceAttribute] = [:]
        for (name, value) in published.attributes {
            let role = self.roles[device.driver]?[name] ?? self.makeRole(of: name, driver: device.driver)
            if role.isNumbered { device.attributes[role.fullName] = numbers.number(of: value, in: role.fullName) }
            if role.isMentioned { visible[name] = value }
        }
        return visible
    }

    private mutating func makeRole(of name: String, driver: String) -> AttributeRole {
        let fullName = Self.fullName(name, driver: driver)
        let id = name.split(separator: "/").last.map(String.init) ?? name
        let role = AttributeRole(
            fullName: fullName, isNumbered: self.interest.attributes.contains(fullName) || Self.isPlace(id),
            isMentioned: self.judge.mentions(id))
        self.roles[driver, default: [:]][name] = role
        return role
    }

    /// Whether the attribute describes the device's location in the machine.
    private static func isPlace(_ id: String) -> Bool {
        ["pcieRoot", "pciRoot", "numaNode", "parentUUID"].contains(id)
    }
}

/// Numbers the values of each attribute. Equal values get equal numbers.
private struct AttributeNumbers {
    private var numbers: [String: [DeviceAttribute: Int]] = [:]

    mutating func number(of value: DeviceAttribute, in attribute: String) -> Int {
        if let known = self.numbers[attribute]?[value] { return known }
        let next = self.numbers[attribute]?.count ?? 0
        self.numbers[attribute, default: [:]][value] = next
        return next
    }
}

extension CapacityRounding {
    init(_ policy: DeviceCapacity.RequestPolicy?) {
        self.init(
            defaultAmount: policy?.defaultAmount?.thousandths(rounding: .up),
            steps: policy?.validValues.map { $0.thousandths(rounding: .up) }.sorted() ?? [],
            range: policy?.validRange.map { range in
                Range(
                    minimum: range.minimum.thousandths(rounding: .up),
                    maximum: range.maximum?.thousandths(rounding: .down),
                    step: range.step?.thousandths(rounding: .up))
            })
    }
}

extension Taint {
    /// Nil for a taint with the effect `None`.
    init?(_ taint: PublishedDevice.Taint) {
        switch taint.effect {
        case .none: return nil
        case .noSchedule: self.init(key: taint.key, value: taint.value, effect: .noSchedule)
        case .noExecute: self.init(key: taint.key, value: taint.value, effect: .noExecute)
        }
    }
}
