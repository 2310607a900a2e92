import KubernetesAPI
import SchedulingModel

extension WorkloadChange {
    /// A ReplicaSet only scales. A new template applies to the pods that it creates later.
    var ofReplicaSet: ChangeEffect {
        guard let replicas = self.replicas(running: self.pods.count) else { return ChangeEffect() }
        return ChangeEffect(removed: Self.surplus(self.pods, over: replicas), workload: self.scaled(to: replicas))
    }

    /// Nil for a new template of a paused Deployment, which is rolled out only when the Deployment is resumed.
    var ofDeployment: ChangeEffect? {
        let living = self.pods.filter { !$0.isBeingDeleted }
        guard let replicas = self.replicas(running: living.count) else { return ChangeEffect() }
        if self.keeps() || self.workload.forbidsEveryRolloutStep { return ChangeEffect() }
        let isNew = self.changes("template")
        let old = self.pods.filter { isNew || !self.isUpToDate($0) }
        if self.spec?["paused"]?.boolean == true, !old.isEmpty { return nil }
        var effect = ChangeEffect(
            removed: Self.surplus(self.pods.filter { !isNew && self.isUpToDate($0) }, over: replicas),
            workload: self.scaled(to: replicas), podOwnerKind: "ReplicaSet")
        effect.rollout = replicas > 0 ? Rollout(ofDeployment: self.workload, replicas: replicas) : nil
        // A ReplicaSet stops its youngest pods first.
        effect.replaced = old.reversed().sorted { Self.creation(of: $0) > Self.creation(of: $1) }
        return effect
    }

    var ofStatefulSet: ChangeEffect {
        guard let replicas = self.replicas(running: self.pods.count) else { return ChangeEffect() }
        let first = self.spec?["ordinals"]?["start"]?.countValue ?? 0
        let strategy = self.spec?["updateStrategy"]
        let partition = strategy?["rollingUpdate"]?["partition"]?.countValue ?? 0
        let isNew = self.changes("template")
        var effect = ChangeEffect(workload: self.scaled(to: replicas), podOwnerKind: "StatefulSet")
        for pod in self.pods.reversed() {
            let ordinal = pod.key.name.split(separator: "-").last.flatMap { Int($0) } ?? 0
            if !(first..<first + replicas).contains(ordinal) {
                effect.removed.append(pod)
            } else if strategy?["type"]?.string != "OnDelete", ordinal >= partition, isNew || !self.isUpToDate(pod) {
                effect.replaced.append(pod)
            }
        }
        effect.rollout = Rollout(
            of: self.workload, replicas: replicas, at: ["updateStrategy", "rollingUpdate"], defaults: ("0", "1"))
        // It stops old pods first, but only after the pods that it has added are ready. No setting changes that.
        effect.rollout?.strategyField = nil
        return effect
    }

    private func isUpToDate(_ pod: ManifestObject) -> Bool {
        self.spec?["template"].map { TemplateComparison.isMade(pod, from: $0) } ?? true
    }

    private static func creation(of pod: ManifestObject) -> String {
        pod.value["metadata"]?["creationTimestamp"]?.string ?? ""
    }

    /// The workload with this number of replicas; nil if it states that number.
    func scaled(to replicas: Int) -> ManifestObject? {
        guard self.spec?["replicas"]?.countValue != replicas else { return nil }
        return self.workload.edited { $0[path: ["spec", "replicas"]] = .integer(Int64(replicas)) }
    }
}

extension Rollout {
    /// Nil for the strategy `Recreate`, which stops all old pods first.
    fileprivate init?(ofDeployment deployment: ManifestObject, replicas: Int) {
        guard deployment.value["spec"]?["strategy"]?["type"]?.string != "Recreate" else { return nil }
        self.init(of: deployment, replicas: replicas, at: ["strategy", "rollingUpdate"], defaults: ("25%", "25%"))
    }
}

extension ObjectDirectory {
    /// The rollout of the pod's Deployment, if the pod is of the newest version and others may not be.
    func deploymentRollout(of pod: Pod) -> Rollout? {
        let namespace = pod.metadata.planNamespace
        guard let hash = pod.metadata.labels[AppsKeys.templateHash], let owner = pod.metadata.controller,
            let id = WorkloadID(namespace: namespace, kind: owner.kind, name: owner.name).deployment(hash: hash),
            let deployment = self.entry(.deployment, namespace, id.name)?.object, let spec = deployment.value["spec"],
            spec["paused"]?.boolean != true
        else { return nil }
        let status = deployment.value["status"]
        if let all = status?["replicas"]?.integer, status?["updatedReplicas"]?.integer == all { return nil }
        if let set = self.entry(.replicaSet, namespace, owner.name)?.object,
            !TemplateComparison.isSame(spec["template"], as: set.value["spec"]?["template"])
        {
            return nil
        }
        var findings: [Finding] = []
        guard var rollout = Rollout(ofDeployment: deployment, replicas: spec["replicas"]?.countValue ?? 1),
            let selector = deployment.read(SelectingWorkload.self, into: &findings)?.selector
        else { return nil }
        let own = LabelSelector(selector).requirements
        rollout.newPods = LabelSelector(own + [LabelRequirement(key: AppsKeys.templateHash, .isIn([hash]))])
        rollout.oldPods = LabelSelector(
            own + [
                LabelRequirement(key: AppsKeys.templateHash, .exists),
                LabelRequirement(key: AppsKeys.templateHash, .isNotIn([hash])),
            ])
        return rollout
    }
}

private struct SelectingWorkload: ObjectReadable {
    let selector: WireLabelSelector?

    init?(reading fields: ObjectReader) {
        self.selector = fields.object("spec")?.object("selector", as: WireLabelSelector.self)
    }
}
