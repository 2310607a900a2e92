import HTTPTransport
public import KubernetesAPI

/// Restores a cluster from a list of objects.
extension FakeAPIServer {
    /// The refused object and the reason.
    public struct RestoreFailure: Error, Equatable, Sendable, CustomStringConvertible {
        public let description: String
    }

    /// Adds objects. An object with a UID comes from another server and keeps its UID, age and status. Any other object
    /// is created by an administrator's request, and then gets the status that it contains.
    ///
    /// The order does not matter. Missing namespaces are created. Missing CustomResourceDefinitions are created too,
    /// with a schema that allows everything.
    public mutating func restore(_ objects: [JSONTree]) throws(RestoreFailure) {
        let first = ["CustomResourceDefinition", "Namespace"]
        func isFirst(_ object: JSONTree) -> Bool { first.contains(object["kind"]?.string ?? "") }
        for object in objects.filter(isFirst) + objects.filter({ !isFirst($0) }) {
            do throws(APIFailure) { try self.restore(object) } catch {
                let name = object["metadata"]?["name"]?.string ?? ""
                throw RestoreFailure(description: "\(object["kind"]?.string ?? "object") \(name): \(error.message)")
            }
        }
    }

    private mutating func restore(_ object: JSONTree) throws(APIFailure) {
        if self.collection(of: object) == nil { try self.define(kindOf: object) }
        guard let path = self.collection(of: object) else { throw .resourceNotFound }
        let target = try RequestTarget(path, kinds: self.kinds)
        if let namespace = target.namespace, self.store.objects[.namespace(namespace)] == nil {
            self.bootstrap("/api/v1/namespaces", ["metadata": ["name": .string(namespace)]])
        }
        guard object["metadata"]?["uid"] != nil else { return try self.createWithStatus(object, in: path) }
        if let why = Validation.unreadable(target.kind, object) { throw .badRequest(why) }
        var object = self.typed(object, target.kind)
        object[path: ["metadata", "namespace"]] = target.namespace.map(JSONTree.string)
        ObjectForm.normalise(target.kind, &object)
        let name = object["metadata"]?["name"]?.string ?? ""
        self.store.write(object, at: target.key(name))
        if target.kind == .definitions { self.serve(object) }
        if target.kind == .namespaces { self.addDefaultAccount(to: name) }
    }

    private mutating func createWithStatus(_ object: JSONTree, in collection: String) throws(APIFailure) {
        let reply = self.handle(HTTPRequest(method: "POST", target: collection, body: object.bytes))
        guard case .answer(let code, let answer) = reply else { return }
        // 409 is not an error: a new server already has some objects, such as the default namespace.
        guard code == 201 || code == 409 else { throw .badRequest(answer["message"]?.string ?? "") }
        guard let status = object["status"], let name = (code == 201 ? answer : object)["metadata"]?["name"]?.string
        else { return }
        let patch: JSONTree = ["status": status]
        _ = self.handle(
            HTTPRequest(
                method: "PATCH", target: "\(collection)/\(name)/status",
                headers: ["Content-Type": "application/merge-patch+json"], body: patch.bytes))
    }

    /// Creates a CustomResourceDefinition for an object whose kind is not served yet.
    private mutating func define(kindOf object: JSONTree) throws(APIFailure) {
        let parts = (object["apiVersion"]?.string ?? "").split(separator: "/").map(String.init)
        guard parts.count == 2, parts[0].contains("."), !parts[0].hasSuffix(".k8s.io"),
            let kind = object["kind"]?.string
        else { throw .badRequest("this fake API server does not copy this kind") }
        let name = kind.lowercased()
        // Guess the plural from the kind, as kubectl does.
        let plural = name.hasSuffix("s") ? "\(name)es" : name.hasSuffix("y") ? "\(name.dropLast())ies" : "\(name)s"
        self.define(
            group: parts[0], version: parts[1], plural: plural, kind: kind,
            isNamespaced: object["metadata"]?["namespace"] != nil)
    }

    /// Serves a custom kind by creating a CustomResourceDefinition whose schema allows everything.
    public mutating func define(
        group: String, version: String, plural: String, kind: String, isNamespaced: Bool = true
    ) {
        let schema: JSONTree = ["type": "object", "x-kubernetes-preserve-unknown-fields": .boolean(true)]
        self.bootstrap(
            "/apis/apiextensions.k8s.io/v1/customresourcedefinitions",
            [
                "metadata": [
                    "name": .string("\(plural).\(group)"),
                    // Required for definitions in Kubernetes' own API groups.
                    "annotations": ["api-approved.kubernetes.io": "unapproved"],
                ],
                "spec": [
                    "group": .string(group), "scope": isNamespaced ? "Namespaced" : "Cluster",
                    "names": ["plural": .string(plural), "kind": .string(kind)],
                    "versions": [
                        [
                            "name": .string(version), "served": .boolean(true), "storage": .boolean(true),
                            "subresources": ["status": [:]], "schema": ["openAPIV3Schema": schema],
                        ]
                    ],
                ],
            ])
    }

    /// Creates an object that every new server has.
    mutating func bootstrap(_ path: String, _ object: JSONTree) {
        _ = self.handle(HTTPRequest(method: "POST", target: "\(path)?fieldManager=kube-apiserver", body: object.bytes))
    }
}
