import SchedulingModel

/// Delays pods for which several machines were bought to keep them apart. Otherwise they would all take the first that joins.
struct SpreadWaits: Sendable {
    private struct Wait {
        /// The launch of each pod's node.
        let tokens: [PodKey: String]
        /// Nil until the first node is usable.
        var end: Instant?
    }

    private static let patienceMillis: Int64 = 60_000

    private var waits: [ControllerKey: Wait] = [:]

    var deadlines: [Instant] { self.waits.values.compactMap(\.end) }

    /// - Parameter tokens: The launches for which pods wait.
    mutating func note(_ tokens: [PodKey: String], _ view: ClusterView) {
        var areNew: [ServiceKey: Bool] = [:]
        func isNew(_ service: ServiceKey) -> Bool {
            let isNew: Bool = areNew[service] ?? view.cluster.pods(of: service).allSatisfy { $0.state.node == nil }
            areNew[service] = isNew
            return isNew
        }
        let pods = view.stayingPods(tokens.keys).filter { pod in
            guard pod.node == nil, pod.group == nil else { return false }
            return pod.looksAtOtherPods || pod.replica.map { isNew($0.service) } == true
        }
        for (controller, pods) in Dictionary(grouping: pods, by: \.controller)
        where pods.count > 1 && self.waits[controller]?.end == nil {
            self.waits[controller] = Wait(tokens: pods.reduce(into: [:]) { $0[$1.key] = tokens[$1.key] })
        }
    }

    /// The pods that are not placed now.
    mutating func review(_ view: ClusterView) -> Set<PodKey> {
        var delayed: Set<PodKey> = []
        for (controller, var wait) in exchange(&self.waits, with: [:]) {
            guard let pod = view.stayingPods(wait.tokens.keys.sorted()).first(where: { $0.node == nil }) else {
                continue
            }
            var late: Set<String> = []
            for claim in Set(wait.tokens.values).compactMap({ view.launches[$0]?.claim }) {
                let areUsable = claim.machines.filter { $0.phase != .leaving }.map { machine in
                    guard let node = view.cluster.node(of: machine.id) else { return false }
                    return pod.constraints.untoleratedTaint(of: node) == nil
                        && FreeCapacity(on: node, beside: []).fits(pod)
                }
                if areUsable.contains(true) { wait.end = wait.end ?? view.now + Self.patienceMillis }
                if claim.phase == .launching || areUsable.contains(false) { late.insert(claim.token) }
            }
            guard !late.isEmpty else { continue }
            self.waits[controller] = wait
            if view.now < wait.end ?? .min { delayed.formUnion(wait.tokens.filter { late.contains($1) }.keys) }
        }
        return delayed
    }
}
