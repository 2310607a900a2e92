import KubernetesAPI
import SchedulingModel

/// The objects that declare gangs or give their sizes, by namespace and name.
struct GangCatalog {
    /// The objects of one kind.
    struct Declared<Object: ObjectReadable> {
        let objects: ObjectDirectory
        let kind: ObjectKind

        subscript(key: PodGroupKey) -> Object? { self.objects.read(self.kind, key.namespace, key.name) }
    }

    let objects: ObjectDirectory
    var declared = DeclaredTopology()

    var hyperNodes: HyperNodeTree { self.declared.hyperNodes }

    func all<Object>(_ kind: ObjectKind) -> Declared<Object> { Declared(objects: self.objects, kind: kind) }

    /// The annotations of a workload object, for topology requests that are set there and not on its pods.
    func annotations(of workload: WorkloadID) -> [String: String] {
        var annotations: [String: String] = [:]
        for kind in WorkloadObject.kindsByName[workload.kind] ?? [] {
            let traits = self.objects.traits(of: ObjectKey(kind, workload.namespace, workload.name))
            annotations.merge(traits?.annotations ?? [:]) { _, later in later }
        }
        return annotations
    }
}
