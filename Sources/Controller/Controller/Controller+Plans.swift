import ClusterImport
import ControlLoop
import KubernetesAPI
import KubernetesClient
import PlanReport
import SchedulingModel

/// Shows the loop's plans in the metrics, the log and the report.
extension Controller {
    /// Publishes the plan of an analysis. If the verifier has refused it, readers keep getting the last accepted one.
    func note(_ published: PublishedPlan) async {
        var published = published
        published.decisions += exchange(&self.unpublishedDecisions, with: [])
        self.note(published.verdict, on: published.plan)
        guard published.isAccepted else { return }
        self.updatePlaceholders()
        let mayAsk: Bool = self.isLeader && self.configuration.capacity.leavesPodsToAutoscaler
        let placeholders: [PodKey: PlaceholderStatus]? = mayAsk ? self.reportPlaceholders(of: published) : nil
        let (metrics, settings) = (self.metrics, self.observer.reportSettings)
        let (cache, queued) = (self.cache, await self.queuedWorkloads())
        let (configuration, autoscaler) = (self.configuration, self.otherAutoscaler)
        let savings = self.savings()
        var report = await self.analysisThread.run { [published] in
            metrics.show(published.plan)
            metrics.showQueue(of: published.plan, atSeconds: published.wallSeconds)
            metrics.showServices(of: published.snapshot)
            var report = PlanReport(published, settings: settings)
            (report.queued, report.savings) = (queued, savings)
            report.warnOfMissingGates(configuration) { cache.object(.pods, $0) }
            report.noteHiddenPods(from: autoscaler, configuration, statuses: placeholders) { cache.object(.pods, $0) }
            report.notePodsToEvict { cache.object(.pods, $0) }
            report.reviewGuarantees(
                namespaces: Set(cache.objects(ResourcePath(apiVersion: "v1", plural: "namespaces")).map(\.key.name)))
            return report
        }
        if self.options.isDryRun { report.packing = await self.packing(of: report) }
        guard cache === self.cache, published.cycle > self.accepted?.plan.cycle ?? 0 else { return }
        for warning in report.missingGates
        where self.report?.missingGates.map(\.message).contains(warning.message) != true {
            self.journal.log(.warning, warning.message, [("objects", warning.objects.joined(separator: ", "))])
        }
        if self.buysNodes { self.reportKeptNodes(published.keptNodes) }
        self.noteShortfalls(published, report)
        self.loop.explainRequests(
            in: published, pools: self.buysNodes ? self.loop.declaredPools : [], atMillis: self.nowMillis,
            by: { report.confined(to: $0.pod.namespace).sentence(for: $0) })
        if self.requestPath != nil { self.sleepUntilDeadline() }
        let former = exchange(&self.accepted, with: (published, report))
        self.reportHealth(report)
        await self.analysisThread.discard(consume former)
    }

    /// Counts the verifier's verdict, and logs what it has refused.
    func note(_ verdict: PublishedPlan.Verdict, on plan: Plan) {
        let isClean = if case .accepted = verdict { plan.setAside.isEmpty } else { false }
        self.metrics.add(.cycleResults, [isClean ? "accepted" : "refused"])
        if case .refused(let violations) = verdict {
            let found = violations.map { "\($0)" }.joined(separator: "; ")
            self.journal.log(
                .error, "the verifier refused a plan; none of its actions is performed", [("violations", found)])
        }
        for workload in plan.setAside {
            self.metrics.add(.setAside, [])
            let name = workload.group.map { "\($0)" } ?? workload.pods.map { "\($0)" }.joined(separator: ", ")
            self.journal.log(
                .error, "the verifier refused a placement; the workload stays pending",
                [("workload", name), ("violations", workload.violations.joined(separator: "; "))])
        }
    }
}

extension Metrics {
    fileprivate func showServices(of snapshot: ClusterSnapshot) {
        var since: [[String]: Double] = [:]
        for (key, state) in ServiceState.all(in: snapshot) {
            since[[key.title]] = state.waitingSinceSeconds.map(Double.init)
        }
        self.replace(.replicaWaitingSince, by: since)
    }

    fileprivate func showQueue(of plan: Plan, atSeconds now: Int64) {
        var longest: [[String]: Double] = [:]
        var counts: [[String]: Double] = [["latest"]: 0, ["estimate"]: 0, ["unknown"]: 0]
        for entry in plan.queue {
            switch entry.start {
            case .latest: counts[["latest"], default: 0] += 1
            case .estimate: counts[["estimate"], default: 0] += 1
            case .unknown: counts[["unknown"], default: 0] += 1
            }
            guard entry.position != nil, let since = entry.waitingSinceSeconds, let pod = entry.pods.first else {
                continue
            }
            longest[[pod.namespace]] = max(longest[[pod.namespace]] ?? 0, Double(now - since))
        }
        self.replace(.longestWait, by: longest)
        let shares = plan.shares.flatMap {
            [
                ([$0.owner, "held"], $0.held), ([$0.owner, "guaranteed"], $0.guaranteed),
                ([$0.owner, "borrowed"], $0.borrowed),
            ]
        }
        self.replace(.ownerGPUs, by: Dictionary(shares, uniquingKeysWith: +).mapValues { Double($0) / 1000 })
        self.replace(.waiting, by: counts)
        self.set(
            .reservedNodes, to: Double(Set(plan.queueReservations.filter { $0.cause != .spare }.flatMap(\.nodes)).count)
        )
    }

    fileprivate func show(_ plan: Plan) {
        var pending: [ReasonCode: Double] = [:]
        for pod in plan.pending { pending[pod.reason, default: 0] += 1 }
        self.replace(.pending, by: Dictionary(uniqueKeysWithValues: pending.map { ([$0.key.rawValue], $0.value) }))
        self.set(.gpus, ["allocatable"], to: Double(plan.summary.acceleratorsAllocatable))
        self.set(.gpus, ["allocated"], to: Double(plan.summary.acceleratorsAllocatedBefore))
        self.set(.gpus, ["fragmented"], to: plan.summary.fragmentedAccelerators)
        self.set(.gpus, ["unusable"], to: Double(plan.summary.unusableAccelerators))
        self.set(.nodes, to: Double(plan.summary.nodeCount))
    }
}
