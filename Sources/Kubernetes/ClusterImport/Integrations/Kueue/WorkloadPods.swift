import KubernetesAPI
import KueueAdmission
import SchedulingModel

/// Changes the pods of an import as Kueue's decisions will change them.
struct WorkloadPods {
    private let importer: IncrementalImporter
    private let kueue: KueueCluster
    /// The pods that name each Workload or job.
    private var podsByMaker: [WorkloadID: [PodKey]] = [:]
    /// How many more pods may be created from pod sets. It limits memory use.
    private var podsLeft = WorkloadExpansion.maximumPodsPerObject

    init(_ importer: IncrementalImporter, _ kueue: KueueCluster) {
        self.importer = importer
        self.kueue = kueue
        for pod in importer.pods.values.flatMap(\.values) {
            guard let metadata = pod.wire?.metadata else { continue }
            let workload = metadata.annotations[KueueKeys.workload] ?? metadata.kueuePodGroup
            // A job may have several Workloads, so its name counts only for pods that name none.
            var makers = workload.map { [("Workload", $0)] } ?? []
            if makers.isEmpty {
                makers = metadata.ownerReferences.map { ($0.kind, $0.name) } + [("Pod", metadata.name)]
                makers += WorkloadRule.podLabels.compactMap { kind, label in
                    metadata.labels[label].map { (kind.name, $0) }
                }
            }
            for (kind, name) in makers {
                self.podsByMaker[WorkloadID(namespace: pod.key.namespace, kind: kind, name: name), default: []]
                    .append(pod.key)
            }
        }
    }

    private func pods(of workload: KueueWorkload) -> [PodKey] {
        let (namespace, owners) = (workload.metadata.planNamespace, workload.metadata.ownerReferences)
        return ([("Workload", workload.metadata.name)] + owners.map { ($0.kind, $0.name) }).flatMap { kind, name in
            self.podsByMaker[WorkloadID(namespace: namespace, kind: kind, name: name)] ?? []
        }
    }

    /// Whether the Workload is admitted, and its pods are in the import already or do not belong there.
    func hasStarted(_ workload: KueueWorkload) -> Bool {
        guard workload.has("Admitted") else { return false }
        if workload.has("PodsReady") || workload.isDelegated || !self.pods(of: workload).isEmpty { return true }
        let name = workload.queued.name
        let jobs = (WorkloadObject.kindsByName[name.kind] ?? []).compactMap {
            self.importer.objects.entry($0, name.namespace, name.name)
        }
        if let job = jobs.first { return !job.object.isSuspended }
        // Pods of unknown kinds usually begin with their job's name.
        return self.importer.pods[name.namespace]?.keys.contains { $0.hasPrefix("\(name.name)-") } ?? false
    }

    /// The workload, with the end that its running pods and their job state.
    func timed(_ workload: KueueWorkload) -> QueuedWorkload {
        var queued = workload.queued
        guard case .holding(var holding) = queued.state else { return queued }
        let ends = self.pods(of: workload).compactMap { self.importer.pod($0).state?.runTime }.map {
            $0.startSeconds.flatMap($0.expectedEnd) ?? .max
        }
        if let end = ends.max(), end < .max { holding.endSeconds = end }
        queued.state = .holding(holding)
        return queued
    }

    func remove(of workload: KueueWorkload) {
        for key in self.pods(of: workload) { self.importer.imagine(nil, as: key) }
    }

    /// Creates the pods of an existing Workload from its pod sets.
    mutating func add(of workload: KueueWorkload, _ admission: AdmissionAnswer.Admission) -> [PodKey] {
        let name = workload.queued.name
        let parts = zip(workload.queued.podSets, zip(workload.templates, admission.podSets)).map { set, part in
            (name: set.name, template: part.0, count: part.1.count)
        }
        var gang = PodSetGang(name: workload.metadata.name, parts: parts, source: ("Workload", workload.metadata))
        let job = WorkloadID(namespace: name.namespace, kind: name.kind, name: name.name)
        (gang.job, gang.jobAnnotations) = (job, self.importer.conventions.catalog.annotations(of: job))
        guard gang.podCount <= self.podsLeft, !workload.isDelegated else { return [] }
        self.podsLeft -= gang.podCount
        let taken = self.importer.pods[name.namespace] ?? [:]
        var next = 0
        let pods = gang.pods { _ in
            while taken["\(name.name)-\(next)"] != nil { next += 1 }
            defer { next += 1 }
            return "\(name.name)-\(next)"
        }
        return self.apply(admission, to: pods)
    }

    /// Makes pods a gang unless they are one, because Kueue starts none of them before all fit.
    func startTogether(_ keys: [PodKey], as name: String) {
        let pods = keys.map(self.importer.pod)
        guard pods.count > 1, pods.allSatisfy({ $0.state?.group == nil }) else { return }
        for var pod in pods.compactMap(\.wire) {
            pod.setAnnotations([BerthKeys.podGroup: name, BerthKeys.groupSize: String(pods.count)])
            self.importer.imagine(pod, as: pod.key)
        }
    }

    /// Gives the admitted pods their flavors, and removes the others.
    ///
    /// - Parameter podSets: The pods of each pod set.
    /// - Returns: The admitted pods.
    func apply(_ admission: AdmissionAnswer.Admission?, to podSets: [[Pod]]) -> [PodKey] {
        var admitted: [PodKey] = []
        for (position, pods) in podSets.enumerated() {
            let assigned = admission?.podSets[position] ?? .init(count: 0, flavors: [])
            for pod in pods.dropFirst(assigned.count) { self.importer.imagine(nil, as: pod.key) }
            for var pod in pods.prefix(assigned.count) {
                for flavor in assigned.flavors.compactMap({ self.kueue.flavors[$0] }) {
                    pod.spec.nodeSelector.merge(flavor.nodeLabels) { own, _ in own }
                    pod.spec.tolerations += flavor.tolerations
                }
                pod.spec.schedulingGates.removeAll { $0.hasPrefix(KueueCluster.group) }
                // After a partial admission Kueue lowers the Job's parallelism.
                if assigned.count < pods.count { pod.setAnnotations([BerthKeys.groupSize: String(assigned.count)]) }
                self.importer.imagine(pod, as: pod.key)
                admitted.append(pod.key)
            }
        }
        return admitted
    }
}
