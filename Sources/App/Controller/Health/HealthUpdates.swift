import KubernetesAPI
import KubernetesClient
import PlanReport
import SchedulingModel

/// Decides which events and conditions report broken nodes and the gangs that they affect. Each is written when it
/// changes, and once an hour while plans are made, because Kubernetes events expire after an hour.
struct HealthUpdates {
    /// The condition `berth.dev/GangHealthy` of one pod.
    struct Condition: Hashable, Sendable {
        var pod: PodKey
        var uid: String
        /// Nil if the gang has recovered.
        var state: ImpairedGang.State?
        var message: String

        func patch(since timestamp: String) -> JSONTree {
            let condition: JSONTree = [
                "type": .string(ManifestObject.gangHealthyCondition), "status": self.state == nil ? "True" : "False",
                "reason": .string(self.state?.rawValue ?? "Recovered"), "message": .string(self.message),
                "lastTransitionTime": .string(timestamp),
            ]
            return ["metadata": ["uid": .string(self.uid)], "status": ["conditions": [condition]]]
        }
    }

    private static let repeatMillis: Int64 = 3_600_000
    /// The most members of one gang that get the condition.
    private static let memberLimit = 64

    /// The last event about each object, by UID and reason.
    private var events: [[String]: (note: String, atMillis: Int64)] = [:]
    private var conditions: [PodKey: Condition] = [:]

    /// The events to write now. The call records them as written.
    mutating func dueEvents(_ report: PlanReport, _ cache: ClusterCache, at now: Int64) -> [ClusterEvent] {
        let known = exchange(&self.events, with: [:])
        let all = Self.nodeEvents(report, cache) + Self.refusalEvents(report, cache) + Self.gangEvents(report, cache)
        return all.filter { event in
            let key = [event.uid, event.reason]
            guard self.events[key] == nil else { return false }
            let last = known[key].flatMap {
                $0.note == event.note && now < $0.atMillis + Self.repeatMillis ? $0 : nil
            }
            self.events[key] = last ?? (event.note, now)
            return last == nil
        }
    }

    /// The conditions to write now. The call records them as written; call `forget` if a write fails.
    ///
    /// - Parameter flagged: Pods whose condition says that their gang is impaired.
    mutating func dueConditions(_ report: PlanReport, flagged: Set<PodKey>, _ cache: ClusterCache) -> [Condition] {
        var wanted: [PodKey: Condition] = [:]
        func want(_ key: PodKey, _ state: ImpairedGang.State?, _ message: String) {
            // A write to a pod without a node could delay its release.
            guard let pod = Self.pod(key, cache), pod.value["spec"]?["nodeName"] != nil else { return }
            wanted[key] = Condition(pod: key, uid: pod.uid, state: state, message: message)
        }
        let impaired = flagged.union(self.conditions.filter { $0.value.state != nil }.keys)
        for key in impaired { want(key, nil, "no broken node affects the gang") }
        for gang in report.impairedGangs {
            let note = report.note(for: gang)
            for key in ([gang.worst.pod] + gang.running).prefix(Self.memberLimit) { want(key, gang.state, note) }
        }
        let known = exchange(&self.conditions, with: wanted)
        return wanted.values.filter { known[$0.pod] != $0 }.sorted { $0.pod < $1.pod }
    }

    mutating func forget(_ condition: Condition) { self.conditions[condition.pod] = nil }

    /// Kubernetes itself reports nodes that are down. Planned maintenance and doubted signals would only cause noise.
    private static func nodeEvents(_ report: PlanReport, _ cache: ClusterCache) -> [ClusterEvent] {
        report.unhealthyNodes.compactMap { name, health in
            guard !health.state.isDown, let found = health.report, found.kind.isFailure, !found.isDoubted else {
                return nil
            }
            let effect = found.closesNode ? "places no new accelerator pod there" : "uses it as the last choice"
            return Self.event(
                on: name, ReasonCode.nodeUnhealthy.rawValue, "node \(name) \(health.predicate); Berth \(effect)", cache)
        }
    }

    /// The newest pause of each node comes first, so only that one is reported.
    private static func refusalEvents(_ report: PlanReport, _ cache: ClusterCache) -> [ClusterEvent] {
        report.refusalPauses.filter(\.isActive).reversed().compactMap {
            Self.event(on: $0.last.node, "KubeletRefusedPod", PlanReport.message(for: $0), cache)
        }
    }

    private static func event(
        on name: NodeName, _ reason: String, _ note: String, _ cache: ClusterCache
    ) -> ClusterEvent? {
        cache.object(.nodes, ManifestObject.Key(namespace: "", name: name.rawValue)).map { node in
            ClusterEvent(
                apiVersion: "v1", kind: "Node", namespace: "", name: name.rawValue, uid: node.uid, reason: reason,
                note: note, isWarning: true, action: "Watching")
        }
    }

    /// For each gang an event on its affected pod, or else on a running one, and on that pod's owner, such as a Job.
    private static func gangEvents(_ report: PlanReport, _ cache: ClusterCache) -> [ClusterEvent] {
        report.impairedGangs.flatMap { gang -> [ClusterEvent] in
            guard let pod = ([gang.worst.pod] + gang.running).lazy.compactMap({ Self.pod($0, cache) }).first else {
                return []
            }
            func event(_ apiVersion: String?, _ kind: String?, _ name: String?, _ uid: String?) -> ClusterEvent? {
                guard let apiVersion, let kind, let name, let uid else { return nil }
                return ClusterEvent(
                    apiVersion: apiVersion, kind: kind, namespace: pod.key.namespace, name: name, uid: uid,
                    reason: gang.state.rawValue, note: report.note(for: gang), isWarning: true, action: "Watching")
            }
            let owner = pod.value["metadata"]?["ownerReferences"]?.elements.first { $0["controller"]?.boolean == true }
            return [
                event("v1", "Pod", pod.key.name, pod.uid),
                event(
                    owner?["apiVersion"]?.string, owner?["kind"]?.string, owner?["name"]?.string, owner?["uid"]?.string),
            ].compactMap(\.self)
        }
    }

    private static func pod(_ key: PodKey, _ cache: ClusterCache) -> ManifestObject? {
        cache.object(.pods, ManifestObject.Key(namespace: key.namespace, name: key.name))
    }
}

extension PlanReport {
    /// The message and the remedy, short enough for an event.
    fileprivate func note(for gang: ImpairedGang) -> String {
        String("\(self.message(for: gang).prefix(600)). Fix: \(self.confined.remedy(for: gang))".prefix(1000))
    }
}
