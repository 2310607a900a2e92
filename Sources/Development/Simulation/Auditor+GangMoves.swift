import ControlLoop
import SchedulingModel

/// Checks that a job is moved for a gang only if the gang gets its place, and the job has another.
extension Auditor {
    mutating func checkGangMoves(_ actions: [Action], of replica: SimulatedReplica, atMillis now: Int64) {
        var moved: [PodGroupKey: [PodState]] = [:]
        for action in actions where !action.isDryRun {
            // Replicas go in turns, and have checks of their own.
            guard case .evict(let target, .moved(let gang)) = action.kind, let pod = replica.pod(target.key),
                !replica.hasEvicted(pod.uid), pod.state.stopCost.kind != .serves
            else { continue }
            moved[gang, default: []].append(pod.state)
        }
        guard !moved.isEmpty, let snapshot = replica.loop.placements?.snapshot else { return }
        for (gang, pods) in moved.sorted(by: { $0.key < $1.key }) {
            if let fault = Self.fault(ofMoving: pods, for: gang, in: snapshot) { self.report("\(fault), at \(now)") }
        }
    }

    static func fault(ofMoving pods: [PodState], for gang: PodGroupKey, in snapshot: ClusterSnapshot) -> String? {
        func isMember(_ pod: PodState) -> Bool { PodGroupKey(movingFor: pod.key, in: pod.group) == gang }
        let wanted = Set(snapshot.pods.filter { isMember($0) && $0.node == nil }.compactMap(\.nominatedNode))
        guard pods.compactMap(\.node).contains(where: wanted.contains) else {
            return "the move of \(pods[0].key) does not help gang \(gang)"
        }
        var kept = snapshot.pods.filter { $0.standIn?.cause == .moved }
        var residents = Dictionary(grouping: snapshot.pods.filter { !$0.isTerminating }) {
            $0.node ?? (isMember($0) ? $0.nominatedNode : nil)
        }
        for pod in pods {
            let place = kept.firstIndex { standIn in
                guard standIn.standIn?.workload == pod.group.map(StandIn.Workload.gang) ?? .controller(pod.controller),
                    let node = standIn.nominatedNode.flatMap(snapshot.nodeIndex).map({ snapshot.nodes[$0] })
                else { return false }
                // The successor preempts the pods that have borrowed its place.
                return node.takes(
                    standIn, beside: residents[node.name, default: []].filter { $0.priority >= pod.priority })
            }
            guard let standIn = place.map({ kept.remove(at: $0) }) else {
                return "\(pod.key) is moved for gang \(gang), and finds no room"
            }
            residents[standIn.nominatedNode, default: []].append(standIn)
        }
        return nil
    }
}
