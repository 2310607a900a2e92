import SchedulingModel

/// Claims and machines that no longer exist. Events and replies that still show them are stale.
struct Tombstones: Sendable {
    /// By token: the last version that was seen, and when the claim was removed.
    private var claims: [String: (version: UInt64, sinceMillis: Instant)] = [:]
    /// Since when each machine is gone.
    private(set) var machines: [MachineID: Instant] = [:]
    /// How long a tombstone is kept. No reply or event is delayed for longer than this.
    private static let memoryMillis: Int64 = 86_400_000

    func isGone(_ machine: MachineID) -> Bool { self.machines[machine] != nil }

    /// The last known version of a removed claim; nil if the claim was not removed.
    func lastVersion(ofClaim token: String) -> UInt64? { self.claims[token]?.version }

    mutating func add(_ machine: MachineID, _ now: Instant) { self.machines[machine] = now }

    mutating func add(claim token: String, version: UInt64, _ now: Instant) {
        self.claims = self.claims.filter { now - $0.value.sinceMillis < Self.memoryMillis }
        self.claims[token] = (max(version, self.claims[token]?.version ?? 0), now)
    }

    /// Removes the claim's tombstone, because a claim with this token exists again.
    mutating func remove(claim token: String) { self.claims[token] = nil }

    /// Removes the tombstones of machines that a launch has got although they were gone before it began. An autoscaler
    /// may serve a request with a node that Berth has given up.
    mutating func noteLaunched(_ machines: [MachineID], after start: Instant) {
        for machine in machines where self.machines[machine].map({ $0 <= start }) ?? false {
            self.machines[machine] = nil
        }
    }

    /// Removes the tombstones of machines that the provider still lists `doubt` after they were considered gone. Such a
    /// machine exists; it may be a new one with the same name.
    ///
    /// - Parameter time: When the list was requested, or earlier.
    mutating func noteListed(_ machines: [MachineID], atMillis time: Instant, doubtMillis doubt: Int64) {
        if self.machines.isEmpty { return }
        self.machines = self.machines.filter { time - $0.value < Self.memoryMillis }
        for machine in machines where self.machines[machine].map({ time >= $0 + doubt }) ?? false {
            self.machines[machine] = nil
        }
    }
}
