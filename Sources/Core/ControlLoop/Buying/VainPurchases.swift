import CapacityPlanner
import SchedulingCycle
import SchedulingModel

/// Purchases that did not help: the machines joined, and the pods that they were bought for still do not fit on them.
///
/// The same offering is not bought again for the same kind of pod until the pool's settings or DaemonSets change.
struct VainPurchases: Sendable {
    private struct Key: Hashable {
        var offering: NodeOffering.ID
        var pod: PodKind
    }

    /// A purchase that did not help a pod would not help such pods of another Job or gang either.
    private struct PodKind: Hashable {
        let demand: PodDemand
        let namespace: String
        let priority: Int32
        let isMember: Bool

        init(_ pod: PodState) {
            self.demand = PodDemand(pod)
            self.namespace = pod.key.namespace
            self.priority = pod.priority
            self.isMember = pod.group != nil
        }
    }

    /// The revision of the pool's settings and DaemonSets when the purchase did not help, and the node on which the
    /// pods did not fit.
    private struct Finding: Hashable {
        var revision: Int
        var node: NodeName
    }

    private var found: [Key: Finding] = [:]
    /// The maximum number of entries, to limit memory use. No real cluster has so many different failures.
    private static let limit = 1000

    var isEmpty: Bool { self.found.isEmpty }

    mutating func note(_ pods: [PodState], _ purchase: Purchase, revision: Int, shownBy node: NodeName) {
        guard self.found.count < Self.limit else { return }
        for pod in pods {
            let key = Key(
                offering: NodeOffering.ID(pool: purchase.pool, key: purchase.offering), pod: PodKind(pod))
            self.found[key] = Finding(revision: revision, node: node)
        }
    }

    /// - Parameter revisions: The current revisions of the pools.
    mutating func forget(before revisions: [String: Int]) {
        if !self.found.isEmpty {
            self.found = self.found.filter { revisions[$0.key.offering.pool] == $0.value.revision }
        }
    }

    /// Offerings that do not help the pod, each with a node of that offering on which the pod did not fit.
    func offerings(for pod: PodState) -> [NodeOffering.ID: NodeName] {
        guard !self.found.isEmpty else { return [:] }
        let kind = PodKind(pod)
        return Dictionary(
            self.found.filter { $0.key.pod == kind }.map { ($0.key.offering, $0.value.node) }, uniquingKeysWith: min)
    }
}
