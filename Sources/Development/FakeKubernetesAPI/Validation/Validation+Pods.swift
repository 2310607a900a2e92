import KubernetesAPI

/// Validates the parts of a pod that Berth writes or schedules by: containers, resources, gates and the choice of nodes.
extension Validation {
    static func podSpec(_ pod: JSONTree) -> [Cause] {
        let spec: JSONTree = pod["spec"] ?? [:]
        let values: [Cause] = BuiltInType.all["v1.PodSpec"].map { self.values($0, spec, at: "spec") } ?? []
        return values + self.containers(spec) + self.labels(spec["nodeSelector"], at: "spec.nodeSelector")
            + self.gates(spec) + self.podResources(spec, at: "spec") + self.group(spec)
    }

    private static func containers(_ spec: JSONTree) -> [Cause] {
        guard spec["containers"]?.elements.isEmpty == false else { return [.required("spec.containers", "")] }
        var names: Set<String> = []
        var causes: [Cause] = []
        for list in ["containers", "initContainers"] {
            for (index, container) in (spec[list]?.elements ?? []).enumerated() {
                let (name, place) = (container["name"]?.string ?? "", "spec.\(list)[\(index)]")
                causes += name.isEmpty ? [.required("\(place).name", "")] : self.name(.label, name, at: "\(place).name")
                if !names.insert(name).inserted { causes.append(.duplicate("\(place).name", "\"\(name)\"")) }
                if container["image"] == nil { causes.append(.required("\(place).image", "")) }
                causes += PodResources.causes(container["resources"] ?? [:], at: "\(place).resources")
            }
        }
        return causes
    }

    private static func gates(_ spec: JSONTree) -> [Cause] {
        var seen: Set<String> = []
        return (spec["schedulingGates"]?.elements ?? []).enumerated().flatMap { index, gate -> [Cause] in
            let (name, place) = (gate["name"]?.string ?? "", "spec.schedulingGates[\(index)]")
            let isNew = seen.insert(name).inserted
            return self.name(.qualified, name, at: place) + (isNew ? [] : [.duplicate(place, "\"\(name)\"")])
        }
    }

    /// Rules that apply only to new pods.
    static func newPod(_ pod: JSONTree) -> [Cause] {
        guard pod[path: ["spec", "schedulingGates"]] != nil, pod[path: ["spec", "nodeName"]] != nil else { return [] }
        return [.forbidden("spec.nodeName", "cannot be set until all schedulingGates have been cleared")]
    }
}
