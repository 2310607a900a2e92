import KubernetesAPI

extension WorkloadExpander {
    /// Adds the pods of a LeaderWorkerSet for each role of each slice, unless the set has started.
    mutating func expandDisaggregatedSet(_ workload: WorkloadObject) {
        guard self.workloads.children(of: workload.id).isEmpty, !self.hasPods(workload),
            let set = workload.object.read(DisaggregatedSet.self, into: &self.findings),
            self.admits(set.sliceCount.multipliedSaturated(by: set.podsPerSlice), of: workload, field: "spec.slices")
        else { return }
        for role in set.roles where role.scalesExternally {
            self.report(
                .warning, workload, field: "spec.roles", found: "the scaling mode External for the role \(role.name)",
                expected: "replicas in the role; its DisaggregatedSetRoleScaler is not read")
        }
        let findingCount = self.findings.count
        // All slices have the same mistakes.
        for slice in 0..<set.sliceCount where self.findings.count == findingCount {
            for role in set.roles {
                self.expand(
                    .leaderWorkerSet, version: "v1", named: "\(workload.name)-\(slice)-\(role.name)",
                    metadata: role.metadata, spec: set.spec(of: role, slice: slice), createdBy: workload)
            }
        }
    }
}

/// `disaggregatedset.x-k8s.io/v1` `DisaggregatedSet`.
private struct DisaggregatedSet: ObjectReadable {
    struct Role {
        let name: String
        let scalesExternally: Bool
        /// The metadata and the spec of its LeaderWorkerSets.
        let metadata: JSONTree?
        let spec: JSONTree
    }

    private let name: String
    let sliceCount: Int
    let roles: [Role]
    /// Nil without a placement policy.
    private let placement: (topologyKey: String, excludesOtherSets: Bool)?

    init?(reading fields: ObjectReader) {
        let errorsBefore = fields.errorCount
        guard let metadata = fields.namedMetadata(), let spec = fields.requiredObject("spec") else { return nil }
        self.name = metadata.name
        self.sliceCount = spec.count("slices") ?? 1
        self.roles = spec.objects("roles").compactMap { role in
            guard let name = role.requiredString("name"), let spec = role.requiredObject("spec") else { return nil }
            return Role(
                name: name, scalesExternally: role.object("scaling")?.string("mode") == "External",
                metadata: role.object("metadata").map { JSONTree($0.value) }, spec: JSONTree(spec.value))
        }
        let policy = spec.object("placementPolicy")
        let type = policy?.string("type") ?? "None"
        self.placement =
            type == "None" ? nil : policy?.requiredString("topology").map { ($0, type == "ExclusiveTopology") }
        guard fields.errorCount == errorsBefore else { return nil }
    }

    /// At least 1, so that the limit on pods also limits the slices.
    var podsPerSlice: Int {
        let counts = self.roles.map { role in
            let size = role.spec[path: ["leaderWorkerTemplate", "size"]]?.countValue ?? 1
            return max(1, size.multipliedSaturated(by: role.spec["replicas"]?.countValue ?? 1))
        }
        return max(1, counts.reduce(0) { $0.addingSaturated($1) })
    }

    /// The role's spec with the labels and affinities that the controller adds to its templates.
    func spec(of role: Role, slice: Int) -> JSONTree {
        var spec = role.spec
        for field in ["leaderTemplate", "workerTemplate"] {
            guard var template = spec[path: ["leaderWorkerTemplate", field]] else { continue }
            let labels: JSONTree = [
                DisaggregatedSetKeys.name: .string(self.name), DisaggregatedSetKeys.role: .string(role.name),
                DisaggregatedSetKeys.slice: .string("\(slice)"),
            ]
            template.mergeByName(["metadata": ["labels": labels]])
            for (kind, term) in self.affinityTerms(ofSlice: "\(slice)") {
                let path = ["spec", "affinity", kind, "requiredDuringSchedulingIgnoredDuringExecution"]
                template[path: path] = .array((template[path: path]?.elements ?? []) + [term])
            }
            spec[path: ["leaderWorkerTemplate", field]] = template
        }
        return spec
    }

    /// The terms that keep a slice in one domain, and other slices out of it.
    private func affinityTerms(ofSlice slice: String) -> [(kind: String, term: JSONTree)] {
        guard let (topologyKey, excludesOtherSets) = self.placement else { return [] }
        func term(set: String, slice sliceOperator: String) -> JSONTree {
            let ofSet: JSONTree = [
                "key": .string(DisaggregatedSetKeys.name), "operator": .string(set), "values": [.string(self.name)],
            ]
            var ofSlice: JSONTree = ["key": .string(DisaggregatedSetKeys.slice), "operator": .string(sliceOperator)]
            if sliceOperator != "Exists" { ofSlice["values"] = [.string(slice)] }
            return ["topologyKey": .string(topologyKey), "labelSelector": ["matchExpressions": [ofSet, ofSlice]]]
        }
        let own = [("podAffinity", term(set: "In", slice: "In")), ("podAntiAffinity", term(set: "In", slice: "NotIn"))]
        return own + (excludesOtherSets ? [("podAntiAffinity", term(set: "NotIn", slice: "Exists"))] : [])
    }
}
