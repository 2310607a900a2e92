import SchedulingModel

/// Interruption notices that Berth does not act on yet: the time is far away, the machine only stops for a while, or
/// its node has not joined.
///
/// A notice about a node is written on the node as a taint, where the next leader reads it. A notice about a machine
/// without a node stays in the cloud's queue.
struct AnnouncedNotices: Hashable, Sendable {
    struct Announcement: Hashable {
        /// When the cloud reclaims or stops the machine.
        var atMillis: Instant
        /// Whether the machine comes back: a reboot, or maintenance. Berth then only notifies the node's pods in time,
        /// and does not evict them.
        var comesBack: Bool
        /// The origin of the notice: the cloud, or the key of a signal on the node.
        var source: String
        /// When the cloud gave the notice; `Instant.min` if unknown.
        var saidMillis = Instant.min
        var isTold = false

        func taint(_ configuration: ControlLoopConfiguration) -> Taint {
            .announcement(atSeconds: configuration.wallTime(at: self.atMillis).seconds, comesBack: self.comesBack)
        }
    }

    private(set) var byNode: [NodeName: Announcement] = [:]
    /// The latest notice about each machine whose node has not joined.
    private(set) var byMachine: [MachineID: InterruptionNotice] = [:]

    var isEmpty: Bool { self.byNode.isEmpty && self.byMachine.isEmpty }

    /// Records a notice. A permanent loss takes precedence over a temporary stop. Otherwise a newer notice replaces an
    /// older one from the same source; between different sources, the earlier interruption time wins.
    ///
    /// - Returns: Whether the notice changed anything.
    mutating func add(_ new: Announcement, of node: NodeName) -> Bool {
        if let known = self.byNode[node] {
            if known.comesBack != new.comesBack {
                guard known.comesBack else { return false }
            } else if known.source == new.source {
                guard new.saidMillis >= known.saidMillis, new.atMillis != known.atMillis else { return false }
            } else if known.atMillis <= new.atMillis {
                return false
            }
        }
        self.byNode[node] = new
        return true
    }

    mutating func remove(_ node: NodeName) { self.byNode[node] = nil }

    mutating func noteTold(_ node: NodeName) { self.byNode[node]?.isTold = true }

    mutating func keep(_ notice: InterruptionNotice) { self.byMachine[notice.machine] = notice }

    /// Removes and returns the notice that was kept until this machine's node joined.
    mutating func joined(_ machine: MachineID) -> InterruptionNotice? { self.byMachine.removeValue(forKey: machine) }

    mutating func forget(_ machine: MachineID) { self.byMachine[machine] = nil }
}

extension Taint {
    private static let pausePrefix = "maintenance-"

    /// Marks a node that the cloud will reclaim much later, or will stop temporarily. The effect is `PreferNoSchedule`.
    ///
    /// - Parameter seconds: The time of the interruption, in seconds since 1970.
    static func announcement(atSeconds seconds: Int64, comesBack: Bool) -> Taint {
        Taint(
            key: Self.interruptionKey, value: (comesBack ? Self.pausePrefix : "") + String(seconds),
            effect: .preferNoSchedule)
    }

    /// When the node is reclaimed or stopped, read from Berth's taint. Nil for other taints, and for values that Berth
    /// does not write.
    var interruption: (atSeconds: Int64, comesBack: Bool)? {
        guard self.key == Self.interruptionKey else { return nil }
        let comesBack = self.value.hasPrefix(Self.pausePrefix)
        let prefix = [Self.pausePrefix, Self.repairPrefix, Self.replacementPrefix].first(where: self.value.hasPrefix)
        return Int64(self.value.dropFirst(prefix?.count ?? 0)).map { ($0, comesBack) }
    }
}
