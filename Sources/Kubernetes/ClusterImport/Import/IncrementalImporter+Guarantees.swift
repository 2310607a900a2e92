import KubernetesAPI
import SchedulingModel

/// Translates the queues of Volcano and KAI into `queue.guarantees`.
extension IncrementalImporter {
    /// A queue's GPUs go in equal parts to the namespaces whose pods use it, or else to the namespace of its name.
    ///
    /// - Parameter others: The objects of kinds that Berth does not read.
    func matchingGuarantees(for others: [ManifestObject]) -> [InputDoubt] {
        let queues = others.filter {
            $0.kind == "Queue" && ["scheduling.volcano.sh", "scheduling.run.ai"].contains($0.group)
        }
        guard !queues.isEmpty else { return [] }
        let parents = Set(
            queues.compactMap { ($0.value["spec"]?["parentQueue"] ?? $0.value["spec"]?["parent"])?.string })
        var users: [String: Set<String>] = [:]
        for pod in self.pods.values.flatMap(\.values) {
            guard let wire = pod.wire,
                let queue = KAIKeys.queue(of: wire, self.objects) ?? VolcanoKeys.queue(of: wire, self.objects)
            else { continue }
            users[queue, default: []].insert(pod.key.namespace)
        }
        var guarantees: [String: Int] = [:]
        for queue in queues where !parents.contains(queue.key.name) {
            guard let count = Self.gpuCount(of: queue.value["spec"]) else { continue }
            let namespaces = users[queue.key.name] ?? [queue.key.name]
            for namespace in namespaces { guarantees[namespace, default: 0] += count / namespaces.count }
        }
        guard !guarantees.isEmpty else { return [] }
        let entries = guarantees.sorted { $0.key < $1.key }.map { "\($0): \($1)" }.joined(separator: ", ")
        return [
            InputDoubt(
                .matchingGuarantees,
                "to give each namespace the GPUs of its queue, put this in berth.yaml: queue: {guarantees: {\(entries)}}",
                objects: queues.map(\.title).sorted())
        ]
    }

    /// Nil if the queue states none, or has no limit.
    private static func gpuCount(of spec: JSONValue?) -> Int? {
        let lists = [spec?["deserved"], spec?["guarantee"]?["resource"]].compactMap(\.self)
        let amounts =
            lists.flatMap { $0.members.filter { ResourceName($0.0).isAccelerator }.map(\.1) }
            + [spec?["resources"]?["gpu"]?["quota"]].compactMap(\.self)
        let numbers = amounts.compactMap { Double($0.string ?? String(decoding: $0.text, as: UTF8.self)) }
        return numbers.filter { (1...1e7).contains($0) }.max().map { Int($0) }
    }
}
