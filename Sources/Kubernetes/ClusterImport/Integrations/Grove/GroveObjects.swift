import KubernetesAPI

/// The domain that a group of pods must or should share. A PodGang names label keys, a PodCliqueSet names domains.
struct PackConstraint: Sendable {
    var required: String?
    var preferred: String?
    /// The ClusterTopologyBinding that maps the domains to labels.
    var topologyName: String?

    /// - Parameter fields: The object that has the `topologyConstraint`.
    init(in fields: ObjectReader?) {
        let constraint = fields?.object("topologyConstraint")
        let pack = constraint?.object("packConstraint") ?? constraint?.object("pack")
        self.required = (pack?.string("required") ?? constraint?.string("packDomain"))?.nonEmpty
        self.preferred = pack?.string("preferred")?.nonEmpty
        self.topologyName = constraint?.string("topologyName")?.nonEmpty
    }
}

/// `scheduler.grove.io/v1alpha1` `PodGang`.
struct PodGang: ObjectReadable {
    /// The pods of one clique.
    struct Group {
        let name: String
        let minReplicas: Int
        let constraint: PackConstraint
    }

    /// Groups that share a domain.
    struct Bundle {
        let name: String
        let groupNames: [String]
        let constraint: PackConstraint
    }

    let groups: [Group]
    let bundles: [Bundle]
    let constraint: PackConstraint
    let hasErrors: Bool

    init?(reading fields: ObjectReader) {
        let errorsBefore = fields.errorCount
        guard fields.namedMetadata() != nil, let spec = fields.requiredObject("spec") else { return nil }
        self.groups = spec.objects("podgroups").compactMap { group in
            group.requiredString("name").map {
                Group(name: $0, minReplicas: group.count("minReplicas") ?? 0, constraint: PackConstraint(in: group))
            }
        }
        self.bundles = spec.objects("topologyConstraintGroupConfigs").enumerated().map { index, bundle in
            Bundle(
                name: bundle.string("name")?.nonEmpty ?? "group-\(index)", groupNames: bundle.strings("podGroupNames"),
                constraint: PackConstraint(in: bundle))
        }
        self.constraint = PackConstraint(in: spec)
        self.hasErrors = fields.errorCount > errorsBefore
    }
}

/// `grove.io/v1alpha1` `PodCliqueSet`: copies of a set of cliques, which are groups of equal pods.
struct PodCliqueSet: ObjectReadable {
    struct Clique {
        let name: String
        let labels: [String: String]
        let annotations: [String: String]
        let pod: PodSpec
        let replicas: Int
        let minAvailable: Int
        let constraint: PackConstraint
    }

    /// Cliques that are repeated together.
    struct ScalingGroup {
        let name: String
        let cliqueNames: [String]
        let replicas: Int
        let minAvailable: Int
        let constraint: PackConstraint
    }

    let metadata: ObjectMeta
    /// Nil if the manifest has none, which Grove reads as 0.
    let replicas: Int?
    let cliques: [Clique]
    let scalingGroups: [ScalingGroup]
    let constraint: PackConstraint
    let priorityClassName: String?

    init?(reading fields: ObjectReader) {
        let errorsBefore = fields.errorCount
        guard let metadata = fields.namedMetadata(), let spec = fields.requiredObject("spec"),
            let template = spec.requiredObject("template")
        else { return nil }
        self.metadata = metadata
        self.replicas = spec.count("replicas")
        self.cliques = template.objects("cliques").compactMap { clique in
            guard let name = clique.requiredString("name"), let spec = clique.requiredObject("spec"),
                let pod = spec.requiredObject("podSpec").flatMap(PodSpec.init(reading:))
            else { return nil }
            let replicas = max(1, spec.count("replicas") ?? 1)
            return Clique(
                name: name, labels: clique.stringMap("labels"), annotations: clique.stringMap("annotations"), pod: pod,
                replicas: replicas, minAvailable: spec.count("minAvailable") ?? replicas,
                constraint: PackConstraint(in: clique))
        }
        self.scalingGroups = template.objects("podCliqueScalingGroups").compactMap { group in
            group.requiredString("name").map { name in
                ScalingGroup(
                    name: name, cliqueNames: group.strings("cliqueNames"), replicas: group.count("replicas") ?? 1,
                    minAvailable: group.count("minAvailable") ?? 1, constraint: PackConstraint(in: group))
            }
        }
        self.constraint = PackConstraint(in: template)
        self.priorityClassName = template.string("priorityClassName")?.nonEmpty
        guard fields.errorCount == errorsBefore else { return nil }
    }

    func scalingGroup(of clique: Clique) -> ScalingGroup? {
        self.scalingGroups.first { $0.cliqueNames.contains(clique.name) }
    }
}

/// `grove.io/v1alpha1` `ClusterTopologyBinding`: the node label of each domain.
struct ClusterTopologyBinding: ObjectReadable {
    let name: String
    let keyByDomain: [String: String]

    init?(reading fields: ObjectReader) {
        guard let metadata = fields.namedMetadata() else { return nil }
        self.name = metadata.name
        let levels = (fields.object("spec")?.objects("levels") ?? []).compactMap { level in
            level.requiredString("domain").flatMap { domain in level.requiredString("key").map { (domain, $0) } }
        }
        self.keyByDomain = Dictionary(levels) { first, _ in first }
    }
}
