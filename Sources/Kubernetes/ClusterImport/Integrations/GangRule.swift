import KubernetesAPI
import SchedulingModel

/// One convention by which pods form gangs.
struct GangRule: Sendable {
    /// What shows on a new pod that it may be in a gang.
    enum Marker: Hashable {
        case label(String)
        case annotation(String)
        case specField(String)
    }

    let source: PodGroup.Source
    /// Whether a workload only implies the gang. A single pod is then not a gang.
    let isInferred: Bool
    /// Whether the workload's pods wait for each other, so that a lower minimum would start pods that can do nothing.
    let hasFixedSize: Bool
    /// Whether a pod of such a workload serves a model.
    let serves: @Sendable (Pod) -> Bool
    /// The admission policy `hold-gangs` gates pods that have any of these.
    let markers: [Marker]
    /// The kinds, all of one API group, whose object with the gang's name gets the gang's status and events.
    let reportsOn: [ObjectKind]
    /// The pod's gang and subgroup; nil if the pod does not follow this convention.
    let claim: @Sendable (GangConventions, Pod) -> GangClaim?
    /// The size and topology of a gang or one of its subgroups.
    let declaration: @Sendable (GangConventions, GangGroup) -> GangDeclaration

    init(
        _ source: PodGroup.Source, isInferred: Bool = false, hasFixedSize: Bool = false,
        serves: @escaping @Sendable (Pod) -> Bool = { _ in false }, markers: [Marker], reportsOn: [ObjectKind] = [],
        claim: @escaping @Sendable (GangConventions, Pod) -> GangClaim?,
        declaration: @escaping @Sendable (GangConventions, GangGroup) -> GangDeclaration
    ) {
        self.source = source
        self.isInferred = isInferred
        self.hasFixedSize = hasFixedSize
        self.serves = serves
        self.markers = markers
        self.reportsOn = reportsOn
        self.claim = claim
        self.declaration = declaration
    }

    /// In order of precedence.
    static let all = Integration.all.flatMap(\.gangs)
    static let inferred = Self.all.filter(\.isInferred)
    /// The rules by which a workload gives the size of its gang.
    static let ofWorkloads = Self.inferred.filter { $0.source != .computeDomain }
}

extension PodGroup.Source {
    var rule: GangRule? { GangRule.all.first { $0.source == self } }

    var isInferred: Bool { self.rule?.isInferred ?? false }

    /// If two gangs have the same name, the gang whose source has the lower number keeps the name.
    var precedence: Int { GangRule.all.firstIndex { $0.source == self } ?? .max }
}
