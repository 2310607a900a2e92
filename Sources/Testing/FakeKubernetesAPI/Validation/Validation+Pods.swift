import KubernetesAPI

/// Validates the spec of a pod or template, in addition to `FieldRules`.
extension Validation {
    static func podSpec(_ spec: JSONTree, at path: String, isPod: Bool) -> [Cause] {
        self.containers(spec, at: path, isPod: isPod) + self.hostNetwork(spec, at: path, isPod: isPod)
            + self.volumes(spec, at: path, isPod: isPod) + self.sharing(spec, at: path)
            + self.nameServers(spec, at: path) + self.labels(spec["nodeSelector"], at: "\(path).nodeSelector")
            + self.gates(spec, at: path) + self.spread(spec, at: path) + self.claims(spec, at: path)
            + PodResources.causes(["limits": spec["overhead"] ?? [:]], at: "\(path).overhead")
            + self.podResources(spec, at: path) + self.deadline(spec, at: path) + (isPod ? self.group(spec) : [])
    }

    // MARK: Containers

    private static func containers(_ spec: JSONTree, at path: String, isPod: Bool) -> [Cause] {
        let containers = spec["containers"]?.elements ?? []
        guard !containers.isEmpty else { return [.required("\(path).containers", "")] }
        let volumes = self.soundVolumes(spec, isPod: isPod)
        let claims = (spec["resourceClaims"]?.elements ?? []).compactMap { $0["name"]?.string }
        var names: Set<String> = []
        var causes: [Cause] = []
        for list in ["containers", "initContainers"] {
            for (index, container) in (spec[list]?.elements ?? []).enumerated() {
                let place = "\(path).\(list)[\(index)]"
                let name = container["name"]?.string ?? ""
                if !names.insert(name).inserted { causes.append(.duplicate("\(place).name", "\"\(name)\"")) }
                causes += self.mounts(container, volumes, at: place)
                causes += self.sleeps(container, spec["terminationGracePeriodSeconds"]?.integer ?? 0, at: place)
                causes += self.claims(of: container, claims, at: "\(place).resources.claims")
                causes += self.probes(container, isInit: list == "initContainers", at: place)
            }
        }
        return causes + self.hostPorts(containers, at: "\(path).containers")
    }

    private static func mounts(_ container: JSONTree, _ volumes: Set<String>, at path: String) -> [Cause] {
        var causes: [Cause] = []
        var paths: Set<String> = []
        let list = "\(path).volumeMounts"
        for (index, mount) in (container["volumeMounts"]?.elements ?? []).enumerated() {
            let place = "\(list)[\(index)]"
            let (name, target) = (mount["name"]?.string ?? "", mount["mountPath"]?.string ?? "")
            if name.isEmpty { causes.append(.required("\(place).name", "")) }
            if !volumes.contains(name) { causes.append(.notFound("\(place).name", name)) }
            if target.isEmpty { causes.append(.required("\(place).mountPath", "")) }
            if !paths.insert(target).inserted {
                causes.append(.invalid("\(place).mountPath", "\"\(target)\": must be unique"))
            }
            // The real server does not report the mount's position here.
            for field in ["subPath", "subPathExpr"] {
                let steps = (mount[field]?.string ?? "").split(separator: "/", omittingEmptySubsequences: false)
                if steps.count > 1, steps[0].isEmpty {
                    causes.append(.invalid("\(list).\(field)", "must be a relative path"))
                }
                if steps.contains("..") { causes.append(.invalid("\(list).\(field)", "must not contain '..'")) }
            }
        }
        for (index, device) in (container["volumeDevices"]?.elements ?? []).enumerated() {
            let name = device["name"]?.string ?? ""
            if !volumes.contains(name) { causes.append(.notFound("\(path).volumeDevices[\(index)].name", name)) }
        }
        return causes
    }

    /// The `sleep` action of a `postStart` or `preStop` hook must not be longer than the pod's termination grace
    /// period.
    private static func sleeps(_ container: JSONTree, _ graceSeconds: Int64, at path: String) -> [Cause] {
        ["postStart", "preStop"].compactMap { hook in
            guard let seconds = container[path: ["lifecycle", hook, "sleep", "seconds"]]?.integer,
                !(0...max(0, graceSeconds)).contains(seconds)
            else { return nil }
            let rule = "must be non-negative and at most terminationGracePeriodSeconds (\(graceSeconds))"
            return .invalid("\(path).lifecycle.\(hook).sleep", "\(seconds): \(rule)")
        }
    }

    private static func probes(_ container: JSONTree, isInit: Bool, at path: String) -> [Cause] {
        let fields = ["lifecycle", "livenessProbe", "readinessProbe", "startupProbe"].filter { container[$0] != nil }
        if isInit, container["restartPolicy"] != "Always" {
            return fields.map {
                .forbidden("\(path).\($0)", "may not be set for init containers without restartPolicy=Always")
            }
        }
        return fields.compactMap { field in
            let probe = container[field] ?? [:]
            if field == "readinessProbe" {
                return probe["terminationGracePeriodSeconds"] == nil
                    ? nil
                    : .invalid("\(path).\(field).terminationGracePeriodSeconds", "must not be set for readinessProbes")
            }
            guard field != "lifecycle", probe["successThreshold"] != 1 else { return nil }
            return .invalid("\(path).\(field).successThreshold", "must be 1")
        }
    }

    private static func hostPorts(_ containers: [JSONTree], at path: String) -> [Cause] {
        var seen: Set<String> = []
        return containers.enumerated().flatMap { index, container in
            (container["ports"]?.elements ?? []).enumerated().compactMap { position, port -> Cause? in
                guard let number = port["hostPort"]?.integer, number != 0 else { return nil }
                let key = "\(port["protocol"]?.string ?? "")/\(port["hostIP"]?.string ?? "")/\(number)"
                if seen.insert(key).inserted { return nil }
                return .duplicate("\(path)[\(index)].ports[\(position)].hostPort", "\"\(key)\"")
            }
        }
    }

    private static func hostNetwork(_ spec: JSONTree, at path: String, isPod: Bool) -> [Cause] {
        guard spec["hostNetwork"] == .boolean(true) else { return [] }
        return (spec["containers"]?.elements ?? []).enumerated().flatMap { index, container in
            (container["ports"]?.elements ?? []).enumerated().compactMap { position, port -> Cause? in
                guard port["hostPort"] != port["containerPort"], isPod || port["hostPort"] != nil else { return nil }
                let place = "\(path).containers[\(index)].ports[\(position)].hostPort"
                return .invalid(place, "must match `containerPort` when `hostNetwork` is true")
            }
        }
    }

    // MARK: What containers share

    private static func volumes(_ spec: JSONTree, at path: String, isPod: Bool) -> [Cause] {
        let unnamed = (spec["volumes"]?.elements ?? []).enumerated().filter { isPod && self.lacksImage($1) }
        return self.repeated(spec["volumes"], "name", at: "\(path).volumes")
            + unnamed.map { .required("\(path).volumes[\($0.offset)].image.reference", "") }
    }

    /// Whether an image volume has no `reference`. Templates may omit the reference, because it can be set when pods
    /// are created.
    private static func lacksImage(_ volume: JSONTree) -> Bool {
        volume["image"] != nil && volume[path: ["image", "reference"]]?.string ?? "" == ""
    }

    /// The names of all valid volumes. Mounts can only refer to these.
    private static func soundVolumes(_ spec: JSONTree, isPod: Bool) -> Set<String> {
        guard let type = BuiltInType.all["v1.Volume"] else { return [] }
        let sound = (spec["volumes"]?.elements ?? []).filter { volume in
            self.values(type, volume, at: "").isEmpty && !(isPod && self.lacksImage(volume))
        }
        return Set(sound.compactMap { $0["name"]?.string })
    }

    /// An error for each element whose key has already occurred in the list.
    ///
    /// - Parameter isKeyTold: Whether an error's path ends with the key field, or with the element's index.
    static func repeated(_ list: JSONTree?, _ key: String, at path: String, isKeyTold: Bool = true) -> [Cause] {
        var seen: Set<String> = []
        return (list?.elements ?? []).enumerated().compactMap { index, element in
            let name = element[key]?.string ?? ""
            if name.isEmpty || seen.insert(name).inserted { return nil }
            return .duplicate("\(path)[\(index)]" + (isKeyTold ? ".\(key)" : ""), "\"\(name)\"")
        }
    }

    /// Validates the settings for shared Linux namespaces, such as `hostPID`, `hostUsers` and `shareProcessNamespace`.
    private static func sharing(_ spec: JSONTree, at path: String) -> [Cause] {
        var causes: [Cause] = []
        if spec["hostPID"] == .boolean(true), spec["shareProcessNamespace"] == .boolean(true) {
            let place = "\(path).securityContext.shareProcessNamespace"
            causes.append(.invalid(place, "true: cannot be enabled together with hostPID"))
        }
        guard spec["hostUsers"] == .boolean(false) else { return causes }
        return causes
            + ["hostNetwork", "hostPID", "hostIPC"].filter { spec[$0] == .boolean(true) }
            .map { .forbidden("\(path).\($0)", "when `hostUsers` is false") }
    }

    private static func claims(_ spec: JSONTree, at path: String) -> [Cause] {
        let list = "\(path).resourceClaims"
        let causes = (spec["resourceClaims"]?.elements ?? []).enumerated().compactMap { index, claim -> Cause? in
            let count = ["resourceClaimName", "resourceClaimTemplateName"].count { claim[$0] != nil }
            let rule = "exactly one of `resourceClaimName`, `resourceClaimTemplateName` is needed"
            return count == 1 ? nil : .invalid("\(list)[\(index)]", rule)
        }
        return causes + self.repeated(spec["resourceClaims"], "name", at: list)
    }

    private static func claims(of container: JSONTree, _ known: [String], at path: String) -> [Cause] {
        (container[path: ["resources", "claims"]]?.elements ?? []).enumerated().compactMap { index, claim in
            let name = claim["name"]?.string ?? ""
            if name.isEmpty { return .required("\(path)[\(index)]", "") }
            return known.contains(name) ? nil : .notFound("\(path)[\(index)]", name)
        }
    }

    private static func nameServers(_ spec: JSONTree, at path: String) -> [Cause] {
        let config = spec["dnsConfig"]
        let servers = config?["nameservers"]?.elements ?? []
        if spec["dnsPolicy"] == "None", servers.isEmpty {
            let place = config == nil ? "\(path).dnsConfig" : "\(path).dnsConfig.nameservers"
            return [.required(place, "must be provided when `dnsPolicy` is None")]
        }
        var causes = servers.enumerated().flatMap { index, server in
            self.name(.address, server.string ?? "", at: "\(path).dnsConfig.nameservers[\(index)]")
        }
        if servers.count > 3 {
            causes.append(.invalid("\(path).dnsConfig.nameservers", "must not have more than 3 nameservers"))
        }
        for (index, search) in (config?["searches"]?.elements ?? []).enumerated() where search != "." {
            let text = search.string ?? ""
            // Search domains may contain underscores and end with a dot.
            let plain = (text.hasSuffix(".") ? String(text.dropLast()) : text).replacing("_", with: "x")
            causes += NameRule.subdomain.problems(plain).map {
                .invalid("\(path).dnsConfig.searches[\(index)]", "\"\(text)\": \($0)")
            }
        }
        for (index, option) in (config?["options"]?.elements ?? []).enumerated() where option["name"] ?? "" == "" {
            causes.append(.required("\(path).dnsConfig.options[\(index)]", "must not be empty"))
        }
        return causes
    }

    private static func deadline(_ spec: JSONTree, at path: String) -> [Cause] {
        guard let deadline = spec["activeDeadlineSeconds"]?.integer, !(1...Int64(Int32.max)).contains(deadline) else {
            return []
        }
        return [.invalid("\(path).activeDeadlineSeconds", "\(deadline): must be between 1 and 2147483647, inclusive")]
    }

    private static func gates(_ spec: JSONTree, at path: String) -> [Cause] {
        var seen: Set<String> = []
        return (spec["schedulingGates"]?.elements ?? []).enumerated().flatMap { index, gate -> [Cause] in
            let (name, place) = (gate["name"]?.string ?? "", "\(path).schedulingGates[\(index)]")
            let isNew = seen.insert(name).inserted
            return self.name(.qualified, name, at: place) + (isNew ? [] : [.duplicate(place, "\"\(name)\"")])
        }
    }

    private static func spread(_ spec: JSONTree, at path: String) -> [Cause] {
        let constraints = spec["topologySpreadConstraints"]?.elements ?? []
        return constraints.enumerated().flatMap { index, constraint -> [Cause] in
            let place = "\(path).topologySpreadConstraints[\(index)]"
            let pair = ["topologyKey", "whenUnsatisfiable"]
            var causes: [Cause] = []
            if constraints[(index + 1)...].contains(where: { other in pair.allSatisfy { other[$0] == constraint[$0] } })
            {
                causes.append(.duplicate("\(place).{topologyKey, whenUnsatisfiable}", constraint.text))
            }
            if constraint["minDomains"] != nil, constraint["whenUnsatisfiable"] != "DoNotSchedule" {
                causes.append(
                    .invalid("\(place).minDomains", "can only use minDomains if whenUnsatisfiable=DoNotSchedule"))
            }
            if constraint["matchLabelKeys"] != nil, constraint["labelSelector"] == nil {
                causes.append(
                    .forbidden("\(place).matchLabelKeys", "must not be specified when labelSelector is not set"))
            }
            return causes
        }
    }

    // MARK: Pods

    /// Rules that apply only to new pods.
    static func newPod(_ pod: JSONTree) -> [Cause] {
        let spec = pod["spec"] ?? [:]
        var causes: [Cause] = []
        if spec["ephemeralContainers"] != nil {
            causes.append(.forbidden("spec.ephemeralContainers", "cannot be set on create"))
        }
        if spec["schedulingGates"] != nil, spec["nodeName"] != nil {
            causes.append(.forbidden("spec.nodeName", "cannot be set until all schedulingGates have been cleared"))
        }
        let mirror = "kubernetes.io/config.mirror"
        if pod[path: ["metadata", "annotations", mirror]] != nil, spec["nodeName"] == nil {
            let text = "must set spec.nodeName if mirror pod annotation is set"
            causes.append(.invalid("metadata.annotations[\(mirror)]", text))
        }
        return causes + self.images(spec) + self.deletionCost(pod)
    }

    /// Validates the annotation with the deletion cost of a pod in its ReplicaSet.
    static func deletionCost(_ pod: JSONTree) -> [Cause] {
        let annotation = "controller.kubernetes.io/pod-deletion-cost"
        guard let text = pod[path: ["metadata", "annotations", annotation]]?.string else { return [] }
        let isPlain = text.wholeMatch(of: /0|-[0-9]+|[1-9][0-9]*/) != nil
        guard !isPlain || Int32(text) == nil else { return [] }
        return [.invalid("metadata.annotations[\(annotation)]", "\"\(text)\": must be a 32bit integer")]
    }

    static func images(_ spec: JSONTree) -> [Cause] {
        ["containers", "initContainers"].flatMap { list in
            (spec[list]?.elements ?? []).enumerated().compactMap { index, container -> Cause? in
                guard let image = container["image"]?.string, image.first == " " || image.last == " " else {
                    return nil
                }
                return .invalid("spec.\(list)[\(index)].image", "must not have leading or trailing whitespace")
            }
        }
    }
}
