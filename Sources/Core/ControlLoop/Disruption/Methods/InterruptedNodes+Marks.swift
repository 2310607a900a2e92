import SchedulingModel

extension InterruptedNodes {
    /// A checkpoint mark for every pod on a node that will or may be interrupted, and for the other members of those
    /// pods' gangs, on any node.
    func marks(_ view: ClusterView) -> [Command] {
        if self.recommended.isEmpty, self.notices.isEmpty, self.announced.byNode.isEmpty { return [] }
        // Nodes whose temporary stop (a reboot or maintenance) is near or has begun, with the time of the stop.
        let pausing = self.announced.byNode.filter { $0.value.comesBack && !view.isFarAway($0.value.atMillis) }
            .mapValues(\.atMillis)
        let names = self.recommended.union(self.notices.keys).union(pausing.keys)
        guard !names.isEmpty else { return [] }
        // For each gang and affected node, the latest creation time of members to notify. Members created after the
        // notice need no checkpoint once the gang is leaving the node, or the time of the mark is over.
        var gangs: [PodGroupKey: [NodeName: Int64]] = [:]
        for (name, notice) in self.notices {
            for group in notice.groups {
                gangs[view.gangs.gang(of: group), default: [:]][name] =
                    view.configuration.wallTime(at: notice.sinceMillis).seconds
            }
        }
        let affected = names.flatMap(view.pods(on:))
        for pod in affected where !view.isLeaving(pod) {
            guard let name = view.place(of: pod), let gang = view.gangs.gang(of: pod.state) else { continue }
            gangs[gang, default: [:]][name] = .max
        }
        func mark(_ name: NodeName, evicting pods: [ObservedPod]) -> CheckpointMark {
            let evictMillis = self.notices[name].map { notice in
                pods.map { view.evictionTime(of: $0, by: notice) }.min() ?? notice.evictMillis
            }
            var mark = CheckpointMark(
                node: name, byMillis: (evictMillis ?? pausing[name]).map { view.configuration.wallTime(at: $0).millis },
                comesBack: evictMillis == nil && pausing[name] != nil)
            mark.fault = self.fault(on: name, view.cluster)
            return mark
        }
        func isEarlier(_ one: CheckpointMark, _ other: CheckpointMark) -> Bool {
            (one.byMillis ?? .max, one.node) < (other.byMillis ?? .max, other.node)
        }
        var marks: [PodGroupKey: [(mark: CheckpointMark, until: Int64)]] = [:]
        for (gang, nodes) in gangs {
            marks[gang] = nodes.map { name, until in
                (
                    mark: mark(name, evicting: view.pods(on: name).filter { view.gangs.gang(of: $0.state) == gang }),
                    until: until
                )
            }.sorted { isEarlier($0.mark, $1.mark) }
        }
        let groups = Set(gangs.keys).union(gangs.keys.flatMap(view.gangs.groups).map(\.key))
        var commands: [Command] = []
        for pod in affected + groups.flatMap(view.cluster.members)
        where pod.state.node != nil && !pod.state.isTerminating && !pod.state.isDaemonOrStaticPod {
            guard pod.standInOwner == nil else { continue }
            let ofGang = view.gangs.gang(of: pod.state).flatMap { marks[$0] }?.first {
                pod.state.creationSeconds <= min($0.until, $0.mark.comesBack ? .max : ($0.mark.byMillis ?? .max) / 1000)
            }?.mark
            let own = pod.state.node.flatMap { names.contains($0) ? mark($0, evicting: [pod]) : nil }
            if let first = [ofGang, own].compactMap(\.self).min(by: isEarlier) {
                commands.append(.mark(pod.target, first))
            }
        }
        return commands
    }
}
