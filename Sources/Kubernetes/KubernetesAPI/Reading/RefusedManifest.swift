/// Finds mistakes for which the API server refuses a manifest, although Berth can decode it.
enum RefusedManifest {
    /// - Returns: No problems if no container has an image: such a manifest is a draft, not meant for an API server.
    ///   For kinds other than pods and built-in workloads, only the letter case of `apiVersion` is checked.
    static func problems(in object: ManifestObject) -> [UnknownFields.Problem] {
        let spec = object.value["spec"]
        if let problem = spec.flatMap({ self.problem(ofPrivilegesBelow: $0, depth: 0) }) { return [problem] }
        let podSpec = object.kind == "Pod" ? spec : spec?["template"]?["spec"]
        guard podSpec?["containers"]?.elements.contains(where: { $0["image"] != nil }) ?? false else { return [] }
        var problems = [self.problem(ofName: object.key.name), self.problem(ofVersion: object.apiVersion)]
        problems += self.problems(ofAmounts: podSpec)
        problems.append(self.problem(ofPriority: podSpec))
        problems += RefusedPodSpec(object).problems
        switch (object.apiVersion, object.kind) {
        case ("v1", "Pod"): problems += self.problems(ofTolerations: spec, at: "spec")
        case ("batch/v1", "Job"):
            problems.append(self.problem(ofRestarts: spec?["template"]?["spec"]))
            problems += self.problems(ofTolerations: spec?["template"]?["spec"], at: "spec.template.spec")
        case ("apps/v1", "Deployment"), ("apps/v1", "ReplicaSet"), ("apps/v1", "StatefulSet"), ("apps/v1", "DaemonSet"):
            problems.append(self.problem(ofSelector: spec))
            problems += self.problems(ofTolerations: spec?["template"]?["spec"], at: "spec.template.spec")
        default: return [self.problem(ofVersion: object.apiVersion)].compactMap(\.self)
        }
        return problems.compactMap(\.self)
    }

    /// The mistake for which the API server would refuse the manifest's pods; nil if there is none.
    static func refusal(of object: ManifestObject) -> Pod.Refusal? {
        guard object.uid.isEmpty else { return nil }
        return self.problems(in: object).first { $0.isFatal }
            .map { Pod.Refusal($0.field, found: $0.found, expected: $0.expected) }
    }

    /// HAMi's webhook refuses a privileged container that requests a part of a GPU, because it could use all of it.
    private static func problem(ofPrivilegesBelow value: JSONValue, depth: Int) -> UnknownFields.Problem? {
        guard depth < 12 else { return nil }
        let limits = value["resources"]?["limits"]?.members.map(\.key) ?? []
        if value["securityContext"]?["privileged"]?.boolean == true,
            let part = limits.first(where: { $0.contains("/gpumem") || $0.hasSuffix("/gpucores") })
        {
            var problem = UnknownFields.Problem(
                field: "securityContext.privileged of the container \(value["name"]?.string ?? "")",
                found: "true together with \(part), which HAMi refuses", expected: "false, or whole GPUs")
            problem.isFatal = true
            return problem
        }
        for inner in value.members.map(\.value) + value.elements.map(\.self)
        where inner.isObject || inner.kind == .array {
            if let problem = self.problem(ofPrivilegesBelow: inner, depth: depth + 1) { return problem }
        }
        return nil
    }

    private static func problem(ofVersion apiVersion: String) -> UnknownFields.Problem? {
        let plain = apiVersion.lowercased()
        guard plain != apiVersion else { return nil }
        return UnknownFields.Problem(
            field: "apiVersion", found: "\"\(apiVersion)\", which the API server does not know", expected: plain)
    }

    /// Users cannot set `priority`: the API server fills it in from the PriorityClass.
    private static func problem(ofPriority spec: JSONValue?) -> UnknownFields.Problem? {
        guard let priority = spec?["priority"]?.integer, priority != 0, spec?["priorityClassName"]?.string == nil else {
            return nil
        }
        var problem = UnknownFields.Problem(
            field: "spec.priority", found: "\(priority) without a class, which the API server refuses",
            expected: "the name of a PriorityClass in priorityClassName")
        problem.isFatal = true
        return problem
    }

    private static func problems(ofAmounts spec: JSONValue?) -> [UnknownFields.Problem?] {
        spec?["containers"]?.elements.flatMap { container -> [UnknownFields.Problem?] in
            let resources = container["resources"]
            let name = container["name"]?.string ?? ""
            let amounts = ["requests", "limits"].flatMap { part in resources?[part]?.members.map { $0 } ?? [] }
            let keys = Set(amounts.map(\.key))
            let fraction = amounts.first { $0.key == "memory" && $0.value.string?.hasSuffix("m") ?? false }
            let text = fraction?.value.string ?? ""
            let isBare = keys.contains { $0.hasPrefix("hugepages-") } && keys.isDisjoint(with: ["cpu", "memory"])
            return [
                fraction.map { _ in
                    UnknownFields.Problem(
                        field: "resources of the container \(name)", found: "memory: \(text), a fraction of a byte",
                        expected: "\(text.dropLast())M or \(text.dropLast())Mi")
                },
                isBare
                    ? UnknownFields.Problem(
                        field: "resources of the container \(name)",
                        found: "huge pages without cpu or memory, which the API server refuses",
                        expected: "a request for cpu or memory, too") : nil,
            ]
        } ?? []
    }

    private static func problem(ofName name: String) -> UnknownFields.Problem? {
        let isGood =
            name.utf8.allSatisfy { byte in
                (UInt8(ascii: "a")...UInt8(ascii: "z")).contains(byte)
                    || (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(byte)
                    || "-.".utf8.contains(byte)
            } && name.utf8.count <= 253
        return isGood
            ? nil
            : UnknownFields.Problem(
                field: "metadata.name", found: "\"\(name)\", which the API server refuses",
                expected: "lower-case letters, digits, - and .")
    }

    private static func problem(ofRestarts spec: JSONValue?) -> UnknownFields.Problem? {
        let policy = spec?["restartPolicy"]?.string ?? "Always"
        guard spec != nil, policy == "Always" else { return nil }
        return UnknownFields.Problem(
            field: "spec.template.spec.restartPolicy", found: "Always, which the API server refuses in a Job",
            expected: "Never or OnFailure")
    }

    private static func problem(ofSelector spec: JSONValue?) -> UnknownFields.Problem? {
        guard let wanted = spec?["selector"]?["matchLabels"] else { return nil }
        let labels = spec?["template"]?["metadata"]?["labels"]
        let missing = wanted.members.first { key, value in labels?[key]?.string != value.string }
        return missing.map { key, value in
            var problem = UnknownFields.Problem(
                field: "spec.selector", found: "\(key)=\(value.string ?? ""), which the template's labels lack",
                expected: "labels of the template; the API server refuses others")
            problem.isFatal = true
            return problem
        }
    }

    private static func problems(ofTolerations spec: JSONValue?, at path: String) -> [UnknownFields.Problem?] {
        spec?["tolerations"]?.elements.enumerated().map { index, toleration in
            if toleration["tolerationSeconds"]?.integer != nil, toleration["effect"]?.string != "NoExecute" {
                return UnknownFields.Problem(
                    field: "\(path).tolerations[\(index)].tolerationSeconds",
                    found:
                        "seconds for the effect \(toleration["effect"]?.string ?? "(any)"), which the API server refuses",
                    expected: "the effect NoExecute, or no tolerationSeconds")
            }
            guard toleration["operator"]?.string == "Exists", toleration["value"]?.string?.isEmpty == false else {
                return nil
            }
            var problem = UnknownFields.Problem(
                field: "\(path).tolerations[\(index)].value",
                found: "a value with the operator Exists, which the API server refuses",
                expected: "no value, or the operator Equal")
            problem.isFatal = true
            return problem
        } ?? []
    }
}
