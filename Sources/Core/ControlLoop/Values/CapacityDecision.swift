import CapacityPlanner
import PlacementVerifier
import SchedulingModel

/// What one cycle decided about nodes.
struct CapacityDecision: Sendable {
    /// Nil if there was nothing to decide.
    var purchases: PurchasePlan?
    /// For each pending pod that waits for a new node, the offering that is being bought or launched.
    var newNodes: [PodKey: OfferingKey] = [:]
    /// For those of these pods whose launch has begun, its token.
    var tokens: [PodKey: String] = [:]
    /// See `RecentRefusals.failures`.
    var launchFailures: [PodKey: LaunchFailure] = [:]
    var keptNodes: [KeptNode] = []
    var unownedEmptyNodes: [NodeName] = []
    var podsWithoutDestination: Set<PodKey> = []
    /// Whether each bought node is to have `Taint.kept`.
    var isHiddenByNode: [NodeName: Bool] = [:]
    /// In a dry run: what a leader would move.
    var gangMove: GangMove?
    /// For each pod that waits for a node that has joined but is still starting, that node.
    var startingNodes: [PodKey: NodeName] = [:]
    /// The pods that a guarantee will keep waiting once the others have started on their new nodes.
    var aboveGuarantee: [PendingPod] = []
    /// Why the verifier rejected a trial, which is a bug in Berth. The survey ended there.
    var violations: [Violation] = []

    /// Corrects the report of a purchase that was reduced to `bought`, or dropped.
    mutating func correct(_ planned: Purchase, to bought: Purchase?) {
        for pod in Set(planned.pods).subtracting(bought?.pods ?? []) { self.newNodes[pod] = nil }
        let index = self.purchases?.purchases.firstIndex(of: planned)
        if let index { self.purchases?.purchases.replaceSubrange(index...index, with: bought.map { [$0] } ?? []) }
    }
}
