import KubernetesAPI

/// Finds exports of one cluster that were written at different times. A pod that terminated in between is only in the
/// older export, and would be counted as still running.
enum ExportTimes {
    private struct Export {
        let name: String
        var pods: [String: ManifestObject] = [:]
        var namespaces: Set<String> = []
        var newestVersion: UInt64 = 0

        mutating func add(_ object: ManifestObject) {
            self.newestVersion = max(self.newestVersion, UInt64(object.resourceVersion) ?? 0)
            guard object.kind == "Pod" else { return }
            self.pods[object.uid] = object
            self.namespaces.insert(object.key.namespace)
        }
    }

    /// - Parameter objects: All nodes and pods, including duplicates from several files. The highest resourceVersion in
    ///   each file shows which file is older, because kubelets update their nodes every few minutes.
    static func doubt(_ objects: [ManifestObject]) -> InputDoubt? {
        var exports: [String: Export] = [:]
        for object in objects where !object.uid.isEmpty && object.origin.itemIndex != nil {
            let name = ManifestOrigin(file: object.origin.file, documentIndex: object.origin.documentIndex).description
            exports[name, default: Export(name: name)].add(object)
        }
        guard exports.count > 1 else { return nil }
        let sorted = exports.values.sorted { ($0.newestVersion, $0.name) > ($1.newestVersion, $1.name) }
        for (index, newer) in sorted.enumerated() {
            for older in sorted[(index + 1)...] {
                if let doubt = self.doubt(older, newer) { return doubt }
            }
        }
        return nil
    }

    private static func doubt(_ older: Export, _ newer: Export) -> InputDoubt? {
        guard older.pods.keys.contains(where: { newer.pods[$0] != nil }) else { return nil }
        let gone = older.pods.filter { uid, pod in
            newer.pods[uid] == nil && newer.namespaces.contains(pod.key.namespace) && !self.hasEnded(pod)
        }
        guard !gone.isEmpty else { return nil }
        let names = gone.values.map(\.title).sorted()
        return InputDoubt(
            .severalExports,
            "\(older.name) is an older export of the cluster in \(newer.name): \(InputDoubt.list(names)) "
                + "\(names.count == 1 ? "is" : "are") only in the older one and may have ended; use only the newest export",
            objects: names, isLoss: true)
    }

    private static func hasEnded(_ pod: ManifestObject) -> Bool {
        ["Succeeded", "Failed"].contains(pod.value["status"]?["phase"]?.string)
    }
}
