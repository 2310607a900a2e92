import KubernetesAPI

/// The OpenAPI 3 document of one API version. `kubectl explain` prints the document. kubectl also reads it to detect
/// that the server supports field validation.
///
/// The document is generated from the discovery data and the types. It contains no descriptions.
struct OpenAPIDocument {
    private let group: String
    private let version: String
    private let customResources: [CustomResource]
    private var paths: [JSONTree.Member] = []
    private var schemas = BuiltInType.valueSchemas

    /// - Parameter families: Each resource with its subresources.
    init(
        group: String, version: String, _ families: [[DiscoveryResource]], _ customResources: [CustomResource]
    ) {
        (self.group, self.version, self.customResources) = (group, version, customResources)
        self.schemas[Self.patch] = ["type": "object"]
        self.add(BuiltInType.deleteOptions)
        let root = group.isEmpty ? "/api/\(version)" : "/apis/\(group)/\(version)"
        for family in families {
            let place = "\(root)\(family[0].isNamespaced ? "/namespaces/{namespace}" : "")/\(family[0].name)"
            if family[0].isNamespaced { self.add("\(root)/\(family[0].name)", family[0], ["list"]) }
            self.add(place, family[0], ["list", "create", "deletecollection"])
            self.add("\(place)/{name}", family[0], ["get", "update", "patch", "delete"])
            for part in family.dropFirst() {
                let name = part.name.drop { $0 != "/" }
                self.add("\(place)/{name}\(name)", part, ["get", "create", "update", "patch", "delete"])
            }
        }
    }

    var tree: JSONTree {
        [
            "openapi": "3.0.0", "info": ["title": "Kubernetes", "version": "v1.36.2"], "paths": .object(self.paths),
            "components": [
                "schemas": .object(self.schemas.sorted { $0.key < $1.key }.map { .init($0.key, $0.value) })
            ],
        ]
    }

    static func reference(_ name: String) -> JSONTree { ["$ref": .string("#/components/schemas/\(name)")] }

    // MARK: Paths

    private static let patch = "io.k8s.apimachinery.pkg.apis.meta.v1.Patch"
    private static let methods = [
        "list": "get", "create": "post", "deletecollection": "delete", "get": "get", "update": "put", "patch": "patch",
        "delete": "delete",
    ]
    private static let writing = ["dryRun", "fieldManager", "fieldValidation"]
    private static let selecting = [
        "continue", "fieldSelector", "labelSelector", "limit", "resourceVersion", "resourceVersionMatch",
        "timeoutSeconds",
    ]
    private static let deleting = ["dryRun", "gracePeriodSeconds", "propagationPolicy"]
    private static let options = [
        "list": Self.selecting + ["allowWatchBookmarks", "sendInitialEvents", "watch"], "create": Self.writing,
        "update": Self.writing, "patch": Self.writing + ["force"], "delete": Self.deleting,
        "deletecollection": Self.selecting + Self.deleting,
    ]

    private mutating func add(_ path: String, _ resource: DiscoveryResource, _ verbs: [String]) {
        var item: JSONTree = [:]
        for verb in verbs where resource.verbs.contains(verb) {
            item[Self.methods[verb] ?? verb] = self.operation(verb, resource)
        }
        guard !item.members.isEmpty else { return }
        let variables = ["namespace", "name"].filter { path.contains("{\($0)}") }
        if !variables.isEmpty {
            item["parameters"] = .array(variables.map { Self.parameter($0, in: "path") })
        }
        self.paths.append(.init(path, item))
    }

    private static func parameter(_ name: String, in place: JSONTree) -> JSONTree {
        let type: JSONTree =
            switch name {
            case "limit", "timeoutSeconds", "gracePeriodSeconds": "integer"
            case "allowWatchBookmarks", "sendInitialEvents", "watch", "force": "boolean"
            default: "string"
            }
        var parameter: JSONTree = ["name": .string(name), "in": place, "schema": ["type": type]]
        if place == "path" { parameter["required"] = .boolean(true) }
        return parameter
    }

    private mutating func operation(_ verb: String, _ resource: DiscoveryResource) -> JSONTree {
        let (group, version) = (resource.group ?? self.group, resource.version ?? self.version)
        var operation: JSONTree = [
            "x-kubernetes-action": .string(["create": "post", "update": "put"][verb] ?? verb),
            "x-kubernetes-group-version-kind": Self.identity(group, version, resource.kind),
        ]
        if let options = Self.options[verb] {
            operation["parameters"] = .array(options.map { Self.parameter($0, in: "query") })
        }
        let isCustom = self.customResources.contains { $0.kind.kind == resource.kind }
        let name = self.add(group, version, resource.kind)
        let object = name.map(Self.reference)
        switch verb {
        case "create", "update":
            if let object { operation["requestBody"] = Self.body(["*/*"], object) }
        case "patch":
            let types = ["apply-patch+yaml", "json-patch+json", "merge-patch+json", "strategic-merge-patch+json"]
            operation["requestBody"] = Self.body(
                types.dropLast(isCustom ? 1 : 0).map { "application/\($0)" }, Self.reference(Self.patch))
        case "delete", "deletecollection":
            operation["requestBody"] = Self.body(["*/*"], Self.reference(BuiltInType.deleteOptions.schemaName))
        default: break
        }
        let found = verb == "list" ? name.map { Self.reference(self.addList(of: $0)) } : object
        var answer: JSONTree = found.map { Self.body(["application/json", "application/yaml"], $0) } ?? [:]
        answer["description"] = "OK"
        operation["responses"] = ["200": answer]
        return operation
    }

    private static func body(_ types: [String], _ schema: JSONTree) -> JSONTree {
        ["content": .object(types.map { .init($0, ["schema": schema]) })]
    }

    private static func identity(_ group: String, _ version: String, _ kind: String) -> JSONTree {
        ["group": .string(group), "kind": .string(kind), "version": .string(version)]
    }

    // MARK: Schemas

    /// - Returns: The name of the schema. Nil if the kind's type is unknown.
    private mutating func add(_ group: String, _ version: String, _ kind: String) -> String? {
        let identity = JSONTree.array([Self.identity(group, version, kind)])
        if let custom = self.customResources.first(where: { $0.kind.kind == kind }), group == self.group {
            let name = (group.split(separator: ".").reversed().map(String.init) + [version, kind]).joined(
                separator: ".")
            var schema = custom.schema.tree
            let own: JSONTree = ["type": "string"]
            schema[path: ["properties", "apiVersion"]] = own
            schema[path: ["properties", "kind"]] = own
            schema[path: ["properties", "metadata"]] = ["allOf": [Self.reference(BuiltInType.metadata.schemaName)]]
            schema["x-kubernetes-group-version-kind"] = identity
            self.add(BuiltInType.metadata)
            self.schemas[name] = schema
            return name
        }
        guard let type = BuiltInType.all["\(group.isEmpty ? "" : "\(group)/")\(version).\(kind)"] else { return nil }
        self.add(type)
        self.schemas[type.schemaName]?["x-kubernetes-group-version-kind"] = identity
        return type.schemaName
    }

    /// - Returns: The name of the list's schema.
    private mutating func addList(of name: String) -> String {
        let text: JSONTree = ["type": "string"]
        self.add(BuiltInType.listMetadata)
        self.schemas["\(name)List"] = [
            "type": "object", "required": ["items"],
            "properties": [
                "apiVersion": text, "items": ["type": "array", "items": Self.reference(name)], "kind": text,
                "metadata": ["allOf": [Self.reference(BuiltInType.listMetadata.schemaName)]],
            ],
        ]
        return "\(name)List"
    }

    /// Adds the type and all types that it refers to.
    private mutating func add(_ type: BuiltInType) {
        guard self.schemas[type.schemaName] == nil else { return }
        self.schemas[type.schemaName] = type.schema
        for part in type.parts { self.add(part) }
    }
}

extension FakeAPIServer {
    /// - Parameter path: The path after `/openapi/v3`. Empty for the index, which lists the documents.
    func openAPI(_ path: [String]) throws(APIFailure) -> JSONTree {
        guard let root = path.first else { return .string(self.openAPIIndex.text) }
        let named = root == "api" ? [""] + path.dropFirst() : Array(path.dropFirst())
        guard named.count == 2 else { throw .pageNotFound }
        let families = self.families(named[0], named[1])
        guard !families.isEmpty else { throw .pageNotFound }
        return OpenAPIDocument(
            group: named[0], version: named[1], families, self.customResources(named[0], named[1])
        ).tree
    }

    private var openAPIIndex: JSONTree {
        let documents =
            ["api/v1"]
            + self.groups.flatMap { group in
                self.versions(of: group).map { "apis/\(group)/\($0)" }
            }
        let entries = documents.map { path -> JSONTree.Member in
            let parts = path.split(separator: "/").map(String.init)
            let schemas = self.customResources(parts.count == 3 ? parts[1] : "", parts[parts.count - 1])
                .map(\.schema.tree.text).joined()
            // The hash tells clients when they must read a cached document again.
            let hash = Self.hash(Array(schemas.utf8))
            return .init(path, ["serverRelativeURL": .string("/openapi/v3/\(path)?hash=\(hash)")])
        }
        return ["paths": .object(entries)]
    }

    private func customResources(_ group: String, _ version: String) -> [CustomResource] {
        self.customResources.values.filter { $0.kind.group == group && $0.kind.version == version }
            .sorted { $0.kind.plural < $1.kind.plural }
    }
}
