import KubernetesAPI

/// Creates the cells of table rows. Each column in `TableColumns` has a recipe, a short expression in one of these
/// forms:
///
/// - `.spec.replicas ? 0`: the value at this path. If it is missing, the text after the question mark, or the default
///   for the column's type;
/// - `{.kind}/{.name ? none}`: a text that contains such values;
/// - `count .data`: a function name, followed by the paths of its arguments.
struct TableCells {
    let object: JSONTree
    /// In seconds since 1970.
    let now: Int64

    static let none: JSONTree = "<none>"

    func cell(_ column: TableColumns.Column) -> JSONTree {
        if column.recipe.contains("{") { return .string(self.filled(column.recipe)) }
        guard column.recipe.hasPrefix(".") else { return self.made(column.recipe) }
        let (value, preset) = self.value(column.recipe)
        if let value, value != .null, value != "" { return value }
        if let preset { return JSONTree(parsing: preset) ?? .string(preset) }
        switch column.type {
        case "integer": return 0
        case "boolean": return .boolean(false)
        default: return ""
        }
    }

    /// The value at a path, and the text to use if it is missing.
    private func value(_ recipe: String) -> (value: JSONTree?, preset: String?) {
        let parts = recipe.split(separator: " ? ").map(String.init)
        let keys = parts[0].split(separator: ".").map(String.init)
        return (self.object[path: keys], parts.count > 1 ? parts[1] : nil)
    }

    /// Fills in the `{…}` placeholders of a recipe. If all their values are missing, returns the default that follows
    /// `} ? ` at the end, or else an empty string.
    private func filled(_ recipe: String) -> String {
        var isEmpty = true
        let end = recipe.lastIndex(of: "}") ?? recipe.startIndex
        let text = recipe[...end].replacing(/\{([^}]*)\}/) { match in
            let (value, preset) = self.value(String(match.1))
            if value != nil || preset != nil { isEmpty = false }
            return value?.string ?? value?.text ?? preset ?? ""
        }
        return isEmpty ? String(recipe[end...].dropFirst(4)) : String(text)
    }

    private func made(_ recipe: String) -> JSONTree {
        let words = recipe.split(separator: " ").map(String.init)
        let values = words.dropFirst().map { self.value($0).value }
        let elements = values.first??.elements ?? []
        func listed(_ texts: [String], _ nothing: String = "") -> JSONTree {
            .string(texts.isEmpty ? nothing : texts.joined(separator: ","))
        }
        switch words[0] {
        case "count":
            return .integer(values.reduce(0) { $0 + Int64(($1?.members.count ?? 0) + ($1?.elements.count ?? 0)) })
        case "names": return listed(elements.compactMap { $0["name"]?.string })
        case "images": return listed(elements.compactMap { $0["image"]?.string })
        case "join": return listed(elements.compactMap(\.string), "<none>")
        case "modes": return listed(elements.compactMap(\.string).map(Self.accessMode))
        case "selector": return .string(Self.selector(values.first ?? nil))
        case "since":
            let isBirth = words[1] == ".metadata.creationTimestamp"
            return values.first == .some(nil) && !isBirth
                ? Self.none : .string(Self.age(values.first ?? nil, now: self.now))
        case "flag": return (values.first ?? nil) == .boolean(true) ? "True" : "False"
        case "subjects": return .string(self.subjects(words[1]))
        case "quota": return .string(self.quota(isLimit: words.count > 1))
        default: return self.special(words[0])
        }
    }

    private func special(_ name: String) -> JSONTree {
        let (spec, status) = (self.object["spec"] ?? [:], self.object["status"] ?? [:])
        let isGoing = self.object["metadata"]?["deletionTimestamp"] != nil
        switch name {
        case "default":
            let marks = ["storageclass", "ingressclass"].map { "\($0).kubernetes.io/is-default-class" }
            let isDefault = marks.contains { self.object[path: ["metadata", "annotations", $0]] == "true" }
            return .string((self.object["metadata"]?["name"]?.string ?? "") + (isDefault ? " (default)" : ""))
        case "phase": return isGoing ? "Terminating" : status["phase"] ?? ""
        case "claimCapacity": return spec["volumeName"] == nil ? "" : status[path: ["capacity", "storage"]] ?? "0"
        case "claimModes":
            let modes = (status["accessModes"]?.elements ?? []).compactMap(\.string).map(Self.accessMode)
            return .string(spec["volumeName"] == nil ? "" : modes.joined(separator: ","))
        case "claimState":
            let isUsed = !(status["reservedFor"]?.elements ?? []).isEmpty
            let state =
                status["allocation"] == nil ? isGoing ? "" : "pending" : isUsed ? "allocated,reserved" : "allocated"
            return .string([isGoing ? "deleted" : "", state].filter { !$0.isEmpty }.joined(separator: ","))
        case "jobStatus": return .string(self.jobStatus(isGoing: isGoing))
        case "completions":
            let done = status["succeeded"]?.integer ?? 0
            if let wanted = spec["completions"]?.integer { return .string("\(done)/\(wanted)") }
            let width = spec["parallelism"]?.integer ?? 0
            return .string("\(done)/1" + (width > 1 ? " of \(width)" : ""))
        case "duration":
            guard let start = status["startTime"] else { return "" }
            let end = status["completionTime"]?.string.flatMap(RFC3339.seconds) ?? self.now
            return .string(Self.age(start, now: end))
        case "controller":
            let owner = (self.object["metadata"]?["ownerReferences"]?.elements ?? [])
                .first { $0["controller"] == .boolean(true) }
            guard let owner else { return Self.none }
            let group = (owner["apiVersion"]?.string ?? "").split(separator: "/").dropLast().joined()
            let kind = (owner["kind"]?.string ?? "").lowercased() + (group.isEmpty ? "" : ".\(group)")
            return .string("\(kind)/\(owner["name"]?.string ?? "")")
        case "parameters":
            guard let parameters = spec["parameters"] else { return Self.none }
            let group = parameters["apiGroup"]?.string.map { ".\($0)" } ?? ""
            return .string("\(parameters["kind"]?.string ?? "")\(group)/\(parameters["name"]?.string ?? "")")
        case "audiences":
            let audiences = (spec["tokenRequests"]?.elements ?? []).map { $0["audience"]?.string ?? "" }
            return spec["tokenRequests"] == nil ? "<unset>" : .string(audiences.joined(separator: ","))
        case "policy": return spec[path: ["schedulingPolicy", "gang"]] == nil ? "Basic" : "Gang"
        case "groupStatus":
            let conditions = status["conditions"]?.elements ?? []
            if let target = conditions.first(where: { $0["type"] == "DisruptionTarget" }) {
                return target["reason"] ?? ""
            }
            let scheduled = conditions.first { $0["type"] == "PodGroupScheduled" }
            return scheduled.map { $0["status"] == "True" ? "Scheduled" : "Unschedulable" } ?? "Pending"
        case "targets": return .string(self.targets())
        default: return self.networkCell(name, spec, status)
        }
    }

    private func networkCell(_ name: String, _ spec: JSONTree, _ status: JSONTree) -> JSONTree {
        let balancers = (status[path: ["loadBalancer", "ingress"]]?.elements ?? [])
            .compactMap { $0["ip"]?.string ?? $0["hostname"]?.string }.sorted()
        switch name {
        case "external":
            let own = (spec["externalIPs"]?.elements ?? []).compactMap(\.string)
            switch spec["type"]?.string {
            case "ExternalName": return spec["externalName"] ?? ""
            case "LoadBalancer":
                return balancers.isEmpty && own.isEmpty
                    ? "<pending>" : .string((balancers + own).joined(separator: ","))
            default: return own.isEmpty ? Self.none : .string(own.joined(separator: ","))
            }
        case "servicePorts":
            let ports = (spec["ports"]?.elements ?? []).map { port in
                let node = port["nodePort"]?.integer.map { ":\($0)" } ?? ""
                return "\(port["port"]?.integer ?? 0)\(node)/\(port["protocol"]?.string ?? "")"
            }
            return ports.isEmpty ? Self.none : .string(ports.joined(separator: ","))
        case "hosts":
            let hosts = (spec["rules"]?.elements ?? []).map { $0["host"]?.string ?? "" }
            return .string(Self.shortened(hosts.filter { !$0.isEmpty }, count: hosts.count, nothing: "*"))
        case "addresses": return .string(balancers.joined(separator: ","))
        case "ingressPorts": return spec["tls"] == nil ? "80" : "80, 443"
        case "endpoints":
            let found = (self.object["subsets"]?.elements ?? []).flatMap { subset -> [String] in
                let addresses = (subset["addresses"]?.elements ?? []).compactMap { $0["ip"]?.string }
                let ports = (subset["ports"]?.elements ?? []).compactMap { $0["port"]?.integer }
                return ports.isEmpty ? addresses : ports.flatMap { port in addresses.map { "\($0):\(port)" } }
            }
            return self.object["subsets"] == nil ? Self.none : .string(Self.shortened(found))
        case "slicePorts":
            let ports = (self.object["ports"]?.elements ?? []).map {
                $0["port"]?.integer.map { String($0) } ?? $0["name"]?.string ?? "*"
            }
            return .string(Self.shortened(ports, nothing: "<unset>"))
        default:
            let addresses = (self.object["endpoints"]?.elements ?? [])
                .flatMap { $0["addresses"]?.elements ?? [] }.compactMap(\.string)
            return .string(Self.shortened(addresses, nothing: "<unset>"))
        }
    }

    // MARK: Parts

    /// At most three texts, followed by the number of further ones.
    private static func shortened(_ texts: [String], count: Int? = nil, nothing: String = "") -> String {
        guard !texts.isEmpty else { return nothing }
        let more = (count ?? texts.count) - 3
        return texts.prefix(3).joined(separator: ",") + (more > 0 ? " + \(more) more..." : "")
    }

    private static func accessMode(_ mode: String) -> String {
        ["ReadWriteOnce": "RWO", "ReadOnlyMany": "ROX", "ReadWriteMany": "RWX", "ReadWriteOncePod": "RWOP"][mode] ?? ""
    }

    /// The text of a label selector, or of plain labels.
    private static func selector(_ selector: JSONTree?) -> String {
        let isPlain = selector?["matchLabels"] == nil && selector?["matchExpressions"] == nil
        let labels = (isPlain ? selector : selector?["matchLabels"])?.members ?? []
        var parts = labels.map { (key: $0.key, text: "\($0.key)=\($0.value.string ?? "")") }
        for expression in selector?["matchExpressions"]?.elements ?? [] {
            let key = expression["key"]?.string ?? ""
            let values = (expression["values"]?.elements ?? []).compactMap(\.string).sorted().joined(separator: ",")
            switch expression["operator"]?.string {
            case "In": parts.append((key, "\(key) in (\(values))"))
            case "NotIn": parts.append((key, "\(key) notin (\(values))"))
            case "Exists": parts.append((key, key))
            default: parts.append((key, "!\(key)"))
            }
        }
        let texts = parts.sorted { $0.key < $1.key }.map(\.text)
        return texts.isEmpty ? "<none>" : texts.joined(separator: ",")
    }

    private func subjects(_ kind: String) -> String {
        (self.object["subjects"]?.elements ?? []).filter { $0["kind"]?.string == kind }.map { subject in
            let namespace = kind == "ServiceAccount" ? subject["namespace"]?.string.map { "\($0)/" } ?? "" : ""
            return namespace + (subject["name"]?.string ?? "")
        }.joined(separator: ", ")
    }

    private func quota(isLimit: Bool) -> String {
        let (hard, used) = (self.object[path: ["status", "hard"]], self.object[path: ["status", "used"]])
        return (hard?.members ?? []).filter { $0.key.hasPrefix("limits.") == isLimit }.sorted { $0.key < $1.key }
            .map { "\($0.key): \(used?[$0.key]?.string ?? "0")/\($0.value.string ?? "0")" }.joined(separator: ", ")
    }

    private func jobStatus(isGoing: Bool) -> String {
        let conditions = self.object[path: ["status", "conditions"]]?.elements ?? []
        func has(_ type: String) -> Bool {
            conditions.contains { $0["type"]?.string == type && $0["status"] == "True" }
        }
        if has("Complete") || has("Failed") { return has("Complete") ? "Complete" : "Failed" }
        if isGoing { return "Terminating" }
        return ["Suspended", "FailureTarget", "SuccessCriteriaMet"].first(where: has) ?? "Running"
    }

    /// The current and desired metrics of an autoscaler, at most two.
    private func targets() -> String {
        let metrics = self.object[path: ["spec", "metrics"]]?.elements ?? []
        let current = self.object[path: ["status", "currentMetrics"]]?.elements ?? []
        let texts = metrics.enumerated().map { index, metric -> String in
            let type = metric["type"]?.string ?? ""
            let key = type.prefix(1).lowercased() + type.dropFirst()
            let (source, now) = (metric[key] ?? [:], index < current.count ? current[index][key]?["current"] : nil)
            let isResource = type.hasSuffix("esource")
            let name = isResource ? "\(source["name"]?.string ?? ""): " : ""
            func text(_ field: String, _ sign: String, _ nothing: String) -> String {
                let wanted = source["target"]?[field].map { ($0.string ?? $0.text) + sign } ?? nothing
                return "\(name)\(now?[field].map { ($0.string ?? $0.text) + sign } ?? "<unknown>")/\(wanted)"
            }
            if source["target"]?["averageValue"] != nil {
                return text("averageValue", "", "") + (["Object", "External"].contains(type) ? " (avg)" : "")
            }
            return isResource ? text("averageUtilization", "%", "<auto>") : text("value", "", "")
        }
        guard !texts.isEmpty else { return "<none>" }
        return texts.prefix(2).joined(separator: ", ") + (texts.count > 2 ? " + \(texts.count - 2) more..." : "")
    }

    /// The age of a time such as `2026-11-27T06:30:00Z`, in at most two units.
    static func age(_ time: JSONTree?, now: Int64) -> String {
        guard let text = time?.string, let then = RFC3339.seconds(text) else { return "<unknown>" }
        let seconds = max(0, now - then)
        let (minutes, hours, days) = (seconds / 60, seconds / 3_600, seconds / 86_400)
        if seconds < 120 { return "\(seconds)s" }
        if minutes < 10 { return seconds % 60 == 0 ? "\(minutes)m" : "\(minutes)m\(seconds % 60)s" }
        if hours < 3 { return "\(minutes)m" }
        if hours < 8 { return minutes % 60 == 0 ? "\(hours)h" : "\(hours)h\(minutes % 60)m" }
        if hours < 48 { return "\(hours)h" }
        if days < 8 { return hours % 24 == 0 ? "\(days)d" : "\(days)d\(hours % 24)h" }
        let (years, rest) = (days / 365, days % 365)
        if years < 2 { return "\(days)d" }
        return years < 8 && rest != 0 ? "\(years)y\(rest)d" : "\(years)y"
    }
}
