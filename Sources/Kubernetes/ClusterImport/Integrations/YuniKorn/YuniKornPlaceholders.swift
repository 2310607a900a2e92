import KubernetesAPI

/// Finds the placeholder pods with which YuniKorn reserves capacity for a gang. YuniKorn replaces each placeholder with
/// a real pod of the gang.
struct YuniKornPlaceholders {
    /// All objects, without placeholders whose real pods exist and are pending.
    private(set) var objects: [ManifestObject]
    private(set) var doubts: [InputDoubt] = []

    private struct TaskGroup: Hashable {
        let namespace: String
        let application: String
        let name: String
    }

    init(_ objects: [ManifestObject]) {
        self.objects = objects
        let placeholders = objects.filter(Self.isPlaceholder)
        guard !placeholders.isEmpty else { return }
        var waiting: [TaskGroup: Int] = [:]
        for pod in objects where !Self.isPlaceholder(pod) && Self.waits(pod) {
            if let group = Self.group(of: pod) { waiting[group, default: 0] += 1 }
        }
        var leaving: [ManifestObject] = []
        for placeholder in placeholders.sorted(by: { $0.key < $1.key }) {
            guard let group = Self.group(of: placeholder), waiting[group, default: 0] > 0 else { continue }
            waiting[group, default: 0] -= 1
            leaving.append(placeholder)
        }
        guard !leaving.isEmpty else { return }
        let keys = Set(leaving.map(\.key))
        self.objects.removeAll { $0.kind == "Pod" && keys.contains($0.key) }
        let names = leaving.map(\.title)
        self.doubts = [
            InputDoubt(
                .replacedPods,
                "\(InputDoubt.list(names)) \(names.count == 1 ? "is a placeholder" : "are placeholders") of YuniKorn and not counted, because the real pods are in the input",
                objects: names)
        ]
    }

    private static func isPlaceholder(_ object: ManifestObject) -> Bool {
        object.kind == "Pod"
            && object.value["metadata"]?["annotations"]?["yunikorn.apache.org/placeholder"]?.string == "true"
    }

    private static func waits(_ object: ManifestObject) -> Bool {
        object.kind == "Pod" && object.value["spec"]?["nodeName"]?.string == nil
            && !["Succeeded", "Failed"].contains(object.value["status"]?["phase"]?.string)
    }

    private static func group(of pod: ManifestObject) -> TaskGroup? {
        let metadata = pod.value["metadata"]
        guard let name = metadata?["annotations"]?[YuniKornKeys.taskGroup]?.string,
            let application = YuniKornKeys.applicationIDs.lazy.compactMap({ metadata?["labels"]?[$0]?.string })
                .first
        else { return nil }
        return TaskGroup(namespace: pod.key.namespace, application: application, name: name)
    }
}
