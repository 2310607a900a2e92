import KubernetesAPI
import SchedulingModel

/// What a pod adds to the usage of a ResourceQuota, by quota resource name: `requests.cpu`, `limits.memory`,
/// `requests.nvidia.com/gpu`, `pods`.
struct PodUsage {
    private let amounts: [String: Int64]
    private let spec: PodSpec

    init(_ pod: Pod) {
        self.spec = pod.spec
        var amounts: [String: Int64] = ["pods": 1]
        for entry in ReadDemand(pod).effective.entries { amounts["requests.\(entry.name.rawValue)"] = entry.amount }
        var limited = pod
        for index in limited.spec.containers.indices { limited.spec.containers[index].resources.requests = [:] }
        for index in limited.spec.initContainers.indices { limited.spec.initContainers[index].resources.requests = [:] }
        for entry in ReadDemand(limited).effective.entries { amounts["limits.\(entry.name.rawValue)"] = entry.amount }
        for resource in Self.limitedByHAMi {
            amounts["limits.\(resource)"] = pod.spec.containers.reduce(Int64(0)) { sum, container in
                let limits = container.resources.limits
                let cards = max(1, limits["nvidia.com/gpu"]?.units(rounding: .up) ?? 1)
                return sum.addingSaturated((limits[resource]?.units(rounding: .up) ?? 0).multipliedSaturated(by: cards))
            }
        }
        self.amounts = amounts
    }

    /// HAMi enforces a `limits.` quota for these resources, and counts the amount once for each card.
    static let limitedByHAMi = ["nvidia.com/gpumem", "nvidia.com/gpucores"]

    /// - Parameter resource: The name that the quota uses.
    subscript(resource: String) -> Int64 { self.amounts[Self.canonical(resource)] ?? 0 }

    /// One name for each resource: in a quota, `cpu` means `requests.cpu` and `count/pods` means `pods`.
    static func canonical(_ resource: String) -> String {
        if resource == "count/pods" { return "pods" }
        let isShort = ["cpu", "memory", "ephemeral-storage"].contains(resource) || resource.hasPrefix("hugepages-")
        return isShort ? "requests.\(resource)" : resource
    }

    /// If a quota limits one of these resources, the API server rejects a pod whose containers do not all set it.
    static let named = ["requests.cpu", "requests.memory", "limits.cpu", "limits.memory"]

    /// The first container that does not set the resource; nil if all do.
    func containerWithout(_ resource: String) -> String? {
        let name = String(resource.drop { $0 != "." }.dropFirst())
        return (self.spec.containers + self.spec.initContainers).first { container in
            container.resources.limits[name] == nil
                && (resource.hasPrefix("limits.") || container.resources.requests[name] == nil)
        }?.name
    }

    // MARK: Scopes

    func isWithin(_ scopes: [ResourceQuota.Scope]) -> Bool { scopes.allSatisfy(self.isWithin) }

    private func isWithin(_ scope: ResourceQuota.Scope) -> Bool {
        switch scope.name {
        case "BestEffort": self.isBestEffort
        case "NotBestEffort": !self.isBestEffort
        case "Terminating": self.spec.hasActiveDeadline
        case "NotTerminating": !self.spec.hasActiveDeadline
        case "PriorityClass": self.hasPriorityClass(scope)
        case "CrossNamespacePodAffinity": self.namesOtherNamespaces
        default: false
        }
    }

    private var isBestEffort: Bool {
        (self.spec.containers + self.spec.initContainers).allSatisfy { container in
            ["cpu", "memory"].allSatisfy {
                container.resources.requests[$0] == nil && container.resources.limits[$0] == nil
            }
        }
    }

    private var namesOtherNamespaces: Bool {
        let affinity = self.spec.affinity
        let required = (affinity?.requiredPods ?? []) + (affinity?.requiredAntiPods ?? [])
        let preferred = (affinity?.preferredPods ?? []) + (affinity?.preferredAntiPods ?? [])
        return (required + preferred.map(\.term)).contains { !$0.namespaces.isEmpty || $0.namespaceSelector != nil }
    }

    private func hasPriorityClass(_ scope: ResourceQuota.Scope) -> Bool {
        let name = self.spec.priorityClassName
        return switch scope.operator {
        case .in: name.map(scope.values.contains) ?? false
        case .notIn: !(name.map(scope.values.contains) ?? false)
        case .exists: name != nil
        case .doesNotExist: name == nil
        case .greaterThan, .lessThan: false
        }
    }
}
