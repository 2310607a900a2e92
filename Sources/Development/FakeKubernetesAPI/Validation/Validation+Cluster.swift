import KubernetesAPI

/// Validates nodes, leases and conditions.
extension Validation {
    static func node(_ node: JSONTree, old: JSONTree?, isStatus: Bool = false) -> [Cause] {
        var taints: [Cause] = []
        var seen: Set<String> = []
        for (index, taint) in (node[path: ["spec", "taints"]]?.elements ?? []).enumerated() {
            let path = "metadata.taints[\(index)]"
            let (key, effect) = (taint["key"]?.string ?? "", taint["effect"]?.string ?? "")
            taints += self.name(.qualified, key, at: "\(path).key")
            taints +=
                NameRule.labelValue.allows(taint["value"]?.string ?? "")
                ? [] : [.invalid("\(path).value", "must be a label")]
            taints += self.effect(effect, at: path)
            if !seen.insert("\(key):\(effect)").inserted { taints.append(.duplicate(path, taint.text)) }
        }
        let amounts = ["capacity", "allocatable"].flatMap { list in
            (node[path: ["status", list]]?.members ?? []).flatMap {
                PodResources.amount($0.key, $0.value, at: "status.\(list).\($0.key)")
            }
        }
        let ranges = (node[path: ["spec", "podCIDRs"]]?.elements ?? []).enumerated().compactMap {
            index, range -> Cause? in
            let parts = (range.string ?? "").split(separator: "/").map(String.init)
            let isRange = parts.count == 2 && NameRule.isAddress(parts[0]) && (0...128).contains(Int(parts[1]) ?? -1)
            return isRange
                ? nil
                : .invalid("spec.podCIDRs[\(index)]", "must be a valid CIDR value, (e.g. 10.9.8.0/24 or 2001:db8::/64)")
        }
        guard let old else { return taints + amounts + ranges }
        // As in the real server, a node is first validated like a new one, unless only its status is written. Errors
        // are therefore repeated.
        var causes = isStatus ? taints + amounts : taints + amounts + ranges + taints + amounts
        var addresses: [JSONTree] = []
        for (index, address) in (node[path: ["status", "addresses"]]?.elements ?? []).enumerated() {
            if addresses.contains(address) { causes.append(.duplicate("status.addresses[\(index)]", address.text)) }
            addresses.append(address)
        }
        for (field, name) in [("podCIDRs", "podCIDR"), ("providerID", "providerID")] {
            guard let before = old[path: ["spec", field]], before != node[path: ["spec", field]] else { continue }
            causes.append(.forbidden("spec.\(field)", "node updates may not change \(name) except from \"\" to valid"))
        }
        return causes
    }

    static func lease(_ lease: JSONTree) -> [Cause] {
        var causes: [Cause] = []
        if let duration = lease[path: ["spec", "leaseDurationSeconds"]]?.integer, duration <= 0 {
            causes.append(.invalid("spec.leaseDurationSeconds", "\(duration): must be greater than 0"))
        }
        if let count = lease[path: ["spec", "leaseTransitions"]]?.integer, count < 0 {
            causes.append(.invalid("spec.leaseTransitions", "\(count): must be greater than or equal to 0"))
        }
        return causes
    }

    /// Validates conditions of the standard `metav1.Condition` type.
    static func conditions(_ conditions: JSONTree?, at path: String) -> [Cause] {
        var seen: Set<String> = []
        return (conditions?.elements ?? []).enumerated().flatMap { index, condition -> [Cause] in
            let place = "\(path)[\(index)]"
            let (type, status) = (condition["type"]?.string ?? "", condition["status"]?.string ?? "")
            var causes: [Cause] = seen.insert(type).inserted ? [] : [.duplicate(place, "\"\(type)\"")]
            for field in ["type", "status", "lastTransitionTime", "reason"]
            where [nil, .null, ""].contains(condition[field]) { causes.append(.required("\(place).\(field)", "")) }
            if !type.isEmpty { causes += self.name(.qualified, type, at: "\(place).type") }
            let known = ["False", "True", "Unknown"]
            if !status.isEmpty, !known.contains(status) {
                causes.append(.notSupported("\(place).status", status, known))
            }
            if let reason = condition["reason"]?.string, !reason.isEmpty,
                reason.wholeMatch(of: /[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?/) == nil
            {
                causes.append(.invalid("\(place).reason", "\"\(reason)\": must be a word"))
            }
            return causes
        }
    }
}
