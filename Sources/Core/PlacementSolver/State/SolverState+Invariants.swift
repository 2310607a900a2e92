import SchedulingModel

extension SolverState {
    /// Compares all incrementally updated data with a new computation. Slow; for tests and debug builds.
    public func checkInvariants() {
        self.checkAmounts()
        self.checkChains()
        self.checkDevices()
        if !self.claims.isEmpty { self.checkClaims() }
        self.checkIndexes()
    }

    /// Compares an updated state with one compiled from the same snapshot. Slow; for tests and debug builds.
    public func checkEquals(_ compiled: SolverState) {
        precondition(self.snapshot == compiled.snapshot, "states of different snapshots")
        precondition(
            self.occupancy.places.nodeByPod == compiled.occupancy.places.nodeByPod, "nodes of pods differ")
        precondition(self.requestedAmounts == compiled.requestedAmounts, "free amounts differ")
        for node in 0..<self.nodeCount {
            precondition(
                self.deviceLedgers(on: node) == compiled.deviceLedgers(on: node), "devices of node \(node) differ")
        }
        precondition(self.deviceCounts() == compiled.deviceCounts(), "the numbers of devices differ")
        precondition(self.mix == compiled.mix, "the mixes of pods differ")
        precondition(self.occupancy.indexes.idleShare == compiled.occupancy.indexes.idleShare, "idle shares differ")
        precondition(self.everyNode == compiled.everyNode, "the nodes differ")
        precondition(self.cluster.riskTiers == compiled.cluster.riskTiers, "risks differ")
        precondition(
            self.cluster.nodeEnds.nodes(endingBefore: .max) == compiled.cluster.nodeEnds.nodes(endingBefore: .max),
            "ends of nodes differ")
        precondition(
            self.cluster.nodesWithAbandonedClaims == compiled.cluster.nodesWithAbandonedClaims,
            "abandoned claims differ")
        for pod in self.occupancy.places.bookings.indices {
            precondition(self.devices(of: pod) == compiled.devices(of: pod), "devices of pod \(pod) differ")
        }
        precondition(self.occupancy.ports == compiled.occupancy.ports, "host ports differ")
        precondition(self.occupancy.volumes == compiled.occupancy.volumes, "volumes in use differ")
        precondition(self.claims.isEqual(to: compiled.claims), "claimed devices differ")
        precondition(self.claimedByPod == compiled.claimedByPod, "pods' claimed devices differ")
        precondition(self.strandedClaims == compiled.strandedClaims, "the stranded claims differ")
        precondition(self.cluster.nodesAlongTree == compiled.cluster.nodesAlongTree, "the order of the nodes differs")
        var (updated, fresh) = (self, compiled)
        precondition(updated.domainDivisions() == fresh.domainDivisions(), "topology domains differ")
        precondition(self.podsWithoutNode() == compiled.podsWithoutNode(), "pods without a node differ")
        precondition(self.terminatingPods() == compiled.terminatingPods(), "terminating pods differ")
        precondition(self.counters.heldCounts == compiled.counters.heldCounts, "counts of anti-affinity differ")
        precondition(self.groups.isEqual(to: compiled.groups), "groups or their members differ")
        precondition(self.racks?.emptyNodes == compiled.racks?.emptyNodes, "empty nodes differ")
        precondition(self.exclusiveOwners == compiled.exclusiveOwners, "owners of exclusive domains differ")
        precondition(
            self.occupancy.indexes.units.map(\.contents) == compiled.occupancy.indexes.units.map(\.contents),
            "indexes differ")
        precondition(
            self.occupancy.indexes.bystanders.contents == compiled.occupancy.indexes.bystanders.contents,
            "indexes differ")
    }

    /// For each requested resource, the allocatable and the free amount of each node.
    private var requestedAmounts: [ResourceName: [Int64]] {
        self.cluster.rowByResource.filter { self.cluster.isRequested(row: $0.value) }.mapValues { row in
            stride(from: row, to: self.cluster.allocatable.count, by: self.cluster.rowCount).flatMap {
                [self.cluster.allocatable[$0], self.occupancy.free[$0]]
            }
        }
    }

    private func checkAmounts() {
        var fresh = self.cluster.allocatable
        for (pod, node) in self.occupancy.places.nodeByPod.enumerated() where node >= 0 {
            let start = Int(node) * self.cluster.rowCount
            fresh[start] -= 1
            for entry in self.snapshot.pods[pod].requests.entries {
                guard let row = self.cluster.rowByResource[entry.name], row > 0 else { continue }
                fresh[start + row] = fresh[start + row].addingSaturated(-entry.amount)
            }
        }
        precondition(fresh == self.occupancy.free, "free amounts differ from a fresh count")
    }

    private func checkChains() {
        for node in 0..<self.nodeCount {
            let chained = self.pods(on: node)
            precondition(
                chained.allSatisfy { self.occupancy.places.nodeByPod[$0] == Int32(node) },
                "the pod list of node \(node) has a pod that is not on it")
        }
        let placed = self.occupancy.places.nodeByPod.count { $0 >= 0 }
        let chained = (0..<self.nodeCount).reduce(0) { $0 + self.pods(on: $1).count }
        precondition(chained == placed, "\(chained) pods in node lists, \(placed) placed")
    }

    private func checkDevices() {
        for node in 0..<self.nodeCount {
            var ledgers = self.snapshot.nodes[node].devicePools.map(DeviceLedger.init(pool:))
            for pod in self.pods(on: node) { ledgers.take(self.devices(of: pod)) }
            for (kept, counted) in zip(self.deviceLedgers(on: node), ledgers) {
                kept.checkInvariants()
                var budget = SlotBudget(kept.pool)
                for pod in self.pods(on: node).map({ self.snapshot.pods[$0] }) {
                    budget?.book(
                        pod, of: kept.pool.resource, isBoundHere: pod.node == self.snapshot.nodes[node].name, sign: 1)
                }
                precondition(kept.budget == budget, "slots on node \(node) differ from a fresh count")
                precondition(
                    kept.loads.map(\.clientCount) == counted.loads.map(\.clientCount),
                    "device clients on \(self.snapshot.nodes[node].name) differ from a fresh count")
            }
        }
    }

    private func checkClaims() {
        var fresh = ClaimLedger(self.snapshot.nodes)
        for (pod, devices) in self.claimedByPod {
            guard let node = self.node(of: pod) else { preconditionFailure("pod \(pod) claims devices without a node") }
            fresh.hold(devices, for: self.snapshot.pods[pod].constraints.deviceClaims, on: node)
        }
        // If pods contradict each other, the first one booked wins, and the order here is arbitrary.
        precondition(
            self.claims.hasContradictions || fresh.isEqual(to: self.claims),
            "claimed devices differ from a fresh count")
        self.occupancy.indexes.claimable.checkInvariants(
            holds: { _ in true }, freeUnits: { self.claimableDeviceCounts(on: $0).idle },
            level: { FreeUnitIndex.level(of: self.occupancy.free[$0 * self.cluster.rowCount + self.cluster.levelRow]) })
    }

    private func checkIndexes() {
        let level = { (node: Int) in
            FreeUnitIndex.level(of: self.occupancy.free[node * self.cluster.rowCount + self.cluster.levelRow])
        }
        for pool in self.occupancy.devices.kindByPool.indices {
            precondition(self.occupancy.devices.row(of: pool) >= 0, "pool \(pool) has no row")
        }
        for node in 0..<self.nodeCount {
            for pool in self.occupancy.devices.pools(of: node) {
                let row = self.occupancy.devices.row(of: pool)
                precondition(
                    Int(self.occupancy.indexes.freeUnits[row * self.nodeCount + node])
                        == self.occupancy.devices.freeUnits(of: pool),
                    "free units of node \(node) differ from a fresh count")
            }
        }
        for node in 0..<self.nodeCount where self.occupancy.indexes.deviceFingerprintByNode[node] != 0 {
            precondition(
                self.occupancy.indexes.deviceFingerprintByNode[node] == self.computedDeviceFingerprint(of: node),
                "cached hash of node \(node) is stale")
        }
        for (row, index) in self.occupancy.indexes.units.enumerated() {
            index.checkInvariants(
                holds: { self.occupancy.devices.pool(on: $0, row: row) != nil },
                freeUnits: { Int(self.occupancy.indexes.freeUnits[row * self.nodeCount + $0]) }, level: level)
        }
        self.occupancy.indexes.bystanders.checkInvariants(
            holds: { _ in true }, freeUnits: { self.bystanderUnits(node: $0) }, level: level)
        for (row, index) in self.occupancy.indexes.parts.enumerated() {
            let pool = { self.occupancy.devices.pool(on: $0, row: row) }
            index?.idleDevices.checkInvariants(
                holds: { pool($0) != nil }, freeUnits: { pool($0).map(self.occupancy.devices.idleCount) ?? 0 },
                level: level)
            index?.checkInvariants { node in
                self.occupancy.devices.pool(on: node, row: row).map { self.occupancy.devices.partBits(of: $0) } ?? 0
            }
        }
    }
}
