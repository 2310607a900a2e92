import KubernetesAPI
import KueueAdmission
import SchedulingModel

/// Makes a one-time import show what Kueue will do.
///
/// 1. `prepare` marks the new jobs that go to a queue, and resumes them, so that the import creates their pods.
/// 2. `admit` applies Kueue's rules. Pods without quota and the pods of victims are removed. Pods with quota get the
///    labels and tolerations of their flavors.
struct QueuedJobs {
    /// An internal annotation. On a job it is the position in `jobs`; on its pods, also their order.
    static let mark = "berth.dev/queued-as"

    private struct Job {
        let object: ManifestObject
        let name: WorkloadName
        /// Nil if the job has a Workload that waits, so that it creates no pods.
        let queue: String?
    }

    /// A Workload that Kueue will create, and the pods of each of its pod sets.
    private struct NewWorkload {
        var queued: QueuedWorkload
        var pods: [[Pod]] = []
        var gates: String?
    }

    let kueue: KueueCluster?
    private var jobs: [Job] = []
    /// The owners of Workloads, and whether one of their Workloads is not admitted.
    private var owners: [WorkloadName: Bool] = [:]
    private(set) var doubts: [InputDoubt] = []

    init(_ inventory: ObjectInventory) {
        self.kueue = KueueCluster(inventory.objects, others: inventory.others)
        for workload in self.kueue?.workloads ?? [] {
            let name = workload.queued.name
            self.owners[name] = self.owners[name] == true || !workload.has("Admitted")
        }
        if let lost = InputDoubt.unreadable(self.kueue?.findings.filter { $0.severity == .error } ?? []) {
            self.doubts.append(lost)
        }
        guard self.kueue == nil else { return }
        let names = inventory.objects.filter { $0.label(KueueKeys.queue) != nil && $0.uid.isEmpty && !$0.isSuspended }
            .map(\.title).sorted()
        guard !names.isEmpty else { return }
        self.doubts.append(
            InputDoubt(
                .missingQueues,
                "Kueue's quota and flavors are not applied to \(InputDoubt.list(names)), because the input has no "
                    + "queues; add the output of kubectl get \(Self.exportedKinds) -A -o yaml", objects: names))
    }

    private static let exportedKinds =
        "clusterqueues,localqueues,cohorts,resourceflavors,workloadpriorityclasses,workloads.kueue.x-k8s.io"

    // MARK: Before the import

    mutating func prepare(_ objects: inout [ManifestObject]) {
        guard self.kueue != nil else { return }
        for (index, object) in objects.enumerated() {
            guard let job = self.job(object) else { continue }
            objects[index] = object.resumed(marking: self.jobs.count)
            self.jobs.append(job)
        }
    }

    private func job(_ object: ManifestObject) -> Job? {
        guard let workload = WorkloadObject(object), Self.isManaged(workload), object.foreignManager == nil else {
            return nil
        }
        let name = WorkloadName(object)
        if self.owners[name] == true { return object.isSuspended ? nil : Job(object: object, name: name, queue: nil) }
        let isNew =
            object.uid.isEmpty || Self.queuesEachReplica(object) || object.isSuspended && self.owners[name] == nil
        let template = object.kind == "Deployment" ? object.value["spec"]?["template"] : nil
        let label = object.label(KueueKeys.queue) ?? template?["metadata"]?["labels"]?[KueueKeys.queue]?.string
        // Kueue gives its default queue only to objects that are being created.
        guard isNew, let queue = label ?? (object.uid.isEmpty ? self.defaultQueue(in: name.namespace) : nil) else {
            return nil
        }
        return Job(object: object, name: name, queue: queue)
    }

    /// Whether Kueue has an integration for the kind, and no other job created the object.
    private static func isManaged(_ workload: WorkloadObject) -> Bool {
        let groups = [
            "batch", "apps", "jobset.x-k8s.io", "kubeflow.org", "trainer.kubeflow.org", "ray.io",
            "leaderworkerset.x-k8s.io",
        ]
        return groups.contains(workload.kind.group) && workload.kind != .replicaSet
            && workload.controller.flatMap { WorkloadObject.kindsByName[$0.kind] } == nil
    }

    private static func queuesEachReplica(_ object: ManifestObject) -> Bool {
        ["Deployment", "LeaderWorkerSet"].contains(object.kind)
    }

    private func defaultQueue(in namespace: String) -> String? {
        self.kueue?.system.localQueues[.init(namespace: namespace, name: "default")].map { _ in "default" }
    }

    /// The objects as the search for unplanned workloads should see them: Kueue's answers explain a suspended job.
    func explained(_ objects: [ManifestObject]) -> [ManifestObject] {
        guard self.kueue != nil else { return objects }
        let names = Set(self.owners.keys).union(self.jobs.map(\.name))
        return objects.compactMap { object in
            guard ObjectKind.of(object) != .pod, names.contains(WorkloadName(object)) else { return object }
            return ObjectKind.of(object) == nil ? nil : object.isSuspended ? object.resumed(marking: nil) : object
        }
    }

    // MARK: After the import

    /// - Returns: An answer for each workload that has not started, sorted by name.
    func admit(in importer: IncrementalImporter) -> [AdmissionAnswer] {
        guard let kueue = self.kueue else { return [] }
        let (new, existing) = (self.newWorkloads(in: importer, kueue), kueue.workloads)
        var pods = WorkloadPods(importer, kueue)
        let forecast = AdmissionForecast(kueue.system, existing.map(pods.timed) + new.map(\.queued)).answers()
        let victims = Set(forecast.values.flatMap { $0.admission?.victims.map(\.index) ?? [] })
        for victim in victims { pods.remove(of: existing[victim]) }
        var answers: [AdmissionAnswer] = []
        for (index, workload) in existing.enumerated() where !victims.contains(index) {
            guard !pods.hasStarted(workload), var answer = kueue.answer(for: workload, forecast[index]) else {
                continue
            }
            if let admission = answer.admission { answer.pods = pods.add(of: workload, admission) }
            answers.append(answer)
        }
        for (index, workload) in new.enumerated() {
            guard var answer = forecast[existing.count + index] else { continue }
            answer.pods = pods.apply(answer.admission, to: workload.pods)
            kueue.addChecks(to: &answer, of: workload.queued)
            if answer.gate != .none { pods.startTogether(answer.pods, as: answer.name.name) }
            let claimsDevices = workload.pods.contains { $0.first?.spec.resourceClaims.isEmpty == false }
            if let gates = workload.gates { answer.caveats.append(.admissionGates(gates)) }
            answer.caveats += kueue.caveats(ofQueue: answer.clusterQueue, claimsDevices: claimsDevices)
            answers.append(answer)
        }
        importer.load([])
        return answers.sorted { $0.name < $1.name }
    }

    private func newWorkloads(in importer: IncrementalImporter, _ kueue: KueueCluster) -> [NewWorkload] {
        var members: [WorkloadName: (job: Job, pods: [(order: Int, pod: TrackedPod)])] = [:]
        for pod in importer.pods.values.flatMap(\.values) {
            guard let wire = pod.wire, wire.spec.nodeName == nil, let (job, order) = self.job(of: pod) else { continue }
            guard job.queue != nil else {
                importer.imagine(nil, as: pod.key)
                continue
            }
            members[Self.workloadName(of: wire, job), default: (job, [])].pods.append((order, pod))
        }
        return members.sorted { $0.key < $1.key }.compactMap { name, group in
            let pods = group.pods.sorted { ($0.order, $0.pod.key) < ($1.order, $1.pod.key) }.map(\.pod)
            // The API server refuses such a job, and the plan says why.
            guard !pods.contains(where: { $0.wire?.refusal != nil }) else { return nil }
            return Self.workload(name, group.job, pods, importer, kueue)
        }
    }

    /// The marked job that creates the pod. A new pod with a queue is its own job.
    private func job(of pod: TrackedPod) -> (job: Job, order: Int)? {
        guard let object = pod.object else {
            let numbers = pod.wire?.metadata.annotations[Self.mark]?.split(separator: " ").compactMap { Int($0) } ?? []
            return numbers.count == 2 && self.jobs.indices.contains(numbers[0])
                ? (self.jobs[numbers[0]], numbers[1]) : nil
        }
        guard pod.wire?.isManifest == true,
            let queue = object.label(KueueKeys.queue) ?? self.defaultQueue(in: pod.key.namespace)
        else { return nil }
        return (Job(object: object, name: WorkloadName(object), queue: queue), 0)
    }

    /// Each pod of a Deployment is a Workload, and so is each group of a LeaderWorkerSet or of plain pods.
    private static func workloadName(of pod: Pod, _ job: Job) -> WorkloadName {
        var name = job.name
        switch name.kind {
        case "Deployment": (name.kind, name.name) = ("Pod", pod.metadata.name)
        case "LeaderWorkerSet": name.name += "-" + (pod.metadata.labels[LeaderWorkerSetKeys.groupIndex] ?? "0")
        case "Pod":
            if let group = pod.metadata.kueuePodGroup {
                (name.kind, name.name) = ("Workload", group)
            }
        default: break
        }
        return name
    }

    private static func workload(
        _ name: WorkloadName, _ job: Job, _ pods: [TrackedPod], _ importer: IncrementalImporter, _ kueue: KueueCluster
    ) -> NewWorkload {
        var workload = NewWorkload(queued: QueuedWorkload(name: name, localQueue: job.queue ?? "", podSets: []))
        let (conventions, admission) = (importer.conventions, PodAdmission(objects: importer.objects))
        var positions: [PodSet: Int] = [:]
        for pod in pods.compactMap(\.wire) {
            let set = PodSet(conventions.podSet(of: pod), count: 0, like: pod, admitted: admission.outcome(of: pod).pod)
            let position = positions[set] ?? positions.count
            if positions.updateValue(position, forKey: set) == nil {
                workload.queued.podSets.append(set)
                workload.pods.append([])
            }
            workload.queued.podSets[position].count += 1
            workload.pods[position].append(pod)
        }
        let metadata = job.object.value["metadata"]
        if name.kind == "Job", let least = metadata?["annotations"]?[KueueKeys.minParallelism]?.string {
            workload.queued.podSets[0].minCount = Int(index: least).map { max(1, $0) }
        }
        if !Self.queuesEachReplica(job.object) {
            workload.queued.queuedSeconds = metadata?["creationTimestamp"]?.string.flatMap(RFC3339.seconds) ?? .max
        }
        let classed = pods.first { $0.wire?.spec.priorityClassName != nil } ?? pods.first
        workload.queued.priority = classed?.state?.priority ?? 0
        workload.queued.runSeconds = pods.first?.state?.runTime.statedSeconds
        workload.gates = metadata?["annotations"]?[KueueKeys.admissionGates]?.string?.nonEmpty
        if let priorityClass = job.object.label(KueueKeys.priorityClass)
            ?? kueue.priorities["default"].map({ _ in "default" })
        {
            workload.queued.priority = kueue.priorities[priorityClass] ?? 0
            if kueue.priorities[priorityClass] == nil {
                workload.queued.state = .blocked(.missingPriorityClass(priorityClass))
            }
        }
        return workload
    }
}

extension AdmissionAnswer {
    fileprivate var admission: Admission? { if case .admitted(let admission) = self.verdict { admission } else { nil } }
}

extension WorkloadName {
    fileprivate init(_ object: ManifestObject) {
        self.init(kind: object.kind, namespace: object.planNamespace, name: object.key.name)
    }
}

extension ManifestObject {
    var isSuspended: Bool {
        self.value["spec"]?["suspend"]?.boolean ?? self.value["spec"]?["runPolicy"]?["suspend"]?.boolean ?? false
    }

    /// The number that `QueuedJobs` has marked this job with.
    var queueMark: String? { self.value["metadata"]?["annotations"]?[QueuedJobs.mark]?.string }

    fileprivate func resumed(marking number: Int?) -> ManifestObject {
        self.edited { tree in
            tree[path: ["spec", "suspend"]] = nil
            tree[path: ["spec", "runPolicy", "suspend"]] = nil
            tree[path: ["metadata", "annotations", QueuedJobs.mark]] = number.map { .string(String($0)) }
        }
    }
}
