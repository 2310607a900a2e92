import KubernetesAPI

/// Finds manifests that are renamed copies of an exported object, for example the output of `kubectl get pod a -o yaml`
/// edited by hand.
///
/// Such a copy still has the UID and status of the original. The API server would ignore both fields, so the copy is
/// planned as a new object.
struct CopiedObjects {
    /// All objects, in the order of the input.
    private(set) var objects: [ManifestObject]
    private(set) var findings: [Finding] = []

    /// - Parameter objects: The objects of the input, without duplicate names.
    init(_ objects: [ManifestObject]) {
        self.objects = objects
        // A copy is in a different file than its original, and most inputs have only one file.
        guard Set(objects.lazy.map(\.origin.file)).count > 1 else { return }
        var indicesByUID: [String: [Int]] = [:]
        for (index, object) in objects.enumerated() where !object.uid.isEmpty {
            indicesByUID[object.uid, default: []].append(index)
        }
        let doubles = indicesByUID.values.filter { $0.count > 1 }
        guard !doubles.isEmpty else { return }
        let sizes = Dictionary(grouping: objects, by: \.origin.file).mapValues(\.count)
        for indices in doubles {
            // The original is in the file with more objects, which is the export.
            let ranked = indices.sorted { left, right in
                let (first, second) = (objects[left].origin, objects[right].origin)
                let (more, less) = (sizes[first.file] ?? 0, sizes[second.file] ?? 0)
                return more == less ? first < second : more > less
            }
            let original = objects[ranked[0]]
            for index in ranked.dropFirst() where Self.isCopy(objects[index], of: original) {
                self.renew(index, original)
            }
        }
        self.findings.sort(by: isOrdered)
    }

    private static func isCopy(_ object: ManifestObject, of original: ManifestObject) -> Bool {
        object.kind == original.kind && object.origin.file != original.origin.file
    }

    private mutating func renew(_ index: Int, _ original: ManifestObject) {
        let copy = self.objects[index]
        var tree = JSONTree(copy.value)
        tree["status"] = nil
        for key in ["uid", "resourceVersion", "creationTimestamp", "deletionTimestamp"] {
            tree[path: ["metadata", key]] = nil
        }
        guard let document = try? JSONDocument.parse(tree.text) else { return }
        self.objects[index] = ManifestObject(
            apiVersion: copy.apiVersion, kind: copy.kind, value: document.root, origin: copy.origin)
        let node = copy.value["spec"]?["nodeName"]?.string.map {
            "; remove spec.nodeName unless it has to run on node \($0)"
        }
        self.findings.append(
            Finding(
                .warning, origin: copy.origin, object: copy.title, field: "metadata.uid",
                found: "the UID of \(original.title)",
                expected: "no UID; it is planned as a copy, which is a new object\(node ?? "")"))
    }
}
