import KubernetesAPI
import SchedulingModel

/// Traffic over AWS's Elastic Fabric Adapter (EFA) cannot leave a zone.
extension GangNode {
    var requestsEFA: Bool {
        self.members.contains(where: \.pod.requestsEFA) || self.children.contains(where: \.requestsEFA)
    }

    /// Requires one zone for the members that request EFA.
    ///
    /// If all members do, the group itself gets the constraint. Otherwise a subgroup does, because a head or launcher
    /// may have no node in that zone. If the workload asks for several zones, each subgroup gets one for itself.
    mutating func requireZoneForEFA(labelKey: String, axis: TopologyAxis) {
        guard self.requestsEFA else { return }
        if self.topology.contains(where: { $0.isRequired && $0.axis.isWithin(axis) }) {
            self.efaZoneAxis = axis
            return
        }
        let pods: [Pod] = self.allMembers.map(\.pod)
        let users: [Pod] = pods.filter(\.requestsEFA)
        if !self.hasSubgroup(exclusiveOn: axis), Self.mayShareValue(of: labelKey, users) {
            if users.count == pods.count {
                self.efaZoneAxis = axis
                return self.topology.add([TopologyConstraint(axis: axis, isRequired: true)])
            }
            if users.count > 1 { self.gatherEFAMembers() }
        }
        for index in self.children.indices { self.children[index].requireZoneForEFA(labelKey: labelKey, axis: axis) }
    }

    /// Puts the pods or subgroups that request EFA into one subgroup, unless that would change the group's meaning.
    private mutating func gatherEFAMembers() {
        if self.children.isEmpty {
            return self.divide(into: [self.part(requestingEFA: true), self.part(requestingEFA: false)])
        }
        let users: [GangNode] = self.children.filter { $0.allMembers.allSatisfy(\.pod.requestsEFA) }
        guard users.count > 1, self.minMember >= self.children.count, !self.hasSeparateJobs else { return }
        self.children.removeAll { $0.allMembers.allSatisfy(\.pod.requestsEFA) }
        self.children.append(
            GangNode(name: "efa", minMember: users.count, desiredMembers: users.count, topology: [], children: users))
        self.minMember -= users.count - 1
        self.desiredMembers = self.desiredMembers.map { max(self.minMember, $0 - users.count + 1) }
    }

    private func part(requestingEFA: Bool) -> GangNode {
        let members: [Member] = self.members.filter { $0.pod.requestsEFA == requestingEFA }
        // A terminating pod and its successor must not both count for the minimum.
        var part: GangNode = self.subgroup(
            named: requestingEFA ? "efa" : "others", members.filter { !$0.pod.metadata.isTerminating })
        part.members = members
        return part
    }

    private func hasSubgroup(exclusiveOn axis: TopologyAxis) -> Bool {
        self.children.contains { $0.exclusiveAxis == axis || $0.hasSubgroup(exclusiveOn: axis) }
    }

    /// False if the pods' node selectors and affinities name values of the label, and none of these suits all pods.
    private static func mayShareValue(of key: String, _ pods: [Pod]) -> Bool {
        let named: [Set<String>] = pods.compactMap { $0.selectedValues(of: key) }
        return named.first?.contains { value in named.allSatisfy { $0.contains(value) } } ?? true
    }
}

extension TopologyAxis {
    /// Whether each domain of this axis lies in one zone.
    fileprivate func isWithin(_ zone: TopologyAxis) -> Bool {
        if case (.level(let own), .level(let wider)) = (self, zone) { return own >= wider }
        return [zone, .host, .nvlink].contains(self)
    }
}

extension Pod {
    fileprivate var requestsEFA: Bool {
        let name: String = ResourceName.efa.rawValue
        return self.spec.containers.contains {
            ($0.resources.limits[name] ?? $0.resources.requests[name])?.thousandths(rounding: .up) ?? 0 > 0
        }
    }

    /// The values of a node label to which the pod limits itself; nil if it lists none.
    fileprivate func selectedValues(of key: String) -> Set<String>? {
        if let value = self.spec.nodeSelector[key] { return [value] }
        guard let affinity = self.spec.affinity?.requiredNodes.map(NodeSelector.init) else { return nil }
        var values: Set<String> = []
        for term in affinity.terms {
            guard case .isIn(let listed)? = term.labels.first(where: { $0.key == key })?.condition else { return nil }
            values.formUnion(listed)
        }
        return values
    }
}
