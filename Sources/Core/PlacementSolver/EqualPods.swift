import SchedulingModel

/// The part of a pod that all pods of a class have in common. Pods with the same key have the same
/// `PodDemand.fingerprint`.
protocol PodClassKey: Sendable {
    /// Takes the array and an index, because passing the pod itself would copy it.
    func isKey(of pod: Int, in pods: [PodState]) -> Bool
}

/// Finds the class of a pod without hashing the whole pod. Classes are numbered in order of appearance.
struct EqualPods<Key: PodClassKey>: Sendable {
    private(set) var keys: [Key] = []
    private var numbersByFingerprint: [UInt64: [Int32]] = [:]
    /// The class to try first, because equal pods are adjacent.
    private var last = 0

    /// Nil if no class has the pod's key.
    @inline(__always)
    mutating func number(of pod: Int, in pods: [PodState]) -> Int? {
        if self.last < self.keys.count, self.keys[self.last].isKey(of: pod, in: pods) { return self.last }
        let candidates = self.numbersByFingerprint[PodDemand.fingerprint(of: pod, in: pods)]
        guard let number = candidates?.first(where: { self.keys[Int($0)].isKey(of: pod, in: pods) }) else { return nil }
        self.last = Int(number)
        return self.last
    }

    /// - Returns: The number of the new class.
    mutating func add(_ key: Key, fingerprint: UInt64) -> Int {
        self.last = self.keys.count
        self.keys.append(key)
        self.numbersByFingerprint[fingerprint, default: []].append(Int32(self.last))
        return self.last
    }
}
