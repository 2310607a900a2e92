package import SchedulingModel

/// Rules for groups: all or nothing, required domains, exclusive domains.
extension PlanReplay {
    /// Pod indices of all bound and pending members of a group, including subgroups.
    package func memberIndices(under root: PodGroupKey) -> [Int] { self.forest.members(under: root) }

    func isPlaced(_ pod: Int) -> Bool { self.nodeOfPod[pod] != nil }

    /// Top-level groups with a member that got a node in this replay, sorted.
    package var touchedRoots: [PodGroupKey] {
        let groups = self.isAssumed.indices.filter { self.isAssumed[$0] }.compactMap { self.snapshot.pods[$0].group }
        return Set(groups.map(self.forest.root(of:))).sorted()
    }

    /// Checks all rules for a top-level group after its last assignment.
    package func groupViolations(under root: PodGroupKey) -> [Violation] {
        self.satisfactionViolations(under: root) + self.domainViolations(under: root)
    }

    /// Each group with a new member must be satisfied, and so must all its ancestors. No group of the tree may have an
    /// invalid declaration, because that group's minimum is then unknown.
    private func satisfactionViolations(under root: PodGroupKey) -> [Violation] {
        let (forest, pods): (GroupForest, [PodState]) = (self.forest, self.snapshot.pods)
        let leaves: Set<PodGroupKey> = Set(
            forest.members(under: root).filter { self.isAssumed[$0] }.compactMap { pods[$0].group })
        // The checks below need a tree: every parent must exist, and the parents must not form a cycle.
        let rootless = leaves.filter { !forest.isRooted($0) }
        guard rootless.isEmpty else { return rootless.sorted().map { Violation(.unknownGroup, group: $0) } }
        var violations = self.forest.subtree(of: root).compactMap { key in
            self.forest[key]?.problem.map { Violation(.groupHasProblem($0), group: key) }
        }
        for key in Set(leaves.flatMap(forest.chain(from:))).sorted() {
            guard let group = self.forest[key] else { continue }
            let satisfied = self.forest.satisfiedCount(of: key, isPlaced: self.isPlaced)
            if satisfied < group.minMember {
                let kind = Violation.Kind.groupUnsatisfied(satisfied: satisfied, minMember: group.minMember)
                violations.append(Violation(kind, group: key))
            }
            let placed = self.forest.members(under: key).count(where: self.isPlaced)
            if placed < group.minPods {
                let kind = Violation.Kind.groupUnsatisfied(satisfied: placed, minMember: group.minPods)
                violations.append(Violation(kind, group: key))
            }
        }
        return violations
    }

    /// Checks required and exclusive domains. Assigning more members never repairs a violation of these rules.
    package func domainViolations(under root: PodGroupKey) -> [Violation] {
        self.forest.subtree(of: root).flatMap { key in
            self.requiredTopologyViolations(of: key) + self.exclusiveDomainViolations(of: key)
        }
    }

    private func domain(of pod: Int, on axis: TopologyAxis) -> TopologyDomain? {
        self.nodeOfPod[pod].map { self.snapshot.nodes[$0].domain(on: axis) }
    }

    /// Checks each required or exclusive axis. The nodes of new members must have the axis's label. If no member is
    /// bound yet, all new members must share one domain. Otherwise each new member must be in a domain that already has
    /// a bound member.
    private func requiredTopologyViolations(of key: PodGroupKey) -> [Violation] {
        guard let group = self.forest[key] else { return [] }
        let members = self.forest.members(under: key)
        let axes = group.topology.filter(\.isRequired).map(\.axis) + [group.exclusiveAxis].compactMap { $0 }
        return axes.compactMap { axis in
            func domains(assumed: Bool) -> Set<TopologyDomain> {
                Set(members.filter { self.isAssumed[$0] == assumed }.compactMap { self.domain(of: $0, on: axis) })
            }
            let (facts, decisions) = (domains(assumed: false), domains(assumed: true))
            let holds = facts.isEmpty ? decisions.count <= 1 : decisions.isSubset(of: facts)
            let isKnown = members.filter { self.isAssumed[$0] }.compactMap { self.nodeOfPod[$0] }
                .allSatisfy { self.snapshot.nodes[$0].isLabeled(for: axis) }
            return holds && isKnown ? nil : Violation(.requiredTopologyBroken(axis), group: key)
        }
    }

    /// A domain with a new member of an exclusive group must not contain members of another group that is exclusive on
    /// the same axis. A group and its subgroups do not exclude each other.
    private func exclusiveDomainViolations(of key: PodGroupKey) -> [Violation] {
        guard let axis = self.forest[key]?.exclusiveAxis else { return [] }
        let mine = Set(
            self.forest.members(under: key).filter { self.isAssumed[$0] }
                .compactMap { self.domain(of: $0, on: axis) })
        guard !mine.isEmpty else { return [] }
        let related = Set(self.forest.chain(from: key) + self.forest.subtree(of: key))
        return self.snapshot.groups.filter { $0.exclusiveAxis == axis && !related.contains($0.key) }.flatMap { other in
            let theirs = Set(self.forest.members(under: other.key).compactMap { self.domain(of: $0, on: axis) })
            return theirs.intersection(mine).sorted().map {
                Violation(.exclusiveDomainShared($0, with: other.key), group: key)
            }
        }
    }
}
