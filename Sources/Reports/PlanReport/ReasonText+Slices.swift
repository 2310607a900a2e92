import SchedulingModel

/// What reasons and fixes say about TPU slices with several hosts.
extension ReasonText {
    struct Slice {
        var hostCount = 0
        /// Whether no pod on its hosts requests TPUs.
        var isFree = true
    }

    static func slices(in snapshot: ClusterSnapshot) -> [String: Slice] {
        var slices: [String: Slice] = [:]
        for name in snapshot.nodes.lazy.compactMap(\.slice) { slices[name, default: Slice()].hostCount += 1 }
        guard !slices.isEmpty else { return slices }
        for pod in snapshot.pods where pod.requests[.googleTPU] > 0 {
            guard let name = pod.node.flatMap(snapshot.nodeIndex).flatMap({ snapshot.nodes[$0].slice }) else {
                continue
            }
            slices[name]?.isFree = false
        }
        return slices
    }

    /// A suffix for the reason of a gang whose best slice has fewer nodes than the gang has members.
    func missingHosts(of fit: Evidence.DomainFit) -> String {
        guard case .label(let key) = fit.domain.axis, key.hasPrefix(NodeState.sliceLabel),
            let slice = self.slices[Self.text(of: fit.domain)], slice.hostCount < fit.neededMembers
        else { return "" }
        return "; the slice lacks \(AmountText.count(fit.neededMembers - slice.hostCount, "host"))"
    }

    /// A suffix for a fix that moves a pod with TPUs into a free slice, which no gang can then use.
    func brokenSlices(_ fix: Fix) -> String {
        guard case .movePods(let pods, let targets) = fix, !self.slices.isEmpty else { return "" }
        let names = zip(pods, targets).compactMap { pod, target -> String? in
            guard let index = self.snapshot.podIndex(of: pod), self.snapshot.pods[index].requests[.googleTPU] > 0,
                let name = self.snapshot.nodeIndex(of: target).flatMap({ self.snapshot.nodes[$0].slice })
            else { return nil }
            return self.slices[name]?.isFree == true ? name : nil
        }
        let broken = Set(names).sorted()
        guard !broken.isEmpty else { return "" }
        return "; this breaks up the free TPU slice\(broken.count == 1 ? "" : "s") \(AmountText.list(broken))"
    }
}
