public import KubernetesAPI
public import SchedulingModel

extension ClusterImporter {
    /// The gang that the pod names or that its workload implies. Only the pod is read. Other objects, such as its Job,
    /// may still show that the pod is not in a gang.
    public func gang(claimedBy pod: ManifestObject) -> PodGroupKey? {
        var findings: [Finding] = []
        guard let pod = pod.read(Pod.self, into: &findings) else { return nil }
        let conventions = GangConventions(catalog: GangCatalog(objects: ObjectDirectory()), topology: Topology())
        return conventions.claim(of: pod).map {
            PodGroupKey(namespace: $0.identity.namespace, name: $0.identity.name)
        }
    }
}
