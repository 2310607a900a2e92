import SchedulingModel

/// The volumes in use that can conflict with those of other pods.
///
/// Protocol of use: 1. `rejection` says why a pod's volumes exclude it from a node; 2. `mount` books them; 3. `unmount`
/// undoes exactly that.
struct VolumeLedger: Sendable, Equatable {
    private struct Mount: Hashable, Sendable {
        let use: VolumeUse
        /// The available PersistentVolume that an unbound claim would bind to. Nil for any other use.
        let taken: String?
    }

    /// How often each volume is in use on a node. Unused volumes have no entry.
    private var countsByNode = NodeTable<[Mount: Int]>(empty: [:])
    /// The number of pods for each `ReadWriteOncePod` claim in use. Existing pods may violate the limit of one.
    private var podsByClaim: [String: Int] = [:]
    private var takenVolumes: Set<String> = []
    /// The volume that each shared claim has taken.
    private var volumeBySharedClaim: [String: String] = [:]
    /// The number of pods that use each of these volumes.
    private var podsBySharedVolume: [String: Int] = [:]

    mutating func apply(_ shift: IndexShift) { self.countsByNode.apply(shift) }

    // MARK: Looking

    func rejection(of uses: [VolumeUse], on node: Int, _ state: NodeState) -> RejectionReason? {
        let mounted = self.countsByNode[node]
        for use in uses {
            switch use {
            case .onePod(let claim):
                if self.podsByClaim[claim] != nil { return .volumeInUse(volume: "claim \(claim)") }
            case .inlineDisk(let name, let isReadOnly):
                if Self.isDiskTaken(name, isReadOnly: isReadOnly, among: mounted) { return .volumeInUse(volume: name) }
            case .attached, .shared, .takesOne: break
            }
        }
        return self.attachmentRejection(uses, beside: mounted, state) ?? self.choice(for: uses, on: state).rejection
    }

    private static func isDiskTaken(_ disk: String, isReadOnly: Bool, among mounted: [Mount: Int]) -> Bool {
        mounted.keys.contains { mount in
            guard case .inlineDisk(disk, let isOtherReadOnly) = mount.use else { return false }
            return !(isReadOnly && isOtherReadOnly)
        }
    }

    /// A volume that several pods on the node use is attached only once.
    private func attachmentRejection(
        _ uses: [VolumeUse], beside mounted: [Mount: Int], _ state: NodeState
    ) -> RejectionReason? {
        if state.volumeLimits.isEmpty { return nil }
        for (driver, limit) in state.volumeLimits.sorted(by: { $0.key < $1.key }) {
            var requested = 0
            for use in uses {
                switch use {
                case .attached(driver, let count): requested += count
                case .shared(_, driver): requested += mounted[Mount(use: use, taken: nil)] == nil ? 1 : 0
                default: break
                }
            }
            if requested == 0 { continue }
            let attached = mounted.reduce(0) { sum, mount in
                switch mount.key.use {
                case .attached(driver, let count): sum + count * mount.value
                case .shared(_, driver): sum + 1
                default: sum
                }
            }
            if attached + requested > limit {
                return .tooManyVolumes(
                    driver: driver, requested: requested, free: max(0, limit - attached), limit: limit)
            }
        }
        return nil
    }

    /// The volume that each claim would use, in the order of the uses.
    private func choice(for uses: [VolumeUse], on node: NodeState) -> (taken: [String?], rejection: RejectionReason?) {
        var chosen: [String?] = []
        for use in uses {
            guard case .takesOne(let volumes, let storageClass) = use else {
                chosen.append(nil)
                continue
            }
            let own = volumes.first?.sharedClaim.flatMap { self.volumeBySharedClaim[$0] }
            let volume = volumes.first { volume in
                let isFree = !self.takenVolumes.contains(volume.name) && !chosen.contains(volume.name)
                return (own.map { $0 == volume.name } ?? isFree) && volume.isReachable(from: node)
            }
            guard let volume else { return (chosen, .noFreeVolume(storageClass: storageClass)) }
            chosen.append(volume.name)
        }
        return (chosen, nil)
    }

    // MARK: Booking

    mutating func mount(_ uses: [VolumeUse], on node: Int, _ state: NodeState) {
        let taken = self.choice(for: uses, on: state).taken
        for (position, use) in uses.enumerated() {
            let volume = taken.indices.contains(position) ? taken[position] : nil
            self.countsByNode[node][Mount(use: use, taken: volume), default: 0] += 1
            if let volume { self.takenVolumes.insert(volume) }
            if let volume, let claim = use.sharedClaim {
                self.volumeBySharedClaim[claim] = volume
                self.podsBySharedVolume[volume, default: 0] += 1
            }
            if case .onePod(let claim) = use { self.podsByClaim[claim, default: 0] += 1 }
        }
    }

    mutating func unmount(_ uses: [VolumeUse], from node: Int) {
        for use in uses {
            guard let mount = Self.mount(of: use, among: self.countsByNode[node]) else { continue }
            self.remove(mount, from: node)
        }
    }

    /// The booked mount for a volume use. If equal claims have taken several volumes, the last one.
    private static func mount(of use: VolumeUse, among mounted: [Mount: Int]) -> Mount? {
        guard case .takesOne(let volumes, _) = use else { return Mount(use: use, taken: nil) }
        let mounts = volumes.reversed().lazy.map { Mount(use: use, taken: $0.name) }
        return mounts.first { mounted[$0] != nil } ?? Mount(use: use, taken: nil)
    }

    private mutating func remove(_ mount: Mount, from node: Int) {
        guard let count = self.countsByNode[node][mount] else { return }
        self.countsByNode[node][mount] = count > 1 ? count - 1 : nil
        if let volume = mount.taken {
            let others = self.podsBySharedVolume[volume, default: 1] - 1
            self.podsBySharedVolume[volume] = others > 0 ? others : nil
            if others == 0 { self.takenVolumes.remove(volume) }
            if others == 0, let claim = mount.use.sharedClaim { self.volumeBySharedClaim[claim] = nil }
        }
        if case .onePod(let claim) = mount.use {
            let pods = self.podsByClaim[claim] ?? 0
            self.podsByClaim[claim] = pods > 1 ? pods - 1 : nil
        }
    }

    /// Removes all uses of volumes on the node.
    mutating func clear(_ node: Int) {
        for (mount, count) in self.countsByNode[node] {
            for _ in 0..<count { self.remove(mount, from: node) }
        }
    }
}
