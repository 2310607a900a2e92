import KubernetesAPI

/// Checks whether a pod was created from a pod template. The pod may have extra fields, because the API server adds
/// some.
enum TemplateComparison {
    static func isMade(_ pod: ManifestObject, from template: JSONValue) -> Bool {
        let metadata = ["labels", "annotations"].allSatisfy { key in
            self.isStated(template["metadata"]?[key], in: pod.value["metadata"]?[key])
        }
        return metadata && self.isStated(template["spec"], in: pod.value["spec"])
            && self.devices(template["spec"]) == self.devices(pod.value["spec"])
    }

    /// Whether a part of a manifest says the same as that part of the exported object, which may have more fields.
    static func isSame(_ wanted: JSONValue?, as found: JSONValue?, allowingMoreReplicas: Bool = false) -> Bool {
        guard let wanted, !wanted.isNull else { return true }
        if wanted.isObject {
            // The API server adds no limits, so one that the manifest lacks is removed.
            let (limits, before) = (wanted["limits"]?.members.map(\.key), found?["limits"]?.members.map(\.key))
            guard limits == nil || Set(limits ?? []) == Set(before ?? []) else { return false }
            return wanted.members.allSatisfy { key, value in
                if allowingMoreReplicas, key.lowercased().hasSuffix("replicas"), let count = value.integer {
                    return count >= found?[key]?.integer ?? 1
                }
                return self.isSame(value, as: found?[key], allowingMoreReplicas: allowingMoreReplicas)
            }
        }
        guard wanted.kind == .array else {
            // The API server leaves out fields that have their zero value.
            let isZero = wanted.boolean == false || wanted.string == "" || wanted.integer == 0
            return found == nil ? isZero : self.isStated(wanted, in: found)
        }
        let (elements, others) = (Array(wanted.elements), found.map { Array($0.elements) } ?? [])
        return elements.count == others.count
            && zip(elements, others).allSatisfy { self.isSame($0, as: $1, allowingMoreReplicas: allowingMoreReplicas) }
    }

    /// Whether `found` contains everything in `wanted`.
    private static func isStated(_ wanted: JSONValue?, in found: JSONValue?) -> Bool {
        guard let wanted, !wanted.isNull else { return true }
        if wanted.isObject {
            return wanted.members.allSatisfy { self.isStated($0.value, in: found?[$0.key]) }
        }
        if wanted.kind == .array {
            let others = found.map { Array($0.elements) } ?? []
            return wanted.elements.allSatisfy { element in others.contains { self.isStated(element, in: $0) } }
        }
        guard let found else { return false }
        let (left, right) = (self.text(wanted), self.text(found))
        if left == right { return true }
        // The API server writes `1000m` as `1`.
        guard let first = try? Quantity(parsing: left), let second = try? Quantity(parsing: right) else { return false }
        return !(first < second) && !(second < first)
    }

    private static func text(_ value: JSONValue) -> String {
        value.string ?? String(decoding: value.text, as: UTF8.self)
    }

    /// The limits for extended resources, by container. A pod's limits have to equal its template's exactly, because
    /// admission does not add such limits.
    private static func devices(_ spec: JSONValue?) -> [String: String] {
        var devices: [String: String] = [:]
        for container in spec?["containers"]?.elements.map(\.self) ?? [] {
            for (name, amount) in container["resources"]?["limits"]?.members.map({ ($0.key, $0.value) }) ?? []
            where name.contains("/") { devices["\(container["name"]?.string ?? "") \(name)"] = self.text(amount) }
        }
        return devices
    }
}
