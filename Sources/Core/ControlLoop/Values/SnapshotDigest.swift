import SchedulingModel

/// A digest of what a plan depends on: nodes, pods, groups, budgets and the topology.
///
/// Hashing the pods takes most of the time. Constraints that consecutive pods of one template share are therefore
/// hashed only once. Of pod affinity and topology spread only the number of terms counts, and the node affinity of
/// volumes is left out.
struct SnapshotDigest {
    private var state: UInt64 = 0xCBF2_9CE4_8422_2325
    private var lastConstraints: (pod: PodState, digest: UInt64)?
    private var lastInventory: (inventory: DeviceInventory, digest: UInt64)?

    /// The sum of the digests of a snapshot's objects. It follows the snapshot's changes at the cost of these changes.
    struct Sum: Sendable {
        /// Of the nodes, pods and groups.
        private var objects: UInt64 = 0
        private var budgets: UInt64 = 0

        init(_ snapshot: ClusterSnapshot) {
            var digest = SnapshotDigest()
            for node in snapshot.nodes { self.objects &+= digest.of { $0.mix(node) } }
            for pod in snapshot.pods { self.objects &+= digest.of { $0.mix(pod) } }
            for group in snapshot.groups { self.objects &+= digest.of { $0.mix(group) } }
            self.replaceBudgets([], by: snapshot.budgets)
        }

        /// - Parameter snapshot: The snapshot before the changes.
        mutating func apply(_ changes: SnapshotChanges, to snapshot: PatchedSnapshot) {
            var digest = SnapshotDigest()
            for name in changes.nodes.map(\.name) + changes.removedNodes {
                if let old = snapshot.node(name) { self.objects &-= digest.of { $0.mix(old) } }
            }
            for key in changes.pods.map(\.key) + changes.removedPods {
                if let old = snapshot.pod(key) { self.objects &-= digest.of { $0.mix(old) } }
            }
            for key in changes.changedGroups.map(\.key) + changes.removedGroups {
                if let old = snapshot.group(key) { self.objects &-= digest.of { $0.mix(old) } }
            }
            for node in changes.nodes { self.objects &+= digest.of { $0.mix(node) } }
            for pod in changes.pods { self.objects &+= digest.of { $0.mix(pod) } }
            for group in changes.changedGroups { self.objects &+= digest.of { $0.mix(group) } }
            if let budgets = changes.budgets { self.replaceBudgets(snapshot.budgets, by: budgets) }
        }

        private mutating func replaceBudgets(_ old: [DisruptionBudget], by new: [DisruptionBudget]) {
            var digest = SnapshotDigest()
            for index in 0..<max(old.count, new.count) {
                if index < min(old.count, new.count), old[index] == new[index] { continue }
                if index < old.count { self.budgets &-= digest.of { $0.mix(old[index]) } }
                if index < new.count { self.budgets &+= digest.of { $0.mix(new[index]) } }
            }
        }

        /// The digest of the snapshot whose objects were added up.
        func text(with topology: Topology) -> String {
            var digest = SnapshotDigest()
            for level in topology.levels { digest.mix(level.labelKey) }
            digest.mix(self.objects)
            digest.mix(self.budgets)
            return digest.text
        }
    }

    static func text(of snapshot: ClusterSnapshot) -> String { Sum(snapshot).text(with: snapshot.topology) }

    /// The digest of one object, whatever was mixed in before.
    private mutating func of(_ mixObject: (inout SnapshotDigest) -> Void) -> UInt64 {
        self.state = SnapshotDigest().state
        mixObject(&self)
        return self.state
    }

    /// The digest text of one node without its pods.
    static func text(of node: NodeState) -> String {
        var digest = SnapshotDigest()
        digest.mix(node)
        return digest.text
    }

    /// A digest of what decides the machine that is bought for the pod. Launch claims store it, so it must not change.
    static func shape(of pod: PodState) -> UInt32 {
        var digest: SnapshotDigest = SnapshotDigest()
        digest.mix(pod.requests)
        digest.mix(pod.constraints.nodeSelector)
        for term in pod.constraints.requiredNodeAffinity?.terms ?? [] where !term.labels.isEmpty {
            digest.mix(term.labels)
        }
        return UInt32(truncatingIfNeeded: digest.state >> 32)
    }

    private var text: String {
        let hexadecimal = String(self.state, radix: 16)
        return String(repeating: "0", count: 16 - hexadecimal.count) + hexadecimal
    }

    private mutating func mix(_ node: NodeState) {
        self.mix(node.name.rawValue)
        self.mix(node.labels)
        self.mix(node.allocatable)
        for (driver, limit) in node.volumeLimits.sorted(by: { $0.key < $1.key }) {
            self.mix(driver)
            self.mix(UInt64(bitPattern: Int64(limit)))
        }
        for port in node.reservedPorts { self.mix("\(port)") }
        for feature in node.declaredFeatures.sorted() { self.mix(feature) }
        for taint in node.taints { self.mix("\(taint.key)=\(taint.value):\(taint.effect.rawValue)") }
        for report in node.healthFacts.reports { self.mix("\(report.text):\(report.closesNode)") }
        if node.healthFacts.rememberedRisk != .usual { self.mix(UInt64(node.healthFacts.rememberedRisk.rawValue)) }
        if node.isOnProbation { self.mix("probation") }
        for pause in node.healthFacts.pauses { self.mix("\(pause.last.uid):\(pause.scope):\(pause.isActive)") }
        for pool in node.devicePools {
            self.mix(pool.resource.rawValue)
            self.mix("\(pool.kind)")
            self.mix(pool.product ?? "?")
            self.mix(UInt64(bitPattern: Int64(pool.deviceCount)))
            self.mix(UInt64(bitPattern: pool.memoryMiBPerDevice ?? -1))
            for memory in pool.memoryMiBByDevice { self.mix(UInt64(bitPattern: memory)) }
        }
        if let inventory = node.claimableDevices { self.mix(self.digest(of: inventory)) }
        if let numa = node.numa { self.mix("\(numa.policy) \(numa.devices)") }
        for claim in node.heldClaims { self.mix(claim.isAbandoned ? "\(claim.name)?" : claim.name) }
        for value in node.topologyPath { self.mix(value ?? "?") }
        self.mix(node.nvlinkDomain ?? "?")
        if let end = node.endSeconds { self.mix(UInt64(bitPattern: end)) }
    }

    private mutating func mix(_ pod: PodState) {
        self.mix(pod.key.namespace)
        self.mix(pod.key.name)
        self.mix(pod.schedulingPhase)
        self.mix(pod.labels)
        self.mix(UInt64(bitPattern: Int64(pod.priority)))
        self.mix(UInt64(bitPattern: pod.creationSeconds))
        self.mix(pod.requests)
        for request in pod.deviceRequests { self.mix(request) }
        for device in pod.knownDevices {
            self.mix(device.resource.rawValue)
            self.mix(UInt64(bitPattern: Int64(device.index)))
        }
        for device in pod.claimedDevices { self.mix(UInt64(bitPattern: Int64(device.device))) }
        self.mix(pod.group?.namespace ?? "-")
        self.mix(pod.group?.name ?? "-")
        self.mix(UInt64(bitPattern: Int64(pod.rank ?? -1)))
        self.mix(pod.isTerminating ? pod.isTerminationOverdue ? 2 : 1 : 0)
        self.mix(pod.nominatedNode?.rawValue ?? "-")
        self.mix((pod.mayPreempt ? 1 : 0) | (pod.isProtected ? 2 : 0) | (pod.isDaemonOrStaticPod ? 4 : 0))
        self.mix(self.digest(ofConstraintsOf: pod))
    }

    private mutating func digest(ofConstraintsOf pod: PodState) -> UInt64 {
        if let lastConstraints, lastConstraints.pod.sharesConstraints(with: pod) { return lastConstraints.digest }
        var digest = SnapshotDigest()
        digest.mix(pod.constraints)
        self.lastConstraints = (pod, digest.state)
        return digest.state
    }

    /// Nodes of one machine type share their inventory, so its digest is reused.
    private mutating func digest(of inventory: DeviceInventory) -> UInt64 {
        if let lastInventory, lastInventory.inventory === inventory { return lastInventory.digest }
        var digest = SnapshotDigest()
        for device in inventory.devices {
            digest.mix("\(device.driver)/\(device.pool ?? "")/\(device.name)")
            for (name, value) in device.attributes.sorted(by: { $0.key < $1.key }) { digest.mix("\(name) \(value)") }
            for capacity in device.capacities { digest.mix("\(capacity)") }
            for draw in device.draws { digest.mix("\(draw)") }
            for taint in device.taints { digest.mix("\(taint)") }
        }
        for counter in inventory.counters { digest.mix("\(counter)") }
        for (selection, selected) in inventory.selections.sorted(by: { $0.key < $1.key }) {
            digest.mix("\(selection) \(selected)")
        }
        for driver in inventory.incompleteDrivers { digest.mix(driver) }
        self.lastInventory = (inventory, digest.state)
        return digest.state
    }

    private mutating func mix(_ schedulingPhase: PodState.SchedulingPhase) {
        switch schedulingPhase {
        case .bound(let node): self.mix(node.rawValue)
        case .pending: self.mix("?pending")
        case .gatedElsewhere(let gate): self.mix("?gate \(gate)")
        case .foreignScheduler(let name): self.mix("?scheduler \(name)")
        case .invalid(let problem): self.mix("?invalid \(problem)")
        }
    }

    private mutating func mix(_ request: DeviceRequest) {
        self.mix(request.resource.rawValue)
        switch request.kind {
        case .whole: self.mix("whole")
        case .slot: self.mix("slot")
        case .mig(let profile): self.mix(profile)
        case .fraction: self.mix("fraction")
        }
        self.mix(UInt64(bitPattern: Int64(request.count)))
        self.mix(UInt64(bitPattern: request.memoryMiBPerDevice ?? -1))
        self.mix(UInt64(bitPattern: Int64(request.thousandthsPerDevice ?? -1)))
        if request.needsIdleDevices { self.mix("idle") }
        if request.needsSingleDevice { self.mix("single") }
        if request.prefersWholeDevices { self.mix("rather whole") }
        if request.prefersEmptyDevices { self.mix("empty devices") }
        if request.prefersEmptyNodes { self.mix("empty nodes") }
    }

    private mutating func mix(_ group: PodGroup) {
        self.mix(group.key.description)
        self.mix(group.parent?.description ?? "-")
        self.mix(UInt64(bitPattern: Int64(group.minMember)))
        if group.minPods > 0 { self.mix(UInt64(group.minPods)) }
        if group.spareNodes > 0 { self.mix("spares \(group.spareNodes)") }
        for constraint in group.topology {
            self.mix(constraint.axis)
            self.mix(constraint.isRequired ? "required" : "preferred")
        }
        if let axis = group.exclusiveAxis { self.mix(axis) }
        self.mix(group.problem ?? "-")
    }

    private mutating func mix(_ axis: TopologyAxis) {
        switch axis {
        case .level(let level): self.mix(UInt64(bitPattern: Int64(level)))
        case .nvlink: self.mix("?nvlink")
        case .label(let key): self.mix(key)
        case .host: self.mix("?host")
        }
    }

    private mutating func mix(_ budget: DisruptionBudget) {
        self.mix(budget.namespace)
        self.mix(budget.name)
        if let selector = budget.selector { self.mix(selector.requirements) }
        self.mix(UInt64(bitPattern: Int64(budget.disruptionsAllowed)))
    }

    private mutating func mix(_ constraints: SchedulingConstraints) {
        // Most pods have no constraints.
        guard constraints != SchedulingConstraints() else { return }
        self.mix(constraints.nodeSelector)
        for term in constraints.requiredNodeAffinity?.terms ?? [] { self.mix(term) }
        for term in constraints.preferredNodeAffinity { self.mix("\(term)") }
        for toleration in constraints.tolerations { self.mix(toleration) }
        for port in constraints.hostPorts { self.mix("\(port)") }
        for use in constraints.volumeUses { self.mix("\(use)") }
        for claim in constraints.deviceClaims { self.mix("\(claim)") }
        for (node, sets) in constraints.deviceChoices.sorted(by: { $0.key < $1.key }) {
            self.mix("\(node) \(sets.map(\.indices))")
        }
        for feature in constraints.nodeFeatures { self.mix(feature) }
        for count in [
            constraints.requiredPodAffinity.count, constraints.requiredPodAntiAffinity.count,
            constraints.preferredPodAffinity.count, constraints.preferredPodAntiAffinity.count,
            constraints.topologySpread.count,
        ] {
            self.mix(UInt64(count))
        }
    }

    // Nearly every pod has tolerations, and many have an affinity. Their descriptions would take longer than a placement.

    private mutating func mix(_ toleration: Toleration) {
        self.mix(toleration.key ?? "*")
        self.mix(toleration.effect?.rawValue ?? "*")
        switch toleration.match {
        case .exists: self.mix("*")
        case .equal(let value): self.mix("=" + value)
        case .isGreater(let value): self.mix(">\(value)")
        case .isLess(let value): self.mix("<\(value)")
        }
    }

    private mutating func mix(_ term: NodeSelectorTerm) {
        self.mix(term.labels)
        self.mix(UInt64(term.fields.count))
        for field in term.fields {
            // `EmptyMachines` lists hundreds of nodes here, for each pod of a gang.
            guard case .isNotIn(let names) = field.condition else {
                self.mix([field])
                continue
            }
            self.mix("not " + field.key)
            for name in names { self.mix(name) }
        }
    }

    private mutating func mix(_ requirements: [LabelRequirement]) {
        self.mix(UInt64(requirements.count))
        for requirement in requirements {
            self.mix(requirement.key)
            guard case .isIn(let values) = requirement.condition else {
                self.mix("\(requirement.condition)")
                continue
            }
            for value in values { self.mix(value) }
        }
    }

    private mutating func mix(_ amounts: ResourceAmounts) {
        for entry in amounts.entries {
            self.mix(entry.name.rawValue)
            self.mix(UInt64(bitPattern: entry.amount))
        }
    }

    /// Adds up the hashes of the labels, so that the result does not depend on their order.
    private mutating func mix(_ labels: [String: String]) {
        var sum = UInt64(labels.count)
        for (key, value) in labels {
            var digest = SnapshotDigest()
            digest.mix(key)
            digest.mix(value)
            sum &+= digest.state
        }
        self.mix(sum)
    }

    private mutating func mix(_ text: String) {
        var text = text
        text.withUTF8 { utf8 in
            let bytes = UnsafeRawBufferPointer(utf8)
            var offset = 0
            while offset + 8 <= bytes.count {
                self.mix(UInt64(littleEndian: bytes.loadUnaligned(fromByteOffset: offset, as: UInt64.self)))
                offset += 8
            }
            // The remaining bytes, prefixed with their count plus one.
            var rest = UInt64(bytes.count - offset + 1)
            for byte in bytes[offset...] { rest = rest << 8 | UInt64(byte) }
            self.mix(rest)
        }
    }

    /// Multiplies and folds, so that every input bit affects all others. `FNV1a` does not, and the sums of its hashes
    /// are often equal if two objects exchange their last characters.
    private mutating func mix(_ number: UInt64) {
        let product = (self.state ^ number).multipliedFullWidth(by: 0x9E37_79B9_7F4A_7C15)
        self.state = product.high ^ product.low
    }
}
