import KubernetesAPI
import SchedulingModel

/// Emulates the LimitRanger admission plugin: sets missing requests and limits, and rejects pods outside the limits.
struct LimitRangeRule {
    private let range: LimitRange

    init(_ range: LimitRange) { self.range = range }

    /// - Returns: Why the pod is refused; nil if it is admitted.
    func apply(to pod: inout Pod) -> Problem? {
        let containers = self.range.items.filter { $0.type == "Container" }
        for item in containers {
            for index in pod.spec.containers.indices { Self.fill(&pod.spec.containers[index].resources, by: item) }
            for index in pod.spec.initContainers.indices {
                Self.fill(&pod.spec.initContainers[index].resources, by: item)
            }
        }
        let all = pod.spec.containers + pod.spec.initContainers
        for container in all {
            let field = "resources of the container \(container.name)"
            if let problem = self.excessOfLimit(container.resources, field) { return problem }
            for item in containers {
                if let problem = self.breach(of: item, by: container.resources, field) { return problem }
            }
        }
        for item in self.range.items where item.type == "Pod" {
            if let problem = self.breach(of: item, by: Self.sum(of: pod.spec), "resources of all containers") {
                return problem
            }
        }
        return nil
    }

    private static func fill(_ resources: inout ResourceRequirements, by item: LimitRange.Item) {
        // The API server copies limits to missing requests before any admission plugin runs.
        resources.requests.merge(resources.limits) { own, _ in own }
        resources.limits.merge(item.defaultLimits) { own, _ in own }
        resources.requests.merge(item.defaultRequests) { own, _ in own }
    }

    /// Refuses a request that is above the default limit.
    private func excessOfLimit(_ resources: ResourceRequirements, _ field: String) -> Problem? {
        let excess = resources.requests.sorted { $0.key < $1.key }.first { name, request in
            resources.limits[name].map { $0 < request } ?? false
        }
        return excess.map { name, request in
            .error(
                field, found: "a request for \(request) \(name)",
                expected: "at most the default limit of \(resources.limits[name]?.text ?? "") (\(self.title))")
        }
    }

    private func breach(of item: LimitRange.Item, by asked: ResourceRequirements, _ field: String) -> Problem? {
        for (name, most) in item.max.sorted(by: { $0.key < $1.key }) {
            let found = max(asked.limits[name] ?? .zero, asked.requests[name] ?? .zero)
            if asked.limits[name] == nil || most < found {
                return .error(
                    field, found: asked.limits[name] == nil ? "no limit for \(name)" : "\(found) \(name)",
                    expected: "at most \(most) (\(self.title))")
            }
        }
        for (name, least) in item.min.sorted(by: { $0.key < $1.key }) {
            guard let request = asked.requests[name], !(request < least) else {
                return .error(
                    field, found: "\(asked.requests[name]?.text ?? "no request for") \(name)",
                    expected: "at least \(least) (\(self.title))")
            }
        }
        for (name, ratio) in item.maxRatio.sorted(by: { $0.key < $1.key }) {
            guard let limit = asked.limits[name], let request = asked.requests[name], !request.isZero else { continue }
            let (most, found) = (ratio.thousandths(rounding: .down), limit.ratio(to: request))
            if found > Double(most) / 1000 {
                return .error(
                    field, found: "a limit of \(limit) \(name) for a request of \(request)",
                    expected: "at most \(ratio) times the request (\(self.title))")
            }
        }
        return nil
    }

    private var title: String { "LimitRange \(self.range.metadata.planNamespace)/\(self.range.metadata.name)" }

    /// The sum over the containers that run together, or the largest init container if it needs more.
    private static func sum(of spec: PodSpec) -> ResourceRequirements {
        let sidecars = spec.initContainers.filter(\.isSidecar).map(\.resources)
        var total = ResourceRequirements()
        for part in spec.containers.map(\.resources) + sidecars {
            total.requests.merge(part.requests) { $0 + $1 }
            total.limits.merge(part.limits) { $0 + $1 }
        }
        for container in spec.initContainers {
            total.requests.merge(container.resources.requests) { max($0, $1) }
            total.limits.merge(container.resources.limits) { max($0, $1) }
        }
        return total
    }
}
