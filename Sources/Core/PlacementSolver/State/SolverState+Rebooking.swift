import SchedulingModel

/// Updates the bookings of nodes that an update affects.
extension SolverState {
    /// Removes all pods from the affected nodes and updates the snapshot.
    ///
    /// - Parameter newer: The updated snapshot, if the caller already has it.
    /// - Returns: The pods that must be booked on these nodes again.
    mutating func apply(
        _ changes: SnapshotChanges, _ changed: ChangedPositions, _ newer: ClusterSnapshot?, vacating touched: [Int]
    ) -> [Resident] {
        for case let node? in changed.nodes where !self.snapshot.nodes[node].heldClaims.isEmpty {
            self.claims.release(self.snapshot.nodes[node].heldClaims)
        }
        for case let pod? in changed.pods { self.occupancy.forgetKind(of: pod) }
        for pod in changed.removedPods { self.occupancy.forgetKind(of: pod) }
        var residents = self.vacate(touched)
        if changed.keepsPods {
            if let newer {
                self.snapshot = newer
            } else {
                self.snapshot.replace(changes, nodesAt: changed.nodes, podsAt: changed.pods)
            }
            for case (let pod?, let node?) in zip(changed.pods, changed.nodeByPod) {
                residents.append(Resident(pod: pod, node: node))
            }
            return residents
        }
        let moves: [Int32]?
        if let newer {
            moves = self.moves(to: newer, changes, changed)
            self.snapshot = newer
        } else {
            moves = self.snapshot.apply(changes)
        }
        if let moves {
            let positions = self.movePods(moves)
            residents = residents.map { Resident(pod: Int(positions[$0.pod]), node: $0.node) }
        }
        for position in changes.pods.indices {
            guard let node = changed.nodeByPod[position],
                let pod = self.snapshot.podIndex(of: changes.pods[position].key)
            else { continue }
            residents.append(Resident(pod: pod, node: node))
        }
        return residents
    }

    /// For each pod of a newer snapshot its position in this one, or -1 for a new pod.
    private func moves(
        to newer: ClusterSnapshot, _ changes: SnapshotChanges, _ changed: ChangedPositions
    ) -> [Int32] {
        let isNew = changed.pods.indices.filter { changed.pods[$0] == nil }
            .compactMap { newer.podIndex(of: changes.pods[$0].key) }.sorted()
        let gone = changed.removedPods.sorted()
        var moves: [Int32] = []
        moves.reserveCapacity(newer.pods.count)
        var (old, nextNew, nextGone) = (0, 0, 0)
        for position in newer.pods.indices {
            if nextNew < isNew.count, isNew[nextNew] == position {
                moves.append(-1)
                nextNew += 1
                continue
            }
            while nextGone < gone.count, gone[nextGone] == old {
                nextGone += 1
                old += 1
            }
            moves.append(Int32(old))
            old += 1
        }
        return moves
    }

    /// Removes all pods from these nodes. The caller must update the indexes.
    ///
    /// - Returns: The removed pods that have not changed.
    private mutating func vacate(_ nodes: [Int]) -> [Resident] {
        if !self.claimedByPod.isEmpty {
            for node in nodes {
                for pod in self.pods(on: node) { self.releaseClaims(of: pod, on: node) }
            }
        }
        return self.occupancy.clear(nodes, self.cluster)
    }

    mutating func refreshNode(_ node: Int) {
        self.cluster.refresh(node, in: self.snapshot.nodes)
        self.occupancy.freeAmounts(of: node, self.cluster)
        if !self.claims.isEmpty { self.claims.hold(self.snapshot.nodes[node].heldClaims, on: node) }
    }

    /// - Parameter moves: For each pod its previous position, or -1 for a new pod.
    /// - Returns: For each previous position the new one, or -1 for a removed pod.
    private mutating func movePods(_ moves: [Int32]) -> [Int32] {
        var positions = [Int32](repeating: -1, count: self.occupancy.places.nodeByPod.count)
        for (new, old) in moves.enumerated() where old >= 0 { positions[Int(old)] = Int32(new) }
        self.occupancy.move(moves, to: positions)
        self.groups.movePods(moves, to: positions)
        if !self.claimedByPod.isEmpty {
            self.claimedByPod = Dictionary(
                uniqueKeysWithValues: self.claimedByPod.map { (Int(positions[$0.key]), $0.value) })
        }
        self.classes.removeAll(podCount: moves.count)
        return positions
    }
}
