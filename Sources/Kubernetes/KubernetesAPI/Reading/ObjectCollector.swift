/// Finds the objects in a parsed document: the document itself, or the items of a list.
enum ObjectCollector {
    static func collect(
        _ value: JSONValue, origin: ManifestOrigin, unlessSaid inherited: Inherited? = nil,
        into contents: inout ManifestContents
    ) {
        self.collect(value, origin: origin, inherited: inherited, depth: 0, into: &contents)
    }

    /// The `apiVersion` and `kind` for items of a typed list, which do not contain them.
    struct Inherited {
        let apiVersion: String
        let kind: String
    }

    /// The limit for lists nested in lists, which are rare.
    private static let maximumListDepth = 8

    private static func collect(
        _ value: JSONValue, origin: ManifestOrigin, inherited: Inherited?, depth: Int,
        into contents: inout ManifestContents
    ) {
        if value.kind == .array, depth == 0 {
            // An array without the list around it, as written by `jq .items`.
            return self.collect(items: value, of: ("v1", "List"), origin: origin, depth: depth, into: &contents)
        }
        guard value.isObject else {
            return contents.refuse(origin, found: value.summary, expected: "a Kubernetes object")
        }
        if let event = WatchEvent(value) { return self.take(event, origin, into: &contents) }
        if self.isCutOff(value) {
            return contents.refuse(
                origin, field: "kind", found: "nothing after the items of a list",
                expected: "the end of the list: the file was cut off, so export it again")
        }
        let inherited = inherited ?? self.kustomization(value) ?? self.unnamedKind(value)
        guard let kind = self.text("kind", of: value, default: inherited?.kind, origin, &contents),
            let apiVersion = self.text("apiVersion", of: value, default: inherited?.apiVersion, origin, &contents)
        else { return }
        let items = value.members.filter { $0.key == "items" }.map(\.value)
        guard kind.lowercased().hasSuffix("list"), !items.isEmpty else {
            let object = ManifestObject(apiVersion: apiVersion, kind: kind, value: value, origin: origin)
            self.review(object, &contents)
            return contents.append(object)
        }
        // The key `items` occurs several times if lists were concatenated by hand.
        for items in items {
            self.collect(items: items, of: (apiVersion, kind), origin: origin, depth: depth, into: &contents)
        }
    }

    /// Reports parts of a manifest that the API server would ignore or refuse.
    private static func review(_ object: ManifestObject, _ contents: inout ManifestContents) {
        func append(_ severity: Finding.Severity, _ problem: UnknownFields.Problem) {
            contents.append(
                Finding(
                    severity, origin: object.origin, object: self.title(of: object), field: problem.field,
                    found: problem.found, expected: problem.expected))
        }
        let isExported = object.value["metadata"]?["uid"] != nil
        if object.kind == "Node" || isExported && object.kind == "Pod" {
            for problem in MiscasedFields.problems(in: object.value) { append(.error, problem) }
        }
        if isExported { return }
        let lost = UnknownFields.problems(in: object) + UnfilledTemplate.problems(in: object)
        for problem in lost { append(.error, problem) }
        if lost.isEmpty { for problem in RefusedManifest.problems(in: object) { append(.warning, problem) } }
    }

    /// For example `Pod ml/trainer-0`; missing parts are left out.
    private static func title(of object: ManifestObject) -> String? {
        guard !object.key.name.isEmpty else { return nil }
        let namespace = object.key.namespace.isEmpty && object.kind == "Pod" ? "default" : object.key.namespace
        return "\(object.kind) \(namespace.isEmpty ? "" : namespace + "/")\(object.key.name)"
    }

    /// Applies a watch event as printed by `kubectl get --watch --output-watch-events`.
    private static func take(_ event: WatchEvent, _ origin: ManifestOrigin, into contents: inout ManifestContents) {
        switch event.type {
        case .error:
            let message = event.object["message"]?.string ?? "no message"
            contents.refuse(
                origin, found: "a watch that ended with an error (\(message))",
                expected: "all changes; later changes are missing, so list the objects again")
        case .bookmark: return
        case .added, .modified, .deleted:
            guard let kind = event.object["kind"]?.string, let apiVersion = event.object["apiVersion"]?.string else {
                return contents.refuse(
                    origin, field: "object.kind", found: "nothing", expected: "a string that names the object's kind")
            }
            let object = ManifestObject(apiVersion: apiVersion, kind: kind, value: event.object, origin: origin)
            contents.change(object, isDeleted: event.type == .deleted)
        }
    }

    /// Infers the type of a value without `apiVersion` and `kind`: a list written by hand, or an item of a NodeList or
    /// PodList.
    private static func unnamedKind(_ value: JSONValue) -> Inherited? {
        guard value["kind"] == nil, value["apiVersion"] == nil else { return nil }
        if value["items"]?.kind == .array { return Inherited(apiVersion: "v1", kind: "List") }
        if value["spec"]?["containers"]?.kind == .array { return Inherited(apiVersion: "v1", kind: "Pod") }
        return value["status"]?["nodeInfo"]?.isObject ?? false ? Inherited(apiVersion: "v1", kind: "Node") : nil
    }

    /// A `kustomization.yaml` may lack `apiVersion` and `kind`.
    private static func kustomization(_ value: JSONValue) -> Inherited? {
        guard value["kind"] == nil, value["metadata"] == nil else { return nil }
        let lists = ["resources", "bases", "components", "patches", "patchesStrategicMerge"]
        guard lists.contains(where: { value[$0]?.kind == .array }) else { return nil }
        return Inherited(apiVersion: "kustomize.config.k8s.io/v1beta1", kind: "Kustomization")
    }

    /// Whether a list is truncated. kubectl writes `kind` after the items, so a truncated list has a missing or
    /// incomplete `kind`.
    private static func isCutOff(_ value: JSONValue) -> Bool {
        guard let items = value["items"], items.kind == .array || items.isNull, value["apiVersion"]?.string == "v1"
        else { return false }
        let kind = value["kind"]
        return kind == nil && value["metadata"] == nil || kind?.isNull == true
            || ["L", "Li", "Lis"].contains(kind?.string)
    }

    private static func collect(
        items: JSONValue, of list: (apiVersion: String, kind: String), origin: ManifestOrigin, depth: Int,
        into contents: inout ManifestContents
    ) {
        if items.isNull { return }
        guard items.kind == .array else {
            return contents.refuse(origin, field: "items", found: items.summary, expected: "an array")
        }
        guard depth < Self.maximumListDepth else {
            return contents.refuse(origin, field: "items", found: "lists nested too deeply", expected: "objects")
        }
        let itemKind = list.kind.dropLast("List".count)
        let passedOn = itemKind.isEmpty ? nil : Inherited(apiVersion: list.apiVersion, kind: String(itemKind))
        for (index, item) in items.elements.enumerated() {
            let place = ManifestOrigin(
                file: origin.file, documentIndex: origin.documentIndex, itemIndex: origin.itemIndex ?? index)
            self.collect(item, origin: place, inherited: passedOn, depth: depth + 1, into: &contents)
        }
    }

    private static func text(
        _ key: String, of value: JSONValue, default inherited: String?, _ origin: ManifestOrigin,
        _ contents: inout ManifestContents
    ) -> String? {
        let field = value[key]
        if let text = field?.string, !text.isEmpty { return text }
        if field == nil || field?.isNull == true, let inherited { return inherited }
        // YAML reads the output of `kubectl describe` as an object without either field.
        let hint: String = value["kind"] == nil && value["apiVersion"] == nil ? "; kubectl get -o yaml writes it" : ""
        contents.refuse(
            origin, field: key, found: field?.summary ?? "nothing",
            expected: "a string that names the object's \(key)" + hint)
        return nil
    }
}
