import SchedulingModel

/// Work that is bought for together, before any of a later wave.
struct PurchaseWave {
    var gangs: [CapacityDemand.Gang] = []
    var singles: [Int] = []
    /// Whether not all of the work can get nodes, so that the order of the queue matters.
    var followsQueue: Bool = false

    /// The most parts that follow the queue. Each costs plans of the whole cluster.
    private static let turnLimit: Int = 8

    var pods: [Int] { self.gangs.flatMap(\.pods) + self.singles }

    /// The work by priority. Within each, the successors of lost replicas come first.
    func inTurns(_ snapshot: ClusterSnapshot) -> [PurchaseWave] {
        let gangs: [Int32: [CapacityDemand.Gang]] = Dictionary(grouping: self.gangs, by: \.priority)
        let singles: [Int32: [Int]] = Dictionary(grouping: self.singles) { snapshot.pods[$0].priority }
        return Set(gangs.keys).union(singles.keys).sorted(by: >).flatMap { priority in
            let isLost: [Bool: [Int]] = Dictionary(grouping: singles[priority] ?? []) {
                snapshot.pods[$0].replica?.loss != nil
            }
            return [
                PurchaseWave(singles: isLost[true] ?? []),
                PurchaseWave(gangs: gangs[priority] ?? [], singles: isLost[false] ?? [], followsQueue: true),
            ]
        }.filter { !$0.pods.isEmpty }
    }

    /// The parts that share a search, in the order of buying. A part's gangs get nodes before its single pods.
    func parts(_ scopes: PurchaseScopes, _ trial: PurchaseTrial) -> [(scope: PurchaseScope, work: PurchaseWave)] {
        let workloads: [PurchaseWave] =
            self.gangs.map { PurchaseWave(gangs: [$0]) } + self.singles.map { PurchaseWave(singles: [$0]) }
        let queue: [(rank: Rank, scope: PurchaseScope, work: PurchaseWave)] = workloads.map { work in
            let (pods, scope) = (work.pods, scopes.scope(of: work.pods))
            let turn: Int = scope.needsNoAccelerator ? .max : pods.first.map(trial.turn) ?? 0
            return ((~(work.gangs.first?.priority ?? trial.original.pods[pods[0]].priority), turn, scope), scope, work)
        }.sorted { $0.rank < $1.rank }
        var parts: [(scope: PurchaseScope, work: PurchaseWave)] = []
        var rest: [PurchaseScope: PurchaseWave] = [:]
        for (_, scope, work) in queue {
            if rest.isEmpty, parts.last?.scope == scope, work.gangs.isEmpty || parts.last?.work.singles.isEmpty == true
            {
                parts[parts.count - 1].work.append(work)
            } else if self.followsQueue, parts.count < Self.turnLimit {
                parts.append((scope, work))
            } else {
                rest[scope, default: PurchaseWave()].append(work)
            }
        }
        parts += rest.sorted { $0.key < $1.key }.map { ($0.key, $0.value) }
        for index in parts.indices { parts[index].work.singles.sort() }
        return parts
    }

    private typealias Rank = (inversePriority: Int32, turn: Int, scope: PurchaseScope)

    private mutating func append(_ other: PurchaseWave) {
        self.gangs += other.gangs
        self.singles += other.singles
    }
}
