import SchedulingModel

/// The machine types with accelerators that a Karpenter NodePool certainly allows.
///
/// A requirement is evaluated against the catalogue, or else against a running node of the same type. If neither has
/// the answer, the type is not bought.
struct NodePoolMachines {
    /// Sorted by name.
    private(set) var allowed: [MachineType] = []
    /// The types that the catalogue lacks and that the NodePool's nodes describe.
    private(set) var learned: [PoolSettings.MachineSetting] = []
    /// The keys of the requirements that exclude a type only because they cannot be evaluated.
    private(set) var doubts: Set<String> = []
    /// The types that the requirements name and that neither the catalogue nor a node describes.
    private(set) var unknown: [String] = []
    /// The types that meet the requirements and that Karpenter would not launch, by the reason.
    private var excluded: [String: [String]] = [:]

    /// One text for each reason that excludes types, sorted.
    var exclusions: [String] { self.excluded.map { "\(InputDoubt.list($0.value)): \($0.key)" }.sorted() }

    /// - Parameters:
    ///   - requirements: Those about the machine type.
    ///   - members: The NodePool's nodes, sorted by name.
    ///   - images: See `KarpenterNodeClass.images`.
    init(
        _ requirements: [MachineRequirement], _ claims: ProviderSetting.NodeClaims, members: [FoundNode],
        images: [[MachineRequirement]], catalog: InstanceCatalog
    ) {
        let examples = Dictionary(members.compactMap { node in node.instanceType.map { ($0, node) } }) { first, _ in
            first
        }
        let learned = examples.values.compactMap(\.machine).filter { catalog[$0.name] == nil }.sorted {
            $0.name < $1.name
        }
        let cloud = Self.clouds[claims.nodeClass.group]
        let listed = catalog.all.filter { examples[$0.name] != nil || cloud != nil && $0.cloud == cloud }
        for machine in (listed + learned.map(MachineType.init)).sorted(by: { $0.name < $1.name }) {
            let labels = machine.karpenterLabels.merging(machine.karpenterLabels(of: claims)) { $1 }
            func meets(_ requirement: MachineRequirement) -> Bool? {
                if let value = labels[requirement.key] { return requirement.admits(value) }
                if let node = examples[machine.name] { return requirement.admits(node.labels[requirement.key]) }
                return machine.isKnownToLack(requirement.key) ? requirement.admits(nil) : nil
            }
            let verdicts = requirements.map(meets)
            guard !verdicts.contains(false) else { continue }
            let hasImage = images.isEmpty || images.contains { !$0.map(meets).contains(false) }
            if let reason = Self.exclusion(of: machine, hasNode: examples[machine.name] != nil, hasImage: hasImage) {
                if !verdicts.contains(nil) { self.excluded[reason, default: []].append(machine.name) }
                continue
            }
            let open = zip(requirements, verdicts).filter { $0.1 == nil }.map(\.0.key)
            if open.isEmpty { self.allowed.append(machine) } else { self.doubts.formUnion(open) }
        }
        self.learned = learned.filter { own in self.allowed.contains { $0.name == own.name } }
        let named = requirements.filter { $0.key == "node.kubernetes.io/instance-type" && $0.suggestsAccelerators }
        self.unknown = named.flatMap(\.values).filter { catalog[$0] == nil && examples[$0] == nil }
    }

    private static func exclusion(of machine: MachineType, hasNode: Bool, hasImage: Bool) -> String? {
        if !hasNode, machine.isRetired { return "retired by the cloud" }
        if !hasNode, machine.facts["gpu-count"] == "0" { return "a fraction of a GPU, which Karpenter counts as none" }
        return hasImage ? nil : "no image in status.amis of the node class"
    }

    /// The cloud of each API group of node classes.
    static let clouds: [String: MachineType.Cloud] = [
        "karpenter.k8s.aws": .aws, "eks.amazonaws.com": .aws, "karpenter.azure.com": .azure,
    ]
}
