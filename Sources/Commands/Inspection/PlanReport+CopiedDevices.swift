import ClusterImport
import PlanReport
import SchedulingModel

extension PlanReport {
    /// Warns if the annotations of several running pods name the same whole device, as after a pod was copied.
    mutating func warnOfCopiedDevices() {
        struct Device: Hashable {
            let node: NodeName
            let resource: ResourceName
            let index: Int
        }
        var holders: [Device: Set<PodKey>] = [:]
        for pod in self.snapshot.pods {
            guard let node = pod.node else { continue }
            for known in pod.knownDevices where known.kind == .whole {
                holders[Device(node: node, resource: known.resource, index: known.index), default: []].insert(pod.key)
            }
        }
        let shared = holders.values.filter { $0.count > 1 }
        guard let example = shared.map({ $0.sorted() }).min(by: { $0.lexicographicallyPrecedes($1) }) else { return }
        let missing = shared.reduce(0) { $0 + $1.count - 1 }
        self.warnings.append(
            PlanWarning(
                code: "CopiedDevices",
                message: "running pods such as \(example[0]) and \(example[1]) name the same devices, so the summary "
                    + "counts \(missing) too few as allocated; remove \(DeviceAnnotation.key) from copied pods",
                objects: Set(shared.joined()).sorted().map { "Pod \($0)" }))
    }
}
