import SchedulingModel
import TestSupport
import Testing

@testable import ControlLoop

@Suite("The digest of a snapshot")
struct SnapshotDigestTests {
    private static let node = NodeState.gpu("n", count: 8)
    private static let pod = PodState.gpu("p", count: 1)

    private static func digest(_ node: NodeState = Self.node, _ pod: PodState = Self.pod) -> String {
        SnapshotDigest.text(of: ClusterSnapshot(nodes: [node], pods: [pod]))
    }

    @Test("is the same whether it follows the changes or is computed again")
    func incremental() {
        var snapshot = ClusterSnapshot(nodes: [], pods: [])
        var sum = SnapshotDigest.Sum(snapshot)
        for seed in 0..<UInt64(30) {
            let newer = SmallWorld(seed: seed, demand: .mixed).shuffledSnapshot()
            var changes = snapshot.changes(to: newer)
            (changes.changedGroups, changes.removedGroups) = changes.groupDifferences(from: snapshot)
            sum.apply(changes, to: PatchedSnapshot(snapshot))
            snapshot = newer
            #expect(sum.text(with: snapshot.topology) == SnapshotDigest.text(of: snapshot), "seed \(seed)")
        }
    }

    @Test("differs after each kind of update to a node or pod")
    func changes() {
        let nodeChanges: [(inout NodeState) -> Void] = [
            { $0.labels["disk"] = "fast" }, { $0.labels["disk"] = "slow" }, { $0.taints = [.unschedulable] },
            { $0.allocatable[.cpu] = 1 }, { $0.volumeLimits["ebs"] = 3 }, { $0.devicePools[0].deviceCount = 7 },
            { $0.devicePools[0].product = "H100" }, { $0.devicePools[0].memoryMiBPerDevice = 1 },
            { $0.claimableDevices = .gpus(2) }, { $0.topologyPath = ["r1"] }, { $0.nvlinkDomain = "c1" },
        ]
        let podChanges: [(inout PodState) -> Void] = [
            { $0.labels["disk"] = "fast" }, { $0.schedulingPhase = .bound(NodeName("n")) },
            { $0.requests[.cpu] = 7 }, { $0.isTerminating = true }, { $0.nominatedNode = NodeName("n") },
            { $0.isProtected = true }, { $0.constraints.nodeSelector = ["disk": "fast"] },
            { $0.constraints.tolerations = [Toleration(key: "spot")] },
        ]
        var digests = [Self.digest()]
        for change in nodeChanges {
            var node = Self.node
            change(&node)
            digests.append(Self.digest(node))
        }
        for change in podChanges {
            var pod = Self.pod
            change(&pod)
            digests.append(Self.digest(Self.node, pod))
        }
        #expect(Set(digests).count == digests.count, "\(digests)")
    }

    @Test("does not depend on the order in which labels are stored")
    func labelOrder() {
        var (forwards, backwards) = (Self.node, Self.node)
        backwards.labels.reserveCapacity(1000)
        for index in 0..<50 {
            forwards.labels["k\(index)"] = "v"
            backwards.labels["k\(49 - index)"] = "v"
        }
        #expect(Self.digest(forwards) == Self.digest(backwards))
    }
}
