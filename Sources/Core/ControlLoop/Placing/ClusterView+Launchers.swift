import SchedulingModel

extension ClusterView {
    /// The launchers that must not start yet. One that is a member of its gang waits like any other member.
    var waitingLaunchers: [PodKey] {
        self.launchersWithoutWorkers.filter { $0.pod.state.node == nil && $0.pod.state.group == nil }.map(
            \.pod.state.key) + self.earlyLaunchers.filter { $0.value > self.now }.keys
    }

    /// By gang: the launchers that wait for it, and are not its members.
    var waitingLaunchersByGang: [PodGroupKey: [ObservedPod]] {
        let waiting = self.launchersWithoutWorkers.filter { self.place(of: $0.pod) == nil && $0.pod.state.group == nil }
        return Dictionary(grouping: waiting, by: \.gang).mapValues { $0.map(\.pod) }
    }

    /// Until when the launchers wait whose workers do not exist yet, because their controller may be creating them.
    var earlyLaunchers: [PodKey: Instant] {
        self.cluster.launchers.reduce(into: [:]) { ends, key in
            guard let pod = self.pods[key], pod.state.node == nil, pod.mechanism != .scheduler,
                let group = pod.launcher?.group, self.groups[group] == nil,
                pod.state.creationSeconds <= self.wallSeconds + Launcher.patienceSeconds
            else { return }
            ends[key] = self.configuration.instant(
                at: WallTime(seconds: pod.state.creationSeconds + Launcher.patienceSeconds))
        }
    }

    /// The launchers that Berth places, and whose gangs lack their minimum. Sorted.
    var launchersWithoutWorkers: [(pod: ObservedPod, gang: PodGroupKey)] {
        var found: [(pod: ObservedPod, gang: PodGroupKey)] = []
        for key in self.cluster.launchers.sorted() {
            guard let pod = self.pods[key], pod.mechanism != .scheduler || pod.isPinnedByUs, !self.isLeaving(pod),
                let group = pod.launcher?.group, self.groups[group] != nil
            else { continue }
            let gang: PodGroupKey = self.gangs.gang(of: group)
            if self.state(of: gang) == .broken
                || self.holders(of: gang).isEmpty && !self.stayingMembers(of: gang).isEmpty
            {
                found.append((pod, gang))
            }
        }
        return found
    }
}
