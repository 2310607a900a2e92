/// Parts of a pod's spec that contradict each other, so that the API server refuses the pod.
struct RefusedPodSpec {
    private(set) var problems: [UnknownFields.Problem] = []
    /// The prefix of reported field paths: empty for a pod, `spec.template.` for a workload.
    private let path: String

    /// - Parameter object: A pod, or a workload with a pod template.
    init(_ object: ManifestObject) {
        let isPod = object.kind == "Pod"
        let template = isPod ? object.value : object.value["spec"]?["template"]
        self.path = isPod ? "" : "spec.template."
        guard let spec = template?["spec"] else { return }
        let containers = ["containers", "initContainers"].flatMap { spec[$0]?.elements.map(\.self) ?? [] }
        self.checkVolumes(spec, containers, made: object.value["spec"]?["volumeClaimTemplates"])
        self.checkPorts(spec)
        self.checkSpread(spec)
        if let name = Self.double(containers.compactMap { $0["name"]?.string }) {
            self.add("spec.containers", "two containers named \(name)", "unique names")
        }
        if let labels = template?["metadata"]?["labels"] {
            for (key, value) in labels.members where !Self.isLabelValue(value.string ?? "") {
                self.add(
                    "metadata.labels[\(key)]", "\"\(value.string ?? "")\"", "at most 63 letters, digits, -, _ and .")
            }
        }
        if spec["overhead"]?.members.contains(where: { _ in true }) ?? false, spec["runtimeClassName"]?.string == nil {
            self.add(
                "spec.overhead", "an overhead without a runtimeClassName",
                "none: the API server takes it from the RuntimeClass")
        }
        if spec["nodeName"]?.string?.isEmpty == false,
            spec["schedulingGates"]?.elements.contains(where: { _ in true }) ?? false
        {
            self.add("spec.nodeName", "a nodeName together with schedulingGates", "one of them")
        }
    }

    private mutating func add(_ field: String, _ found: String, _ expected: String) {
        var problem = UnknownFields.Problem(
            field: self.path + field, found: "\(found), which the API server refuses", expected: expected)
        problem.isFatal = true
        self.problems.append(problem)
    }

    // MARK: Volumes

    /// - Parameter made: A StatefulSet's `volumeClaimTemplates`. Containers can mount them without an entry in
    ///   `volumes`.
    private mutating func checkVolumes(_ spec: JSONValue, _ containers: [JSONValue], made: JSONValue?) {
        let volumes = spec["volumes"]?.elements.map(\.self) ?? []
        let names = volumes.compactMap { $0["name"]?.string }
        let claims = made?.elements.compactMap { $0["metadata"]?["name"]?.string } ?? []
        for container in containers {
            let mounts = container["volumeMounts"]?.elements.compactMap { $0["name"]?.string } ?? []
            if let name = mounts.first(where: { !names.contains($0) && !claims.contains($0) }) {
                let others = (names + claims).sorted().joined(separator: ", ")
                self.add(
                    "spec.containers[\(container["name"]?.string ?? "")].volumeMounts",
                    "the volume \(name) without an entry in volumes",
                    others.isEmpty ? "a volume of that name" : "one of \(others)")
            }
        }
        if let name = Self.double(names) {
            self.add("spec.volumes", "two volumes named \(name)", "unique names")
        }
        for volume in volumes {
            let sources = volume.members.filter { $0.key != "name" && !$0.value.isNull }.map(\.key)
            if sources.count > 1 {
                self.add(
                    "spec.volumes[\(volume["name"]?.string ?? "")]", sources.sorted().joined(separator: " and "),
                    "one source")
            }
        }
    }

    // MARK: Ports

    private mutating func checkPorts(_ spec: JSONValue) {
        var taken: Set<[String]> = []
        for container in spec["containers"]?.elements.map(\.self) ?? [] {
            for port in container["ports"]?.elements.map(\.self) ?? [] {
                guard let hostPort = port["hostPort"]?.integer, hostPort > 0 else { continue }
                if spec["hostNetwork"]?.boolean == true, port["containerPort"]?.integer != hostPort {
                    self.add(
                        "spec.containers[\(container["name"]?.string ?? "")].ports",
                        "host port \(hostPort) with a different containerPort and hostNetwork: true", "the same port")
                }
                let address = port["hostIP"]?.string ?? ""
                if !taken.insert(["\(hostPort)", port["protocol"]?.string ?? "TCP", address]).inserted {
                    self.add("spec.containers", "the host port \(hostPort) twice", "unique host ports")
                }
            }
        }
    }

    // MARK: Spread

    private mutating func checkSpread(_ spec: JSONValue) {
        let constraints = spec["topologySpreadConstraints"]?.elements.map(\.self) ?? []
        let field = "spec.topologySpreadConstraints"
        let keys = constraints.map { "\($0["topologyKey"]?.string ?? "") \($0["whenUnsatisfiable"]?.string ?? "")" }
        if let key = Self.double(keys) { self.add(field, "two constraints for \(key)", "one") }
        for constraint in constraints {
            if constraint["minDomains"]?.integer != nil, constraint["whenUnsatisfiable"]?.string != "DoNotSchedule" {
                self.add(
                    field, "minDomains with ScheduleAnyway", "whenUnsatisfiable: DoNotSchedule, or no minDomains")
            }
            let hasKeys = constraint["matchLabelKeys"]?.elements.contains { _ in true } ?? false
            if hasKeys, constraint["labelSelector"]?.isObject != true {
                self.add(field, "matchLabelKeys without a labelSelector", "both")
            }
        }
    }

    // MARK: Texts

    private static func double(_ names: [String]) -> String? {
        var seen: Set<String> = []
        return names.first { !seen.insert($0).inserted }
    }

    private static func isLabelValue(_ text: String) -> Bool {
        func isEnd(_ byte: UInt8?) -> Bool {
            guard let byte else { return true }
            return (0x30...0x39).contains(byte) || (0x41...0x5A).contains(byte) || (0x61...0x7A).contains(byte)
        }
        return text.utf8.count <= 63 && isEnd(text.utf8.first) && isEnd(text.utf8.last)
            && text.utf8.allSatisfy { isEnd($0) || "-_.".utf8.contains($0) }
    }
}
