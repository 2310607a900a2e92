import SchedulingModel

/// Nominates a gang's gated members to its bought nodes while it waits for the rest. kube-scheduler ignores
/// `LaunchHolds`, so it would give each node to an ordinary pod as soon as it is ready.
extension ClusterView {
    /// Members that can take each other's places.
    private struct Kind: Hashable {
        let gang: PodGroupKey
        let requests: ResourceAmounts
    }

    /// A member keeps its node if it can, because each node that joins changes `boughtNodes`, and each change is a write.
    ///
    /// - Parameters:
    ///   - last: The previous result.
    ///   - others: The plan's nominations, which go first.
    func placesOnBoughtNodes(
        _ facts: DecidedFacts, after last: [PodKey: NodeName], besides others: [Assignment]
    ) -> [PodKey: NodeName] {
        let gangs: Set<PodGroupKey> = Set(
            facts.standIns.values.compactMap { $0.standIn?.cause == .newNodes ? $0.standIn?.workload.gang : nil })
        guard !gangs.isEmpty else { return [:] }
        let nominated: Set<PodKey> = Set(others.map(\.pod))
        var nominees: [NodeName: [ObservedPod]] = [:]
        for place in others { nominees[place.node, default: []] += [self.pods[place.pod]].compactMap(\.self) }
        var free: [NodeName: FreeCapacity] = [:]
        var (members, counts): ([(ObservedPod, Kind)], [Kind: [NodeName: Int]]) = ([], [:])
        for (key, name) in facts.boughtNodes.sorted(by: { $0.key < $1.key }) where !nominated.contains(key) {
            guard let pod = self.pods[key], pod.mechanism == .gate, pod.state.usesDevices, self.place(of: pod) == nil,
                let gang = self.gangs.gang(of: pod.state), gangs.contains(gang), let node = self.nodes[name]
            else { continue }
            let kind: Kind = Kind(gang: gang, requests: pod.state.requests)
            members.append((pod, kind))
            var left: FreeCapacity =
                free[name] ?? FreeCapacity(on: node, beside: self.pods(on: name) + nominees[name, default: []])
            if left.addIfExpectedToFit(pod.state) { counts[kind, default: [:]][name, default: 0] += 1 }
            free[name] = left
        }
        var (places, moving): ([PodKey: NodeName], [(ObservedPod, Kind)]) = ([:], [])
        for (pod, kind) in members {
            if let node = last[pod.state.key] ?? pod.state.nominatedNode, counts[kind]?[node] ?? 0 > 0 {
                counts[kind]?[node]? -= 1
                places[pod.state.key] = node
            } else {
                moving.append((pod, kind))
            }
        }
        var open: [Kind: [NodeName]] = counts.mapValues { $0.flatMap { repeatElement($0, count: $1) }.sorted(by: >) }
        for (pod, kind) in moving { places[pod.state.key] = open[kind]?.popLast() }
        return places
    }
}
