import SchedulingModel

extension ServiceKey {
    /// The characters of the parts that Kubernetes adds to a name.
    private static let generated: Set<Character> = Set("bcdfghjklmnpqrstvwxz2456789")

    /// The service of a pod that no longer exists, by its name. Nil if the name does not tell.
    ///
    /// A Deployment's pod is `NAME-HASH-SUFFIX`. The pods of the other kinds end in ordinals, as those of jobs do, so the service must
    /// still have a replica.
    init?(ofGone pod: PodKey, among present: [ServiceKey: ServiceState]) {
        let parts: [Substring] = pod.name.split(separator: "-", omittingEmptySubsequences: false)
        func key(_ kind: String, dropping count: Int) -> ServiceKey {
            ServiceKey(namespace: pod.namespace, name: "\(kind)/" + parts.dropLast(count).joined(separator: "-"))
        }
        // In a CronJob's pod, a number stands in the place of the hash.
        if parts.count > 2, case (let hash, let suffix) = (parts[parts.count - 2], parts[parts.count - 1]),
            (8...10).contains(hash.count), suffix.count == 5, (hash + suffix).allSatisfy(Self.generated.contains),
            Int(hash) == nil || present[key("Deployment", dropping: 2)] != nil
        {
            self = key("Deployment", dropping: 2)
            return
        }
        let ordinalCount: Int = parts.reversed().prefix(2).prefix { Int($0) != nil }.count
        let named: [ServiceKey] = (0..<ordinalCount).flatMap { position in
            ["StatefulSet", "LeaderWorkerSet"].map { key($0, dropping: position + 1) }
        }
        guard let known = named.first(where: { present[$0] != nil }) else { return nil }
        self = known
    }
}
