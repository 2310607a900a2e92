import KubernetesAPI

extension InputDoubt {
    static func unplannedChange(to object: ManifestObject) -> InputDoubt {
        InputDoubt(
            .unplannedChanges,
            "the change to the running \(object.title) is not planned, and its pods count as they are; to plan it as a "
                + "new workload, remove it and its pods from the export",
            objects: [object.title], isLoss: true)
    }

    static func unclearSelector(_ key: String, of workload: ManifestObject) -> InputDoubt {
        InputDoubt(
            .unplannedChanges,
            "the pods of \(workload.title) select nodes by \(key), and its manifest does not; that is not planned as a "
                + "change, because admission may have added it; add the \(workload.kind) to the export",
            objects: [workload.title], isLoss: true)
    }

    /// The warning about two exports of one version of a workload that differ, so that one must have been edited. Nil for
    /// others.
    static func editedExport(_ one: ManifestObject, _ other: ManifestObject) -> InputDoubt? {
        guard ObjectKind.of(one)?.workload != nil, !one.uid.isEmpty, one.uid == other.uid,
            one.resourceVersion == other.resourceVersion, one.apiVersion == other.apiVersion,
            let first = one.value["spec"], let second = other.value["spec"],
            !first.isContained(in: second) || !second.isContained(in: first)
        else { return nil }
        return InputDoubt(
            .unplannedChanges,
            "\(one.title) is exported twice with the same version and different specs; to plan the edited copy as a "
                + "change, remove its metadata.uid and metadata.resourceVersion", objects: [one.title], isLoss: true)
    }

    /// The warning about a manifest that the plan leaves out because of the exported object with its name: a changed pod
    /// or DaemonSet, or a job with accelerators that has finished. Nil for others.
    static func ignored(_ manifest: ManifestObject, for exported: ManifestObject) -> InputDoubt? {
        let kind = ObjectKind.of(exported)
        if UnplannedWorkloads.isFinished(exported), kind == .pod || kind?.workload != nil {
            guard UnplannedWorkloads.requestsAccelerator(manifest.value) else { return nil }
            return InputDoubt(
                .unplannedWorkloads,
                "no pods are planned for \(exported.title): it has finished, and applying its manifest does not start it "
                    + "again; delete it first, or rename the new one", objects: [exported.title], isLoss: true)
        }
        if kind == .pod {
            var findings: [Finding] = []
            let needs = [manifest, exported].compactMap { $0.read(Pod.self, into: &findings).map(PodNeeds.init) }
            guard needs.count == 2, !needs[0].isStated(in: needs[1]) else { return nil }
            return InputDoubt(
                .unplannedChanges,
                "the change to \(exported.title) is not planned, because a pod cannot be changed; delete it first, or "
                    + "rename the new one", objects: [exported.title], isLoss: true)
        }
        guard kind == .daemonSet else { return nil }
        let isSame =
            TemplateComparison.isSame(manifest.value["spec"]?["template"], as: exported.value["spec"]?["template"])
            && RemovedFields(from: exported, by: manifest).paths.isEmpty
        return isSame
            ? nil
            : InputDoubt(
                .unplannedChanges,
                "the change to \(exported.title) is planned only for new nodes; its running pods count as they are",
                objects: [exported.title], isLoss: true)
    }
}
