import KubernetesAPI
import SchedulingModel

/// Finds out which pods form gangs, by all supported conventions, and what each group requires.
///
/// The first convention that a pod follows decides its gang (see `GangConventions`). Members are running and pending
/// pods. This includes pods that wait for another scheduler or scheduling gate, because the gang must not start without
/// these pods.
extension IncrementalImporter {
    var conventions: GangConventions {
        GangConventions(
            catalog: GangCatalog(objects: self.objects, declared: self.declaredTopology),
            topology: self.topology,
            buysNVLinkDomains: self.configuration.pools.contains { $0.launchShares == "nvlink" })
    }

    func join(_ pod: TrackedPod, _ claim: GangClaim?) {
        let gang = claim.map { self.gang($0.identity) }
        if pod.gang !== gang {
            if let old = pod.gang {
                old.members.removeAll { $0 === pod }
                self.markStale(old)
            }
            gang?.members.append(pod)
            pod.gang = gang
        }
        pod.path = claim?.path ?? []
        if let gang { self.markStale(gang) }
    }

    private func gang(_ identity: GangIdentity) -> TrackedGang {
        if let known = self.gangs[identity] { return known }
        let gang = TrackedGang(identity)
        self.gangs[identity] = gang
        return gang
    }

    func importGangs(_ changes: inout ClusterChanges) {
        let conventions = self.conventions
        let stale = self.staleGangs
        self.staleGangs = []
        for gang in stale { self.importGang(gang, conventions) }
        let renamed = self.nameGangs(stale)
        for gang in renamed { self.importGang(gang, conventions) }
        for gang in stale + renamed { self.report(gang, &changes) }
        let reported = Set(changes.groups.map(\.key))
        changes.removedGroups.removeAll(where: reported.contains)
    }

    private func importGang(_ gang: TrackedGang, _ conventions: GangConventions) {
        gang.isStale = false
        if gang.members.isEmpty { self.gangs[gang.identity] = nil }
        let members = self.expectedMembers(of: gang).sorted { $0.key < $1.key }.compactMap { member in
            member.wire.map { GangTreeBuilder.Entry(pod: $0, path: member.path[...]) }
        }
        var builder = GangTreeBuilder(conventions: conventions, identity: gang.identity)
        builder.mayHaveRunTime = { gang.members.contains(where: self.mayHaveRunTime) }
        let (root, dependencies) = self.objects.recordingDependencies { members.isEmpty ? nil : builder.build(members) }
        self.gangDependencies.record(dependencies, of: gang, before: gang.dependencies)
        gang.dependencies = dependencies
        gang.root = root
        self.reviewWait(of: gang, isMinimumStated: builder.isMinimumStated)
        if self.waits.nowSeconds != nil { self.lateQuotas.note(gang) }
        self.computeDomainUse.count(gang, -1)
        gang.nodeCountsByDomain = root == nil ? [:] : builder.nodeCountsByDomain
        gang.hasDemand = gang.members.contains {
            $0.state.map { $0.schedulingPhase.countsForGangs && $0.node == nil } ?? false
        }
        self.computeDomainUse.count(gang, 1)
        let notes = root != nil && gang.hasDemand ? builder.notes : []
        self.setFindings(notes.compactMap(self.finding), about: gang.identity)
    }

    /// Berth keeps no capacity for late members beside pods that kube-scheduler places, and Kueue's request has kept it
    /// already. A JobSet's later Jobs are then left out until they have a pod, or the earlier ones would wait for ever.
    private func expectedMembers(of gang: TrackedGang) -> [TrackedPod] {
        guard gang.identity.source == .jobSet, gang.members.contains(where: \.isLateMember),
            gang.members.contains(where: {
                guard $0.object != nil, let pod = $0.wire else { return false }
                return !pod.waitsForBerth(gate: self.configuration.placementGate)
                    || pod.metadata.annotations[ProvisioningClass.requestAnnotation] != nil
            })
        else { return gang.members }
        let begun = Set(gang.members.filter { !$0.isLateMember }.map(\.path))
        return gang.members.filter { begun.contains($0.path) }
    }

    /// A pod may arrive before the workload that states its run time, and may outlast it.
    private func mayHaveRunTime(_ pod: TrackedPod) -> Bool {
        let namesWorkload = pod.wire?.metadata.controller.flatMap { WorkloadObject.kindsByName[$0.kind] } != nil
        return pod.state?.runTime.statedSeconds != nil || namesWorkload && self.workload(controlling: pod) == nil
    }

    private func finding(_ note: GangNote) -> Finding? {
        self.pods[note.pod.key.namespace]?[note.pod.key.name].map { pod in
            Problem.warning(nil, found: note.found, expected: note.expected).finding(at: self.place(of: pod))
        }
    }

    // MARK: Names

    /// Gives each gang the name that its members use. If several gangs have the same name, the first keeps it, and the
    /// others get their source appended, as in `trainer (volcano)`.
    ///
    /// - Returns: Gangs that are not among `stale` and have a different name than before.
    private func nameGangs(_ stale: [TrackedGang]) -> [TrackedGang] {
        var names: Set<PodGroupKey> = []
        for gang in stale {
            let name = gang.identity.plainKey
            names.insert(name)
            if gang.key != nil { self.namesakes[name]?.removeAll { $0 === gang } }
            gang.key = nil
            if gang.root != nil { self.namesakes[name, default: []].append(gang) }
        }
        var renamed: [TrackedGang] = []
        for name in names {
            guard let gangs = self.namesakes[name], !gangs.isEmpty else {
                self.namesakes[name] = nil
                continue
            }
            var own = UniqueNames()
            for gang in gangs.count == 1 ? gangs : gangs.sorted(by: { $0.identity < $1.identity }) {
                let key = PodGroupKey(namespace: name.namespace, name: own.claim(name.name, or: gang.identity.source))
                if gang.key != nil, gang.key != key { renamed.append(gang) }
                gang.key = key
            }
        }
        return renamed
    }

    // MARK: Reporting

    /// Whether the members are a gang only because their Job is indexed, and the Job survives the loss of one.
    private func mayBeShards(_ gang: TrackedGang) -> Bool {
        let conventions = self.conventions
        return gang.identity.source == .job
            && !gang.members.contains {
                $0.state?.stopCost.ownCause.hasNoSuccessor == true || $0.wire.map(conventions.asksForGang) == true
            }
    }

    /// The members of an elastic gang outlive a peer, and so do the workers of a launcher.
    private func peerLoss(in gang: TrackedGang) -> StopCost.PeerLoss {
        guard let root = gang.root, gang.members.contains(where: { $0.peerAnswer != nil }) else { return .restarts }
        let members = gang.members.filter { $0.state?.isTerminating == false }
        guard members.count <= root.podMinimum, !members.contains(where: { $0.wire?.isLauncher == true }) else {
            return .restarts
        }
        return StopCost.PeerLoss(among: members, mayBeShards: self.mayBeShards(gang))
    }

    /// The most pods that the pod's Job will run at once. They may not all exist yet.
    private func jobSize(of pod: TrackedPod, in gang: TrackedGang) -> Int {
        guard let name = pod.wire?.jobName else { return .max }
        let key: PodGroupKey = PodGroupKey(namespace: pod.key.namespace, name: name)
        // Only a Job's own gang shrinks, and is imported again, when the Job's status counts a finished pod.
        if gang.identity.source == .job, let size = self.conventions.catalog.jobs[key]?.gangSize { return size }
        return self.objects.evictionRules(ofJob: key)?.parallelism ?? .max
    }

    /// Sets each member's group and rank, and adds changed groups to `changes`. A group is left out if none of its
    /// members is bound or planned by Berth.
    private func report(_ gang: TrackedGang, _ changes: inout ClusterChanges) {
        var resolution = GangResolution()
        if let root = gang.root, let key = gang.key {
            resolution.add(root, key: key, parent: nil, gang.identity.source)
        }
        let cause = StopCost.cause(ofGang: gang.members.compactMap(\.state).sorted { $0.key < $1.key })
        let lossOfGang = cause.kind == .ends ? .restarts : self.peerLoss(in: gang)
        gang.root = nil
        let optional = resolution.optionalGroups
        if cause == .noRetries, resolution.groups.count == 1, resolution.groups[0].topology.isEmpty {
            resolution.groups[0].isEvictedSingly = self.mayBeShards(gang)
        }
        let parents = Dictionary(resolution.groups.map { ($0.key, $0.parent) }) { $1 }
        var used: Set<PodGroupKey> = []
        let memberCount: Int = gang.members.count { $0.state?.isTerminating == false }
        let isRigid: Bool = resolution.groups.count == 1 && resolution.groups[0].minMember >= max(2, memberCount)
        let frozen: Set<PodKey> = gang.frozenMembers
        let borrows: Bool = gang.mustReturnLoan(in: resolution.groups.first)
        for pod in gang.members {
            guard let state = pod.state else { continue }
            let membership = state.schedulingPhase.countsForGangs ? resolution.memberships[pod.key] : nil
            var next = membership?.group
            while let key = next, used.insert(key).inserted { next = parents[key] ?? nil }
            var cost = state.stopCost
            cost.peerLoss = pod.peerAnswer == .goesOn ? .goesOn : lossOfGang
            let stopsAlone = membership.map { cost.peerLoss == .goesOn && optional.contains($0.group) } ?? true
            cost.sharedCause = !stopsAlone && cause.kind > cost.ownCause.kind ? cause : pod.causeOfJob
            if cost.suspension != .never, cost.suspension != .ofOnePod {
                let stopsWhole: Bool =
                    isRigid && membership != nil && resolution.groups[0].minMember >= self.jobSize(of: pod, in: gang)
                cost.suspension =
                    !stopsWhole
                    ? .ofLoosePods
                    : resolution.groups[0].isEvictedSingly && cost.checkpointSeconds == nil ? .ofShards : .ofGang
            }
            // Berth may not have placed a launcher, or the member may have been added later.
            if borrows, !state.usesDevices || state.node != nil, cost.startTerms != .brief {
                cost.startTerms = .stoppable
            }
            let refuses: Bool = pod.hasOwnRefusal || frozen.contains(pod.key)
            guard
                state.group != membership?.group || state.rank != membership?.rank || state.stopCost != cost
                    || state.refusesDisruption != refuses
            else { continue }
            pod.state?.refusesDisruption = refuses
            pod.state?.stopCost = cost
            pod.state?.group = membership?.group
            pod.state?.rank = membership?.rank
            self.markChanged(pod)
        }
        let groups = resolution.groups.filter { used.contains($0.key) }
        guard groups != gang.groups else { return }
        let known = Set(gang.groups)
        changes.groups += groups.filter { !known.contains($0) }
        changes.removedGroups += gang.groups.map(\.key).filter { !used.contains($0) }
        gang.groups = groups
    }
}

extension PodState.SchedulingPhase {
    /// Whether the pod is assigned to its gang's group in the model: the pod is bound, or Berth plans it.
    fileprivate var countsForGangs: Bool {
        switch self {
        case .bound, .pending, .invalid: true
        case .gatedElsewhere, .foreignScheduler: false
        }
    }
}

extension GangIdentity {
    /// Orders by namespace, name, then precedence of the conventions.
    fileprivate static func < (lhs: Self, rhs: Self) -> Bool {
        (lhs.namespace, lhs.name, lhs.source.precedence, lhs.discriminator)
            < (rhs.namespace, rhs.name, rhs.source.precedence, rhs.discriminator)
    }

    /// The key that the gang has if its name is unique. `/` and `(` are replaced, because they mark subgroups and
    /// duplicate names.
    fileprivate var plainKey: PodGroupKey {
        let reserved = self.name.utf8.contains { $0 == UInt8(ascii: "/") || $0 == UInt8(ascii: "(") }
        let name = reserved ? String(self.name.map { $0 == "/" || $0 == "(" ? "-" : $0 }) : self.name
        return PodGroupKey(namespace: self.namespace, name: name)
    }
}

/// The groups of a gang, and the group of each member.
private struct GangResolution {
    var groups: [PodGroup] = []
    var memberships: [PodKey: (group: PodGroupKey, rank: Int)] = [:]

    /// The groups without which the gang still runs.
    var optionalGroups: Set<PodGroupKey> { Set(self.groups.filter { $0.minMember == 0 }.map(\.key)) }

    /// Adds the group, its subgroups and their members.
    mutating func add(_ node: GangNode, key: PodGroupKey, parent: PodGroupKey?, _ source: PodGroup.Source) {
        let problem = parent == nil ? node.anyProblem : node.problem
        var group = PodGroup(
            key: key, parent: parent, source: source, minMember: node.minMember,
            desiredMembers: node.desiredMembers, topology: node.topology, exclusiveAxis: node.exclusiveAxis,
            problem: problem?.sentence)
        group.invalidCause = problem?.cause
        group.isMinimumDeclared = node.isMinimumDeclared
        group.minPods = node.minPods
        group.hasSeparateJobs = node.hasSeparateJobs
        group.serves = node.serves
        group.hasFixedSize = node.hasFixedSize
        group.spareNodes = node.spareNodes
        group.topologyWait = node.topologyWait
        group.isEvictedWhole = node.isEvictedWhole
        group.isNVLinkInferred = node.isNVLinkInferred
        group.efaZoneAxis = node.efaZoneAxis
        group.hasIndependentMembers = source == .computeDomain
        self.groups.append(group)
        for member in node.members { self.memberships[member.pod.key] = (key, member.rank) }
        var names = UniqueNames()
        for child in node.children {
            let name = names.claim(child.name.replacing("/", with: "-"), or: source)
            self.add(
                child, key: PodGroupKey(namespace: key.namespace, name: "\(key.name)/\(name)"), parent: key, source)
        }
    }
}

/// Makes names unique.
private struct UniqueNames {
    private var taken: Set<String> = []

    /// Returns the name if it is free; else with its source appended, then with a number.
    mutating func claim(_ name: String, or source: PodGroup.Source) -> String {
        var candidate = name
        var attempt = 1
        while !self.taken.insert(candidate).inserted {
            candidate = attempt == 1 ? "\(name) (\(source.rawValue))" : "\(name) (\(source.rawValue) \(attempt))"
            attempt += 1
        }
        return candidate
    }
}
