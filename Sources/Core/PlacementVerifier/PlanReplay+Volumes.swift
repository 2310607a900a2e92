import SchedulingModel

/// Rules for volumes that pods cannot share freely.
extension PlanReplay {
    func volumeUseViolations(of pod: Int, on node: Int) -> [Violation.Kind] {
        let uses = self.volumeUses(of: pod)
        if uses.isEmpty { return [] }
        return uses.compactMap { self.sharingViolation($0, on: node) } + self.attachmentViolations(of: pod, on: node)
            + self.freeVolumeViolations(of: pod, on: node)
    }

    private func volumeUses(of pod: Int) -> [VolumeUse] { self.constraints(of: pod).value.volumeUses }

    private func sharingViolation(_ use: VolumeUse, on node: Int) -> Violation.Kind? {
        let holder: Int?
        let volume: String
        switch use {
        case .onePod(let claim):
            volume = claim
            holder = self.snapshot.pods.indices.first {
                self.nodeOfPod[$0] != nil && self.volumeUses(of: $0).contains(use)
            }
        case .inlineDisk(let disk, let isReadOnly):
            volume = disk
            let tolerated = isReadOnly ? [VolumeUse.inlineDisk(name: disk, isReadOnly: true)] : []
            holder = self.podsOnNode[node].first { other in
                let mounts = [true, false].map { VolumeUse.inlineDisk(name: disk, isReadOnly: $0) }
                return self.volumeUses(of: other).contains { mounts.contains($0) && !tolerated.contains($0) }
            }
        case .attached, .shared, .takesOne: return nil
        }
        return holder.map { .volumeInUse(volume, holder: self.snapshot.pods[$0].key) }
    }

    /// A CSI driver's attachment limit is checked only if the pod adds a volume to the node.
    private func attachmentViolations(of pod: Int, on node: Int) -> [Violation.Kind] {
        self.snapshot.nodes[node].volumeLimits.sorted { $0.key < $1.key }.compactMap { driver, limit in
            let before = self.attachedCount(driver, of: self.podsOnNode[node])
            let after = self.attachedCount(driver, of: self.podsOnNode[node] + [pod])
            return after > max(before, limit) ? .tooManyVolumes(driver: driver, total: after, limit: limit) : nil
        }
    }

    private func attachedCount(_ driver: String, of pods: [Int]) -> Int {
        var own = 0
        var shared: Set<String> = []
        for use in pods.flatMap(self.volumeUses) {
            if case .attached(driver, let count) = use { own += count }
            if case .shared(let volume, driver) = use { shared.insert(volume) }
        }
        return own + shared.count
    }

    // MARK: Free volumes

    /// Checks that each claim of the pod can get its own free volume, given the claims of all pods with nodes. If no
    /// volume is left for a pod that already has a node, that is not a violation.
    private func freeVolumeViolations(of pod: Int, on node: Int) -> [Violation.Kind] {
        let classes = self.volumeUses(of: pod).compactMap { use -> String? in
            if case .takesOne(_, let storageClass) = use { storageClass } else { nil }
        }
        if classes.isEmpty { return [] }
        let placed = self.snapshot.pods.indices.flatMap { other in
            self.nodeOfPod[other].map { self.choices(of: other, on: $0) } ?? []
        }
        let own = self.choices(of: pod, on: node)
        // A claim that several pods use needs one volume that all of them reach.
        var common: [String: [String]] = [:]
        for case (let claim?, let volumes) in placed + own {
            common[claim] = common[claim]?.filter(volumes.contains) ?? volumes
        }
        var deal = VolumeDeal()
        var served = Set(own.compactMap(\.sharedClaim))
        for (claim, volumes) in placed where claim.map({ served.insert($0).inserted }) ?? true {
            _ = deal.serve(claim.flatMap { common[$0] } ?? volumes)
        }
        return zip(classes, own).compactMap { storageClass, choice in
            deal.serve(choice.sharedClaim.flatMap { common[$0] } ?? choice.volumes)
                ? nil : .noFreeVolume(storageClass: storageClass)
        }
    }

    /// For each claim that takes a free volume, the volumes that the node can reach.
    private func choices(of pod: Int, on node: Int) -> [(sharedClaim: String?, volumes: [String])] {
        let state = self.snapshot.nodes[node]
        return self.volumeUses(of: pod).compactMap { use in
            guard case .takesOne(let volumes, _) = use else { return nil }
            let reached = volumes.filter { volume in
                !volume.nodes.contains { !$0.matches(name: state.name, labels: state.labels) }
            }
            return (use.sharedClaim, reached.map(\.name))
        }
    }
}

/// Assigns volumes to claims, and changes earlier assignments if one more claim can then be served (bipartite
/// matching).
private struct VolumeDeal {
    private var claims: [[String]] = []
    private var claimByVolume: [String: Int] = [:]

    /// - Returns: Whether the claim got one of these volumes while all earlier claims keep one.
    mutating func serve(_ choices: [String]) -> Bool {
        self.claims.append(choices)
        var seen: Set<String> = []
        return self.findVolume(for: self.claims.count - 1, &seen)
    }

    private mutating func findVolume(for claim: Int, _ seen: inout Set<String>) -> Bool {
        if let free = self.claims[claim].first(where: { self.claimByVolume[$0] == nil }) {
            self.claimByVolume[free] = claim
            return true
        }
        for volume in self.claims[claim] where seen.insert(volume).inserted {
            if let holder = self.claimByVolume[volume], !self.findVolume(for: holder, &seen) { continue }
            self.claimByVolume[volume] = claim
            return true
        }
        return false
    }
}
