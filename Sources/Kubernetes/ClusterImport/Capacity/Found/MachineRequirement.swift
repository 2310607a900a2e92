import KubernetesAPI
import SchedulingModel

/// A requirement in a Karpenter NodePool or NodeOverlay.
typealias MachineRequirement = ProviderSetting.NodeClaims.Requirement

extension MachineRequirement {
    /// A malformed entry becomes a requirement that cannot be evaluated, so that it admits nothing.
    static func all(in list: JSONValue?) -> [MachineRequirement] {
        (list.map { Array($0.elements) } ?? []).map { value in
            let values = value["values"].map { $0.elements.compactMap { $0.string ?? $0.integer.map(String.init) } }
            return MachineRequirement(
                key: value["key"]?.string ?? "", operation: value["operator"]?.string ?? "", values: values ?? [])
        }
    }

    /// Whether the label is user-defined and does not describe the machine. For such a label, a new node gets the value
    /// that its pods select.
    var isOwnLabel: Bool {
        if self.key == MachineType.gpuPresentLabel { return false }
        guard let slash = self.key.firstIndex(of: "/") else { return !self.key.isEmpty }
        let domain = self.key[..<slash]
        func isIn(_ domains: [String]) -> Bool { domains.contains { domain == $0 || domain.hasSuffix(".\($0)") } }
        if domain == "node.kubernetes.io" { return !["/instance-type", "/windows-build"].contains(self.key[slash...]) }
        // Each provider describes its machines in a domain of its own, such as `karpenter.k8s.gcp`.
        if domain.hasPrefix("karpenter.") || domain.hasPrefix("karpenter-") { return false }
        return isIn(Self.usersDomains) || !isIn(Self.knownDomains)
    }

    private static let knownDomains = [
        "kubernetes.io", "k8s.io", "karpenter.sh", "k8s.aws", "amazonaws.com", "azure.com", "google.com",
    ]
    /// The parts of these domains that Karpenter leaves to users.
    private static let usersDomains = ["node-restriction.kubernetes.io", "kops.k8s.io"]

    /// Whether a node with this value meets the requirement; nil if the requirement is malformed.
    ///
    /// - Parameter value: Nil if the node does not have the label.
    func admits(_ value: String?) -> Bool? {
        func compare(_ isRight: (Int64, Int64) -> Bool) -> Bool? {
            self.values.first.flatMap { Int64($0) }.map { bound in
                value.flatMap { Int64($0) }.map { isRight($0, bound) } ?? false
            }
        }
        return switch self.operation {
        case "In": value.map(self.values.contains) ?? false
        case "NotIn": !(value.map(self.values.contains) ?? false)
        case "Exists": value != nil
        case "DoesNotExist": value == nil
        case "Gt": compare(>)
        case "Lt": compare(<)
        case "Gte": compare(>=)
        case "Lte": compare(<=)
        default: nil
        }
    }

    /// The same condition in the model's terms. A malformed one matches nothing.
    var labelRequirement: LabelRequirement {
        let bound = self.values.first.flatMap { Int64($0) }
        let condition: LabelRequirement.Condition? =
            switch self.operation {
            case "In": .isIn(self.values)
            case "NotIn": .isNotIn(self.values)
            case "Exists": .exists
            case "DoesNotExist": .doesNotExist
            case "Gt": bound.map { .isGreater(than: $0) }
            case "Lt": bound.map { .isLess(than: $0) }
            case "Gte": bound.map { .isGreater(than: $0.subtractingSaturated(1)) }
            case "Lte": bound.map { .isLess(than: $0.addingSaturated(1)) }
            default: nil
            }
        return LabelRequirement(key: self.key, condition ?? .isIn([]))
    }

    /// Whether the requirement names something that only machines with accelerators have.
    var suggestsAccelerators: Bool {
        if self.key == MachineType.gpuPresentLabel { return self.admits(nil) == false && self.admits("true") == true }
        if self.key.contains("-gpu-") || self.key.contains("-accelerator-") {
            return ["In", "Exists", "Gt", "Gte"].contains(self.operation)
        }
        let namesTypes = ["instance-type", "-family", "-category", "sku-name", "sku-series"].contains(
            where: self.key.hasSuffix)
        return namesTypes && self.operation == "In"
            && self.values.contains { value in Self.acceleratedFamilies.contains { value.hasPrefix($0) } }
    }

    private static let acceleratedFamilies = ["p", "g", "inf", "trn", "dl", "N", "Standard_N"]
}

extension [MachineRequirement] {
    /// Whether the value meets all requirements on this label.
    func admit(_ value: String?, for key: String) -> Bool {
        self.allSatisfy { $0.key != key || $0.admits(value) == true }
    }
}
