package import KubernetesAPI
package import SchedulingModel

/// Imports the ProvisioningRequests of Berth's class as their objects change. Requests of other classes, such as those
/// that Berth itself sends to cluster-autoscaler, are ignored.
package struct RequestImporter {
    private typealias Key = CapacityRequest.Key

    private struct Tracked {
        var object: ManifestObject
        /// The templates that the stand-ins were made from.
        var templates: [PodTemplateSpec] = []
        /// The pod set of each stand-in.
        var podSets: [String] = []
        var problem: Unusable?
    }

    private var requests: [Key: Tracked] = [:]
    private var templates: [Key: ManifestObject] = [:]
    private var workloads: [Key: ManifestObject] = [:]
    /// The number of Workloads that Kueue has preempted, by the UID of the preemptor.
    private var victimCounts: [String: Int] = [:]
    private var configs: [String: ManifestObject] = [:]
    /// The requests that are not finished.
    private var open: Set<Key> = []

    package init() {}

    /// Whether a ProvisioningRequestConfig names Berth's class.
    package var isConfigured: Bool { !self.configs.isEmpty }

    /// Call it after each `importer.take`, with the same objects.
    ///
    /// - Parameter imported: The result of that call. Gets the changes of the stand-ins' groups.
    /// - Complexity: Linear in the objects, and in the pods of the requests that they concern.
    package mutating func take(
        _ changed: [ManifestObject], removed: [ManifestObject], _ importer: IncrementalImporter,
        _ imported: inout ClusterChanges
    ) -> RequestChanges {
        var changes = RequestChanges()
        var stale: Set<Key> = []
        for object in removed where object.kind != "Pod" { self.put(object, isGone: true, importer, &stale) }
        for object in changed where object.kind != "Pod" { self.put(object, isGone: false, importer, &stale) }
        for key in stale { self.makeStandIns(of: key, importer) }
        if !stale.isEmpty {
            let more = importer.take([])
            imported.groups.removeAll { more.removedGroups.contains($0.key) }
            imported.groups += more.groups
            imported.removedGroups += more.removedGroups
            imported.pods += more.pods
        }
        guard self.isConfigured || !self.requests.isEmpty || !stale.isEmpty else { return changes }
        for pod in imported.pods {
            if let key = importer.pods[pod.state.key.namespace]?[pod.state.key.name]?.request { stale.insert(key) }
            if let consumer = pod.object.flatMap(Self.consumer) { changes.consumers[pod.state.key] = consumer }
        }
        for key in stale.sorted() {
            if let request = self.request(key, importer) {
                changes.changed.append(request)
            } else {
                changes.removed.append(key)
            }
        }
        return changes
    }

    private static func consumer(_ pod: ManifestObject) -> RequestChanges.Consumer? {
        let metadata = pod.value["metadata"]
        guard let name = ProvisioningClass.request(usedBy: pod.value) else { return nil }
        return .init(
            uid: pod.uid, request: Key(namespace: pod.key.namespace, name: name),
            podSet: metadata?["labels"]?[KueueKeys.podSet]?.string)
    }

    private mutating func put(
        _ object: ManifestObject, isGone: Bool, _ importer: IncrementalImporter, _ stale: inout Set<Key>
    ) {
        var key: Key { Key(namespace: object.key.namespace, name: object.key.name) }
        switch object.kind {
        case "ProvisioningRequest" where ProvisioningClass.isNamed(by: object):
            if isGone || object.isBeingDeleted || self.requests[key]?.object.uid != object.uid {
                self.removeStandIns(of: key, importer)
                self.requests[key] = nil
                self.open.remove(key)
            }
            if !isGone, !object.isBeingDeleted { self.requests[key, default: Tracked(object: object)].object = object }
            stale.insert(key)
        case "PodTemplate":
            self.templates[key] = isGone ? nil : object
            let name = key.name
            stale.formUnion(
                self.open.filter { request in
                    request.namespace == key.namespace
                        && self.requests[request].map { Self.podSets(of: $0.object).contains { $0.template == name } }
                            == true
                })
        case "Workload" where object.group == KueueCluster.group:
            let (before, after) = (self.workloads[key]?.preemptor, isGone ? nil : object.preemptor)
            self.workloads[key] = isGone ? nil : object
            guard before != after else { return }
            if let before { self.victimCounts[before] = self.victimCounts[before].flatMap { $0 > 1 ? $0 - 1 : nil } }
            if let after { self.victimCounts[after, default: 0] += 1 }
            stale.formUnion(self.open)
        case "ProvisioningRequestConfig":
            self.configs[key.name] = isGone || !ProvisioningClass.isNamed(by: object) ? nil : object
            stale.formUnion(self.open)
        default: break
        }
    }

    // MARK: Stand-ins

    private static func podSets(of request: ManifestObject) -> [(template: String, count: Int)] {
        request.value["spec"]?["podSets"]?.elements.map { set in
            (set["podTemplateRef"]?["name"]?.string ?? "", max(0, Int(Int32(clamping: set["count"]?.integer ?? 0))))
        } ?? []
    }

    private mutating func removeStandIns(of key: Key, _ importer: IncrementalImporter) {
        for number in self.requests[key]?.podSets.indices ?? 0..<0 {
            importer.imagine(nil, as: CapacityRequest.standIn(number, of: key))
        }
        self.requests[key]?.podSets = []
        self.requests[key]?.templates = []
    }

    private mutating func makeStandIns(of key: Key, _ importer: IncrementalImporter) {
        guard let tracked = self.requests[key] else { return }
        guard !ProvisioningClass.status(of: tracked.object).phase.isFinal else {
            self.open.remove(key)
            return self.removeStandIns(of: key, importer)
        }
        self.open.insert(key)
        do throws(Unusable) {
            let parts = try self.parts(of: tracked.object)
            guard parts.map(\.template) != tracked.templates else { return }
            let pods = self.gang(of: tracked.object, parts, importer).pods { CapacityRequest.standIn($0, of: key).name }
            for var pod in pods.joined() {
                // The real pods get the gate, and with it the tolerations that Berth adds on release.
                pod.spec.schedulingGates = [importer.configuration.placementGate]
                pod.spec.nodeName = nil
                importer.imagine(pod, as: pod.key)
                importer.pod(pod.key).request = key
            }
            self.requests[key] = Tracked(
                object: tracked.object, templates: parts.map(\.template),
                podSets: parts.flatMap { repeatElement($0.name, count: $0.count) })
        } catch {
            // Templates that were read stay valid, because a request does not change.
            if tracked.podSets.isEmpty { self.requests[key]?.problem = error }
        }
    }

    private struct Unusable: Error {
        let message: String
        var lacksTemplate = false
    }

    private struct Template: ObjectReadable {
        let spec: PodTemplateSpec

        init?(reading fields: ObjectReader) {
            guard let spec = fields.requiredObject("template").flatMap(PodTemplateSpec.init) else { return nil }
            self.spec = spec
        }
    }

    private func parts(of request: ManifestObject) throws(Unusable) -> [PodSetGang.Part] {
        let sets = Self.podSets(of: request)
        let total = sets.reduce(0) { $0 + $1.count }
        guard (1...ProvisioningClass.podLimit).contains(total) else {
            throw Unusable(message: "spec.podSets: found \(total) pods, expected 1 to \(ProvisioningClass.podLimit)")
        }
        var parts: [PodSetGang.Part] = []
        for (name, count) in sets {
            guard let object = self.templates[Key(namespace: request.key.namespace, name: name)] else {
                throw Unusable(message: "the PodTemplate \(name) does not exist", lacksTemplate: true)
            }
            var findings: [Finding] = []
            guard let template = object.read(Template.self, into: &findings) else {
                throw Unusable(message: findings.first.map { "\($0)" } ?? "the PodTemplate \(name) cannot be read")
            }
            // Kueue names a template after its request and its pod set.
            parts.append((String(name.trimmingPrefix("ppt-\(request.key.name)-")), template.spec, count))
        }
        return parts
    }

    private func gang(
        of request: ManifestObject, _ parts: [PodSetGang.Part], _ importer: IncrementalImporter
    ) -> PodSetGang {
        let namespace = request.key.namespace
        let workload = request.controller.flatMap { self.workloads[Key(namespace: namespace, name: $0.name)] }
        var metadata = ObjectMeta(name: request.key.name, namespace: namespace)
        metadata.uid = request.uid
        // Each retry is a new request, so the wait counts from the Workload's creation.
        metadata.creationSeconds = (workload ?? request).value["metadata"]?["creationTimestamp"]?.string
            .flatMap(RFC3339.seconds)
        var gang = PodSetGang(name: request.key.name, parts: parts, source: (request.kind, metadata))
        gang.job = workload?.controller
        if let job = gang.job { gang.jobAnnotations = importer.conventions.catalog.annotations(of: job) }
        return gang
    }

    // MARK: The result

    private func request(_ key: Key, _ importer: IncrementalImporter) -> CapacityRequest? {
        guard let tracked = self.requests[key] else { return nil }
        var request = CapacityRequest(key: key, uid: tracked.object.uid)
        request.status = ProvisioningClass.status(of: tracked.object)
        request.problem = tracked.problem?.message
        request.lacksTemplate = tracked.problem?.lacksTemplate ?? false
        request.hasPreempted =
            tracked.object.ownerUID.flatMap { self.victimCounts[$0] } != nil
        request.labelsByDetail = self.labelsByDetail
        request.standIns = tracked.podSets.enumerated().compactMap { number, podSet in
            importer.pods[key.namespace]?[CapacityRequest.standIn(number, of: key).name]?.state.map {
                .init($0, podSet: podSet)
            }
        }
        for case .foreignScheduler(let name) in request.standIns.map(\.state.schedulingPhase) {
            request.problem = "the pods name the scheduler \(name), which is not among schedulerNames in berth.yaml"
        }
        if request.problem != nil { request.standIns = [] }
        return request
    }

    /// A request does not name its configuration. So a detail is left out if two configurations give it to different
    /// labels: its value could conflict with a selector of the pods, which would end their Workload.
    private var labelsByDetail: [String: String] {
        var labels: [String: Set<String>] = [:]
        for config in self.configs.values {
            for entry in config.value["spec"]?["podSetUpdates"]?["nodeSelector"]?.elements.map(\.self) ?? [] {
                guard let detail = entry["valueFromProvisioningClassDetail"]?.string, let key = entry["key"]?.string
                else { continue }
                labels[detail, default: []].insert(key)
            }
        }
        return labels.compactMapValues { $0.count == 1 ? $0.first : nil }
    }
}

extension ManifestObject {
    fileprivate var ownerUID: String? {
        self.value["metadata"]?["ownerReferences"]?.elements.compactMap { $0["uid"]?.string }.first
    }

    /// The UID of the Workload for which Kueue last preempted this one. Only the message has it: "Preempted to
    /// accommodate a workload (UID: …, JobUID: …)". Kueue keeps these words when it admits the victim again.
    fileprivate var preemptor: String? {
        let parts = self.condition("Preempted")?["message"]?.string?.split(separator: "(UID: ", maxSplits: 1)
        return parts?.dropFirst().first.map { String($0.prefix { $0 != "," && $0 != ")" }) }
    }
}
