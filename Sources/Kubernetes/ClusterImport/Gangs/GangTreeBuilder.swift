import KubernetesAPI
import SchedulingModel

/// Builds the tree of groups of one gang, from its members and the objects that describe it.
struct GangTreeBuilder {
    /// A member, and its remaining path of subgroups below the group that is being built.
    struct Entry {
        let pod: Pod
        var path: ArraySlice<String>
    }

    let conventions: GangConventions
    let identity: GangIdentity
    /// Declarations that could not be followed exactly.
    private(set) var notes: [GangNote] = []
    private(set) var nodeCountsByDomain: [ObjectKey: Int] = [:]
    /// Whether a user has stated a minimum. Otherwise Berth has inferred it from the workload.
    private(set) var isMinimumStated: Bool = false
    /// False if it is certain that no member has a stated run time. Only few gangs need to know.
    var mayHaveRunTime: () -> Bool = { true }
    /// The texts of `berth.dev/topology-wait` on the members, their workloads and their groups.
    private var waits: Set<String> = []

    init(conventions: GangConventions, identity: GangIdentity) {
        self.conventions = conventions
        self.identity = identity
    }

    /// - Parameter entries: All members, sorted by key.
    /// - Returns: Nil if the pods turn out not to be a gang.
    mutating func build(_ entries: [Entry]) -> GangNode? {
        // Finished pods of an earlier run with the same name do not count.
        let owners = Set(entries.filter { !$0.pod.isTerminal }.map(\.pod.metadata.controller))
        let entries = entries.filter { !$0.pod.isTerminal || owners.contains($0.pod.metadata.controller) }
        guard !entries.isEmpty, var root = self.node(named: self.identity.name, path: [], entries) else { return nil }
        if root.hasSeparateJobs {
            for index in root.children.indices { self.addTopology(to: &root.children[index]) }
        } else {
            self.addTopology(to: &root)
        }
        self.nodeCountsByDomain = root.nodeCountsByDomain
        root.leaveOutFinished()
        if root.isFinished { return nil }
        root.collapse()
        root.makeRanksUnique()
        root.spareNodes = Self.largest(BerthKeys.spareNodes, entries.map(\.pod)) ?? 0
        self.addTopologyWait(to: &root, member: entries[0].pod)
        // The workload decides, also if another convention declares the gang.
        let member = entries[0].pod
        let rule = (self.conventions.workloadClaim(of: member)?.identity ?? self.identity).source.rule
        root.serves = rule?.serves(member) ?? false || member.metadata.controller?.kind == "ReplicaSet"
        root.hasFixedSize = rule?.hasFixedSize ?? false
        let isAlone = root.children.isEmpty && root.members.count == 1 && root.minMember <= 1
        // A launcher waits for the gang of its workers, even if there is only one.
        let isAwaited = member.metadata.controller?.kind == "MPIJob"
        guard !(isAlone && self.identity.source.isInferred) || root.isBoundToDomain || isAwaited else { return nil }
        if !isAlone { self.addZoneForEFA(to: &root, workload: rule?.source) }
        return root
    }

    private func addZoneForEFA(to root: inout GangNode, workload: PodGroup.Source?) {
        // Pods that may start one by one are independent, except in an elastic training job or a Ray cluster.
        guard root.requestsEFA, root.podMinimum > 1 || workload == .kubeflow || workload == .ray,
            let key = self.conventions.catalog.objects.efaZoneLabelKey(in: self.conventions.topology)
        else { return }
        root.requireZoneForEFA(labelKey: key, axis: self.conventions.topology.axis(ofLabel: key))
    }

    private func addTopology(to node: inout GangNode) {
        node.addWishes(self.conventions.topology)
        node.requireWiderLevels(self.conventions.catalog.declared, self.conventions.topology)
        node.bindComputeDomains(self.conventions, areIndependent: self.identity.source == .computeDomain)
    }

    private mutating func node(named name: String, path: [String], _ entries: [Entry]) -> GangNode? {
        let parts = Self.parts(entries)
        let members = entries.map(\.pod)
        let declaration = self.conventions.declaration(
            self.identity, path: path, members: members, childCount: parts.count)
        // A single pod is a gang only if its topology request excludes nodes.
        guard
            declaration.isGang || declaration.exclusiveAxis != nil
                || members.contains(where: { self.conventions.wish(of: $0).isBinding })
        else { return nil }
        self.note(declaration, path: path, members: members)
        let isDeclared: Bool =
            !self.identity.source.isInferred && declaration.missingObject == nil
            && (declaration.minMember != nil || declaration.minPods > 0)
        if isDeclared || declaration.isStated { self.isMinimumStated = true }
        let isReplaced = members.contains { TopologyWish.isStated(in: $0.metadata.annotations) }
        var node = GangNode(
            name: name, minMember: 0, desiredMembers: declaration.desiredMembers,
            topology: isReplaced ? [] : declaration.topology,
            exclusiveAxis: declaration.exclusiveAxis, problem: declaration.problem.map { GangProblem($0) },
            countsFinished: declaration.countsFinished)
        if path.count > GangConventions.maximumDepth {
            node.problem = GangProblem("its subgroups have more than \(GangConventions.maximumDepth) levels")
        }
        node.isEvictedWhole = declaration.isEvictedWhole
        node.hasSeparateJobs = declaration.hasSeparateJobs
        guard parts.isEmpty else {
            for (part, entries) in parts {
                if let child = self.node(named: part, path: path + [part], entries) { node.children.append(child) }
            }
            node.minMember = declaration.minMember ?? node.children.count
            if declaration.minPods > node.podMinimum { node.minPods = declaration.minPods }
            node.desiredMembers = declaration.desiredMembers ?? node.children.count
            return node
        }
        self.fill(&node, with: members, declaration)
        return node
    }

    /// Members grouped by their next subgroup, sorted by its name. Empty if all members are directly in the group. If
    /// only some are, these form the subgroup `others`.
    private static func parts(_ entries: [Entry]) -> [(String, [Entry])] {
        guard entries.contains(where: { !$0.path.isEmpty }) else { return [] }
        let parts = Dictionary(grouping: entries) { $0.path.first ?? "others" }
        return parts.sorted { $0.key < $1.key }.map { name, entries in
            (name, entries.map { Entry(pod: $0.pod, path: $0.path.dropFirst()) })
        }
    }

    private mutating func fill(_ node: inout GangNode, with pods: [Pod], _ declaration: GangDeclaration) {
        let ranks = RankHint.ranks(of: pods)
        let wishes = pods.map(self.conventions.wish)
        for pod in pods {
            let wait = self.conventions.topologyWait(of: pod) ?? declaration.topologyWait
            if let wait { self.waits.insert(wait) }
        }
        node.members = pods.indices.map { index in
            GangNode.Member(
                pod: pods[index], wish: wishes[index],
                computeDomain: self.conventions.catalog.objects.computeDomain(claimedBy: pods[index]),
                rank: ranks[index])
        }
        // Berth's own annotations take precedence over every convention. If members differ, the largest number counts.
        let ownMinimum = Self.largest(BerthKeys.minMember, pods)
        let ownSize = Self.largest(BerthKeys.groupSize, pods)
        if ownMinimum ?? ownSize != nil { self.isMinimumStated = true }
        let declared = ownMinimum ?? ownSize ?? declaration.minMember
        node.minMember = declared ?? pods.count
        node.isMinimumDeclared = declared != nil
        node.problem =
            node.problem ?? Self.problem(ofNumbersOn: pods)
            ?? wishes.lazy.compactMap(self.problem).first
        node.desiredMembers = ownSize ?? declaration.desiredMembers
        if let chunks = declaration.chunks {
            node.divide([chunks])
        } else if !node.bindTPUSlices(self.conventions) {
            for rule in TopologyRule.all { rule.divide(&node, self.conventions) }
        }
    }

    /// The longest stated wait counts. An unreadable or useless one gets a warning, and the gang starts without it.
    private mutating func addTopologyWait(to root: inout GangNode, member: Pod) {
        for text in self.waits.sorted() {
            let wait = TopologyWait(text: text)
            if wait == TopologyWait.none { continue }
            let expected: String
            if !root.prefersDomain {
                expected = "a preferred level to wait for, such as \(BerthKeys.topologyPreferred): rack"
            } else if member.metadata.labels[KueueKeys.podSet] != nil {
                // Its pods are created after the admission, and would wait beside the nodes that are kept for them.
                expected = "a workload that Kueue does not admit"
            } else if wait?.seconds == 0, !self.mayHaveRunTime() {
                expected = "a stated run time for the percentage, such as \(DeadlineAnnotations.runTime): 6h"
            } else if let wait {
                root.topologyWait.extend(to: wait)
                continue
            } else {
                expected = "a duration such as 30m or 1h30m, or a whole percentage of the run time up to 100%"
            }
            let found = "\(BerthKeys.topologyWait) \"\(text.prefix(80))\", which is ignored"
            self.notes.append(GangNote(pod: member, found: found, expected: expected))
        }
    }

    private func problem(with wish: TopologyWish) -> GangProblem? {
        TopologyRule.all.compactMap { $0.problem(self.conventions, wish) }.first.map { GangProblem($0) }
    }

    private static func largest(_ annotation: String, _ pods: [Pod]) -> Int? {
        pods.lazy.compactMap { $0.metadata.annotations[annotation].flatMap(Int.init(index:)) }.max()
    }

    /// The problem if a pod's `min-member`, `group-size` or `spare-nodes` annotation is not a number. Such a gang must
    /// not start with a guessed size.
    private static func problem(ofNumbersOn pods: [Pod]) -> GangProblem? {
        for key in [BerthKeys.minMember, BerthKeys.groupSize, BerthKeys.spareNodes] {
            let texts = pods.lazy.compactMap { $0.metadata.annotations[key] }
            if let text = texts.first(where: { Int(index: $0) == nil }) {
                return GangProblem(annotation: key, found: "\"\(text.prefix(80))\"", expected: "a whole number")
            }
        }
        return nil
    }

    private mutating func note(_ declaration: GangDeclaration, path: [String], members: [Pod]) {
        guard let first = members.first else { return }
        let name = path.last ?? self.identity.name
        if let note = members.lazy.compactMap(TPURequest.note).first { self.notes.append(note) }
        if let tier = declaration.unknownTier {
            self.notes.append(
                GangNote(
                    pod: first,
                    found: "highestTierAllowed \(tier) without HyperNodes or topology labels, so any nodes are used",
                    expected: "the HyperNodes in the input: kubectl get hypernodes -o yaml"))
        }
        if let kind = declaration.missingObject {
            let size = declaration.minMember ?? members.count
            self.notes.append(
                GangNote(
                    pod: first, found: "\(kind) \(self.identity.namespace)/\(name), which is not in the input",
                    expected:
                        "the \(kind) in the input; without it, \(size) of the \(members.count) known pods must start together"
                )
            )
        }
    }
}

/// Something that users should know about a gang, reported at one of its pods.
struct GangNote {
    let pod: Pod
    let found: String
    let expected: String
}
