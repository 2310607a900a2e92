import ControlLoop
package import SchedulingModel

/// A machine that was bought in a replay. It is paid for from its launch to its end.
package struct BoughtMachine: Hashable, Sendable {
    /// The number of its node.
    package let number: Int
    package let offering: NodeOffering
    package let launchSeconds: Int64
    package internal(set) var endSeconds = Int64.max
    var isReclaimed = false

    package var gpuCount: Int { self.offering.template.devicePools.first?.deviceCount ?? 0 }
}

/// Plays the provider of a replay's pools, and the API server for launch claims and taints.
///
/// On-demand machines never run out. Each zone with a trace holds as many spot machines as the trace says, and reclaims
/// the newest ones first.
struct ReplayCloud {
    private struct Running {
        let token: String
        let usableSeconds: Int64
        var hasJoined = false
        var node: NodeState
    }

    private let pools: [NodePool]
    private let capacities: [String: SpotCapacity]
    private let noticeSeconds: Int64
    private let firstNumber: Int
    private(set) var launchCount = 0
    private(set) var machines: [BoughtMachine] = []
    /// By the position in `machines`.
    private var running: [Int: Running] = [:]
    /// The running machines that have yet to join, or that a trace may reclaim. Time changes no others.
    private var changing: Set<Int> = []
    private var version: UInt64 = 0

    /// - Parameters:
    ///   - capacities: By zone. Spot never runs out in other zones.
    ///   - firstNumber: The number of the first bought node.
    init(pools: [NodePool], capacities: [String: SpotCapacity], noticeSeconds: Int64, firstNumber: Int) {
        self.noticeSeconds = noticeSeconds
        self.pools = pools
        self.capacities = capacities
        self.firstNumber = firstNumber
    }

    var isEmpty: Bool { self.running.isEmpty }
    var runningCount: Int { self.running.count }

    func machine(of node: NodeName) -> BoughtMachine? { self.position(of: node.rawValue).map { self.machines[$0] } }

    private func position(of name: String) -> Int? {
        UInt32(name.dropFirst("machine-".count)).map { Int($0) - self.firstNumber }.flatMap {
            self.running[$0] != nil && self.id($0).rawValue == name ? $0 : nil
        }
    }

    private func id(_ position: Int) -> MachineID {
        MachineID("machine-" + JobCluster.padded(self.machines[position].number))
    }

    /// The running spot machines of a zone, oldest first.
    private func spotMachines(in zone: String) -> [Int] {
        self.running.keys.filter {
            self.machines[$0].offering.key.capacityType == .spot && self.machines[$0].offering.key.zone == zone
        }.sorted()
    }

    // MARK: Time

    func nextChange(afterSeconds now: Int64) -> Int64? {
        self.changing.compactMap { position -> Int64? in
            guard let running = self.running[position] else { return nil }
            let machine = self.machines[position]
            let capacity = machine.offering.key.capacityType == .spot ? self.capacities[machine.offering.key.zone] : nil
            let notice = capacity.map { $0.nextTick(afterSeconds: now + self.noticeSeconds) - self.noticeSeconds }
            return [running.hasJoined ? nil : running.usableSeconds, machine.endSeconds, notice].compactMap(\.self)
                .filter { $0 < .max }.min()
        }.min()
    }

    /// Lets machines join and end, and announces the ends that the traces demand.
    mutating func advance(toSeconds now: Int64) -> [Event] {
        var events: [Event] = []
        for position in self.changing.sorted() {
            guard let running = self.running[position] else { continue }
            if self.machines[position].endSeconds <= now {
                events += self.end(position, atSeconds: now)
            } else if !running.hasJoined, running.usableSeconds <= now {
                self.running[position]?.hasJoined = true
                if self.capacities.isEmpty { self.changing.remove(position) }
                events.append(.nodeChanged(running.node))
            }
        }
        let end = now + self.noticeSeconds
        for (zone, capacity) in self.capacities.sorted(by: { $0.key < $1.key }) {
            let staying = self.spotMachines(in: zone).filter { self.machines[$0].endSeconds == .max }
            for position in staying.dropFirst(capacity.count(during: end...end)) {
                (self.machines[position].endSeconds, self.machines[position].isReclaimed) = (end, true)
                guard self.noticeSeconds > 0 else { continue }
                let millis = (JobReplay.epochSeconds + end) * 1000
                events.append(.noticed(InterruptionNotice(machine: self.id(position), atMillis: millis)))
            }
        }
        return events
    }

    /// Ends the machines that the pools still keep after the last job.
    mutating func close(atSeconds now: Int64) {
        for position in self.running.keys { _ = self.end(position, atSeconds: now) }
    }

    private mutating func end(_ position: Int, atSeconds now: Int64) -> [Event] {
        guard let running = self.running.removeValue(forKey: position) else { return [] }
        self.machines[position].endSeconds = now
        self.changing.remove(position)
        return running.hasJoined ? [.nodeRemoved(running.node.name)] : []
    }

    // MARK: Calls

    /// - Returns: The answer, and what the watches show afterwards.
    mutating func perform(_ action: PoolAction, atSeconds now: Int64) -> [Event] {
        var (result, changes) = (PoolResult.succeeded, [Event]())
        switch action.kind {
        case .record(var claim):
            self.version += 1
            claim.version = self.version
            (result, changes) = (.recorded(version: claim.version), [.claimChanged(claim)])
        case .forget(let claim): changes = [.claimRemoved(token: claim.token)]
        case .launch(let claim):
            self.launchCount += 1
            result = self.launch(claim, atSeconds: now)
        case .delete(_, let machines):
            for position in machines.compactMap({ self.position(of: $0.rawValue) }) {
                changes += self.end(position, atSeconds: now)
            }
        case .list(let pool):
            let listed = self.running.filter { self.machines[$0.key].offering.pool == pool }.map {
                ListedMachine(id: self.id($0.key), offering: self.machines[$0.key].offering.key, token: $0.value.token)
            }
            result = .machines(listed.sorted { $0.id < $1.id })
        case .taint(let name, let taint, let isPresent):
            guard let position = self.position(of: name.rawValue), var node = self.running[position]?.node else {
                return [.poolFinished(action.id, .notFound)]
            }
            node.taints = node.taints.filter { $0.key != taint.key } + (isPresent ? [taint] : [])
            self.running[position]?.node = node
            changes = [.nodeChanged(node)]
        case .mark: break
        }
        return [.poolFinished(action.id, result)] + changes
    }

    private mutating func launch(_ claim: LaunchClaim, atSeconds now: Int64) -> PoolResult {
        guard let pool = self.pools.first(where: { $0.name == claim.pool }),
            let offering = pool.offerings.first(where: { $0.key == claim.offering })
        else { return .refused(.invalid) }
        let count = min(claim.count, self.freeCount(of: claim.offering, atSeconds: now))
        guard count >= max(1, claim.minCount) else { return .refused(.noCapacity) }
        let positions = self.machines.count..<self.machines.count + count
        for position in positions {
            self.machines.append(
                BoughtMachine(number: self.firstNumber + position, offering: offering, launchSeconds: now))
            var node = offering.template
            node.name = NodeName(self.id(position).rawValue)
            node.labels.merge(claim.labels) { $1 }
            node.labels["kubernetes.io/hostname"] = node.name.rawValue
            node.providerID = "sim:///\(claim.offering.zone)/\(node.name)"
            self.running[position] = Running(token: claim.token, usableSeconds: now + pool.bootSeconds, node: node)
        }
        self.changing.formUnion(positions)
        return .launched(positions.map(self.id))
    }

    private func freeCount(of offering: OfferingKey, atSeconds now: Int64) -> Int {
        guard offering.capacityType == .spot, let capacity = self.capacities[offering.zone] else { return .max }
        let held = self.spotMachines(in: offering.zone)
        return min(
            capacity.count(during: now...now) - held.count,
            capacity.count(during: now...now + self.noticeSeconds) - held.count { self.machines[$0].endSeconds == .max }
        )
    }
}
