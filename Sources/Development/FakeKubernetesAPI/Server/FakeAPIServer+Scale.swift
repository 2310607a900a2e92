import HTTPTransport
import KubernetesAPI

extension FakeAPIServer {
    /// The scale subresource of an object with replicas.
    func scale(_ object: JSONTree, _ kind: ResourceKind) -> JSONTree {
        var scale: JSONTree = ["kind": "Scale", "apiVersion": "autoscaling/v1"]
        for field in ["name", "namespace", "uid", "resourceVersion", "creationTimestamp"] {
            scale[path: ["metadata", field]] = object["metadata"]?[field]
        }
        let paths = self.customResource(kind)?.scale
        scale[path: ["spec", "replicas"]] = object[path: self.replicasPath(kind)] ?? 0
        scale[path: ["status", "replicas"]] =
            object[path: paths.map { Self.path($0["statusReplicasPath"]) } ?? ["status", "replicas"]] ?? 0
        if let paths {
            scale[path: ["status", "selector"]] = object[path: Self.path(paths["labelSelectorPath"])]
        } else {
            let selector = object[path: ["spec", "selector"]]
            let labels = (selector?["matchLabels"] ?? selector)?.members.sorted { $0.key < $1.key } ?? []
            let text = labels.map { "\($0.key)=\($0.value.string ?? "")" }.joined(separator: ",")
            scale[path: ["status", "selector"]] = .string(text)
        }
        return BuiltInType.of(.scales)?.written(scale) ?? scale
    }

    private func replicasPath(_ kind: ResourceKind) -> [String] {
        self.customResource(kind)?.scale.map { Self.path($0["specReplicasPath"]) } ?? ["spec", "replicas"]
    }

    /// The keys of a path such as `.spec.replicas`.
    private static func path(_ written: JSONTree?) -> [String] {
        (written?.string ?? "").split(separator: ".").map(String.init)
    }

    /// Sets the number of replicas from a scale object or a patch.
    mutating func rescale(
        _ target: RequestTarget, _ name: String, _ request: HTTPRequest
    ) throws(APIFailure) -> JSONTree {
        let object = try self.existing(target, name)
        var place = target
        place.kind = .scales
        let scale: JSONTree
        if request.method == "PUT" {
            scale = try self.read(try Self.object(request), place)
            try Self.checkName(scale, name, target)
        } else if Self.isApply(request) {
            throw .notCopied("server-side apply of a scale")
        } else {
            scale = try self.patched(self.scale(object, target.kind), place, request)
        }
        let replicas = scale[path: ["spec", "replicas"]]?.integer ?? 0
        guard replicas >= 0 else {
            if target.kind.isCustom {
                throw .invalid(
                    target.kind, name, [.invalid(".spec.replicas", "\(replicas): should be a non-negative integer")])
            }
            throw .invalid(
                .scales, name, [.invalid("spec.replicas", "\(replicas): must be greater than or equal to 0")])
        }
        var main = target
        main.subresource = nil
        var new = object
        new[path: self.replicasPath(target.kind)] = .integer(replicas)
        new[path: ["metadata", "resourceVersion"]] =
            scale["metadata"]?["resourceVersion"] ?? object["metadata"]?["resourceVersion"]
        return self.scale(
            try self.update(main, name, old: object, new: self.typed(new, target.kind)), target.kind)
    }

    /// Deletes the objects that a list with the same options contains, and returns that list.
    mutating func deleteCollection(_ target: RequestTarget, _ request: HTTPRequest) throws(APIFailure) -> JSONTree {
        var list = try self.list(target)
        var items: [JSONTree] = []
        for item in list["items"]?.elements ?? [] {
            guard let name = item["metadata"]?["name"]?.string else { continue }
            var one = target
            one.name = name
            one.namespace = item["metadata"]?["namespace"]?.string
            one.options = target.options.filter { $0.key != "labelSelector" && $0.key != "fieldSelector" }
            _ = try self.delete(one, name, request)
            var left = self.store.objects[one.key(name)] ?? item
            if !target.kind.isCustom {
                left["kind"] = nil
                left["apiVersion"] = nil
            }
            items.append(left)
        }
        list["items"] = .array(items)
        return list
    }
}
