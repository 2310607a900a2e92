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

    /// - Parameters:
    ///   - requirements: Those about the machine type.
    ///   - members: The NodePool's nodes, sorted by name.
    init(
        _ requirements: [MachineRequirement], _ claims: ProviderSetting.NodeClaims, members: [FoundNode],
        catalog: InstanceCatalog
    ) {
        let examples = Dictionary(members.compactMap { node in node.instanceType.map { ($0, node) } }) { first, _ in
            first
        }
        let learned = examples.values.compactMap(\.machine).filter { catalog[$0.name] == nil }.sorted {
            $0.name < $1.name
        }
        let cloud = Self.clouds[claims.nodeClass.group]
        let listed = catalog.all.filter { machine in
            // Karpenter itself buys no machine with a fraction of a GPU for a pod that requests one.
            examples[machine.name] != nil || cloud != nil && machine.cloud == cloud && machine.facts["gpu-count"] != "0"
        }
        for machine in (listed + learned.map(MachineType.init)).sorted(by: { $0.name < $1.name }) {
            let labels = machine.karpenterLabels.merging(machine.karpenterLabels(of: claims)) { $1 }
            let verdicts = requirements.map { requirement -> Bool? in
                if let value = labels[requirement.key] { return requirement.admits(value) }
                if let node = examples[machine.name] { return requirement.admits(node.labels[requirement.key]) }
                return machine.isKnownToLack(requirement.key) ? requirement.admits(nil) : nil
            }
            guard !verdicts.contains(false) else { continue }
            let open = zip(requirements, verdicts).filter { $0.1 == nil }.map(\.0.key)
            if open.isEmpty { self.allowed.append(machine) } else { self.doubts.formUnion(open) }
        }
        self.learned = learned.filter { own in self.allowed.contains { $0.name == own.name } }
        let named = requirements.filter { $0.key == "node.kubernetes.io/instance-type" && $0.suggestsAccelerators }
        self.unknown = named.flatMap(\.values).filter { catalog[$0] == nil && examples[$0] == nil }
    }

    /// The cloud of each API group of node classes.
    static let clouds: [String: MachineType.Cloud] = [
        "karpenter.k8s.aws": .aws, "eks.amazonaws.com": .aws, "karpenter.azure.com": .azure,
    ]
}
