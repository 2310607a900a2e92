import ControlLoop
import KubernetesAPI
import KubernetesClient
import LoopImport
import Primitives
import SchedulingModel

/// The placeholder pods that exist, and the calls about them.
struct PlaceholderPods {
    /// Whether the search for another autoscaler has ended. Until then, the pods of an earlier process stay.
    var isAutoscalerKnown: Bool = false
    /// The API server's last refusal for each work.
    fileprivate(set) var refusals: [Placeholder.Work: String] = [:]
    fileprivate(set) var round: Task<Void, Never>?
    /// By work and name: whether the pod is marked as unschedulable. A pod counts from the call that creates it.
    fileprivate var existing: [Placeholder.Work: [String: Bool]] = [:]
    /// The last job for each work. Its jobs run one after the other.
    fileprivate var jobs: [Placeholder.Work: Task<Bool, Never>] = [:]
    fileprivate var isDue: Bool = false
    fileprivate var pauseEnds: [Placeholder.Work: ContinuousClock.Instant] = [:]

    fileprivate mutating func remove(_ name: String, of work: Placeholder.Work) {
        self.existing[work]?[name] = nil
        if self.existing[work]?.isEmpty == true { self.existing[work] = nil }
    }
}

/// Creates the placeholders that the loop wants, and deletes all others.
extension Controller {
    /// Takes the placeholders out of the changes, because they are no work to plan or report.
    func takePlaceholders(from changes: inout ClusterCache.Changes) {
        let namespace: String = self.options.leaseNamespace
        let count: Int = changes.removed.count + changes.objects.count
        changes.removed.removeAll { pod in
            guard let work = PlaceholderObject.work(of: pod, in: namespace) else { return false }
            self.placeholders.remove(pod.key.name, of: work)
            return true
        }
        changes.objects.removeAll { pod in
            guard let work = PlaceholderObject.work(of: pod, in: namespace) else { return false }
            // The watch may show the pod as it was before Berth marked it.
            let isMarked: Bool = self.placeholders.existing[work]?[pod.key.name] == true
            self.placeholders.existing[work, default: [:]][pod.key.name] =
                isMarked || PlaceholderObject.isUnschedulable(pod.value)
            if pod.value["metadata"]?["deletionTimestamp"] != nil { self.placeholders.remove(pod.key.name, of: work) }
            return true
        }
        if changes.removed.count + changes.objects.count < count { self.updatePlaceholders() }
    }

    func updatePlaceholders() {
        guard self.placeholders.isAutoscalerKnown, !self.isStopping else { return }
        self.loop.use(placeholders: Set(self.placeholders.existing.keys))
        self.placeholders.isDue = true
        guard self.placeholders.round == nil else { return }
        self.placeholders.round = Task {
            while !self.isStopping, exchange(&self.placeholders.isDue, with: false) { await self.writePlaceholders() }
            self.placeholders.round = nil
        }
    }

    /// Deletes the placeholders of the action's work, if the action places it. A failure does not hold the work up.
    func withdrawPlaceholders(before action: Action) async {
        guard !self.placeholders.existing.isEmpty, let work = self.loop.placeholders(before: action),
            self.placeholders.existing[work] != nil
        else { return }
        _ = await self.setPlaceholders(of: work, to: nil)
    }

    private func writePlaceholders() async {
        guard let all = self.loop.wantedPlaceholders else { return }
        let wanted: [Placeholder.Work: [Placeholder]] = Dictionary(grouping: all, by: \.work)
        let before: Set<Placeholder.Work> = Set(self.placeholders.existing.keys)
        self.placeholders.pauseEnds = self.placeholders.pauseEnds.filter { $0.value > .now }
        self.placeholders.refusals = self.placeholders.refusals.filter { wanted[$0.key] != nil }
        var hasFailed: Bool = false
        for work in Array(before.subtracting(wanted.keys)) + wanted.keys where self.placeholders.pauseEnds[work] == nil
        {
            let (own, existing) = (wanted[work] ?? [], self.placeholders.existing[work] ?? [:])
            if own.count == existing.count, own.allSatisfy({ existing[$0.name] == true }) { continue }
            if await self.setPlaceholders(of: work, to: own) { continue }
            (self.placeholders.pauseEnds[work], hasFailed) = (.now + self.options.leaseDuration * 2, true)
        }
        if hasFailed {
            Task { [weak self, pause = self.options.leaseDuration * 2] in
                try? await Task.sleep(for: pause)
                await self?.updatePlaceholders()
            }
        }
        guard !self.isStopping, hasFailed || before != Set(self.placeholders.existing.keys) else { return }
        self.loop.use(placeholders: Set(self.placeholders.existing.keys))
        self.loop.requestAnalysis()
        self.apply(.tick)
    }

    /// - Parameter wanted: Nil for those that the loop still wants, of which none is created.
    /// - Returns: Whether all calls have succeeded.
    private func setPlaceholders(of work: Placeholder.Work, to wanted: [Placeholder]?) async -> Bool {
        let earlier: Task<Bool, Never>? = self.placeholders.jobs[work]
        let job: Task<Bool, Never> = Task {
            // The members of a large gang must not all wait for the same failure.
            guard await earlier?.value != false else { return false }
            do throws(KubernetesError) {
                try await self.deletePlaceholders(of: work, besides: wanted ?? self.loop.wantedPlaceholders ?? [])
                for placeholder in wanted ?? [] {
                    try await self.result { () async throws(KubernetesError) in try await self.create(placeholder) }
                        .get()
                }
                self.placeholders.refusals[work] = nil
                return true
            } catch {
                if exchange(&self.placeholders.refusals[work], with: "\(error)") != "\(error)" {
                    self.journal.log(.warning, "placeholder pods not written", [("error", "\(error)")])
                }
                return false
            }
        }
        self.placeholders.jobs[work] = job
        defer { if self.placeholders.jobs[work] == job { self.placeholders.jobs[work] = nil } }
        return await job.value
    }

    private func deletePlaceholders(
        of work: Placeholder.Work, besides kept: [Placeholder]
    ) async throws(KubernetesError) {
        let names: [String] = Array(
            Set(self.placeholders.existing[work, default: [:]].keys).subtracting(kept.map(\.name)))
        // The start of a gang may wait for this.
        let calls: [Task<Result<Void, KubernetesError>, Never>] = names.map { name in
            Task {
                await self.result { () async throws(KubernetesError) in try await self.deletePlaceholder(name, of: work)
                }
            }
        }
        var results: [Result<Void, KubernetesError>] = []
        for call in calls { results.append(await call.value) }
        for result in results { try result.get() }
    }

    /// Makes the call in its turn.
    private func result(of call: () async throws(KubernetesError) -> Void) async -> Result<Void, KubernetesError> {
        await self.inTurn(.placement) { () async -> Result<Void, KubernetesError> in
            do throws(KubernetesError) { return .success(try await call()) } catch { return .failure(error) }
        } ?? .success(())
    }

    /// The pod's class, or one with the same value if the pod or its class does not exist. It is never a system
    /// class, because a quota often allows those only in some namespaces.
    private func priorityClass(of pod: PodState) -> String? {
        let classes: [ManifestObject] = self.paths.filter { $0.plural == "priorityclasses" }.flatMap(self.cache.objects)
        let names: [String] = classes.filter { $0.value["value"]?.integer == Int64(pod.priority) }.map(\.key.name)
            .filter { !$0.hasPrefix("system-") }
        let own: String? = self.cache.pod(pod.key)?.value["spec"]?["priorityClassName"]?.string
        return names.first { $0 == own } ?? names.min()
    }

    private func deletePlaceholder(_ name: String, of work: Placeholder.Work) async throws(KubernetesError) {
        do throws(KubernetesError) {
            try await self.client.fenced(by: self.election.fence).delete(.pod(self.options.leaseNamespace, name))
        } catch {
            guard error.status?.code == 404 else { throw error }
        }
        self.placeholders.remove(name, of: work)
    }

    private func create(_ placeholder: Placeholder) async throws(KubernetesError) {
        let (work, name, namespace) = (placeholder.work, placeholder.name, self.options.leaseNamespace)
        guard !self.isStopping, self.loop.needs(placeholder), self.placeholders.existing[work]?[name] != true else {
            return
        }
        let client: KubernetesClient = self.client.fenced(by: self.election.fence)
        let isNew: Bool = self.placeholders.existing[work, default: [:]].updateValue(false, forKey: name) == nil
        do throws(KubernetesError) {
            try await client.create(
                PlaceholderObject.pod(of: placeholder, priorityClass: self.priorityClass(of: placeholder.pod)),
                in: ResourcePath(apiVersion: "v1", plural: "pods", namespace: namespace))
        } catch {
            if isNew, let code = error.status?.code, code != 409, code < 500 {
                self.placeholders.remove(name, of: work)
            }
            guard error.status?.code == 409 else { throw error }
        }
        try await client.patch(.pod(namespace, name).subresource("status"), .strategic, PlaceholderObject.unschedulable)
        self.placeholders.existing[work]?[name]? = true
    }

    // MARK: Reports

    /// The plan's statuses with the API server's refusals. Work that has just been given up gets an event.
    func reportPlaceholders(of published: PublishedPlan) -> [PodKey: PlaceholderStatus] {
        var statuses: [PodKey: PlaceholderStatus] = published.placeholders
        for placeholder in self.placeholders.refusals.isEmpty ? [] : self.loop.wantedPlaceholders ?? [] {
            guard let refusal = self.placeholders.refusals[placeholder.work] else { continue }
            statuses[placeholder.pod.key] = .withheld(because: "a placeholder pod was refused (\(refusal))")
        }
        var told: Set<PodGroupKey> = []
        for pending in statuses.isEmpty ? [] : published.plan.pending {
            guard let status = statuses[pending.pod], case .givenUp = status,
                self.published?.placeholders[pending.pod] == .asked,
                let autoscaler = self.otherAutoscaler, let uid = self.loop.pod(pending.pod)?.uid, !uid.isEmpty,
                pending.group.map({ told.insert($0).inserted }) ?? true
            else { continue }
            self.reporting.events.append(
                ClusterEvent(
                    apiVersion: "v1", kind: "Pod", namespace: pending.pod.namespace, name: pending.pod.name, uid: uid,
                    reason: "NodesGivenUp", note: status.text(autoscaler), isWarning: true, action: "Scheduling"))
        }
        return statuses
    }
}
