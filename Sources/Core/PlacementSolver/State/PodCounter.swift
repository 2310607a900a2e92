import SchedulingModel

/// The number of matching pods in each domain of one label key.
///
/// Used for pod affinity, anti-affinity and topology spread. `SolverState.assume`, `release` and `rollback` keep the
/// counter up to date.
struct PodCounter {
    /// Which pods are counted.
    enum Subject: Hashable {
        /// Pods that match all of these terms.
        case matching([PodAffinityTerm])
        /// Pods that have this required anti-affinity term themselves.
        case holding(PodAffinityTerm)
        /// Pods that a spread constraint counts: not terminating, and on nodes that are eligible for one shape.
        case spreading(term: PodAffinityTerm, shapeConstraints: ShapeConstraintsKey)

        var terms: [PodAffinityTerm] {
            switch self {
            case .matching(let terms): terms
            case .holding(let term), .spreading(let term, _): [term]
            }
        }

        /// A term that every counted pod matches. Nil if pods are not counted by their labels.
        var countedTerm: PodAffinityTerm? {
            switch self {
            case .matching(let terms): terms.first
            case .holding: nil
            case .spreading(let term, _): term
            }
        }
    }

    /// The eligible nodes of a spread constraint also depend on the other constraints of its pod.
    struct ShapeConstraintsKey: Hashable {
        let constraints: SchedulingConstraints
        let constraint: TopologySpreadConstraint
    }

    /// The counted pods that do not run `now`.
    struct LaterCount {
        var afterEvictions: Int = 0
        var eventually: Int = 0

        func after(_ moment: Moment) -> Int {
            (moment < .afterEvictions ? self.afterEvictions : 0) + (moment < .eventually ? self.eventually : 0)
        }

        mutating func add(_ delta: Int, at moment: Moment) {
            if moment == .afterEvictions { self.afterEvictions += delta } else { self.eventually += delta }
        }
    }

    let subject: Subject
    /// The row in `PodCounters.labelDomains`.
    let labelRow: Int
    /// Nodes whose pods count; nil for all.
    let eligibleNodes: NodeBitset?
    /// Domains with an eligible node. Only set for topology spread.
    let eligibleDomains: [Int]
    /// Domains that have appeared since the counter was made may be missing at the end.
    var countByDomain: [Int32]
    var total = 0
    private(set) var laterByDomain: [Int32: LaterCount] = [:]
    private(set) var laterTotal: LaterCount = LaterCount()

    func counts(_ pod: PodState) -> Bool {
        switch self.subject {
        case .matching(let terms):
            terms.allSatisfy { $0.matches(namespace: pod.key.namespace, labels: pod.labels) }
        case .holding(let term): pod.constraints.requiredPodAntiAffinity.contains(term)
        case .spreading(let term, _):
            // As in kube-scheduler, an empty selector counts no pod.
            !pod.isTerminating && term.selector?.requirements.isEmpty == false
                && term.matches(namespace: pod.key.namespace, labels: pod.labels)
        }
    }

    func count(in domain: Int32) -> Int { domain < self.countByDomain.count ? Int(self.countByDomain[Int(domain)]) : 0 }

    /// The pods in the domain that run at this moment.
    func count(in domain: Int32, at moment: Moment) -> Int {
        self.count(in: domain) - (self.changes(after: moment) ? self.laterByDomain[domain]?.after(moment) ?? 0 : 0)
    }

    func total(at moment: Moment) -> Int { self.total - self.laterTotal.after(moment) }

    /// Whether the counts at this moment can differ from those once all pods run.
    func changes(after moment: Moment) -> Bool { self.laterTotal.after(moment) > 0 }

    mutating func add(_ delta: Int32, node: Int, domain: Int32, at moment: Moment) {
        if let eligibleNodes, !eligibleNodes.contains(node) { return }
        guard domain >= 0 else { return }
        if domain >= self.countByDomain.count { self.countByDomain.resize(to: Int(domain) + 1, with: 0) }
        self.countByDomain[Int(domain)] += delta
        self.total += Int(delta)
        guard moment > .now else { return }
        self.laterByDomain[domain, default: LaterCount()].add(Int(delta), at: moment)
        self.laterTotal.add(Int(delta), at: moment)
    }
}
