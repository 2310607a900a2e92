public import SchedulingModel

/// Finds the pod or gang that a user names.
extension PlanReport {
    /// A pod, gang or service for `--explain`.
    public enum Subject: Hashable, Sendable {
        case pod(PodKey)
        case group(PodGroupKey)
        /// - Parameter example: One of its pods, if possible one that stays pending.
        case service(example: PodKey)

        /// `namespace/name`.
        public var name: String {
            switch self {
            case .pod(let key), .service(let key): key.description
            case .group(let key): key.description
            }
        }
    }

    /// The pod or group called `namespace/name`; the pod if both exist, nil if neither does.
    public func subject(named text: String) -> Subject? {
        guard let slash = text.firstIndex(of: "/") else { return nil }
        return self.subject(in: String(text[..<slash]), String(text[text.index(after: slash)...]))
    }

    /// All pods and groups that the text can mean, at most one for each namespace.
    ///
    /// - Parameters:
    ///   - text: `namespace/name`, or as in kubectl: `name`, or `kind/name` for a pod, a PodGroup or a workload.
    ///   - namespace: The namespace to search if the text has none; nil for all.
    public func subjects(called text: String, in namespace: String?) -> [Subject] {
        if let subject = self.subject(named: text) { return [subject] }
        let parts = text.split(separator: "/", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
        let (kind, name) = (parts.count == 2 ? SubjectKind(parts[0]) : nil, parts.last ?? text)
        if parts.count == 2, kind == nil { return [] }
        let places =
            namespace.map { [$0] }
            ?? Set(self.snapshot.pods.map(\.key.namespace) + self.snapshot.groups.map(\.key.namespace)).sorted()
        return places.compactMap { place -> Subject? in
            if case .service(let owner)? = kind {
                if let replica = self.replica(in: place, of: ["\(owner)/\(name)"]) { return replica }
                // Without a probe, a StatefulSet counts as a job, so its pods are no replicas.
                guard owner == "StatefulSet" else { return nil }
                return self.representative(in: place) { $0.replica == nil && $0.controllerName == name }
            }
            switch self.subject(in: place, name, prefersGroup: kind == .group) {
            case .pod(let pod) where kind == .group && pod.name == name: return nil
            case .group where kind == .pod: return nil
            case let found: return found
            }
        }
    }

    /// The message for a name that no pod or group has: where Berth has searched, and what may have been meant.
    ///
    /// - Parameters:
    ///   - namespace: As for `subjects(called:in:)`.
    ///   - looksElsewhere: Whether the message may name nodes and other namespaces.
    package func notFound(_ text: String, in namespace: String?, looksElsewhere: Bool = true) -> String {
        let parts = text.split(separator: "/", maxSplits: 1).map(String.init)
        let name = parts.last ?? text
        let isKind = SubjectKind(parts.first ?? "") != nil
        let searched = parts.count == 2 && !isKind ? parts[0] : namespace
        let place = searched.map { "namespace \($0)" } ?? "any namespace"
        let nodes = self.node(NodeName(name)) == nil ? [] : ["node/\(name)"]
        let meant = looksElsewhere ? nodes + self.subjects(called: name, in: nil).map(\.name) : []
        return "found no pod or group \(name) in \(place)"
            + (meant.isEmpty ? ", expected one that has not ended" : "; there is \(AmountText.list(meant))")
    }

    /// Why a workload has no pods in the plan, for example because it is suspended. Nil if no warning names it.
    ///
    /// - Parameter text: As for `subjects(called:in:)`.
    package func explanation(ofUnplanned text: String, in namespace: String?) -> String? {
        let parts = text.split(separator: "/", maxSplits: 1).map(String.init)
        // The part before a slash is a namespace or a kind.
        var suffixes: [String] = parts.count == 2 ? [" \(text)"] : []
        if parts.count < 2 || SubjectKind(parts[0]) != nil {
            suffixes.append((namespace.map { " \($0)" } ?? "") + "/\(parts.last ?? text)")
        }
        for warning in self.warnings where warning.leavesOutWork {
            let title = warning.objects.first { object in suffixes.contains { object.hasSuffix($0) } }
            guard let title else { continue }
            return "\(title)\n\nNot planned: \(warning.message)\n"
        }
        return nil
    }

    private func subject(in namespace: String, _ name: String, prefersGroup: Bool = false) -> Subject? {
        let pod = PodKey(namespace: namespace, name: name)
        let group = PodGroupKey(namespace: namespace, name: name)
        let isGroup = self.snapshot.group(group) != nil
        if self.snapshot.podIndex(of: pod) != nil, !(prefersGroup && isGroup) { return .pod(pod) }
        if isGroup { return .group(group) }
        return self.representative(in: namespace) { $0.controllerName == name }
            ?? self.replica(in: namespace, of: prefersGroup ? [] : SubjectKind.services.map { "\($0)/\(name)" })
            // The Jobs of a JobSet or a TrainJob have longer names.
            ?? self.representative(in: namespace) {
                $0.usesDevices && $0.labels["jobset.sigs.k8s.io/jobset-name"] == name
            }
    }

    /// - Parameter services: Each as `Kind/name`.
    private func replica(in namespace: String, of services: [String]) -> Subject? {
        let example: Subject? = self.representative(in: namespace) { services.contains($0.replica?.service.name ?? "") }
        return if case .pod(let key)? = example { .service(example: key) } else { nil }
    }

    /// A workload whose pods are no gang is explained by one of them, if possible one that stays pending.
    private func representative(in namespace: String, where isOwned: (PodState) -> Bool) -> Subject? {
        let owned = self.snapshot.pods.filter { $0.key.namespace == namespace && isOwned($0) }
        let unready: PodState? = owned.first { $0.replica?.isReady == false && !$0.isTerminating }
        guard let first = owned.first(where: { $0.node == nil }) ?? unready ?? owned.first else { return nil }
        let pending = Set(self.plan.pending.map(\.pod))
        return .pod((owned.first { pending.contains($0.key) } ?? first).key)
    }
}
