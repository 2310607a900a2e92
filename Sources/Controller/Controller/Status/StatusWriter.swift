import ClusterImport
import KubernetesAPI
import KubernetesClient
import LoopImport
import Primitives

/// Writes reports to the object itself: an event, and a condition if the kind supports one from Berth.
///
/// Pods and Kubernetes' own pod groups merge conditions by type, so Berth can add its condition. PodGroups of
/// scheduler-plugins have no conditions. The Volcano and KAI controllers overwrite the whole list of conditions on
/// their PodGroups. For these three kinds, Berth writes only the event.
struct StatusWriter: Sendable {
    static let kubernetes = "scheduling.k8s.io"

    /// A client that refuses writes as soon as this replica may have lost the lease.
    let client: KubernetesClient
    let timestamp: @Sendable () -> String
    let instance: String
    /// Whether this controller has pools to buy from. If so, other autoscalers must not buy nodes for the same pods.
    var buysNodes = false
    /// A paused controller shows other autoscalers no further pods.
    var isPaused: Bool = false

    static func isReportedAsPending(_ object: JSONValue) -> Bool {
        self.condition(of: object)?["status"]?.string == "False"
    }

    private static func condition(of object: JSONValue) -> JSONValue? {
        object["status"]?["conditions"]?.elements.first { $0["type"]?.string == ManifestObject.placedCondition }
    }

    func write(_ update: StatusUpdate) async throws(KubernetesError) {
        let text = SafeText.line(update.text, limitBytes: ClusterEvent.noteLimitBytes)
        let status = update.path.subresource("status")
        if update.object.kind == "Pod" {
            try await self.client.patch(status, .strategic, self.podStatus(update, text))
        } else if update.path.apiVersion.hasPrefix(Self.kubernetes + "/") {
            try await self.client.patch(status, .apply, self.groupStatus(update, text), isForced: true)
        }
        if update.isForJob, let job = update.job {
            let event = ClusterEvent(
                apiVersion: job["apiVersion"]?.string ?? "", kind: job["kind"]?.string ?? "",
                namespace: update.path.namespace ?? "", name: job["name"]?.string ?? "", uid: job["uid"]?.string ?? "",
                reason: update.reason, note: "Pod \(update.path.name ?? ""): \(text)", isWarning: !update.isPlaced)
            try await event.create(with: self.client, at: self.timestamp(), by: self.instance)
        }
        let event = ClusterEvent(
            apiVersion: update.object.apiVersion, kind: update.object.kind, namespace: update.path.namespace ?? "",
            name: update.path.name ?? "", uid: update.object.uid, reason: update.reason, note: text,
            isWarning: !update.isPlaced)
        try await event.create(with: self.client, at: self.timestamp(), by: self.instance)
    }

    /// The conditions of a pod. A pending pod that names Berth as its scheduler also gets
    /// `PodScheduled=False/Unschedulable`, so that autoscalers see its demand, unless Berth itself may buy a node for
    /// it. A gated pod keeps the API server's own `PodScheduled` condition.
    private func podStatus(_ update: StatusUpdate, _ text: String) -> JSONTree {
        var conditions = [self.condition(update, text)]
        let pod = update.object.value
        let isBoughtFor = self.buysNodes && !update.isForOtherPools
        if !update.isPlaced, !isBoughtFor, !self.isPaused, ObservedPodReader.namesUs(pod),
            ObservedPodReader.gates(of: pod).isEmpty
        {
            var scheduled = conditions[0]
            scheduled["type"] = "PodScheduled"
            scheduled["reason"] = "Unschedulable"
            conditions.append(scheduled)
        }
        return ["metadata": ["uid": .string(update.object.uid)], "status": ["conditions": .array(conditions)]]
    }

    private func groupStatus(_ update: StatusUpdate, _ text: String) -> JSONTree {
        [
            "apiVersion": .string(update.object.apiVersion), "kind": .string(update.object.kind),
            "metadata": [
                "name": .string(update.path.name ?? ""), "namespace": .string(update.path.namespace ?? ""),
                "uid": .string(update.object.uid),
            ],
            "status": ["conditions": [self.condition(update, text)]],
        ]
    }

    private func condition(_ update: StatusUpdate, _ text: String) -> JSONTree {
        let status = update.isPlaced ? "True" : "False"
        let old = Self.condition(of: update.object.value)
        let isSame = old?["status"]?.string == status
        let since = isSame ? old?["lastTransitionTime"]?.string : nil
        return PlacedCondition.tree(
            isPlaced: update.isPlaced, reason: update.reason, message: text,
            since: since ?? Timestamp.wholeSeconds(self.timestamp()))
    }
}
