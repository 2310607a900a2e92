import SchedulingModel

/// Stuck pods: pods that are pinned to a node and cannot be bound there.
///
/// The node that a pod is pinned to cannot be changed. A stuck pod is therefore evicted if its controller will create a
/// new pod. Otherwise the stuck pod stays pending and reports the reason and a fix. As long as its gang can still
/// become complete, the other members keep their nodes.
extension GangRecovery {
    /// The time from which the gang can no longer become complete, because of a member that may not be evicted.
    /// That member is pinned to a node that is gone, or it has waited `leavingMillis` for a node on which it does not
    /// fit. `Instant.max` if there is no such member.
    func brokenMillis(_ group: PodGroupKey, _ snapshot: ClusterSnapshot, _ view: ClusterView) -> Instant {
        let hierarchy = GroupHierarchy(snapshot.groups)
        let ledger = view.ledger()
        return self.pinned.holds.compactMap { key, pin -> Instant? in
            guard let pod = view.pods[key], hierarchy.gang(of: pod.state) == group, let node = pod.pinnedNode,
                !view.isLeaving(pod),
                ledger.obstacle(to: [pod.state], for: view.nodes[node] == nil ? .lostPin : .restart) != nil
            else { return nil }
            if view.nodes[node] == nil { return .min }
            return pin.isFutile ? pin.sinceMillis + view.configuration.leavingMillis : nil
        }
        .min() ?? .max
    }

    // MARK: Reasons

    /// The data needed to explain why pods are stuck. It is collected once for all stuck pods.
    private struct Surroundings {
        let hierarchy: GroupHierarchy
        let ledger: EvictionLedger
        /// The pods on each node, without DaemonSet and static pods.
        let podsByNode: [NodeName: [PodState]]
        let memberCounts: [PodGroupKey: Int]
    }

    private func surroundings(_ snapshot: ClusterSnapshot, _ view: ClusterView) -> Surroundings {
        let hierarchy = GroupHierarchy(snapshot.groups)
        var podsByNode: [NodeName: [PodState]] = [:]
        var memberCounts: [PodGroupKey: Int] = [:]
        for pod in view.pods.values {
            guard let node = pod.state.node else { continue }
            if !pod.state.isDaemonOrStaticPod { podsByNode[node, default: []].append(pod.state) }
            if let gang = hierarchy.gang(of: pod.state), !view.isLeaving(pod) { memberCounts[gang, default: 0] += 1 }
        }
        return Surroundings(
            hierarchy: hierarchy, ledger: view.ledger(), podsByNode: podsByNode, memberCounts: memberCounts)
    }

    /// Adds the stuck pods to the plan's pending pods.
    func addingStuckPods(_ plan: Plan, _ snapshot: ClusterSnapshot, _ view: ClusterView) -> Plan {
        let waiting = self.pinned.holds.filter { key, pin in
            pin.isFutile || view.pods[key]?.pinnedNode.map { view.nodes[$0] == nil } ?? false
        }
        guard !waiting.isEmpty else { return plan }
        let surroundings = self.surroundings(snapshot, view)
        let stuck = waiting.keys.compactMap { view.pods[$0] }.filter {
            !view.isLeaving($0) && !$0.state.isDaemonOrStaticPod
        }
        .map { self.pending($0, surroundings, view) }
        let keys = Set(stuck.map(\.pod))
        var plan = plan
        let others = plan.pending.filter { !keys.contains($0.pod) }
        plan.summary.pendingPods += others.count + stuck.count - plan.pending.count
        plan.pending = (others + stuck).sorted { $0.pod < $1.pod }
        return plan
    }

    private func pending(_ pod: ObservedPod, _ surroundings: Surroundings, _ view: ClusterView) -> PendingPod {
        let key = pod.state.key
        let group = surroundings.hierarchy.gang(of: pod.state)
        if self.pinned.holds[key]?.isRefused == true, let verdict = pod.schedulerVerdict, let node = pod.pinnedNode,
            view.nodes[node] != nil
        {
            let detail = "its scheduler does not bind it to node \(node), so it no longer holds capacity there"
            return PendingPod(
                pod: key, group: group, reason: .placementRefused,
                evidence: Evidence(detail: "\(detail): \(verdict.message)"),
                fix: verdict.isError || pod.isRecreated ? nil : .createAgain(pods: [key]))
        }
        let relation = pod.isPinnedByUs ? "was released to" : "is pinned by its node affinity to"
        var detail: String = ""
        var fix: Fix?
        let hasNode = pod.pinnedNode.flatMap { view.nodes[$0] } != nil
        let stays = surroundings.ledger.obstacle(to: [pod.state], for: hasNode ? .restart : .lostPin) != nil
        if !pod.isRecreated {
            detail += "; a pod cannot change its node, and no controller replaces this one"
            fix = pod.isPinnedByUs ? .createAgain(pods: [key]) : .correctObject
        } else if stays, let job = pod.state.jobRetries?.job {
            detail += "; a pod cannot change its node, and Job \(job) would fail if it lost this one"
            fix = .raiseBackoffLimit(job: "\(key.namespace)/\(job)")
        } else if stays {
            detail += "; a pod cannot change its node, and its owner may fail if it loses this one"
        } else {
            detail += "; the pod is evicted, and its controller creates a new pod"
        }
        if let group, let minimum = view.groups[group]?.minMember {
            let count = surroundings.memberCounts[group] ?? 0
            if count < minimum { detail += ". Gang \(group) needs \(minimum) bound pods and has \(count)" }
        }
        let evidence: Evidence = Evidence(in: key.namespace) { audience in
            "the pod \(relation) node \(pod.pinnedNode?.rawValue ?? ""), which "
                + self.stateOfNode(pod, surroundings, view, for: audience) + detail
        }
        return PendingPod(pod: key, group: group, reason: .pinnedNodeUnavailable, evidence: evidence, fix: fix)
    }

    private static let namedPods = 3

    private func stateOfNode(
        _ pod: ObservedPod, _ surroundings: Surroundings, _ view: ClusterView, for audience: Audience
    ) -> String {
        guard let node = pod.pinnedNode, view.nodes[node] != nil else { return "is gone" }
        let holders = (surroundings.podsByNode[node] ?? [])
            .filter { pod.state.group == nil || $0.group != pod.state.group }
            .map(\.key).sorted()
        guard !holders.isEmpty else { return "cannot take it" }
        let named: ArraySlice<PodKey> = holders.compactMap(audience.visible).prefix(Self.namedPods)
        let others: Int = named.isEmpty ? 0 : holders.count - named.count
        let names: String =
            named.isEmpty ? "pods of other namespaces" : named.map(\.description).joined(separator: ", ")
        return "has too little free capacity for the pod; the node runs \(names)"
            + (others > 0 ? " and \(others) more" : "")
    }
}
