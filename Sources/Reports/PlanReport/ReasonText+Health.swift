import Primitives
import SchedulingModel

extension ReasonText {
    private static let namedUnhealthyNodes = 2
    /// The reasons of pods that more usable devices would help.
    static let shortages: [ReasonCode] = [
        .nodeUnhealthy, .kubeletRefused, .numaMisaligned, .insufficientGPUs, .insufficientDevices,
        .topologyDomainTooSmall,
    ]

    /// A suffix for the reason of a pod that lacks devices. It names unhealthy nodes that the pod could otherwise use,
    /// because a shortage alone would hide the broken hardware.
    func brokenHardware(_ pending: PendingPod) -> String {
        guard !self.unhealthyNodes.isEmpty,
            Self.shortages.contains(pending.reason) || pending.reason == .untoleratedTaint,
            let pod = self.snapshot.podIndex(of: pending.pod).map({ self.snapshot.pods[$0] })
        else { return "" }
        let constraints = pod.constraints
        var named: [String] = []
        for node in self.unhealthyNodes where !node.healthFacts.reports.isEmpty {
            // Berth taints a node that is due for repair. Any other taint would exclude the pod without the fault, too.
            let isOpen = pending.reason != .untoleratedTaint && constraints.untoleratedTaint(of: node) == nil
            guard isOpen || node.healthFacts.isDueForRepair else { continue }
            let lost = node.healthFacts.reports.first { report in
                report.kind == .lostDevices && pod.deviceRequests.contains { $0.resource.rawValue == report.signal }
            }
            guard let report = pod.excludingReport(of: node) ?? lost, constraints.selects(node),
                pod.claimsDevices || pod.deviceRequests.allSatisfy({ node.pool(for: $0.resource) != nil })
            else { continue }
            guard named.count < Self.namedUnhealthyNodes else { return named.joined() + "; more nodes are unhealthy" }
            named.append("; node \(node.name) reports \(report.text)")
        }
        return named.joined()
    }

    /// A suffix that quotes the kubelet of the first node that the pod avoids because of a refusal.
    func refusals(_ pending: PendingPod) -> String {
        guard !self.refusingNodes.isEmpty,
            Self.shortages.contains(pending.reason)
                || [.insufficientCPU, .insufficientMemory].contains(pending.reason),
            let pod = self.snapshot.podIndex(of: pending.pod).map({ self.snapshot.pods[$0] })
        else { return "" }
        let constraints = pod.constraints
        for node in self.refusingNodes where constraints.selects(node) && pod.excludingReport(of: node) == nil {
            guard let pause = pod.excludingPause(of: node), constraints.untoleratedTaint(of: node) == nil else {
                continue
            }
            return "; "
                + Self.refusal(by: node.name, quote: self.visible(pause.last.quote), untilSeconds: pause.endSeconds)
        }
        return ""
    }

    /// The quote of a refusal, or only its reason if it is about a pod that the reader may not see.
    func visible(_ quote: String) -> String {
        self.refusingNodes.lazy.flatMap(\.healthFacts.pauses).map(\.last).first {
            $0.quote == quote && !self.audience.sees($0.controller.namespace)
        }?.reason ?? quote
    }

    /// The quote comes last, because a long reason loses its end.
    static func refusal(by node: NodeName?, quote: String, untilSeconds: Int64) -> String {
        "\(Self.refuser(on: node, quote: quote)) refused such a pod, and Berth tries again at "
            + "\(WaitText.time(untilSeconds)) (\(quote))"
    }

    /// Only a scheduler says `Unschedulable`.
    static func refuser(on node: NodeName?, quote: String) -> String {
        (quote.hasPrefix("Unschedulable") ? "the scheduler" : "the kubelet") + (node.map { " of \($0)" } ?? "")
    }

    /// A suffix for the reason of a pod that lacks devices. It names another gang's spare, which looks free.
    func spare(_ pending: PendingPod) -> String {
        guard !self.spares.isEmpty, Self.shortages.contains(pending.reason),
            let pod = self.snapshot.podIndex(of: pending.pod).map({ self.snapshot.pods[$0] })
        else { return "" }
        for spare in self.spares where spare.group != pending.group && spare.awaitedPods.isEmpty {
            let nodes = spare.nodes.compactMap(self.snapshot.nodeIndex).map { self.snapshot.nodes[$0] }
            guard let node = nodes.first(where: pod.couldUseDevices) else { continue }
            let gang: String = self.audience.sees(spare) ? "gang \(spare.name)" : Audience.others(1, "gang")
            return "; node \(node.name) has a spare of \(gang)"
        }
        return ""
    }

    /// A suffix for the reason of a large gang. It names the node whose probation ends first, which looks free.
    func probation(_ pending: PendingPod) -> String {
        guard !self.nodesOnProbation.isEmpty, Self.shortages.contains(pending.reason),
            let constraints = self.snapshot.podIndex(of: pending.pod).map({ self.snapshot.pods[$0].constraints }),
            constraints.avoidsProbation
        else { return "" }
        let ends = self.nodesOnProbation.filter {
            constraints.selects($0) && constraints.untoleratedTaint(of: $0) == nil
        }
        .compactMap { node in node.healthFacts.probationEndSeconds.map { ($0, node.name) } }
        guard let (end, node) = ends.min(by: <) else { return "" }
        return "; node \(node) is on probation until \(UTCCalendar.text(secondsSince1970: end))"
    }
}
