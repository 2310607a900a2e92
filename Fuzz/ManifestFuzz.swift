// Scripts/test/fuzz.sh builds this file together with the modules that it imports, all with fuzzing instrumentation.
import ClusterImport
import KubernetesAPI

/// Reads the input as manifests, decodes every object as every kind, imports them as a cluster, and parses short lines
/// as quantities. No input may cause a crash, a memory error or an endless loop.
@_cdecl("LLVMFuzzerTestOneInput")
public func fuzzManifest(_ start: UnsafePointer<UInt8>?, _ count: Int) -> Int32 {
    let bytes = UnsafeRawBufferPointer(start: start, count: count)
    let contents = ManifestReader.read(bytes, file: "fuzz")
    for finding in contents.findings { blackHole(finding.description) }
    for object in contents.objects.prefix(16) { decode(object) }
    for finding in ClusterImporter().importCluster(contents.objects).findings { blackHole(finding.description) }
    for line in bytes.split(separator: 0x0a, maxSplits: 64) where line.count < 128 {
        checkQuantity(String(decoding: line, as: UTF8.self))
    }
    return 0
}

private func decode(_ object: ManifestObject) {
    var findings: [Finding] = []
    func read(_ types: any ObjectReadable.Type...) {
        for type in types { blackHole(object.read(any: type, into: &findings)) }
    }
    read(
        Pod.self, Node.self, PersistentVolume.self, PersistentVolumeClaim.self, StorageClass.self, PriorityClass.self,
        Namespace.self, PodTemplateSpec.self, Job.self, JobSet.self, LeaderWorkerSet.self, TrainingJob.self,
        RayCluster.self, ReplicaWorkload.self, StatefulSet.self, VolcanoJob.self, VolcanoPodGroup.self, HyperNode.self,
        TopologyObject.self, KubernetesPodGroup.self, KubernetesWorkload.self, CoschedulingPodGroup.self,
        KAIPodGroup.self)
    for finding in findings { blackHole(finding.description) }
}

private func checkQuantity(_ text: String) {
    guard let quantity = try? Quantity(parsing: text) else { return }
    let (up, down) = (quantity.units(rounding: .up), quantity.units(rounding: .down))
    precondition(up >= down && up.subtractingReportingOverflow(down).partialValue <= 1, "\(text): \(down) to \(up)")
    blackHole(quantity.thousandths(rounding: .up))
    blackHole(quantity.thousandths(rounding: .down))
}

/// Prevents the optimiser from removing computations whose results are not used.
@inline(never)
private func blackHole<Value>(_: Value) {}

extension ManifestObject {
    fileprivate func read(any type: any ObjectReadable.Type, into findings: inout [Finding]) -> (any ObjectReadable)? {
        self.read(type, into: &findings)
    }
}
