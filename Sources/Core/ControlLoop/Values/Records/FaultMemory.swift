package import SchedulingModel

/// The recent faults of machines. It is stored in the cluster, so that it outlasts a restart of Berth and a node that
/// registers again.
package struct FaultMemory: Hashable, Sendable {
    /// Each machine's faults, oldest first. Only the last one may be without an end.
    package private(set) var faultsByMachine: [MachineID: [MachineFault]] = [:]

    /// The time after a repair for which each risk applies. In a year of faults of 400 servers, a machine failed 110
    /// times as often as usual on the first day, 8 times as often in the first week, and 3 times in the first month.
    private static let periods: [(seconds: Int64, risk: FaultRisk)] = [
        (86_400, .repairedToday), (7 * 86_400, .repairedThisWeek), (keptSeconds, .repairedThisMonth),
    ]
    private static let keptSeconds: Int64 = 30 * 86_400
    /// A signal that returns within this time continues the earlier fault.
    private static let flapSeconds: Int64 = 300
    /// These two limits keep the stored memory below the size limit of an API object.
    private static let faultLimitPerMachine = 8
    private static let faultLimit = 3000

    package init() {}

    /// Takes stored faults in any order, and joins those that overlap.
    package init(_ faults: [MachineID: [MachineFault]]) {
        self.faultsByMachine = faults.mapValues(Self.joined).filter { !$0.value.isEmpty }
    }

    subscript(machine: MachineID) -> [MachineFault] { self.faultsByMachine[machine] ?? [] }

    func isBroken(_ machine: MachineID) -> Bool { self[machine].last.map { $0.endSeconds == nil } ?? false }

    /// The machine's risk, and the time at which it falls; nil if it stays as it is.
    func risk(of machine: MachineID, atSeconds now: Int64) -> (risk: FaultRisk, untilSeconds: Int64?) {
        guard let last = self[machine].last else { return (.usual, nil) }
        guard let end = last.endSeconds else { return (.repairedToday, nil) }
        let period = Self.periods.first { now < end.addingSaturated($0.seconds) }
        return (period?.risk ?? .usual, period.map { end.addingSaturated($0.seconds) })
    }

    mutating func begin(_ signal: String, on machine: MachineID, atSeconds now: Int64) {
        self.faultsByMachine[machine] = Self.joined(self[machine] + [MachineFault(signal: signal, startSeconds: now)])
    }

    mutating func end(on machine: MachineID, atSeconds now: Int64) {
        guard let last = self[machine].last, last.endSeconds == nil else { return }
        let index = self[machine].count - 1
        self.faultsByMachine[machine]?[index].endSeconds = max(now, last.startSeconds)
    }

    /// Forgets the lasting faults with this signal that began at or after `start`, because the signal was false.
    mutating func retract(_ signal: String, sinceSeconds start: Int64) {
        self.removeAll { $0.signal == signal && $0.endSeconds == nil && $0.startSeconds >= start }
    }

    /// Forgets the machine's lasting fault if it has this signal.
    mutating func retract(_ signal: String, on machine: MachineID) {
        let rest = self[machine].filter { $0.signal != signal || $0.endSeconds != nil }
        self.faultsByMachine[machine] = rest.isEmpty ? nil : rest
    }

    /// Forgets the faults that no longer matter, and the oldest ones above the limit.
    mutating func prune(atSeconds now: Int64) {
        self.removeAll { $0.endSeconds.map { $0.addingSaturated(Self.keptSeconds) <= now } ?? false }
        let starts = self.faultsByMachine.values.joined().map(\.startSeconds)
        guard starts.count > Self.faultLimit else { return }
        let newestDropped = starts.sorted(by: >)[Self.faultLimit]
        self.removeAll { $0.startSeconds <= newestDropped }
    }

    /// Adds what an earlier leader has stored. If that leader saw a fault begin, this process may have seen it end.
    mutating func merge(_ stored: FaultMemory) {
        for (machine, var faults) in stored.faultsByMachine {
            if let last = faults.last, last.endSeconds == nil,
                let own = self[machine].first(where: { $0.endSeconds ?? .max >= last.startSeconds })
            {
                faults[faults.count - 1].endSeconds = max(own.startSeconds, last.startSeconds)
            }
            self.faultsByMachine[machine] = Self.joined(faults + self[machine])
        }
    }

    private mutating func removeAll(where isForgotten: (MachineFault) -> Bool) {
        self.faultsByMachine = self.faultsByMachine.mapValues { $0.filter { !isForgotten($0) } }
            .filter { !$0.value.isEmpty }
    }

    private static func joined(_ faults: [MachineFault]) -> [MachineFault] {
        var joined: [MachineFault] = []
        for fault in faults.sorted(by: { ($0.startSeconds, $0.signal) < ($1.startSeconds, $1.signal) }) {
            guard let last = joined.last, fault.startSeconds <= (last.endSeconds ?? .max).addingSaturated(flapSeconds)
            else {
                joined.append(fault)
                continue
            }
            joined[joined.count - 1].endSeconds = last.endSeconds.flatMap { end in fault.endSeconds.map { max($0, end) }
            }
        }
        return joined.suffix(Self.faultLimitPerMachine)
    }
}

extension NodeState {
    /// The name under which the node's faults are remembered: its machine or, without a provider ID, the node's name.
    var rememberedMachine: MachineID { self.machine ?? MachineID(self.name.rawValue) }
}
