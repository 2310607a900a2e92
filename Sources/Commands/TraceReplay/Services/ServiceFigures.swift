import SchedulingModel

/// How well services were served in a replay, and at what price.
package struct ServiceFigures: Sendable {
    package struct Readiness: Sendable {
        fileprivate var replicaSeconds: (needed: Double, ready: Double) = (0, 0)
        fileprivate var seconds: (all: Double, dark: Double, darkByMove: Double) = (0, 0, 0)
        package fileprivate(set) var moveCount: Int = 0

        /// The share of the needed replica time that was ready.
        package var readyShare: Double {
            self.replicaSeconds.needed > 0 ? self.replicaSeconds.ready / self.replicaSeconds.needed : 1
        }
        /// Minutes for each service and day in which a replica was needed, and none was ready.
        package var darkMinutes: Double { self.seconds.dark / max(1, self.seconds.all) * 1440 }
        /// Those that began with a move.
        package var darkMinutesByMoves: Double { self.seconds.darkByMove / max(1, self.seconds.all) * 1440 }
    }

    /// The figures leave out the time before this, because the replay begins without machines.
    package let fromSeconds: Int64
    package private(set) var total: Readiness = Readiness()
    /// In the order of the services.
    package private(set) var byService: [Readiness]
    package private(set) var usd: Double = 0
    /// The share of the paid GPU time that was on spot.
    package private(set) var spotShare: Double = 0
    package let machineCount: Int

    package init(_ services: [ReplayedService], runs: [ReplicaRun], machines: [BoughtMachine]) {
        let begin = services.compactMap { $0.demand.first { $0.wanted > 0 }?.fromSeconds }.min() ?? 0
        self.fromSeconds = begin + min(3600, ((services.map(\.endSeconds).max() ?? begin) - begin) / 2)
        (self.byService, self.machineCount) = (services.map { _ in Readiness() }, machines.count)
        let runsByService = Dictionary(grouping: runs, by: \.service)
        for (index, service) in services.enumerated() {
            self.total.add(service, runsByService[index] ?? [], from: self.fromSeconds)
            self.byService[index].add(service, runsByService[index] ?? [], from: self.fromSeconds)
        }
        var (paid, spot) = (0.0, 0.0)
        for machine in machines {
            let seconds = Double(max(0, machine.endSeconds - max(machine.launchSeconds, self.fromSeconds)))
            self.usd += seconds * machine.usdPerSecond
            paid += seconds * Double(machine.gpuCount)
            if machine.offering.key.capacityType == .spot { spot += seconds * Double(machine.gpuCount) }
        }
        self.spotShare = spot / max(1, paid)
    }
}

extension ServiceFigures.Readiness {
    private struct Change {
        let seconds: Int64
        var needed: Int?
        var ready: Int = 0
        var isMove: Bool = false
    }

    fileprivate mutating func add(_ service: ReplayedService, _ runs: [ReplicaRun], from begin: Int64) {
        self.moveCount += runs.count(where: \.isMoved)
        var changes = service.demand.map { Change(seconds: $0.fromSeconds, needed: $0.needed) }
        for run in runs where run.readySeconds < run.endSeconds {
            changes += [
                Change(seconds: run.readySeconds, ready: 1),
                Change(seconds: run.endSeconds, ready: -1, isMove: run.isMoved),
            ]
        }
        changes.sort { $0.seconds < $1.seconds }
        var (needed, ready, isByMove) = (0, 0, false)
        for (change, next) in zip(changes, changes.dropFirst()) {
            (needed, ready) = (change.needed ?? needed, ready + change.ready)
            if change.ready < 0 { isByMove = change.isMove }
            let span = Double(max(0, next.seconds - max(begin, change.seconds)))
            self.replicaSeconds.needed += span * Double(needed)
            self.replicaSeconds.ready += span * Double(min(ready, needed))
            self.seconds.all += span
            guard ready == 0, needed > 0 else { continue }
            self.seconds.dark += span
            if isByMove { self.seconds.darkByMove += span }
        }
    }
}
