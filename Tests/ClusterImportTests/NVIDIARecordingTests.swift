import ClusterImport
import Foundation
import SchedulingModel
import Testing

@Suite("What NVIDIA's programs write")
struct NVIDIARecordingTests {
    private func text(_ name: String) throws -> String {
        try String(
            contentsOf: URL(filePath: "\(#filePath)/../../Fixtures/nvidia/\(name)").standardized, encoding: .utf8)
    }

    /// For each pool: the resource, devices × slots, and MiB.
    private func devices(of node: NodeState) -> String {
        node.devicePools.map {
            "\($0.resource.rawValue.trimmingPrefix("nvidia.com/")) \($0.deviceCount)×\($0.slotsPerDevice) \($0.memoryMiBPerDevice ?? 0)"
        }.joined(separator: ", ")
    }

    private static let recordings: [String: String] = [
        "clique": "gpu 4×1 189471",
        "mig-mixed": "mig-1g.5gb 4×1 4864, mig-2g.10gb 2×1 9856, mig-3g.20gb 2×1 19968",
        "mig-mixed-beside-time-slicing": "gpu 1×4 40960, mig-3g.20gb 2×1 19968",
        "mig-mixed-time-slicing": "mig-3g.20gb 4×4 19968",
        "mig-single": "gpu 14×1 4864",
        "mig-single-after-xid-79": "gpu 13×1 4864",
        "mig-single-time-slicing": "gpu 4×4 19968",
        "mps": "gpu 2×4 15360",
        "renamed": "gpu.shared 2×4 15360",
        "time-slicing": "gpu 2×4 15360",
        "time-slicing-after-xid-79": "gpu 2×4 15360",
        // A known limit: the labels describe only one of the two cards.
        "two-models-time-slicing": "gpu 1×8 40960",
        "whole": "gpu 2×1 15360",
        "whole-after-xid-79": "gpu 1×1 15360",
    ]

    @Test("a node has the recorded devices, and is degraded only after a fault", arguments: recordings.keys.sorted())
    func plugin(name: String) throws {
        let node: NodeState = try #require(ManifestImport.cluster(try self.text("\(name).yaml")).snapshot.nodes.first)
        #expect(self.devices(of: node) == Self.recordings[name])
        #expect(node.health.state == (name.hasSuffix("xid-79") ? .degraded : .healthy))
    }

    @Test(
        "the kubelet's count goes before the labels of an earlier configuration",
        arguments: ["whole", "time-slicing", "renamed"],
        ["whole", "whole-after-xid-79", "time-slicing", "time-slicing-after-xid-79", "renamed"])
    func staleLabels(before: String, now: String) throws {
        let parts: [[String]] = try [before, now].map {
            try self.text("\($0).yaml").components(separatedBy: "\nstatus:")
        }
        let nodes: [NodeState] = ManifestImport.cluster("\(parts[0][0])\nstatus:\(parts[1][1])").snapshot.nodes
        #expect(nodes.map(self.devices).first == Self.recordings[now])
    }

    @Test(
        "twice as many units as the labels count are cards of a second model, unless the machine type has fewer",
        arguments: [("a: b", "gpu 4×1 15360"), ("karpenter.k8s.aws/instance-gpu-count: '2'", "gpu 2×2 15360")])
    func twoModels(label: String, expected: String) throws {
        let node: String = try self.text("whole.yaml").replacing("nvidia.com/gpu: '2'", with: "nvidia.com/gpu: '4'")
            .replacing("nvidia.com/gpu.machine: unknown", with: label)
        #expect(ManifestImport.cluster(node).snapshot.nodes.map(self.devices) == [expected])
    }

    @Test("a running gang holds the channels of its ComputeDomain, and a second gang waits")
    func computeDomains() throws {
        let cluster: ImportedCluster = ManifestImport.cluster(try self.text("compute-domains.json"))
        let members: [PodState] = cluster.snapshot.pods.filter { !$0.deviceRequests.isEmpty && $0.group != nil }
        #expect(members.map(\.claimedDevices.count).sorted() == [0, 0, 1, 1])
        #expect(cluster.snapshot.nodes.map(\.offeredDeviceCount) == [4, 4])
    }

    @Test(
        "slices of GPUs replace the device plugin, and a channel does not",
        arguments: [
            ("gpus", NodeHealth.State.healthy), ("static-mig", .healthy), ("dynamic-mig", .healthy),
            ("shared-by-memory", .healthy), ("after-xid-79", .degraded), ("compute-domain", .degraded),
        ])
    func slices(name: String, health: NodeHealth.State) throws {
        let silent: String = try self.text("whole-after-xid-79.yaml").replacing("gpu: '1'", with: "gpu: '0'")
        let slices: String = try self.text("slices-\(name).json")
        let node: NodeState = try #require(ManifestImport.cluster(silent, slices).snapshot.nodes.first)
        #expect(node.claimableDevices?.devices.count == slices.ranges(of: #""attributes""#).count)
        #expect(node.health.state == health)
        #expect(node.unreportedDevices == (name == "compute-domain" ? .nvidiaGPU : nil))
    }
}
