import FakeKubernetesAPI
import KubernetesAPI
import Synchronization
import Testing

@Suite("The simulated Karpenter")
struct SimulatedKarpenterTests {
    /// The second in which each node joins, for two launches of this size.
    private static func joinSeconds(size: Int = 5) throws -> [[Int64]] {
        let clock: Mutex<Int64> = Mutex(0)
        var server: FakeAPIServer = FakeAPIServer(now: { clock.withLock { 1_764_000_000 + $0 } })
        server.serveKarpenter()
        try server.restore([["apiVersion": "karpenter.k8s.aws/v1", "kind": "EC2NodeClass", "metadata": ["name": "c"]]])
        try server.restore(
            (0..<2 * size).map { index -> JSONTree in
                [
                    "apiVersion": "karpenter.sh/v1", "kind": "NodeClaim",
                    "metadata": [
                        "name": .string("m\(index)"), "labels": ["berth.dev/launch": .string("l\(index / size)")],
                    ],
                    "spec": ["nodeClassRef": ["group": "karpenter.k8s.aws", "name": "c"]],
                ]
            })
        var karpenter: SimulatedKarpenter = SimulatedKarpenter()
        var joined: [Int: Int64] = [:]
        for step: Int64 in 0..<14 {
            clock.withLock { $0 = step / 2 }
            karpenter.step(&server)
            for (index, claim) in server.objects(kind: "NodeClaim").enumerated()
            where claim["status"]?["nodeName"] != nil {
                joined[index] = joined[index] ?? step / 2
            }
        }
        return [0..<size, size..<2 * size].map { $0.compactMap { joined[$0] } }
    }

    @Test("the nodes of a launch join one by one, and launches overlap")
    func oneByOne() throws {
        for launch in try Self.joinSeconds() { #expect(launch.sorted() == [1, 2, 3, 4, 5]) }
    }

    @Test("the order is shuffled, and the same in every run")
    func order() throws {
        let launches: [[Int64]] = try Self.joinSeconds()
        #expect(launches.contains { $0 != $0.sorted() })
        #expect(try Self.joinSeconds() == launches)
    }

    @Test("several nodes of a large launch join in one second")
    func largeLaunch() throws {
        #expect(try Self.joinSeconds(size: 32).joined().count { $0 == 1 } == 8)
    }
}
