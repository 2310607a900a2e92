import KubernetesAPI

/// The resource requests and limits of pods and their containers.
enum PodResources {
    typealias Cause = APIFailure.Cause

    static func thousandths(_ amount: JSONTree) -> Int64 {
        CanonicalQuantity.text(amount).flatMap { try? Quantity(parsing: $0) }?.thousandths(rounding: .up) ?? 0
    }

    /// A pod's effective request or limit for a resource. Containers that run at the same time are added up; of the
    /// init containers, only the largest counts.
    static func sum(of kind: String, _ resource: String, _ spec: JSONTree) -> JSONTree? {
        func amount(_ container: JSONTree) -> Int64? {
            container[path: ["resources", kind, resource]].map(self.thousandths)
        }
        var total = (spec["containers"]?.elements ?? []).compactMap(amount)
        var (beside, largest): (Int64, Int64) = (0, 0)
        for container in spec["initContainers"]?.elements ?? [] {
            guard let amount = amount(container) else { continue }
            if container["restartPolicy"] == "Always" { beside += amount }
            largest = max(largest, container["restartPolicy"] == "Always" ? beside : beside + amount)
        }
        guard !total.isEmpty || largest > 0 else { return nil }
        total.append(beside)
        let sum = max(total.reduce(0, &+), largest)
        return CanonicalQuantity.text(.string("\(sum)m")).map(JSONTree.string)
    }

    // MARK: Quality of service

    /// The quality of service class. Only CPU and memory count, and only if they are not zero.
    static func qualityClass(of spec: JSONTree) -> String {
        let hasOwn = ["limits", "requests"].contains { spec[path: ["resources", $0]]?.members.isEmpty == false }
        let holders = hasOwn ? [spec] : ["containers", "initContainers"].flatMap { spec[$0]?.elements ?? [] }
        var sums: [String: [String: Int64]] = ["limits": [:], "requests": [:]]
        var areAllLimited = true
        for holder in holders {
            for (kind, resource) in [
                ("limits", "cpu"), ("limits", "memory"), ("requests", "cpu"), ("requests", "memory"),
            ] {
                let amount = holder[path: ["resources", kind, resource]].map(self.thousandths) ?? 0
                if amount > 0 {
                    sums[kind]?[resource, default: 0] += amount
                } else if kind == "limits" {
                    areAllLimited = false
                }
            }
        }
        if sums.values.allSatisfy(\.isEmpty) { return "BestEffort" }
        return areAllLimited && sums["limits"] == sums["requests"] ? "Guaranteed" : "Burstable"
    }

    // MARK: Validation

    /// - Parameter isPod: Whether these are the resources of a whole pod, which can only be CPU and memory.
    static func causes(_ resources: JSONTree, at path: String, isPod: Bool = false) -> [Cause] {
        var causes: [Cause] = []
        for kind in ["limits", "requests"] {
            for amount in resources[kind]?.members ?? [] {
                let place = "\(path).\(kind)[\(amount.key)]"
                causes +=
                    self.name(amount.key, at: place, isPod: isPod) + self.amount(amount.key, amount.value, at: place)
            }
        }
        for request in resources["requests"]?.members ?? [] {
            let amount = self.thousandths(request.value)
            if let limit = resources["limits"]?[request.key].map(self.thousandths) {
                let isRefused = self.canBeOvercommitted(request.key) ? amount > limit : amount != limit
                if isRefused {
                    causes.append(
                        .invalid("\(path).requests", "\(request.value.text): must fit the \(request.key) limit"))
                }
            } else if !self.canBeOvercommitted(request.key) {
                causes.append(.required("\(path).limits", "Limit must be set for non overcommitable resources"))
            }
        }
        let names = Set(["limits", "requests"].flatMap { resources[$0]?.members.map(\.key) ?? [] })
        if names.contains(where: { $0.hasPrefix("hugepages-") }), names.isDisjoint(with: ["cpu", "memory"]) {
            causes.append(.forbidden(path, "HugePages require cpu or memory"))
        }
        return causes
    }

    private static let standard: Set<String> = [
        "cpu", "memory", "ephemeral-storage", "storage", "pods", "services", "secrets", "configmaps", "resourcequotas",
        "persistentvolumeclaims", "replicationcontrollers", "services.nodeports", "services.loadbalancers",
    ]

    private static func name(_ name: String, at path: String, isPod: Bool) -> [Cause] {
        var causes = Validation.name(.qualified, name, at: path)
        let (isPlain, isPages) = (!name.contains("/"), name.hasPrefix("hugepages-"))
        if isPlain, causes.isEmpty, !isPages {
            let amounts = ["requests.", "limits."].reduce(name) {
                $0.hasPrefix($1) ? String($0.dropFirst($1.count)) : $0
            }
            if !Self.standard.contains(amounts) {
                causes.append(.invalid(path, "\"\(name)\": must be a standard resource type or fully qualified"))
            }
        }
        if isPod {
            let supported = ["cpu", "hugepages-", "memory"]
            let isKnown = isPages || ["cpu", "memory"].contains(name)
            return causes.isEmpty && !isKnown ? [.notSupported(path, name, supported)] : causes
        }
        if isPlain {
            if !isPages, !["cpu", "memory", "ephemeral-storage"].contains(name) {
                causes.append(.invalid(path, "\"\(name)\": must be a standard resource for containers"))
            }
        } else if !name.contains("kubernetes.io/"), !self.isExtended(name) {
            causes.append(.invalid(path, "\"\(name)\": doesn't follow extended resource name standard"))
        }
        return causes
    }

    private static func isExtended(_ name: String) -> Bool {
        name.contains("/") && !name.contains("kubernetes.io/") && !name.hasPrefix("requests.")
            && NameRule.qualified.allows("requests.\(name)")
    }

    /// Validates an amount of a resource.
    static func amount(_ name: String, _ value: JSONTree, at path: String) -> [Cause] {
        let amount = self.thousandths(value)
        var causes: [Cause] = amount < 0 ? [.invalid(path, "\(value.text): must be greater than or equal to 0")] : []
        if self.isExtended(name) || name == "pods", amount % 1_000 != 0 {
            causes.append(.invalid(path, "\(value.text): must be an integer"))
        }
        return causes
    }

    private static func canBeOvercommitted(_ name: String) -> Bool {
        (!name.contains("/") || name.contains("kubernetes.io/")) && !name.hasPrefix("hugepages-")
    }
}

extension Validation {
    /// Validates pod-level `resources`. Pod-level requests must be at least the sum of the containers' requests.
    static func podResources(_ spec: JSONTree, at path: String) -> [Cause] {
        guard let resources = spec["resources"] else { return [] }
        var causes = PodResources.causes(resources, at: "\(path).resources", isPod: true)
        for request in resources["requests"]?.members ?? [] {
            guard let sum = PodResources.sum(of: "requests", request.key, spec) else { continue }
            if PodResources.thousandths(sum) > PodResources.thousandths(request.value) {
                let text = "must be greater than or equal to aggregate container requests of \(sum.text)"
                causes.append(.invalid("\(path).resources.requests[\(request.key)]", text))
            }
        }
        return causes
    }
}
