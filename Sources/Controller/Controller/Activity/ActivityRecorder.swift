import ControlLoop
import PlanReport
import SchedulingModel

/// Describes the leader's actions for the page and `berth explain`.
/// An action is logged when it has succeeded, not when it is decided.
struct ActivityRecorder {
    var log = ActivityLog()
    var stored: StoredActivity = StoredActivity()
    var stops: ExpectedStops = ExpectedStops()
    /// The notices on which the loop acts.
    private(set) var notices: [NodeName: NodeTransition] = [:]
    private var gangsByNotice: [NodeName: [PodGroupKey]] = [:]
    /// By token, until the provider has answered.
    private var launchReasons: [String: String] = [:]

    init(log: ActivityLog = ActivityLog()) { self.log = log }

    /// Forgets what is in progress, as the loop does.
    mutating func stepDown() { self = ActivityRecorder(log: self.log) }

    mutating func take(_ record: NoticeRecord) {
        let now: Int64 = record.atMillis / 1000
        switch record.kind {
        case .noticed(let takenMillis, _):
            let transition = NodeTransition(noticeFrom: record.source, deadlineSeconds: takenMillis / 1000)
            self.notices[record.node] = transition
            self.gangsByNotice[record.node] = record.gangs
            self.log.add(.closed, record.node.rawValue, because: transition.cause, atSeconds: now)
        case .lifted:
            self.log.add(.reopened, record.node.rawValue, because: "the node stays after all", atSeconds: now)
            self.endNotice(of: record.node)
        case .announced, .gone: self.endNotice(of: record.node)
        case .answered, .evicting: break
        }
    }

    private mutating func endNotice(of node: NodeName) {
        self.notices[node] = nil
        self.gangsByNotice[node] = nil
    }

    mutating func stopped(_ stop: PodStop, atSeconds now: Int64) {
        self.log.add(stop.kind, stop.pod.key.description, because: stop.reason, atSeconds: now, stop: stop.details)
    }

    /// Keeps the reason for a new launch, because only the plan that decided it names its pods.
    mutating func decided(_ claim: LaunchClaim, among purchases: [Purchase]) {
        guard self.launchReasons[claim.token] == nil else { return }
        let matching = purchases.filter {
            $0.pool == claim.pool && $0.offering == claim.offering && $0.group == claim.group
        }
        self.launchReasons[claim.token] = self.reason(for: claim, matching)
    }

    private func reason(for claim: LaunchClaim, _ purchases: [Purchase]) -> String {
        if let node = claim.replaces { return "it runs the work of node \(node) at a lower price" }
        if purchases.first?.isForSpares == true { return "a running gang needs a spare node" }
        if let gang = claim.group {
            let lost: NodeName? = self.gangsByNotice.filter { $0.value.contains(gang) }.keys.min()
            return lost.map { "gang \(gang) loses node \($0)" } ?? "gang \(gang) does not fit on the existing nodes"
        }
        let pods: [String] = purchases.flatMap(\.pods).map(\.description)
        if !pods.isEmpty { return "no other node can take \(AmountText.list(pods, limit: 3))" }
        return "pool \(claim.pool) " + (purchases.isEmpty ? "needs more nodes" : "keeps a minimum or warm nodes")
    }

    mutating func finished(_ action: PoolAction, _ result: PoolResult, atSeconds now: Int64) {
        if case .launch(let claim) = action.kind { return self.launched(claim, result, atSeconds: now) }
        if case .forget(let claim) = action.kind { self.launchReasons[claim.token] = nil }
        guard result == .succeeded else { return }
        switch action.kind {
        case .delete:
            for deletion in action.deletions {
                let name: String = deletion.node?.rawValue ?? deletion.machine.rawValue
                self.log.add(.deleted, name, because: deletion.proof.reason, atSeconds: now)
            }
        case .taint(let node, let taint, let isPresent):
            let isReplaced: Bool = taint.value.hasPrefix("replaced-")
            guard isPresent, isReplaced || taint == Taint.emptying else { return }
            self.log.add(
                .closed, node.rawValue, because: NodeTransition(isReplaced ? .replaced : .emptied).cause, atSeconds: now
            )
        case .mark(let target, let mark):
            self.log.add(.warned, target.key.description, because: mark.sentence(for: .administrator), atSeconds: now)
        case .record, .launch, .forget, .list: break
        }
    }

    private mutating func launched(_ claim: LaunchClaim, _ result: PoolResult, atSeconds now: Int64) {
        var refusal = LaunchRefusal.noCapacity
        switch result {
        case .launched(let machines) where machines.count >= claim.minCount:
            let reason = self.launchReasons.removeValue(forKey: claim.token) ?? self.reason(for: claim, [])
            let microUSD: Int64 = claim.pricePerHourMicroUSD.multipliedSaturated(by: Int64(machines.count))
            let price: String = microUSD > 0 ? " for $\(PurchaseReport.text(microUSD)) an hour" : ""
            return self.log.add(
                .bought, "\(machines.count) × \(claim.offering)\(price)", because: reason, atSeconds: now)
        case .launched: break
        case .refused(let stated): refusal = stated
        case .succeeded, .recorded, .underWay, .machines, .notFound, .conflict, .rejected, .unavailable, .unknown:
            return
        }
        self.launchReasons[claim.token] = nil
        self.log.add(.refused, "\(claim.count) × \(claim.offering)", because: refusal.reason, atSeconds: now)
    }
}

extension LaunchRefusal {
    fileprivate var reason: String {
        switch self {
        case .noCapacity: "the provider has too few of these machines"
        case .quota: "the account's quota is used up"
        case .denied: "the provider denied access; see the controller's log"
        case .invalid: "the provider rejected the request; see the controller's log"
        }
    }
}

extension MachineDeletion.Proof {
    fileprivate var reason: String {
        switch self {
        case .unregistered: "the machine had no node in the cluster"
        case .empty: "the node was empty"
        case .reclaimed: "the node was empty, and about to be reclaimed"
        case .dead: "the node was down for too long"
        }
    }
}
