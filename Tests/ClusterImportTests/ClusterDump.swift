import ClusterImport
import Foundation
import KubernetesAPI
import SchedulingModel
import TestSupport
import Testing

/// Dumps of real API servers, in `examples` or in `Tests/Fixtures`.
enum ClusterDump {
    static let folder = URL(filePath: #filePath).deletingLastPathComponent()
        .appending(path: "../Fixtures/clusters").standardized

    private static let examples = URL(filePath: #filePath).deletingLastPathComponent()
        .appending(path: "../../examples").standardized

    static func objects(_ name: String) throws -> ManifestContents {
        let file = (name == "eks-p4d.json" ? self.examples : self.folder).appending(path: name)
        return ManifestReader.read([UInt8](try Data(contentsOf: file)), file: name)
    }

    static func cluster(_ names: String...) throws -> ImportedCluster {
        let objects = try names.flatMap { try self.objects($0).objects }
        return ClusterImporter().importCluster(objects)
    }
}

extension ImportedCluster {
    /// For each node, the devices with those of running pods booked.
    func ledgers() -> [NodeName: [DeviceLedger]] {
        var ledgers = Dictionary(
            uniqueKeysWithValues: self.snapshot.nodes.map { ($0.name, $0.devicePools.map(DeviceLedger.init(pool:))) })
        for (pod, devices) in self.snapshot.heldDevices() {
            guard let node = self.snapshot.pods[pod].node else { continue }
            ledgers[node]?.take(devices)
        }
        return ledgers
    }

    /// The number of idle devices of a resource for each node that has it.
    func idle(_ resource: String) -> [String: Int] { self.free(resource, \.idleCount) }

    func freeSlots(_ resource: String) -> [String: Int] { self.free(resource, \.freeSlotCount) }

    private func free(_ resource: String, _ count: (DeviceLedger) -> Int) -> [String: Int] {
        var result: [String: Int] = [:]
        for (node, ledgers) in self.ledgers() {
            for ledger in ledgers where ledger.pool.resource.rawValue == resource {
                result[node.rawValue] = count(ledger)
            }
        }
        return result
    }

    func pool(_ node: String, _ resource: String = "nvidia.com/gpu") -> DevicePool? {
        self.snapshot.nodeIndex(of: NodeName(node))
            .flatMap { self.snapshot.nodes[$0].pool(for: ResourceName(resource)) }
    }

    func pod(_ name: String, namespace: String = "default") -> PodState? {
        self.snapshot.podIndex(of: PodKey(namespace: namespace, name: name)).map { self.snapshot.pods[$0] }
    }

    var pending: [PodState] { self.snapshot.pods.filter { $0.schedulingPhase == .pending } }
}
