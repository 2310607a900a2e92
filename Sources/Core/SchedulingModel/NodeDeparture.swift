/// Why and when a node leaves the cluster. Times are seconds since 1970.
///
/// Work that would outlast a departure tries other nodes first, and unsaved work waits for a new one. Only a drain refuses such work for good.
/// Work that resumes moves
/// before a planned departure, and an end interrupts whatever still runs.
package struct NodeDeparture: Hashable, Sendable {
    /// The annotation of a drain. Its value is `true` or a time.
    package static let drainKey: String = "berth.dev/drain"
    /// The time of a node that leaves as soon as it is free.
    package static let whenFree: Int64 = 0
    /// How long before a planned departure the moves begin. New nodes may have to boot, and replicas move in turns.
    package static let leadSeconds: Int64 = 1800

    /// When an operator wants the node to be empty.
    package let drainSeconds: Int64?
    package let isDrifted: Bool
    /// When the machine ends, whether or not it is empty.
    package let endSeconds: Int64?

    /// The time of the drift or the drain. Berth ends no work for it.
    package var plannedSeconds: Int64? { self.isDrifted ? Self.whenFree : self.drainSeconds }

    /// The earliest of the times; nil if the node stays.
    package var seconds: Int64? { self.plannedSeconds.map { min($0, self.endSeconds ?? .max) } ?? self.endSeconds }

    /// Whether the moves for a drain have begun.
    package func isDraining(atSeconds now: Int64) -> Bool {
        self.drainSeconds.map { $0 - Self.leadSeconds <= now } ?? false
    }

    /// Whether the pod is expected to end before the time of the drain.
    package func awaitsEnd(of pod: PodState, atSeconds now: Int64) -> Bool {
        guard let drain = self.drainSeconds, let end = pod.runTime.expectedEnd(atSeconds: now) else { return false }
        return end <= drain
    }
}

extension NodeState {
    /// The label of a node that is to be replaced, for example because its image is outdated.
    package static let driftLabel: String = "berth.dev/drifted"

    package var isDrifted: Bool { self.labels[Self.driftLabel].map { $0.lowercased() != "false" } ?? false }

    /// See `NodeDeparture.drainSeconds`.
    package var drainSeconds: Int64? {
        get { self.storage.fields.drainSeconds }
        set { self.ownStorage().fields.drainSeconds = newValue }
    }

    /// When the node's NodeClaim expires. Plans take it for the node's end, but Karpenter may wait for protected pods.
    package var expirySeconds: Int64? {
        get { self.storage.fields.expirySeconds }
        set { self.ownStorage().fields.expirySeconds = newValue }
    }

    /// The earlier of the node's end and its drain.
    package var lastSeconds: Int64 { min(self.endSeconds ?? .max, self.drainSeconds ?? .max) }

    package var departure: NodeDeparture {
        NodeDeparture(drainSeconds: self.drainSeconds, isDrifted: self.isDrifted, endSeconds: self.endSeconds)
    }
}

extension Taint {
    /// The key of the taint that keeps other schedulers off a drained node. It is soft until the drain's time.
    package static let drainedKey: String = Self.statusPrefix + "berth-drained"

    /// The taint that a node with this drain is to have now.
    package static func drained(bySeconds seconds: Int64, atSeconds now: Int64) -> Taint {
        Taint(key: Self.drainedKey, effect: seconds <= now ? .noSchedule : .preferNoSchedule)
    }

    /// Stands for a drain in the control loop's snapshots, and is never written to the cluster. No toleration covers it:
    /// see `SchedulingConstraints.earliestDrainSeconds`.
    package static func drain(atSeconds seconds: Int64) -> Taint {
        Taint(key: NodeDeparture.drainKey, value: String(seconds), effect: .noSchedule)
    }

    /// The time passed to `drain(atSeconds:)`. Nil for any other taint.
    package var drainSeconds: Int64? { self.key == NodeDeparture.drainKey ? Int64(self.value) : nil }
}
