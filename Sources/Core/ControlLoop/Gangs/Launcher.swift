package import SchedulingModel

/// A pod that starts the ranks on its workers. It exits if it cannot reach one, and its job fails after a few exits.
/// So it waits behind the gate for as long as the workers wait.
package struct Launcher: Hashable, Sendable {
    /// A group in the gang of the workers.
    let group: PodGroupKey
    /// Whether it has exited, and is not ready again.
    let isFailing: Bool
    /// When it last exited, in seconds since 1970. Only set once it has used half of its default retries.
    package var exitSeconds: Int64?

    /// How long after its creation it waits for the pods of its workers to exist.
    static let patienceSeconds: Int64 = 15

    package init(of group: PodGroupKey, isFailing: Bool) {
        self.group = group
        self.isFailing = isFailing
    }
}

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

    /// Proposes to evict the launchers whose workers wait, so that their successors wait too. A launcher that goes on
    /// with a part of its workers stays.
    func surveyLaunchers() -> [Proposal] {
        self.launchersWithoutWorkers.compactMap { pod, gang in
            let hasWorkers: Bool = self.boundMembers(of: gang).contains { $0.key != pod.state.key }
            let isAwaiting: Bool = self.stayingMembers(of: gang).contains { self.place(of: $0) == nil }
            let hasJustExited: Bool = pod.launcher?.exitSeconds ?? .min > self.wallSeconds - 120
            guard pod.state.node != nil, pod.launcher?.isFailing == true || hasJustExited || isAwaiting && !hasWorkers,
                self.mayEvict([pod.state], for: .restart, self.ledger())
            else { return nil }
            return .evict(
                [pod.state.key: .gangIncomplete(gang)], groups: self.gangs.groups(of: gang).map(\.key), waiting: [])
        }
    }

    /// The launchers that Berth places, and whose gangs lack their minimum. Sorted.
    private var launchersWithoutWorkers: [(pod: ObservedPod, gang: PodGroupKey)] {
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
