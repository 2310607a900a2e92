import Foundation
import Testing

@testable import CommandIO
@testable import Inspection

/// Pods whose constraints, not only their number of GPUs, determine which nodes are needed.
@Suite("berth plan buys the nodes that the pods' constraints require")
struct PurchaseRuleTests {
    private static let pool = """
        pools:
        - name: p
          instanceTypes: [box]
          zones: [z1, z2]
          capacityTypes: [on-demand]
          maxNodes: 4
          prices: [{instanceType: box, capacityType: on-demand, usdPerHour: 10}]
          machineTypes: [{name: box, cpu: 64, memoryMiB: 524288, deviceCount: 4, memoryMiBPerDevice: 23034}]
        """

    /// Pods that request `gpus` GPUs each. `more` is added to their `spec`.
    private func pods(_ count: Int, gpus: Int = 1, _ more: String = "", annotations: String = "") -> String {
        (0..<count).map { index in
            """
            apiVersion: v1
            kind: Pod
            metadata: {name: w-\(index), namespace: d, labels: {app: w}, annotations: {\(annotations)}}
            spec:
              containers: [{name: c, image: x, resources: {limits: {nvidia.com/gpu: \(gpus)}}, ports: [{containerPort: 29500}]}]
              \(more)
            """
        }.joined(separator: "\n---\n")
    }

    /// The purchases as `nodes x type in zone for pods`, then the reasons of pods for which nothing is bought.
    private func bought(_ objects: String, _ pools: String = Self.pool) throws -> [String] {
        let response = PlanRun(request: Manifest.json).respond(
            to: [Manifest.file(objects, name: "work.yaml")], configuration: Manifest.file(pools, name: "berth.yaml"))
        let document = try JSONSerialization.jsonObject(with: Data(response.standardOutput.utf8)) as? [String: Any]
        let purchases = try #require(document?["purchases"] as? [[String: Any]])
        let unserved = try #require(document?["unserved"] as? [[String: Any]])
        return purchases.map { purchase in
            let pods = (purchase["pods"] as? [String] ?? []).count
            return
                "\(purchase["nodes"] ?? "") x \(purchase["instanceType"] ?? "") in \(purchase["zone"] ?? "") for \(pods)"
        } + unserved.map { "\($0["reason"] ?? "")" }
    }

    private static let gang = "berth.dev/pod-group: g"

    @Test(
        "members with anti-affinity to each other get a node each",
        arguments: [
            "hostNetwork: true",
            """
            affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: \
            [{topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: w}}}]}}
            """,
            """
            topologySpreadConstraints: [{topologyKey: kubernetes.io/hostname, maxSkew: 1, \
            whenUnsatisfiable: DoNotSchedule, minDomains: 3, labelSelector: {matchLabels: {app: w}}}]
            """,
        ])
    func apart(rule: String) throws {
        #expect(try self.bought(self.pods(3, rule, annotations: Self.gang)) == ["3 x box in z1 for 3"])
    }

    @Test("a gang that can run without all members gets as many nodes as its pool allows")
    func elastic() throws {
        let annotations = "\(Self.gang), berth.dev/min-member: '2'"
        #expect(
            try self.bought(self.pods(5, gpus: 4, annotations: annotations))
                == ["4 x box in z1 for 4", "OfferingsExhausted"])
        #expect(
            try self.bought(self.pods(5, gpus: 4, annotations: Self.gang))
                == Array(repeating: "OfferingsExhausted", count: 5))
    }

    @Test("one zone is required although no node has shown its label yet")
    func firstZone() throws {
        let annotations = "\(Self.gang), berth.dev/topology-required: zone"
        #expect(try self.bought(self.pods(2, gpus: 4, annotations: annotations)) == ["2 x box in z1 for 2"])
    }

    @Test("nodes are bought in the zone of the pod's volume, whichever zone the pool lists first")
    func volume() throws {
        let storage = """
            apiVersion: v1
            kind: PersistentVolume
            metadata: {name: v, labels: {topology.kubernetes.io/zone: z2}}
            spec: {capacity: {storage: 1Ti}, accessModes: [ReadWriteOnce], claimRef: {namespace: d, name: v}}
            status: {phase: Bound}
            ---
            apiVersion: v1
            kind: PersistentVolumeClaim
            metadata: {name: v, namespace: d}
            spec: {accessModes: [ReadWriteOnce], volumeName: v, resources: {requests: {storage: 1Ti}}}
            status: {phase: Bound}
            ---

            """
        let pod = self.pods(1, "volumes: [{name: v, persistentVolumeClaim: {claimName: v}}]")
        #expect(try self.bought(storage + pod) == ["1 x box in z2 for 1"])
    }

    @Test("single pods that have to be spread over zones get a node in each")
    func spread() throws {
        let rule = """
            topologySpreadConstraints: [{topologyKey: topology.kubernetes.io/zone, maxSkew: 1, \
            whenUnsatisfiable: DoNotSchedule, minDomains: 2, labelSelector: {matchLabels: {app: w}}}]
            """
        #expect(try self.bought(self.pods(2, rule)) == ["1 x box in z1 for 1", "1 x box in z2 for 1"])
    }

    @Test("if on-demand nodes cost less, spot nodes are neither awaited nor bought")
    func deadline() throws {
        let pools = """
            pools:
            - {name: small, instanceTypes: [g6.xlarge], zones: [a], capacityTypes: [on-demand]}
            - {name: big, instanceTypes: [p5.48xlarge], zones: [a], capacityTypes: [spot]}
            """
        let annotations = "berth.dev/finish-by: '1970-01-11T00:00:00Z', berth.dev/run-time: 1h"
        #expect(try self.bought(self.pods(1, annotations: annotations), pools) == ["1 x g6.xlarge in a for 1"])
        let gang = "\(Self.gang), \(annotations)"
        #expect(try self.bought(self.pods(2, annotations: gang), pools) == ["2 x g6.xlarge in a for 2"])
    }

    @Test("the on-demand price is that of the node's own pool")
    func onDemandPrice() throws {
        func pool(_ name: String, _ price: Int, _ extra: String) -> String {
            """
            - name: \(name)
              instanceTypes: [box]
              zones: [z1]
              capacityTypes: [on-demand]
              prices: [{instanceType: box, capacityType: on-demand, usdPerHour: \(price)}]
              machineTypes: [{name: box, cpu: 64, memoryMiB: 524288, deviceCount: 4}]
              \(extra)
            """
        }
        let pools =
            "pools:\n" + pool("cheap", 10, "labels: {team: other}") + "\n" + pool("dear", 20, "labels: {team: ml}")
        let response = PlanRun(request: Manifest.json).respond(
            to: [Manifest.file(self.pods(1, "nodeSelector: {team: ml}"), name: "work.yaml")],
            configuration: Manifest.file(pools, name: "berth.yaml"))
        #expect(response.standardOutput.contains(#""pricePerHourUSD":20.0,"#))
        #expect(response.standardOutput.contains(#""onDemandPricePerHourUSD":20.0,"#))
    }
}
