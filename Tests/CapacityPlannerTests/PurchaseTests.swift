import SchedulingModel
import TestSupport
import Testing

@testable import CapacityPlanner

@Suite("Purchases")
struct PurchaseTests {
    let small = Shop.offering("box-1", price: 1_000_000, gpus: 1)
    let large = Shop.offering("box-8", price: 6_000_000, gpus: 8)

    private func gang(_ count: Int, gpus: Int, axis: TopologyAxis? = nil) -> (pods: [PodState], group: PodGroup) {
        let pods = (0..<count).map { PodState.gpu("t-\($0)", count: gpus, group: "trainer", rank: $0) }
        let wishes = axis.map { [TopologyConstraint(axis: $0, isRequired: true)] } ?? []
        let key = PodGroupKey(namespace: "ml", name: "trainer")
        return (pods, PodGroup(key: key, minMember: count, topology: wishes))
    }

    @Test("one pod buys the cheapest node on which it fits")
    func single() throws {
        let plan = try Shop.purchases(pods: [.gpu("a", count: 1)], pools: [Shop.pool([self.large, self.small])])
        #expect(plan.lines == ["1 x box-1 on-demand in a"])
        #expect(plan.lowerBoundPerHourMicroUSD == 1_000_000)
        #expect(plan.unserved == [])
    }

    @Test("the plan packs the new nodes as the search did")
    func manyCores() throws {
        var offering = self.large
        offering.template.allocatable[.cpu] = 95_000
        let sizes: [(count: Int, gpus: Int, cores: Int64)] = [(6, 1, 20), (3, 8, 16), (3, 2, 60), (1, 1, 30)]
        let pods = sizes.flatMap { repeatElement($0, count: $0.count) }.enumerated().map { index, size in
            var pod = PodState.gpu("p\(index)", count: size.gpus)
            pod.requests[.cpu] = size.cores * 1000
            return pod
        }
        #expect(try Shop.purchases(pods: pods, pools: [Shop.pool([offering])]).lines == ["7 x box-8 on-demand in a"])
    }

    @Test("a single pod gets only what a gang leaves of its node")
    func besideGang() throws {
        let (members, group) = self.gang(2, gpus: 2)
        var pods = members
        for index in pods.indices { pods[index].constraints.nodeSelector = ["topology.kubernetes.io/zone": "b"] }
        let dear = Shop.offering("dear-8", price: 9_000_000, gpus: 8, zone: "b")
        let plan = try Shop.purchases(
            pods: pods + [.gpu("a", count: 8), .gpu("b", count: 4)], groups: [group],
            pools: [Shop.pool([self.large, dear])])
        #expect(plan.lines == ["1 x dear-8 on-demand in b", "1 x box-8 on-demand in a"])
    }

    @Test("a gang that fits partly on a free node gets the rest from what a later gang leaves")
    func besideLaterGang() throws {
        let (first, group) = self.gang(6, gpus: 1)
        let later = (0..<6).map { (rank: Int) in PodState.gpu("u-\(rank)", count: 1, group: "tuner", rank: rank) }
        let second = PodGroup(
            key: PodGroupKey(namespace: "ml", name: "tuner"), minMember: 6,
            topology: [TopologyConstraint(axis: .host, isRequired: true)])
        let plan = try Shop.purchases(
            pods: first + later, groups: [group, second], nodes: [.gpu("free", count: 4)],
            pools: [Shop.pool([self.large])])
        #expect(plan.lines == ["1 x box-8 on-demand in a"])
        #expect(plan.unserved == [])
    }

    @Test("within a limit, no nodes are bought for a gang if a pod of higher priority would take one")
    func limitBesideGang() throws {
        let (pods, group) = self.gang(2, gpus: 8)
        let plan = try Shop.purchases(
            pods: pods + [.gpu("a", count: 8, priority: 5)], groups: [group],
            pools: [Shop.pool([self.large], maxNodes: 2)])
        #expect(plan.purchases.flatMap(\.pods).map(\.name) == ["a"])
    }

    @Test("pods of different Jobs count as equal, unless their rules about other pods select by the Job")
    func jobs() {
        func shapes(apart: Bool) -> Int {
            let pods = (0..<3).map { index in
                var pod = PodState.gpu("a-\(index)", count: 1)
                pod.labels = ["job-name": "a-\(index)"]
                if apart {
                    let selector = LabelSelector([LabelRequirement(key: "job-name", .exists)])
                    pod.constraints.requiredPodAntiAffinity = [
                        .init(selector: selector, namespaces: nil, topologyKey: "kubernetes.io/hostname")
                    ]
                }
                return pod
            }
            return DemandShape.shapes(of: [0, 1, 2], in: ClusterSnapshot(nodes: [], pods: pods)).count
        }
        #expect(shapes(apart: false) == 1)
        #expect(shapes(apart: true) == 3)
    }

    @Test("a pod gets its node in a zone from which no running pod keeps it away")
    func repelled() throws {
        let zone = "topology.kubernetes.io/zone"
        var running = PodState.gpu("running", count: 1, on: "n0")
        let selector = LabelSelector([LabelRequirement(key: "app", .isIn(["new"]))])
        running.constraints.requiredPodAntiAffinity = [.init(selector: selector, namespaces: ["ml"], topologyKey: zone)]
        var waiting = PodState.gpu("waiting", count: 1)
        waiting.labels = ["app": "new"]
        let plan = try Shop.purchases(
            pods: [running, waiting], nodes: [.gpu("n0", count: 1, labels: [zone: "a"])],
            pools: [Shop.pool([self.small, Shop.offering("box-1", price: 2_000_000, gpus: 1, zone: "b")])])
        #expect(plan.lines == ["1 x box-1 on-demand in b"])
    }

    @Test("if the exact size does not exist, a larger node is bought")
    func biggerBox() throws {
        let plan = try Shop.purchases(pods: [.gpu("a", count: 3)], pools: [Shop.pool([self.small, self.large])])
        #expect(plan.lines == ["1 x box-8 on-demand in a"])
    }

    @Test("pods that claim GPUs buy enough nodes whose driver will publish them")
    func claims() throws {
        var published = self.large
        published.template.devicePools = []
        published.template.allocatable[.nvidiaGPU] = 0
        published.template.claimableDevices = .gpus(8)
        let pods = [PodState.claiming("a", 4), .claiming("b", 3), .claiming("c", 2)]
        let plan = try Shop.purchases(pods: pods, pools: [Shop.pool([self.small, published])])
        #expect(plan.lines == ["2 x box-8 on-demand in a"])
        #expect(plan.unserved == [])
        #expect(try Shop.purchases(pods: [.claiming("d", 9)], pools: [Shop.pool([published])]).lines == [])
        #expect(try Shop.purchases(pods: pods, pools: [Shop.pool([self.small, self.large])]).lines == [])
    }

    @Test("four quarters of a GPU buy one GPU")
    func sharing() throws {
        let pods = (0..<4).map { PodState.pod("q\($0)", requests: [.fraction(thousandths: 250)]) }
        let plan = try Shop.purchases(pods: pods, pools: [Shop.pool([self.small])])
        #expect(plan.lines == ["1 x box-1 on-demand in a"])
    }

    @Test("free capacity in the cluster is used before nodes are bought")
    func roomFirst() throws {
        let pods = [PodState.gpu("a", count: 1), .gpu("b", count: 1)]
        let plan = try Shop.purchases(pods: pods, nodes: [.gpu("n", count: 1)], pools: [Shop.pool([self.small])])
        #expect(plan.lines == ["1 x box-1 on-demand in a"])
        #expect(plan.purchases.first?.pods.count == 1)
    }

    @Test("a gang is bought as a whole in one zone, and zones in back-off are skipped")
    func gangInOneZone() throws {
        let (pods, group) = self.gang(3, gpus: 8)
        let cheap = Shop.offering("box-8", price: 5_000_000, gpus: 8, zone: "b")
        let pools = [Shop.pool([self.large, cheap])]
        let first = try Shop.purchases(pods: pods, groups: [group], pools: pools)
        #expect(first.lines == ["3 x box-8 on-demand in b"])
        let second = try Shop.purchases(pods: pods, groups: [group], pools: pools, blocked: [cheap.key])
        #expect(second.lines == ["3 x box-8 on-demand in a"])
        #expect(second.purchases.first?.group == group.key)
    }

    @Test("a pool of higher priority is used before a cheaper one, for gangs and single pods, up to its limit")
    func priority() throws {
        let dear = Shop.offering("box-8", price: 9_000_000, gpus: 8, pool: "reserved")
        var reserved = NodePool(name: "reserved", offerings: [dear], maxNodes: 2)
        reserved.priority = 1
        let pools = [Shop.pool([self.large, self.small]), reserved]
        let single = try Shop.purchases(pods: [.gpu("a", count: 1)], pools: pools)
        #expect(single.purchases.map(\.pool) == ["reserved"])
        #expect(single.lowerBoundPerHourMicroUSD == 1_000_000)
        let pods = (0..<3).map { PodState.gpu("p-\($0)", count: 8) }
        let three = try Shop.purchases(pods: pods, pools: pools)
        #expect(three.purchases.map { "\($0.nodeCount) \($0.pool)" }.sorted() == ["1 gpus", "2 reserved"])
        #expect(three.unserved == [])
        let (members, group) = self.gang(2, gpus: 8)
        let gang = try Shop.purchases(pods: members, groups: [group], pools: pools)
        #expect(gang.purchases.map(\.pool) == ["reserved"])
        let huge = try Shop.purchases(pods: [.gpu("a", count: 9)], pools: pools)
        #expect(huge.unserved.map(\.reason) == [.noOfferingFits])
    }

    @Test("nothing is bought for a gang that exceeds the pool's limit")
    func nothingOfHalfAGang() throws {
        let (pods, group) = self.gang(3, gpus: 8)
        let plan = try Shop.purchases(pods: pods, groups: [group], pools: [Shop.pool([self.large], maxNodes: 2)])
        #expect(plan.lines == [])
        #expect(Set(plan.unserved.map(\.reason)) == [.offeringsExhausted])
    }

    @Test("a member that needs its gang's zone is told whether that is sold out", arguments: ["b", "c"], [1, 2])
    func memberInZone(soldOut: String, minMember: Int) throws {
        var (pods, group) = self.gang(2, gpus: 8, axis: .level(0))
        (pods[0].schedulingPhase, group.minMember) = (.bound(NodeName("n")), minMember)
        let gone = Shop.offering("box-8", price: 6_000_000, gpus: 8, zone: soldOut, path: [soldOut])
        let far = Shop.offering("box-8", price: 6_000_000, gpus: 8, path: ["a"])
        let plan = try Shop.purchases(
            pods: pods, groups: [group],
            nodes: [.gpu("n", count: 8, path: ["b"], labels: ["topology.kubernetes.io/zone": "b"])],
            topology: Topology(levels: [TopologyLevel(name: "zone", labelKey: "topology.kubernetes.io/zone")]),
            pools: [Shop.pool([gone, far])], blocked: [gone.key])
        #expect(plan.unserved.map(\.reason) == [soldOut == "b" ? .offeringsExhausted : .stillUnplaced])
    }

    @Test("an elastic gang that cannot reach its minimum leaves the pool's last node to another gang")
    func lastNodeAfterVainPurchase() throws {
        var (stuck, group) = self.gang(5, gpus: 1)
        group.minMember = 4
        for index in stuck.indices {
            (stuck[index].priority, stuck[index].constraints.hostPorts) = (10, [HostPort(port: 80)])
        }
        let others = (0..<2).map { (rank: Int) in PodState.gpu("u-\(rank)", count: 8, group: "second", rank: rank) }
        let second = PodGroup(key: PodGroupKey(namespace: "ml", name: "second"), minMember: 2)
        let plan = try Shop.purchases(
            pods: stuck + others, groups: [group, second], nodes: [.gpu("free", count: 8)],
            pools: [Shop.pool([self.large, self.small], maxNodes: 1)])
        #expect(plan.purchases.map(\.group) == [second.key])
    }

    @Test("near the pool's node limit, larger machines are bought, so that all pods fit")
    func limitBinds() throws {
        let boxes = [
            Shop.offering("box-1", price: 500_000, gpus: 1), Shop.offering("box-4", price: 3_600_000, gpus: 4),
            Shop.offering("box-8", price: 6_000_000, gpus: 8),
        ]
        let ones = (0..<20).map { PodState.gpu("p\($0)", count: 1) }
        let free = try Shop.purchases(pods: ones, pools: [Shop.pool(boxes)])
        #expect(free.lines == ["20 x box-1 on-demand in a"])
        let bound = try Shop.purchases(pods: ones, pools: [Shop.pool(boxes, maxNodes: 3)])
        #expect(bound.unserved.isEmpty)
        #expect(bound.lines == ["1 x box-4 on-demand in a", "2 x box-8 on-demand in a"])
        #expect(bound.lowerBoundPerHourMicroUSD <= 15_600_000)
        // If the limit is too low for all pods, as many nodes are bought as it allows.
        let few = try Shop.purchases(pods: ones, pools: [Shop.pool(boxes, maxNodes: 2)])
        #expect(few.lines == ["2 x box-8 on-demand in a"])
        #expect(few.unserved.map(\.reason) == Array(repeating: .offeringsExhausted, count: 4))
    }

    @Test("the lower bound is for the pods that get nodes")
    func lowerBound() throws {
        let pods = (0..<4).map { PodState.gpu("p\($0)", count: 8) }
        let limited = try Shop.purchases(pods: pods, pools: [Shop.pool([self.large], maxNodes: 2)])
        #expect(limited.lines == ["2 x box-8 on-demand in a"])
        #expect(limited.lowerBoundPerHourMicroUSD == 12_000_000)
    }

    @Test("free capacity for some members of a gang reduces the purchase, and the bound only counts the others")
    func gangWithRoomForSome() throws {
        let (members, group) = self.gang(3, gpus: 8)
        let plan = try Shop.purchases(
            pods: members, groups: [group], nodes: [.gpu("n", count: 8)], pools: [Shop.pool([self.large])])
        #expect(plan.lines == ["2 x box-8 on-demand in a"])
        #expect(plan.unserved == [])
        #expect(plan.lowerBoundPerHourMicroUSD == 12_000_000)
    }

    @Test("nodes for two gangs that could use the same free capacity are bought for both")
    func gangsThatCompete() throws {
        let (members, group) = self.gang(2, gpus: 8)
        let others = (0..<2).map { (rank: Int) in PodState.gpu("u-\(rank)", count: 8, group: "second", rank: rank) }
        let second = PodGroup(key: PodGroupKey(namespace: "ml", name: "second"), minMember: 2)
        let plan = try Shop.purchases(
            pods: members + others, groups: [group, second], nodes: [.gpu("n", count: 8)],
            pools: [Shop.pool([self.large])])
        #expect(plan.purchases.reduce(0) { $0 + $1.nodeCount } == 3)
        for purchase in plan.purchases {
            let prefix = purchase.group == group.key ? "t-" : "u-"
            #expect(purchase.pods.allSatisfy { $0.name.hasPrefix(prefix) })
        }
        #expect(plan.unserved == [])
    }

    @Test("a rack requirement is only met by launches that guarantee a shared rack")
    func promisedDomain() throws {
        let topology = Topology(levels: [.init(name: "rack", labelKey: "rack")])
        let (pods, group) = self.gang(2, gpus: 8, axis: .level(0))
        let offering = Shop.offering("box-8", price: 6_000_000, gpus: 8, path: [nil])
        let vague = try Shop.purchases(
            pods: pods, groups: [group], topology: topology, pools: [Shop.pool([offering])])
        #expect(vague.lines == [])
        #expect(Set(vague.unserved.map(\.reason)) == [.launchCannotPromiseDomain])
        let sure = try Shop.purchases(
            pods: pods, groups: [group], topology: topology, pools: [Shop.pool([offering], launchLevel: 0)])
        #expect(sure.lines == ["2 x box-8 on-demand in a"])
    }

    @Test("spot nodes are bought as long as their interruptions cost less than they save")
    func spotRisk() throws {
        let (pods, group) = self.gang(8, gpus: 8)
        func lines(_ rate: Double) throws -> [String] {
            let spot = Shop.offering("box-8", price: 2_000_000, gpus: 8, .spot, interruptions: rate)
            return try Shop.purchases(pods: pods, groups: [group], pools: [Shop.pool([self.large, spot])]).lines
        }
        #expect(try lines(0.01) == ["8 x box-8 spot in a"])
        // The spot price with expected losses, 2 · (1 + 8 · 0.6 · 0.45), is higher than the on-demand price of 6.
        #expect(try lines(0.6) == ["8 x box-8 on-demand in a"])
    }

    @Test("nothing is bought for a pod whose claim does not exist")
    func quotaFirst() throws {
        var pod = PodState.gpu("a", count: 1)
        pod.constraints.volumes = .unavailable(claim: "data", why: "does not exist")
        let plan = try Shop.purchases(pods: [pod], nodes: [.gpu("n", count: 1)], pools: [Shop.pool([self.small])])
        #expect(plan.lines == [])
        #expect(plan.unserved.map(\.reason) == [.notForLackOfNodes])
    }

    @Test("a pod that fits on no offering is reported")
    func noOffering() throws {
        let plan = try Shop.purchases(pods: [.gpu("a", count: 9)], pools: [Shop.pool([self.small, self.large])])
        #expect(plan.unserved.map(\.reason) == [.noOfferingFits])
    }
}
