import KubernetesAPI

/// Validates services, Ingresses and volumes, in addition to the rules for single fields.
extension Validation {
    // MARK: Network

    static func service(_ service: JSONTree, _ old: JSONTree?) -> [Cause] {
        var causes: [Cause] = []
        let spec = service["spec"] ?? [:]
        let ports = spec["ports"]?.elements ?? []
        let type = spec["type"]?.string ?? ""
        let (address, isHeadless) = (spec["clusterIP"]?.string ?? "", spec["clusterIP"] == "None")
        if ports.isEmpty, type != "ExternalName", !isHeadless { causes.append(.required("spec.ports", "")) }
        if type == "ExternalName", spec["externalName"]?.string ?? "" == "" {
            causes.append(.required("spec.externalName", ""))
        }
        for (index, port) in ports.enumerated() where ports.count > 1 && port["name"]?.string ?? "" == "" {
            causes.append(.required("spec.ports[\(index)].name", ""))
        }
        if !address.isEmpty, !isHeadless { causes += self.name(.address, address, at: "spec.clusterIPs[0]") }
        if let old, type != "ExternalName", old[path: ["spec", "type"]] != "ExternalName",
            spec["clusterIP"] != old[path: ["spec", "clusterIP"]]
        {
            causes.append(
                .invalid("spec.clusterIPs[0]", "\(spec["clusterIP"]?.text ?? "null"): may not change once set"))
        }
        return causes
    }

    static func serviceStatus(_ service: JSONTree) -> [Cause] {
        let ingress = service[path: ["status", "loadBalancer", "ingress"]]?.elements ?? []
        guard !ingress.isEmpty, service[path: ["spec", "type"]] != "LoadBalancer" else { return [] }
        return [.forbidden("status.loadBalancer.ingress", "may only be used when `spec.type` is 'LoadBalancer'")]
    }

    static func ingress(_ ingress: JSONTree) -> [Cause] {
        let spec = ingress["spec"] ?? [:]
        guard (spec["rules"]?.elements ?? []).isEmpty, spec["defaultBackend"] == nil else { return [] }
        return [.invalid("spec", "null: either `defaultBackend` or `rules` must be specified")]
    }

    // MARK: Volumes

    static func claim(_ claim: JSONTree, _ old: JSONTree?) -> [Cause] {
        let (spec, path) = (claim["spec"] ?? [:], "spec.resources[storage]")
        var causes: [Cause] = []
        if let size = spec[path: ["resources", "requests", "storage"]] {
            if PodResources.thousandths(size) <= 0 {
                causes.append(.invalid(path, "\(size.text): must be greater than zero"))
            }
        } else {
            causes.append(.required(path, ""))
        }
        guard let before = old?["spec"] else { return causes }
        let isBound = old?[path: ["status", "phase"]] == "Bound"
        var after = spec
        if before["volumeName"] == nil { after["volumeName"] = nil }
        // The storage class can change until the claim is bound.
        if !isBound { after["storageClassName"] = before["storageClassName"] }
        if isBound { after["resources"] = before["resources"] }
        after["volumeAttributesClassName"] = before["volumeAttributesClassName"]
        guard !self.isSame(after, before) else { return causes }
        let text =
            "spec is immutable after creation except resources.requests and volumeAttributesClassName for bound claims"
        return causes + [.forbidden("spec", text)]
    }

    private static let volumeFields: Set<String> = [
        "accessModes", "capacity", "claimRef", "mountOptions", "nodeAffinity", "persistentVolumeReclaimPolicy",
        "storageClassName", "volumeAttributesClassName", "volumeMode",
    ]

    static func volume(_ volume: JSONTree, _ old: JSONTree?) -> [Cause] {
        let spec = volume["spec"] ?? [:]
        let sources = spec.members.map(\.key).filter { !self.volumeFields.contains($0) }
        var causes: [Cause] = spec["capacity"] == nil ? [.required("spec.capacity", "")] : []
        if sources.isEmpty { causes.append(.required("spec", "must specify a volume type")) }
        causes += sources.dropFirst().map { .forbidden("spec.\($0)", "may not specify more than 1 volume type") }
        if spec["local"] != nil, spec["nodeAffinity"] == nil {
            causes.append(.required("spec.nodeAffinity", "Local volume requires node affinity"))
        }
        guard let before = old?["spec"] else { return causes }
        let changed = sources.filter { !self.isSame(spec[$0], before[$0]) }
        if !changed.isEmpty {
            causes.append(
                .forbidden("spec.persistentvolumesource", "spec.persistentvolumesource is immutable after creation"))
        }
        return causes + self.isFixed(volume, old, ["spec", "volumeMode"])
    }

    static func storageClass(_ object: JSONTree, _ old: JSONTree?) -> [Cause] {
        guard let old else { return [] }
        return ["parameters", "reclaimPolicy"].filter { !self.isSame(object[$0], old[$0]) }
            .map { .forbidden($0, "updates to \($0) are forbidden.") }
            + self.isFixed(object, old, ["provisioner"]) + self.isFixed(object, old, ["volumeBindingMode"])
    }
}
