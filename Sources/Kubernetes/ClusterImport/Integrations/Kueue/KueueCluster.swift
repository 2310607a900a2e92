package import KubernetesAPI
package import KueueAdmission
import SchedulingModel

/// Kueue's objects at one moment: its queues, and the Workloads that have not finished.
package struct KueueCluster {
    private(set) var system = QueueSystem()
    /// Sorted by namespace and name.
    private(set) var workloads: [KueueWorkload] = []
    private(set) var flavors: [String: WireFlavor] = [:]
    private(set) var priorities: [String: Int32] = [:]
    private(set) var findings: [Finding] = []
    private var queues: [String: WireClusterQueue] = [:]
    private var checks: [String: ManifestObject] = [:]
    /// The ProvisioningRequestConfigs that name Berth's class, with their `managedResources`.
    private var ownConfigs: [String: [ResourceName]] = [:]
    /// Settings of Kueue that Berth's rules do not follow.
    private var unsupportedSettings: [String] = []

    /// The API group of Kueue's kinds.
    package static let group = "kueue.x-k8s.io"

    /// The waiting workloads of a running cluster, with Kueue's reasons and the quota that they lack.
    ///
    /// - Parameter objects: Kueue's objects and the namespaces.
    /// - Complexity: O(*n* log *n*) in the number of objects.
    package static func waitingWorkloads(among objects: [ManifestObject]) -> [AdmissionAnswer] {
        guard let kueue = KueueCluster(objects) else { return [] }
        let forecast = AdmissionForecast(kueue.system, kueue.workloads.map(\.queued)).answers(predicts: false)
        return kueue.workloads.indices.compactMap { index in
            let workload = kueue.workloads[index]
            return workload.has("Admitted") ? nil : kueue.answer(for: workload, forecast[index])
        }
    }

    /// Nil if there is neither a queue nor a Workload.
    ///
    /// - Parameter others: Objects of unknown kinds, among which Kueue's ConfigMap may be.
    init?(_ objects: [ManifestObject], others: [ManifestObject] = []) {
        let own = objects.filter { $0.group == Self.group }.sorted { $0.key < $1.key }
        guard own.contains(where: { [.clusterQueue, .localQueue, .kueueWorkload].contains(ObjectKind.of($0)) }) else {
            return nil
        }
        for object in own { self.read(object) }
        for object in objects where ObjectKind.of(object) == .namespace {
            self.system.namespaces[object.key.name] = object.labels
        }
        self.resolveFlavors(topologies: own.filter { ObjectKind.of($0) == .kueueTopology })
        self.resolveQueues()
        self.readSettings(others)
    }

    private mutating func read(_ object: ManifestObject) {
        let (name, namespace) = (object.key.name, object.planNamespace)
        switch ObjectKind.of(object) {
        case .clusterQueue: self.queues[name] = object.read(WireClusterQueue.self, into: &self.findings)
        case .cohort: self.system.cohorts[name] = object.read(WireCohort.self, into: &self.findings)?.cohort
        case .resourceFlavor: self.flavors[name] = object.read(WireFlavor.self, into: &self.findings)
        case .localQueue:
            self.system.localQueues[.init(namespace: namespace, name: name)] =
                object.read(WireLocalQueue.self, into: &self.findings)?.queue
        case .workloadPriorityClass: self.priorities[name] = Int32(clamping: object.value["value"]?.integer ?? 0)
        case .admissionCheck: self.checks[name] = object
        case .provisioningConfig:
            let managed = object.value["spec"]?["managedResources"]?.elements.compactMap(\.string) ?? []
            if ProvisioningClass.isNamed(by: object) { self.ownConfigs[name] = managed.map { ResourceName($0) } }
        case .kueueWorkload:
            // Finished Workloads are often the majority, so they are not decoded.
            guard object.conditionStatus("Finished") != "True" else { return }
            if let workload = object.read(KueueWorkload.self, into: &self.findings) { self.workloads.append(workload) }
        default: break
        }
    }

    private mutating func resolveFlavors(topologies: [ManifestObject]) {
        for (name, wire) in self.flavors {
            var flavor = ResourceFlavor()
            flavor.nodeLabels = wire.nodeLabels
            flavor.nodeTaints = wire.nodeTaints.map(Taint.init)
            flavor.tolerations = wire.tolerations.map(Toleration.init)
            flavor.topologyLevels = wire.topologyName.map { topology in
                let levels = topologies.first { $0.key.name == topology }?.value["spec"]?["levels"]
                return levels?.elements.compactMap { $0["nodeLabel"]?.string } ?? []
            }
            self.system.flavors[name] = flavor
        }
    }

    private mutating func resolveQueues() {
        var holdings: [String: [QueuedWorkload.Holding]] = [:]
        for case .holding(let holding) in self.workloads.map(\.queued.state) {
            holdings[holding.clusterQueue, default: []].append(holding)
        }
        for (name, wire) in self.queues {
            var rules = wire.rules
            rules.inactivity = self.inactivity(of: wire)
            let listed = holdings[name] ?? []
            for (key, reserved) in wire.reservedUsage where listed.count < wire.reservingCount {
                let rest = listed.reduce(reserved) { $0 - ($1.usage[key] ?? 0) }
                if rest > 0 { rules.unlistedUsage[key] = rest }
            }
            self.system.clusterQueues[name] = rules
        }
        let seen = self.queues.values.filter { $0.activity != nil }
        self.system.settings.sharesFairly = seen.isEmpty ? nil : seen.contains(where: \.reportsShare)
    }

    /// A stop and a missing flavor are judged by the input, so that a plan can show what changing them does.
    private func inactivity(of queue: WireClusterQueue) -> String? {
        if let policy = queue.stopPolicy { return "its stopPolicy is \(policy)" }
        let isActive = queue.activity?.status == "True"
        let missing = queue.rules.resourceGroups.flatMap(\.flavors).first { self.flavors[$0] == nil }
        if let missing, !isActive { return "its ResourceFlavor \(missing) does not exist" }
        if let activity = queue.activity {
            let isJudged = isActive || ["Stopped", "FlavorNotFound"].contains(activity.reason)
            return isJudged ? nil : activity.message ?? activity.reason ?? "its condition Active is not true"
        }
        let inactive = queue.checks.first { self.checks[$0.name]?.conditionStatus("Active") == "False" }
        return inactive.map { "its AdmissionCheck \($0.name) is not active" }
    }

    private mutating func readSettings(_ objects: [ManifestObject]) {
        let maps = objects.filter { $0.kind == "ConfigMap" && $0.key.name.hasSuffix("manager-config") }
        let files = maps.sorted { $0.key < $1.key }.compactMap { map in
            map.value["data"]?["controller_manager_config.yaml"]?.string.flatMap { JSONTree(yaml: Array($0.utf8)) }
        }
        guard let file = files.first(where: { $0["apiVersion"]?.string?.hasPrefix("config.\(Self.group)") == true })
        else { return }
        let (fair, resources) = (file["fairSharing"], file["resources"])
        let strategies = fair?["preemptionStrategies"]?.elements.compactMap(\.string) ?? []
        var settings = KueueSettings()
        settings.isKnown = true
        // In `v1beta1` the section has a switch. In `v1beta2` it is the switch.
        let hasSwitch = file["apiVersion"]?.string?.hasSuffix("v1beta1") == true
        settings.sharesFairly = hasSwitch ? fair?["enable"] == .boolean(true) : fair != nil && fair != .null
        if !strategies.isEmpty { settings.strategies = strategies.compactMap(KueueSettings.Strategy.init) }
        settings.excludedResourcePrefixes = resources?["excludeResourcePrefixes"]?.elements.compactMap(\.string) ?? []
        settings.ignoresUndeclaredResources = resources?["quotaCheckStrategy"]?.string == "IgnoreUndeclared"
        self.system.settings = settings
        self.unsupportedSettings = ["transformations", "deviceClassMappings"]
            .filter { resources?[$0]?.elements.isEmpty == false }.map { "resources.\($0)" }
        if file[path: ["waitForPodsReady", "blockAdmission"]] == .boolean(true) {
            self.unsupportedSettings.append("waitForPodsReady.blockAdmission")
        }
    }

    // MARK: Answers

    /// The answer for an existing Workload; nil if it is being evicted.
    ///
    /// - Parameter forecast: Nil if the Workload holds quota.
    func answer(for workload: KueueWorkload, _ forecast: AdmissionAnswer?) -> AdmissionAnswer? {
        var answer = forecast
        if case .holding(let holding) = workload.queued.state, !holding.isEvicted, let sets = workload.assignment {
            answer = AdmissionAnswer(
                name: workload.queued.name, localQueue: workload.queued.localQueue, clusterQueue: holding.clusterQueue,
                verdict: .admitted(.init(podSets: sets)))
        }
        guard var answer else { return nil }
        answer.workload = workload.metadata.uid == nil ? nil : workload.metadata.name
        answer.createdSeconds = workload.metadata.creationSeconds
        (answer.kueueReason, answer.kueueMessage) = workload.reason
        if let gates = workload.metadata.annotations[KueueKeys.admissionGates]?.nonEmpty {
            answer.caveats.append(.admissionGates(gates))
        }
        if !workload.has("Admitted") { self.addChecks(to: &answer, of: workload.queued) }
        return answer
    }

    /// Adds what else has to happen before a workload with quota starts.
    func addChecks(to answer: inout AdmissionAnswer, of workload: QueuedWorkload) {
        guard case .admitted(let admission) = answer.verdict else { return }
        let flavors = Set(admission.podSets.flatMap(\.flavors))
        if flavors.contains(where: { self.flavors[$0]?.topologyName != nil }) { answer.gate = .topology }
        for check in answer.clusterQueue.flatMap({ self.queues[$0] })?.checks ?? []
        where check.flavors.isEmpty || !flavors.isDisjoint(with: check.flavors) {
            let config = self.checks[check.name]?.value["spec"]?["parameters"]?["name"]?.string
            if let managed = config.flatMap({ self.ownConfigs[$0] }) {
                let isUsed = workload.podSets.contains { set in managed.contains { set.requests[$0] > 0 } }
                if managed.isEmpty || isUsed { answer.gate = .provisioning(check: check.name) }
            } else {
                answer.caveats.append(.admissionCheck(check.name))
            }
        }
        if flavors.contains(where: { self.flavors[$0] == nil }) {
            answer.caveats.append(.missingObjects(kind: "ResourceFlavor"))
        }
    }

    /// The settings that apply to a new workload of the queue, and that the rules do not follow.
    func caveats(ofQueue name: String?, claimsDevices: Bool) -> [AdmissionCaveat] {
        var caveats = self.unsupportedSettings.map(AdmissionCaveat.unsupportedSetting)
        if name.flatMap({ self.queues[$0] })?.ordersByUsage == true {
            caveats.append(.unsupportedSetting("admissionScope"))
        }
        if claimsDevices, !self.system.settings.isKnown {
            caveats.append(.unreadSetting("resources.deviceClassMappings"))
        }
        return caveats
    }
}

extension ManifestObject {
    /// The condition of this type in `status.conditions`.
    func condition(_ type: String) -> JSONValue? {
        self.value["status"]?["conditions"]?.elements.first { $0["type"]?.string == type }
    }

    func conditionStatus(_ type: String) -> String? { self.condition(type)?["status"]?.string }
}
