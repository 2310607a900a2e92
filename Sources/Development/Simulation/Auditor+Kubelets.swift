import ControlLoop
import SchedulingModel

/// When each replica saw a broken device plugin refuse the pods of a controller, on the replica's clock.
struct SeenRefusals {
    private struct Key: Hashable {
        let replica: Int
        let node: NodeName
        let controller: ControllerKey
    }

    private var quiet: [Key: (sinceMillis: Int64, untilMillis: Int64)] = [:]

    /// A release may still follow for 15 s after the refusal is seen. The shortest pause is 60 s from the refusal itself.
    private static let quietMillis: Range<Int64> = 16_000..<50_000

    mutating func note(_ refusal: KubeletRefusal, by replica: Int, atMillis time: Int64) {
        let key = Key(replica: replica, node: refusal.node, controller: refusal.controller)
        guard self.quiet[key].map({ time >= $0.untilMillis }) ?? true else { return }
        self.quiet[key] = (
            time + Self.quietMillis.lowerBound, min(time, refusal.atSeconds * 1000) + Self.quietMillis.upperBound
        )
    }

    /// After a change of the node, Berth may try it again at once.
    mutating func forget(_ node: NodeName) { self.quiet = self.quiet.filter { $0.key.node != node } }

    mutating func forget(replica: Int) { self.quiet = self.quiet.filter { $0.key.replica != replica } }

    func forbid(_ pod: PodState, on node: NodeName, by replica: Int, atMillis time: Int64) -> Bool {
        self.quiet[Key(replica: replica, node: node, controller: pod.controller)]
            .map { $0.sinceMillis <= time && time < $0.untilMillis } ?? false
    }
}

/// Checks that Berth learns from the kubelets what became of its pods.
extension Auditor {
    /// How long a pod may be unable to start before a plan names it: Berth's two minutes, and time for lost analyses.
    private static let silentStallSeconds: Int64 = 150

    /// Reports a pod that is sent to a node which has just refused one like it, and a gang that is evicted as not
    /// started although all its members have.
    mutating func checkKubelets(_ actions: [Action], of index: Int, _ world: ChaosWorld) {
        let replica = world.replicas[index]
        for action in actions {
            switch action.kind {
            case .release(let target, let assignment), .bind(let target, let assignment):
                guard replica.committed[target.key] != target.uid, let pod = replica.pod(target.key)?.state,
                    pod.heedsFaults,
                    self.seenRefusals.forbid(
                        pod, on: assignment.node, by: index, atMillis: world.now + replica.clockOffset)
                else { continue }
                self.report("\(target.key) goes to \(assignment.node), which keeps refusing such pods, at \(world.now)")
            case .evict(let target, .notStarted(let gang)):
                self.healthCounts.evictionsForStartTimeouts += 1
                let members = replica.view.pods.values.filter { $0.state.group == gang }
                // The rest of a gang must follow the members that have gone.
                let isWhole: Bool =
                    members.count { $0.state.node != nil && !$0.state.isTerminating } >= replica.view.groups[gang]?
                    .minMember ?? 0
                if isWhole, !replica.hasBegunToStop(target.uid), !members.contains(where: { $0.state.stall != nil }) {
                    self.report("\(target.key) is evicted with its gang, which has started, at \(world.now)")
                }
            case .evict, .nominate, .read: break
            }
        }
    }

    /// Reports a pod that has been unable to start for long, if the leader's plan does not name it.
    mutating func checkIdleHolders(_ world: ChaosWorld) {
        let since = exchange(&self.unnamedSince, with: [:])
        guard let replica = world.leaseHolder.map({ world.replicas[$0] }) else { return }
        let named = world.options.brokenRule == .ignoresKubelets ? [] : replica.published?.idleHolders ?? []
        self.healthCounts.idleHolders = max(self.healthCounts.idleHolders, named.count)
        for pod in replica.view.pods.values where pod.state.stall != nil && pod.state.usesDevices {
            guard !pod.state.isTerminating, !replica.hasBegunToStop(pod.uid),
                !named.contains(where: { $0.pods.contains(pod.state.key) }),
                pod.state.node.flatMap({ replica.view.nodes[$0] })?.isDown == false
            else { continue }
            self.unnamedSince[pod.uid] = since[pod.uid] ?? world.now
            if world.now - (since[pod.uid] ?? world.now) > Self.silentStallSeconds * 1000 {
                self.report("a pod has held GPUs without starting, and no plan says so at \(world.now)")
            }
        }
    }
}
