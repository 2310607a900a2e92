import SchedulingModel

extension ReasonText {
    /// The workloads whose pods Berth takes for a gang although they may be independent. The workers of other kinds can do
    /// nothing without their master, leader or head.
    private static let inferredSources: Set<PodGroup.Source> = [.job, .jobSet]

    /// The addition to a fix that adds capacity for a gang that Berth only inferred. Empty for other fixes and gangs,
    /// and for other subgroups than Jobs, where the annotation would not let single pods start.
    func inferredGangAdvice(_ fix: Fix, _ pending: PendingPod) -> String {
        if case .waitForTermination = fix { return "" }
        guard fix.makesRoom, let index = self.snapshot.podIndex(of: pending.pod),
            let group = self.snapshot.pods[index].group.flatMap(self.snapshot.group)
        else { return "" }
        if let parent = group.parent, group.source == .jobSet,
            self.snapshot.pods[index].labels["jobset.sigs.k8s.io/jobset-name"] == parent.name
        {
            return
                "; or, if its Jobs can run one by one, annotate their pods with berth.dev/min-member: \"\(group.minMember)\""
        }
        guard group.parent == nil, group.minMember > 1, Self.inferredSources.contains(group.source),
            !group.requiresTPUSlice
        else { return "" }
        return "; or, if its pods can run one by one, annotate them with berth.dev/min-member: \"1\""
    }
}

extension PodGroup {
    /// The pods of a TPU slice never run one by one.
    fileprivate var requiresTPUSlice: Bool {
        self.topology.contains {
            if case .label(let key) = $0.axis { key.hasPrefix(NodeState.sliceLabel) } else { false }
        }
    }
}
