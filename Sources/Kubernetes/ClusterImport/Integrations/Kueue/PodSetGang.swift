import KubernetesAPI
import SchedulingModel

/// The pods of a job that is known only by its pod sets, as one gang that needs all of them.
struct PodSetGang {
    typealias Part = (name: String, template: PodTemplateSpec, count: Int)

    let name: String
    let parts: [Part]
    /// The object with the pod sets, and its kind.
    let source: (kind: String, metadata: ObjectMeta)
    /// The annotations of the job. Its topology request applies to templates that have none.
    var jobAnnotations: [String: String] = [:]
    /// The job, if it is known. It decides what the stop of the pods costs.
    var job: WorkloadID?

    var podCount: Int { self.parts.reduce(0) { $0.addingSaturated($1.count) } }

    /// The pods of each part.
    ///
    /// - Parameter podName: Takes the pod's number in the whole gang.
    func pods(named podName: (Int) -> String) -> [[Pod]] {
        let metadata = self.source.metadata
        let owner = OwnerReference(controllerOf: "", kind: self.source.kind, name: metadata.name, uid: metadata.uid)
        let subgroups = self.parts.map { part in
            let own = part.template.metadata
            let path = own.annotations[BerthKeys.podGroup] ?? own.labels[BerthKeys.podGroup] ?? ""
            return String(path.drop { $0 != "/" })
        }
        var number = 0
        return zip(self.parts, subgroups).map { part, subgroup in
            var template = part.template
            var annotations = template.metadata.annotations
            if !TopologyWish.isStated(in: annotations) {
                for key in [BerthKeys.topologyRequired, BerthKeys.topologyPreferred] {
                    annotations[key] = self.jobAnnotations[key]
                }
            }
            annotations[StopCostReader.checkpointEvery] =
                annotations[StopCostReader.checkpointEvery] ?? self.jobAnnotations[StopCostReader.checkpointEvery]
            let size = zip(self.parts, subgroups).filter { $1 == subgroup }.reduce(0) { $0 + $1.0.count }
            annotations[BerthKeys.podGroup] = self.name + subgroup
            annotations[BerthKeys.groupSize] = String(size)
            annotations[BerthKeys.minMember] = nil
            template.metadata.annotations = annotations
            template.metadata.labels[KueueKeys.podSet] = part.name
            template.spec.schedulingGates = []
            return (0..<part.count).map { _ in
                defer { number += 1 }
                var pod = template.pod(named: podName(number), ownedBy: owner, of: metadata)
                if let job = self.job {
                    pod.metadata.ownerReferences.append(
                        OwnerReference(controllerOf: "", kind: job.kind, name: job.name))
                }
                return pod
            }
        }
    }

    /// The job of a pod that `pods` has made; nil for any other pod. No real pod has a second controller.
    static func job(of pod: Pod) -> OwnerReference? {
        let owners = pod.metadata.ownerReferences
        return owners.count == 2 && owners.allSatisfy { $0.isController && $0.apiVersion.isEmpty } ? owners[1] : nil
    }
}

extension IncrementalImporter {
    /// Replaces the pod by one that does not exist in the cluster, or removes it. The next import takes the change.
    func imagine(_ wire: Pod?, as key: PodKey) {
        let pod = self.pod(key)
        self.devices.noteUses(of: pod.object == nil ? nil : pod.wire)
        if wire == nil { pod.object = nil }
        pod.wire = wire
        self.markStale(pod)
    }
}
