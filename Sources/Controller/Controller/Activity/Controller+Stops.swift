import ControlLoop
import KubernetesAPI
import PlanReport
import SchedulingModel

/// The stops that Berth has asked for, by the pod's UID.
///
/// A stop is recorded once: when the eviction succeeds, or when the watch shows the pod's end, whichever is first. So
/// the record also has evictions whose reply was lost, and pods that exit on their checkpoint notice.
struct ExpectedStops {
    fileprivate var awaited: [String: (stop: PodStop, endSeconds: Int64)] = [:]
    fileprivate var recordedSeconds: [String: Int64] = [:]

    /// How long an eviction may wait for its turn, or a notice explains an exit.
    fileprivate static let patienceSeconds: Int64 = 900

    mutating func sweep(atSeconds now: Int64) {
        self.awaited = self.awaited.filter { now < $0.value.endSeconds }
        self.recordedSeconds = self.recordedSeconds.filter { now < $0.value + Self.patienceSeconds }
    }
}

/// Records why running pods stop.
extension Controller {
    /// Call it when an action is queued, because the suspension of a Job also stops the members whose calls still wait.
    ///
    /// - Parameter loss: Known once the action has its turn.
    func expectStop(by action: Action, loss: JobLosses.Loss? = nil) {
        guard case .evict(let target, let reason) = action.kind, !action.isDryRun,
            var stop = self.stop(of: target, reason, fault: self.loop.read({ $0.fault(behind: reason) }))
        else { return }
        stop.outcome = action.suspendsJob ? "Berth suspends and resumes the Job, which uses no retry" : loss?.outcome
        self.activity.stops.awaited[target.uid] = (stop, Timestamp.seconds + ExpectedStops.patienceSeconds)
    }

    /// Call it before a checkpoint notice is written.
    func expectStop(of target: PodTarget, after mark: CheckpointMark) {
        guard !mark.comesBack, self.activity.stops.awaited[target.uid] == nil,
            var stop = self.stop(of: target, mark.eviction ?? .interrupted(mark.node), fault: mark.fault)
        else { return }
        stop.outcome = "the pod ended after its checkpoint notice"
        let latest: Int64 = Timestamp.seconds + ExpectedStops.patienceSeconds
        self.activity.stops.awaited[target.uid] = (stop, min(latest, mark.byMillis.map { $0 / 1000 + 60 } ?? latest))
    }

    func finishStop(by action: Action, _ result: ActionResult) {
        guard case .evict(let target, _) = action.kind, !action.isDryRun, result != .unknown,
            let awaited = self.activity.stops.awaited.removeValue(forKey: target.uid), result == .succeeded
        else { return }
        self.record(awaited.stop, uid: target.uid)
    }

    /// Call it before the loop gets these changes.
    func noteStops(in changes: ClusterCache.Changes, _ events: [Event]) {
        guard self.loop.read({ $0.isLeader }) else { return }
        for (objects, isGone) in [(changes.objects, false), (changes.removed, true)] {
            for object in objects where object.kind == "Pod" {
                let phase: String? = object.value["status"]?["phase"]?.string
                let isDeleted: Bool = isGone || object.value["metadata"]?["deletionTimestamp"]?.string != nil
                guard isDeleted || phase == "Failed" || phase == "Succeeded" else { continue }
                if let stop = self.stop(shownBy: object) { self.record(stop, uid: object.uid) }
            }
        }
        self.noteStopsOnRemovedNodes(events)
    }

    /// The import drops the pods of a deleted node at once, a minute before Kubernetes marks them as failed.
    private func noteStopsOnRemovedNodes(_ events: [Event]) {
        let nodes: Set<NodeName> = Set(events.compactMap { if case .nodeRemoved(let name) = $0 { name } else { nil } })
        guard !nodes.isEmpty else { return }
        for case .podRemoved(let key, let uid) in events {
            guard let pod = self.runningPod(key, uid: uid), pod.node.map(nodes.contains) == true,
                let stop = self.activity.stops.awaited.removeValue(forKey: uid)?.stop
                    ?? PodStop(of: pod, shownBy: nil, on: nil)
            else { continue }
            self.record(stop, uid: uid)
        }
    }

    /// Nil for a pod without devices, whose stop is recorded only if Berth asks for it.
    private func runningPod(_ key: PodKey, uid: String) -> PodState? {
        guard let pod = self.loop.read({ $0.pod(key) }), pod.uid == uid else { return nil }
        return pod.state.usesDevices && !pod.state.isTerminating ? pod.state : nil
    }

    private func stop(shownBy object: ManifestObject) -> PodStop? {
        if let awaited = self.activity.stops.awaited.removeValue(forKey: object.uid) { return awaited.stop }
        let key: PodKey = PodKey(namespace: object.key.namespace, name: object.key.name)
        guard let pod = self.runningPod(key, uid: object.uid), let node = pod.node else { return nil }
        return PodStop(of: pod, shownBy: object.value, on: self.loop.read { $0.node(node) })
    }

    private func stop(of target: PodTarget, _ reason: EvictionReason, fault: String?) -> PodStop? {
        guard let pod = self.loop.read({ $0.pod(target.key) }), pod.uid == target.uid else { return nil }
        let isForDrain: Bool = self.loop.read { $0.isDrain(behind: reason) }
        return PodStop(of: pod.state, reason, fault: fault, isForDrain: isForDrain) { key in
            self.loop.read { $0.pod(key)?.state }
        }
    }

    private func record(_ stop: PodStop, uid: String) {
        let now: Int64 = Timestamp.seconds
        guard self.activity.stops.recordedSeconds.updateValue(now, forKey: uid) == nil else { return }
        self.activity.stopped(stop, atSeconds: now)
        self.count(stop)
    }
}

extension JobLosses.Loss {
    fileprivate var outcome: String {
        self.isEnd ? "Job \(self.job) exceeds its backoffLimit and fails" : "Job \(self.job) creates a new pod"
    }
}
