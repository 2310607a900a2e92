import KubernetesAPI
import SchedulingModel

/// A requirement in a Karpenter NodePool that restricts machine types.
struct MachineRequirement {
    let key: String
    let operation: String
    let values: [String]

    init?(_ value: JSONValue) {
        guard let key = value["key"]?.string, let operation = value["operator"]?.string else { return nil }
        self.key = key
        self.operation = operation
        self.values = value["values"].map { $0.elements.compactMap(\.string) } ?? []
    }

    /// Whether the label is user-defined and does not describe the machine. For such a label, a new node gets the value
    /// that its pods select.
    var isOwnLabel: Bool {
        guard let slash = self.key.firstIndex(of: "/") else { return true }
        let domain = self.key[..<slash]
        return !Self.knownDomains.contains { domain == $0 || domain.hasSuffix(".\($0)") }
    }

    private static let knownDomains = [
        "kubernetes.io", "k8s.io", "karpenter.sh", "k8s.aws", "amazonaws.com", "azure.com", "google.com",
    ]

    /// Whether the machine type meets the requirement; nil if Berth cannot evaluate it.
    func admits(_ machine: MachineType) -> Bool? {
        guard let known = machine.karpenterLabels[self.key] else {
            // If the NodePool lists GPU names, a machine type whose GPU name is unknown does not match.
            if self.operation == "In", self.key.hasSuffix("-gpu-name") { return false }
            // Machines with other accelerators, such as Trainium, have no labels about GPUs.
            let hasGPUs = machine.deviceResource?.rawValue.hasSuffix("/gpu") ?? false
            guard self.key.contains("-gpu-"), !hasGPUs else { return nil }
            return self.operation == "NotIn" || self.operation == "DoesNotExist"
        }
        let number = Int64(known)
        let bound = self.values.first.flatMap { Int64($0) }
        func compare(_ isRight: (Int64, Int64) -> Bool) -> Bool? {
            guard let number, let bound else { return nil }
            return isRight(number, bound)
        }
        return switch self.operation {
        case "In": self.values.contains(known)
        case "NotIn": !self.values.contains(known)
        case "Exists": true
        case "DoesNotExist": false
        case "Gt": compare(>)
        case "Lt": compare(<)
        case "Gte": compare(>=)
        case "Lte": compare(<=)
        default: nil
        }
    }
}
