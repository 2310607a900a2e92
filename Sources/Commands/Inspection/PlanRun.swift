import CapacityPlanner
import ClusterImport
package import CommandIO
import ControlLoop
import Controller
import KubernetesAPI
import KueueAdmission
import LoopImport
import PlacementVerifier
package import PlanReport
import SchedulingCycle
package import SchedulingModel

/// Runs `berth plan`: reads the input and returns the text to print.
package struct PlanRun: Sendable {
    package struct Request: Sendable {
        var output = PlanFormat.table
        /// The name of a pod or group to explain, in a form that `PlanReport.subjects(called:in:)` accepts.
        var explain: String?
        /// The namespace in which to look for `explain` if that name has no namespace; nil for all namespaces.
        /// The queue falls back to it if the user may not read the whole cluster.
        var explainNamespace: String?
        /// The name of the cluster.
        var title: String?
        var demandNamespace: String?
        var isStrict = false
        var style = TableStyle()
        /// The time for which to plan, in seconds since 1970. Deadlines and schedules depend on it.
        var atSeconds: Int64 = 0
        /// Whether the user has named that time. Otherwise a snapshot is planned for its own.
        package var isTimeStated: Bool = false
        /// Whether to print the queue in place of the plan, and of which namespace; nil for all.
        private(set) var listsQueue = false
        private(set) var queueNamespace: String?

        /// If set, these nodes count as drained at this time, and their forecast is printed in place of the plan.
        /// Without nodes, it is the forecast for those that are drained already.
        package var drain: (nodes: [NodeName], seconds: Int64)?

        /// Whether the whole plan is printed, and not only an answer that follows from it.
        var showsPlan: Bool { self.explain == nil && self.drain == nil && !self.listsQueue }

        /// Asks for the output of `berth queue`.
        package mutating func listQueue(in namespace: String?) {
            (self.listsQueue, self.queueNamespace) = (true, namespace)
        }

        package init(
            output: PlanFormat = .table, explain: String? = nil, explainNamespace: String? = nil, title: String? = nil,
            demandNamespace: String? = nil, isStrict: Bool = false, style: TableStyle = TableStyle(),
            atSeconds: Int64 = 0
        ) {
            self.output = output
            self.explain = explain
            self.explainNamespace = explainNamespace
            self.title = title
            self.demandNamespace = demandNamespace
            self.isStrict = isStrict
            self.style = style
            self.atSeconds = atSeconds
        }
    }

    var request: Request
    var livePrices: KarpenterPrices = KarpenterPrices()
    /// See `ReportedFailures`. Nil for files.
    var liveFailures: [PodKey: String]?
    /// See `PublishedRecords.stops`. Nil for files.
    var stops: String?
    /// Nil to look for one among the objects.
    var autoscaler: OtherAutoscaler?
    /// Whether the cluster's controller is paused.
    var isPaused: Bool = false
    /// Called with a description at the start of each step.
    var progress: @Sendable (String) -> Void = { _ in }

    package init(request: Request, progress: @escaping @Sendable (String) -> Void = { _ in }) {
        self.request = request
        self.progress = progress
    }

    // MARK: Reading

    /// Plans from files. An unreadable path ends the run with exit code 65, because a plan without one of the requested
    /// files would be misleading.
    package func respond(toFilesAt paths: [String], configurationFile: String?) -> CommandResponse {
        var files: [InputFile] = []
        var configuration: InputFile?
        do throws(InputError) {
            if let configurationFile { configuration = try InputFile(readingFrom: configurationFile) }
            for path in paths {
                for file in try InputFile.paths(at: path) {
                    self.progress("reading \(file)")
                    files.append(try InputFile(readingFrom: file))
                }
            }
        } catch {
            return .failed(.badInput, ["error: \(error)"])
        }
        return self.respond(to: files, configuration: configuration)
    }

    func respond(to files: [InputFile], configuration: InputFile? = nil) -> CommandResponse {
        var findings: [Finding] = []
        var lost: [Finding] = []
        var objects: [ManifestObject] = []
        for file in files {
            self.progress("reading the objects of \(file.name)")
            let contents = ManifestReader.read(file.bytes, file: file.name)
            objects += contents.objects
            findings += contents.findings
            // A failed export often leaves an empty file.
            let isEmpty = file.bytes.allSatisfy { $0 <= 0x20 }
            lost += contents.findings.filter { isEmpty || $0.severity == .error }
            if contents.objects.isEmpty, contents.findings.isEmpty {
                let origin = ManifestOrigin(file: file.name)
                findings.append(
                    Finding(.warning, origin: origin, found: "no object", expected: "nodes, pods, workloads"))
            }
        }
        var (run, configuration) = (self, configuration)
        if let saved = objects.compactMap(SavedSnapshot.init).last {
            objects.removeAll { SavedSnapshot($0) != nil }
            configuration =
                configuration ?? InputFile(name: "the snapshot's settings", bytes: saved.configuration.bytes)
            if !run.request.isTimeStated { run.request.atSeconds = saved.atSeconds }
        }
        var ofSettings: [Finding] = []
        guard let settings = Self.settings(configuration, findings: &ofSettings) else {
            return Self.refused(ofSettings)
        }
        var doubts = [InputDoubt.unusedSettings(ofSettings), InputDoubt.unreadable(lost)]
        doubts += ExportReview.doubts(objects, canBuyNodes: !settings.pools.isEmpty)
        return run.respond(to: objects, ofSettings + findings, settings, doubts: doubts.compactMap(\.self))
    }

    /// Plans a cluster that was already read.
    ///
    /// - Parameters:
    ///   - doubts: Warnings about the input as a whole.
    ///   - listed: The collections that were listed from a running cluster; nil for files.
    func respond(
        to objects: [ManifestObject], _ read: [Finding], _ settings: BerthConfiguration, doubts: [InputDoubt] = [],
        listed: Set<String>? = nil
    ) -> CommandResponse {
        var findings = read
        if objects.isEmpty { return Self.refused(findings) }
        self.progress("importing \(objects.count) objects")
        let claims = objects.compactMap(LaunchClaimObject.claim)
        var others = claims.isEmpty ? objects : objects.filter { LaunchClaimObject.claim($0) == nil }
        let records = ExportedRecords(among: objects, atSeconds: self.request.atSeconds)
        if others.contains(where: ExportedRecords.isRecord) { others.removeAll(where: ExportedRecords.isRecord) }
        if others.contains(where: PlaceholderObject.isPlaceholder) {
            others.removeAll(where: PlaceholderObject.isPlaceholder)
        }
        var run: PlanRun = self
        run.autoscaler = self.autoscaler ?? OtherAutoscaler(among: objects)
        var found = settings.findsPools ? FoundPool.all(in: objects, settings) : []
        let omissions = settings.findsPools ? FoundPool.omissions(in: objects, settings) : []
        var settings = settings
        if !found.isEmpty {
            settings.pools = found.map(\.settings)
            others.removeAll(where: FoundPool.isSource)
        }
        if !self.livePrices.isEmpty {
            self.livePrices.complete(&settings)
            for index in found.indices { found[index].dropPriceNotes() }
        }
        var cluster = ClusterImporter(configuration: settings).importCluster(others, listed: listed)
        let steps = RolloutSteps(cluster.snapshot, cluster.rollouts)
        cluster.snapshot = steps.snapshot
        for stall in steps.stalls {
            cluster.noteStall(
                of: stall.rollout, updatedCount: stall.updatedCount, oldPods: stall.oldPods,
                uncreatedPodCount: stall.uncreatedPodCount)
        }
        var doubts: [InputDoubt] = doubts + InputDoubt.unknownFields(in: objects)
        if listed == nil, settings.findsPools, found.isEmpty, omissions.isEmpty, cluster.snapshot.nodes.isEmpty,
            !objects.contains(where: { $0.kind == "Pod" && !$0.uid.isEmpty }), !cluster.snapshot.pods.isEmpty
        {
            let catalog = CatalogPools(for: cluster.snapshot.pods)
            settings.pools += catalog.pools
            doubts = doubts.map { $0.code == .missingNodes && !$0.isLoss ? catalog.doubt : $0 }
        }
        cluster.doubts = doubts + cluster.doubts + [self.doubtOfNamespace(cluster, objects)].compactMap(\.self)
        findings += cluster.findings
        if self.request.isStrict, !findings.isEmpty { return Self.refused(findings) }
        if self.request.isStrict, cluster.doubts.contains(where: \.isLoss) {
            return .failed(.badInput, cluster.doubts.filter(\.isLoss).map { "error: \($0.message)" })
        }
        var response = run.plan(
            cluster, claims, settings, found, omissions: omissions, records: records, objects: others)
        response.standardError = Self.text(of: findings) + response.standardError
        return response
    }

    /// A warning if the input has nothing in the requested namespace, whose name is then probably misspelled.
    private func doubtOfNamespace(_ cluster: ImportedCluster, _ objects: [ManifestObject]) -> InputDoubt? {
        guard let name = self.request.demandNamespace,
            !cluster.snapshot.pods.contains(where: { $0.key.namespace == name }),
            !objects.contains(where: { $0.kind == "Namespace" && $0.key.name == name })
        else { return nil }
        let others = Set(cluster.snapshot.pods.filter { $0.node == nil }.map(\.key.namespace)).sorted()
        let advice =
            others.isEmpty ? "no namespace has pending pods" : "pending pods are in \(others.joined(separator: ", "))"
        return InputDoubt(
            .emptyNamespace, "the input has nothing in the namespace \(name); \(advice)")
    }

    /// - Returns: Nil if the file is not a configuration. Unusable fields get their defaults.
    static func settings(_ file: InputFile?, findings: inout [Finding]) -> BerthConfiguration? {
        guard let file else {
            var configuration = BerthConfiguration()
            (configuration.findsPools, configuration.isUnwritten) = (true, true)
            return configuration
        }
        let read = BerthConfiguration.read(file.bytes, file: file.name)
        findings += read.findings
        let isUsable = !read.findings.contains { $0.severity == .error && $0.field == nil }
        return isUsable ? read.configuration : nil
    }

    static func refused(_ findings: [Finding]) -> CommandResponse {
        CommandResponse(standardError: Self.text(of: findings), status: .badInput)
    }

    /// One line for each finding, in the order of the input. Equal warnings about several objects share a line.
    static func text(of findings: [Finding]) -> String {
        func likeness(_ finding: Finding) -> [String?] {
            let isShared: Bool = finding.severity == .warning && finding.object != nil
            return [finding.field, finding.found, finding.expected, isShared ? nil : finding.description]
        }
        var counts: [[String?]: Int] = Dictionary(grouping: findings, by: likeness).mapValues {
            Set($0.map(\.object)).count
        }
        return findings.sorted { ($0.origin, $0.description) < ($1.origin, $1.description) }.compactMap { finding in
            counts.removeValue(forKey: likeness(finding)).map { count in
                let others: String = count > 1 ? " (also in \(AmountText.count(count - 1, "more object")))" : ""
                return "\(finding.severity.rawValue): \(finding)\(others)\n"
            }
        }.joined()
    }

    // MARK: Planning

    private func plan(
        _ cluster: ImportedCluster, _ claims: [LaunchClaim], _ settings: BerthConfiguration, _ found: [FoundPool],
        omissions: [String], records: ExportedRecords, objects: [ManifestObject]
    ) -> CommandResponse {
        var snapshot = self.restricted(cluster.snapshot)
        if let drain = self.request.drain {
            snapshot.drain(drain.nodes, by: drain.seconds, atSeconds: self.request.atSeconds)
        }
        let (pools, findings) = NodePoolBuilder(
            configuration: settings, topology: snapshot.topology, surroundings: cluster.surroundings
        ).pools()
        if self.request.isStrict, !findings.isEmpty { return Self.refused(findings) }
        let waiting = snapshot.pods.count { $0.schedulingPhase == .pending }
        self.progress("planning \(waiting) pods on \(snapshot.nodes.count) nodes")
        do throws(RefusedPlan) {
            var run: DryRun = DryRun(
                snapshot, from: objects, settings, pools: pools, claims: claims, records: records,
                atSeconds: self.request.atSeconds)
            run.isPaused = self.isPaused
            // Without settings, the controller has no pools, so it buys nothing in place of spot.
            let known: PurchaseWaits = PurchaseWaits(
                allowingSpotTo: found.isEmpty || !settings.isUnwritten
                    ? [] : snapshot.pods.filter { $0.node == nil }.map(\.key))
            var progress: DryRun.Progress = DryRun.Progress(snapshot, findings: known)
            var published = try self.plan(&progress, by: run, cluster)
            var notices: [InputDoubt] = []
            while let fewer = snapshot.withoutPods(behindPendingOnesOf: cluster.orderedSets, in: published, &notices) {
                (snapshot, progress) = (fewer, DryRun.Progress(fewer, findings: known))
                published = try self.plan(&progress, by: run, cluster)
            }
            if !pools.isEmpty, let fewer = snapshot.withoutUncreatedPods(of: cluster.queued, in: published.plan) {
                var created: DryRun.Progress = DryRun.Progress(fewer, findings: known)
                let real = try run.plan(&created, .decisions)
                (published.purchases, published.newNodes) = (real.purchases, real.newNodes)
            }
            var report = PlanReport(
                published, settings: ReportSettings(settings, pools: pools), ignoredObjects: cluster.ignoredKinds)
            report.queued = cluster.queued.filter {
                self.request.demandNamespace ?? $0.name.namespace == $0.name.namespace
            }
            if self.request.showsPlan, ![.name, .wide].contains(self.request.output) {
                self.progress("estimating the gain of packing")
                report.estimatePacking(ReportSettings(settings, pools: pools))
            }
            if !published.plan.pending.isEmpty {
                report.launchFailures = self.liveFailures ?? ReportedFailures.sentences(in: objects)
            }
            if !found.isEmpty { report.purchases = report.purchases?.forFoundPools }
            let bought = Set(published.purchases?.purchases.map(\.pool) ?? [])
            let full = Set(published.purchases?.unserved.flatMap(\.fullPools).map(\.name) ?? [])
            let ofSettings = [
                InputDoubt.unusedSettings(findings, includesWarnings: true), FoundPool.doubt(found, bought),
                FoundPool.closureDoubt(found, full),
                FoundPool.doubt(omitting: omissions, published.plan, published.purchases),
                FoundPool.doubt(excludedBy: found, published.purchases),
                FoundPool.doubt(offeredBy: found, published.purchases, published.snapshot),
            ].compactMap(\.self)
            let ofPrices = Self.doubts(ofPricesIn: published.purchases ?? PurchasePlan(), pools, settings)
            let doubts = (cluster.doubts + notices + ofSettings + ofPrices).filter { $0.concerns(published.plan) }
            report.warnings += doubts.map(PlanWarning.init)
            report.warnOfMissingGates(settings, in: objects)
            report.warnOfCopiedDevices()
            lazy var pods = Dictionary(objects.lazy.filter { $0.kind == "Pod" }.map { ($0.key, $0) }) { $1 }
            report.noteHiddenPods(from: self.autoscaler, settings) { pods[$0] }
            report.reviewGuarantees(
                namespaces: Set(objects.map { $0.kind == "Namespace" ? $0.key.name : $0.key.namespace }))
            if self.request.showsPlan, report.mayTakeBackLater {
                self.progress("looking for later take-backs")
                let later: Int64 =
                    self.request.atSeconds + max(settings.queue.takeBackSeconds, settings.queue.minRunSeconds)
                if let then = DryRun.decisions(after: published, progress, atSeconds: later) {
                    report.warnOfTakeBacks(in: then, atSeconds: later)
                }
            }
            self.progress("writing the plan")
            var response = self.response(with: report).adding(stops: self.stops)
            if response.status != .badInput, doubts.contains(where: \.isLoss) { response.status = .incompleteInput }
            response.standardError = Self.text(of: findings) + response.standardError
            return response
        } catch {
            return Self.response(to: error)
        }
    }

    /// Plans as deeply as the request needs.
    private func plan(
        _ progress: inout DryRun.Progress, by run: DryRun, _ cluster: ImportedCluster
    ) throws(RefusedPlan) -> PublishedPlan {
        if self.request.drain != nil { return try run.plan(&progress, .moves) }
        guard let name = self.request.explain else {
            return try run.plan(&progress, self.request.listsQueue ? .reasons : .everything)
        }
        let unplanned: PlanReport = PlanReport(plan: Plan(), snapshot: progress.snapshot)
        let subjects: [PlanReport.Subject] = unplanned.subjects(called: name, in: self.request.explainNamespace)
        guard subjects.count == 1, let namespace = subjects[0].name.split(separator: "/").first else {
            let needsOnlyReasons: Bool = unplanned.nodeName(in: name) == nil && cluster.queued.isEmpty
            return try run.plan(&progress, needsOnlyReasons ? .reasons : .everything)
        }
        return try run.plan(&progress, .fixes(namespace: String(namespace)))
    }

    /// Warnings about estimated and missing prices that have decided something in this plan.
    private static func doubts(
        ofPricesIn plan: PurchasePlan, _ pools: [NodePool], _ settings: BerthConfiguration
    ) -> [InputDoubt] {
        let held = Set(plan.unserved.flatMap(\.fullPools).filter { $0.spendLimit != nil }.map(\.name))
        let estimated = held.union(plan.purchases.filter(\.isPriceEstimated).map(\.pool))
        let withoutSpot =
            plan.unserved.contains { $0.reason == .noOfferingFits }
            ? Set(pools.map(\.name))
            : held.union(plan.purchases.filter { $0.offering.capacityType == .onDemand }.map(\.pool))
        return [
            InputDoubt.estimatedPrices(in: pools.filter { estimated.contains($0.name) }),
            InputDoubt.noSpotPrice(in: pools.filter { withoutSpot.contains($0.name) }, settings),
        ].compactMap(\.self)
    }

    /// Removes the pending pods of other namespaces if only one namespace was requested.
    private func restricted(_ snapshot: ClusterSnapshot) -> ClusterSnapshot {
        guard let namespace = self.request.demandNamespace else { return snapshot }
        return ClusterSnapshot(
            nodes: snapshot.nodes, pods: snapshot.pods.filter { $0.node != nil || $0.key.namespace == namespace },
            groups: snapshot.groups, topology: snapshot.topology, budgets: snapshot.budgets)
    }

    static func response(to refusal: RefusedPlan) -> CommandResponse {
        let head = "internal error: the verifier refused the plan, so it is not printed; please report this:"
        return .failed(.internalError, [head] + refusal.violations.map { "  \($0)" })
    }
}

extension PlanWarning {
    fileprivate init(_ doubt: InputDoubt) {
        self.init(code: doubt.code.rawValue, message: doubt.message, objects: doubt.objects)
        self.isLoss = doubt.isLoss
        self.leavesOutWork = [.unplannedWorkloads, .unplannedPods, .unplannedChanges].contains(doubt.code)
    }
}

extension InputDoubt {
    /// Whether the warning matters. Missing pods matter only if there is something to place.
    fileprivate func concerns(_ plan: Plan) -> Bool {
        if self.code == .cardsOfAgent {
            return !Set(self.objects).isDisjoint(with: plan.pending.map { "Pod \($0.pod)" })
        }
        return self.code != .missingPods || !plan.assignments.isEmpty || !plan.pending.isEmpty
    }
}

extension PurchaseReport {
    /// The report for pools that the user did not configure; nil if it is empty. It lists a pod that gets no node only
    /// if a pool is at its limit, or if it can name what the pool's machines lack, or the member that they cannot run.
    fileprivate var forFoundPools: PurchaseReport? {
        var plan = self.plan
        plan.unserved.removeAll { $0.fullPools.isEmpty && $0.shortfall == nil && $0.blockingMember == nil }
        if plan.purchases.isEmpty, plan.unserved.isEmpty { return nil }
        return PurchaseReport(plan: plan, hoursPerWeek: self.hoursPerWeek)
    }
}
