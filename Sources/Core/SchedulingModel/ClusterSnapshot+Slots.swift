/// A snapshot whose pods and groups keep their positions, so that adding or removing one renumbers no others.
///
/// A new pod is appended, and the last pod takes the slot of a removed one. Positions then depend on the history, so
/// code that can meet such a snapshot breaks ties with `precedes`. No public function returns one.
extension ClusterSnapshot {
    struct Slots: Hashable, Sendable {
        var byPod: [PodKey: Int]
        var byGroup: [PodGroupKey: Int]
    }

    /// The same cluster with fixed slots, which begin in key order.
    package var withFixedSlots: ClusterSnapshot {
        var snapshot = ClusterSnapshot(
            nodes: self.nodes, pods: self.pods, groups: self.groups, topology: self.topology, budgets: self.budgets)
        snapshot.slots = Slots(
            byPod: Dictionary(uniqueKeysWithValues: zip(snapshot.pods.lazy.map(\.key), 0...)),
            byGroup: Dictionary(uniqueKeysWithValues: zip(snapshot.groups.lazy.map(\.key), 0...)))
        return snapshot
    }

    package var hasFixedSlots: Bool { self.slots != nil }

    // MARK: Order

    /// Whether the first pod's key sorts before the second's.
    package func precedes(_ pod: Int, _ other: Int) -> Bool {
        self.hasFixedSlots ? self.pods[pod].key < self.pods[other].key : pod < other
    }

    package func inKeyOrder(_ positions: [Int]) -> [Int] {
        guard positions.count > 1 else { return positions }
        // A closure over `self` would copy the whole snapshot.
        return self.hasFixedSlots
            ? positions.sorted { [pods] in pods[$0].key < pods[$1].key } : positions.sorted()
    }

    /// The order of creation time, then key.
    package func isOlder(_ pod: Int, _ other: Int) -> Bool {
        let (left, right) = (self.pods[pod].creationSeconds, self.pods[other].creationSeconds)
        return left != right ? left < right : self.precedes(pod, other)
    }

    /// The order of a gang's ring: rank, then key.
    package func precedesInRing(_ pod: Int, _ other: Int) -> Bool {
        let (left, right) = (self.pods[pod].rank ?? .max, self.pods[other].rank ?? .max)
        return left != right ? left < right : self.precedes(pod, other)
    }

    // MARK: Changes

    /// The pods that may get other positions if these are added and removed.
    package func displacedPods(adding added: [PodKey], removing removed: [Int]) -> Range<Int> {
        self.displaced(among: self.pods.count, added, removed) { self.pods[$0].key }
    }

    /// The groups that may get other positions if these are added and removed.
    package func displacedGroups(adding added: [PodGroupKey], removing removed: [Int]) -> Range<Int> {
        self.displaced(among: self.groups.count, added, removed) { self.groups[$0].key }
    }

    private func displaced<Key: Comparable>(
        among count: Int, _ added: [Key], _ removed: [Int], key: (Int) -> Key
    ) -> Range<Int> {
        guard !self.hasFixedSlots else { return count - removed.count..<count }
        let insertion = added.min().flatMap { first in Self.position(in: count) { key($0) < first } }
        return min(insertion ?? count, removed.min() ?? count)..<count
    }

    /// Applies changes to objects in fixed slots.
    static func apply<Object, Key>(
        _ newer: [Object], removing removed: [Key], to objects: inout [Object], _ slots: inout [Key: Int],
        key: (Object) -> Key
    ) {
        for gone in removed {
            guard let slot = slots.removeValue(forKey: gone) else { continue }
            let last = objects.removeLast()
            if slot < objects.count { (objects[slot], slots[key(last)]) = (last, slot) }
        }
        for object in newer {
            if let slot = slots[key(object)] {
                objects[slot] = object
            } else {
                slots[key(object)] = objects.count
                objects.append(object)
            }
        }
    }
}
