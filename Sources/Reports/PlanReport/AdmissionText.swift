import KueueAdmission
import SchedulingModel

/// Puts one of Kueue's decisions into words.
struct AdmissionText {
    private let answer: AdmissionAnswer
    /// The number of the workload's pods that fit no node.
    private let pendingCount: Int

    init(_ answer: AdmissionAnswer, pendingCount: Int) {
        self.answer = answer
        self.pendingCount = pendingCount
    }

    var entry: PlanReport.QueuedEntry {
        var details: [(label: String, text: String)] = []
        let verdict: PlanReport.QueuedEntry.Verdict
        let message: String
        switch self.answer.verdict {
        case .admitted(let admission): (verdict, message) = self.text(of: admission)
        case .blocked(let obstacle): (verdict, message) = (.neverStarts, self.text(of: obstacle))
        case .waits(let wait):
            (verdict, message) = (.waitsForQuota, self.text(of: wait))
            details = self.details(of: wait)
            if let start = wait.startSeconds {
                details.append(("start", "by \(WaitText.time(start))\(WaitText.estimateEnding)"))
            }
            if let obstacle = wait.reclaimObstacle { details.append(("not reclaimed", Self.text(of: obstacle))) }
        }
        let own = [self.answer.kueueReason, self.answer.kueueMessage].compactMap(\.self)
        if !own.isEmpty { details.append(("Kueue says", own.joined(separator: ": "))) }
        details += self.answer.caveats.map { (Self.uncertain, Self.text(of: $0)) }
        if verdict == .doesNotFit, self.answer.gate == .topology {
            details.append((Self.uncertain, "Kueue may try another flavor, or preempt workloads to free nodes"))
        }
        return .init(answer: self.answer, verdict: verdict, message: message, details: details)
    }

    /// The label of details that name what could change the answer.
    static let uncertain = "uncertain"

    private var queue: String { "ClusterQueue \(self.answer.clusterQueue ?? "")" }

    // MARK: With quota

    /// The admission checks that Berth does not answer.
    private var otherChecks: [String] {
        self.answer.caveats.compactMap {
            if case .admissionCheck(let name) = $0 { "the admission check \(name)" } else { nil }
        }
    }

    private func text(of admission: AdmissionAnswer.Admission) -> (PlanReport.QueuedEntry.Verdict, String) {
        let flavors = Set(admission.podSets.flatMap(\.flavors)).sorted()
        let count = admission.podSets.reduce(0) { $0 + $1.count }
        var quota = "\(self.queue) has quota for \(AmountText.count(count, "pod"))"
        if !flavors.isEmpty { quota += " in the flavor\(flavors.count == 1 ? "" : "s") \(AmountText.list(flavors))" }
        var means: [String] = []
        if !admission.borrowed.isEmpty {
            let amounts = admission.borrowed.sorted { $0.key < $1.key }.map { Self.text($0.value, $0.key.resource) }
            means.append("it borrows \(AmountText.list(amounts))")
        }
        if !admission.victims.isEmpty {
            means.append("Kueue preempts \(AmountText.list(admission.victims.map(\.name.description)))")
        }
        if !means.isEmpty { quota += "; " + means.joined(separator: ", and ") }
        let hasOpenCheck = self.answer.kueueMessage != nil && admission.victims.isEmpty
        if self.answer.pods.isEmpty || hasOpenCheck && self.pendingCount == 0 { return (.waitsForCheck, quota) }
        guard self.pendingCount > 0 else {
            return (!admission.victims.isEmpty ? .preempts : admission.borrowed.isEmpty ? .starts : .borrows, quota)
        }
        let unfit = "\(AmountText.count(self.pendingCount, "pod")) \(self.pendingCount == 1 ? "fits" : "fit") no node"
        let outcome =
            switch self.answer.gate {
            case .none where !self.otherChecks.isEmpty:
                "It holds the quota while it waits for \(AmountText.list(self.otherChecks))"
            case .none: "Kueue admits it anyway, and it holds the quota while it waits"
            case .topology: "The flavor is topology-aware, so Kueue keeps it waiting until such nodes are free"
            case .provisioning(let check): "The admission check \(check) holds it until Berth has the nodes"
            }
        return (.doesNotFit, "\(quota), but \(unfit). \(outcome)")
    }

    // MARK: Without quota

    private func text(of wait: AdmissionAnswer.Wait) -> String {
        var missing: [(flavor: String, amounts: [String])] = []
        for case .shortage(let key, let needed, let free) in wait.rejections {
            if missing.last?.flavor != key.flavor { missing.append((key.flavor, [])) }
            missing[missing.count - 1].amounts.append(Self.text(needed - free, key.resource))
        }
        let lacks = missing.map { "\(AmountText.list($0.amounts)) in the flavor \($0.flavor)" }
        if !lacks.isEmpty { return "\(self.queue) lacks \(lacks.joined(separator: ", or "))" }
        guard let blocker = wait.blocker else {
            let isKnown = self.answer.caveats.isEmpty
            return (isKnown ? "\(self.queue) has enough quota, but " : "") + "Kueue has not admitted it"
        }
        return wait.isBehindBlocker
            ? "\(self.queue) is StrictFIFO, and \(blocker) has to start first"
            : "\(self.queue) would borrow quota that Kueue keeps for \(blocker)"
    }

    private func details(of wait: AdmissionAnswer.Wait) -> [(label: String, text: String)] {
        func list(_ names: [String], of count: Int) -> String {
            guard !names.isEmpty else { return AmountText.count(count, "workload") }
            return count > names.count
                ? names.joined(separator: ", ") + " and \(count - names.count) more"
                : AmountText.list(names, limit: .max)
        }
        let holders = wait.holders.map { holder in
            let other = holder.clusterQueue == self.answer.clusterQueue ? "" : " in \(holder.clusterQueue)"
            return "\(holder.name) (\(Self.text(holder.amount, holder.quota.resource))\(other))"
        }
        return (wait.holderCount == 0 ? [] : [("held by", list(holders, of: wait.holderCount))])
            + (wait.aheadCount == 0 ? [] : [("ahead", list(wait.ahead.map(\.description), of: wait.aheadCount))])
    }

    private static func text(of obstacle: AdmissionAnswer.ReclaimObstacle) -> String {
        switch obstacle {
        case .disabled: "the queue has lent its quota, and its reclaimWithinCohort is Never"
        case .mustBorrow(let resources):
            "Kueue takes back no lent quota for a workload that must borrow; give the queue enough nominalQuota for "
                + "\(AmountText.list(resources.map(\.rawValue))), or set borrowWithinCohort"
        case .priority: "the queue has lent its quota, and takes it back only from workloads of a lower priority"
        }
    }

    private func text(of obstacle: AdmissionObstacle) -> String {
        let (local, namespace) = ("LocalQueue \(self.answer.localQueue)", self.answer.name.namespace)
        return switch obstacle {
        case .missingLocalQueue: "the namespace \(namespace) has no \(local)"
        case .stoppedLocalQueue: "\(local) of \(self.queue) is stopped by its stopPolicy"
        case .missingClusterQueue: "\(local) names \(self.queue), which does not exist"
        case .inactiveClusterQueue(let cause): "\(self.queue) is inactive: \(cause)"
        case .namespaceNotSelected: "the namespaceSelector of \(self.queue) does not select the namespace \(namespace)"
        case .missingPriorityClass(let name): "there is no WorkloadPriorityClass \(name)"
        case .deactivated: "its Workload is deactivated (spec.active is false)"
        case .noFlavor(let rejections):
            "\(self.queue) cannot admit it: \(rejections.prefix(4).map(Self.text(of:)).joined(separator: "; "))"
        }
    }

    private static func text(of rejection: FlavorRejection) -> String {
        switch rejection {
        case .uncovered(let resource): "it has no quota for \(resource)"
        case .untoleratedTaint(let flavor, let taint): "the pods do not tolerate \(taint.key) of the flavor \(flavor)"
        case .selectorMismatch(let flavor): "the pods select other nodes than the flavor \(flavor)"
        case .lacksTopology(let flavor): "the flavor \(flavor) does not have the topology that the pods ask for"
        case .needsTopologyRequest(let flavor): "the flavor \(flavor) is only for pods that ask for a topology"
        case .aboveMaximum(let key, let needed, let most), .shortage(let key, let needed, let most):
            "\(self.text(needed, key.resource)) needed, at most "
                + "\(AmountText.amount(Int64(clamping: most), of: key.resource)) in the flavor \(key.flavor)"
        }
    }

    private static func text(of caveat: AdmissionCaveat) -> String {
        let map = "the ConfigMap kueue-manager-config"
        return switch caveat {
        case .fairSharing: "the answer is different if Kueue's fair sharing is on; add \(map) to the input"
        case .unreadSetting(let key): "Kueue's setting \(key) could change the answer; add \(map) to the input"
        case .unsupportedSetting(let key): "Kueue's setting \(key) could change the answer, and Berth does not apply it"
        case .missingObjects(let kind): "the input lacks objects of the kind \(kind), which could change the answer"
        case .admissionCheck(let name): "the admission check \(name) has to pass too"
        case .admissionGates(let names):
            "Kueue admits it only after \(names) is removed from its annotation admission-gated-by"
        case .contestedQuota: "workloads that wait in other queues may get the quota of the victims first"
        case .searchLimit: "too many workloads wait, so not all were tried"
        }
    }

    private static func text(_ amount: Int128, _ resource: ResourceName) -> String {
        "\(AmountText.amount(Int64(clamping: amount), of: resource)) \(resource)"
    }
}
