import BerthSettings
import ClusterHistory
import ControlLoop
import SchedulingModel
import TestSupport
import Testing

@testable import Comparing

@Suite("The comparison's bills", .longCalculation)
struct BillTests {
    private static let hour: Int64 = 3600

    /// Each pod has waited 100 s for a node of its own, and has run there for two hours. The nodes left 600 s later.
    private func autoscaled(_ pods: PodState..., pool: PoolSettings? = .gpus) -> Story {
        var story = Story()
        story.settings.pools = pool.map { [$0] } ?? []
        for pod in pods {
            let node = "for-\(pod.key.name)"
            story.addMachine(node, from: 200, to: 800 + 2 * Self.hour)
            story.add(pod, at: 100, bound: (node, 200), end: 200 + 2 * Self.hour)
        }
        return story
    }

    private func job(_ name: String, _ cause: StopCost.Cause = .noCheckpoints, gpus: Int = 4) -> PodState {
        var pod = PodState.gpu(name, count: gpus)
        pod.stopCost = StopCost(cause)
        return pod
    }

    /// In hours of one machine on demand, without those of booting and of waiting for the scale-down.
    private func hours(_ comparison: Comparison, _ key: String) -> [Double?] {
        comparison[key].map { $0.map { ($0 / 8 * 2).rounded(.down) / 2 } }
    }

    @Test("the note says what checkpoints would save")
    func unsavedWork() throws {
        var story = self.autoscaled(self.job("a"), self.job("b"))
        story.settings.capacity.triesSpotOnce = false
        #expect(try story.comparison().billNote?.contains("would let 2 jobs use spot, and save up to 1") == true)
    }

    @Test("packing saves a machine on demand, and spot saves more", arguments: [true, false])
    func threeBills(hasPools: Bool) throws {
        let comparison = try self.autoscaled(self.job("a"), self.job("b"), pool: hasPools ? .gpus : nil).comparison()
        #expect(comparison["billOnDemandUSD"].first == 34.67)
        #expect(self.hours(comparison, "billOnDemandUSD") == [4, 2])
        #expect(comparison.headline.answer.hasPrefix("The GPU nodes cost $34.67. Berth would have paid "))
        #expect(comparison.assumes("no pools are configured") == !hasPools)
        // The observed boot replaces the default of five minutes.
        #expect(comparison.figures.first?.verdict == .same)
        guard hasPools else { return }
        #expect(self.hours(comparison, "billWithSpotUSD") == [4, 0.5])
        #expect(comparison.headline.answer.contains(#/between \$1\S+ without spot and \$4\S+ if spot never fails/#))
        #expect(comparison.headline.detail.contains(#/^That saves \d+ to 8\d %/#))
        #expect(comparison.billNote?.contains("100 % of the bought GPU time, at 25 % of the price on demand") == true)
    }

    @Test("a pool that allows any value of a label replaces the nodes of pods that select one")
    func openLabel() throws {
        var claims = ProviderSetting.NodeClaims(nodeClass: .init(group: "g", kind: "K", name: "c"), nodePool: "gpus")
        claims.requirements = [.init(key: "team", operation: "Exists", values: [])]
        var (pool, pods) = (PoolSettings.gpus, [self.job("a"), self.job("b")])
        pool.provider = .nodeClaims(claims)
        for index in pods.indices { pods[index].constraints.nodeSelector = ["team": "a"] }
        var story = self.autoscaled(pods[0], pods[1], pool: pool)
        for index in story.events.indices {
            guard case .nodeChanged(var node) = story.events[index].event else { continue }
            node.labels["team"] = "a"
            story.events[index].event = .nodeChanged(node)
        }
        #expect(try self.hours(story.comparison(), "billOnDemandUSD") == [4, 2])
    }

    @Test("work that a stop would end stays on demand")
    func workThatEnds() throws {
        let comparison = try self.autoscaled(self.job("a", .noRetries)).comparison()
        #expect(self.hours(comparison, "billWithSpotUSD") == [2, 2])
        #expect(comparison.billNote?.hasPrefix("Berth buys no spot") == true)
    }

    @Test("replicas with a rule about other pods stay as far apart as they were", arguments: [true, false])
    func apart(isRequired: Bool) throws {
        let term = PodAffinityTerm(selector: LabelSelector([]), namespaces: nil, topologyKey: "kubernetes.io/hostname")
        var (first, second) = (PodState.replica("a"), PodState.replica("b"))
        #expect(try self.hours(self.autoscaled(first, second).comparison(), "billOnDemandUSD") == [4, 2])
        first.constraints.requiredPodAntiAffinity = isRequired ? [term] : []
        first.constraints.preferredPodAntiAffinity = isRequired ? [] : [Weighted(weight: 1, term: term)]
        second.constraints = first.constraints
        let comparison = try self.autoscaled(first, second).comparison()
        #expect(self.hours(comparison, "billOnDemandUSD") == [4, 4])
        #expect(self.hours(comparison, "billWithSpotUSD") == [4, 1])
        var fixed = Story(.a, .b)
        fixed.add(first, at: 100, bound: ("a", 100), end: 3700)
        fixed.add(second, at: 100, bound: ("b", 100), end: 3700)
        #expect(try fixed.comparison()["nodeHoursInUse"] == [2, 2])
    }

    @Test("replicas are packed only if the history says that they have no preference", arguments: [true, false])
    func unknownPreference(isOlder: Bool) throws {
        var story = Story(.a, .b)
        for node in ["a", "b"] {
            var pod = PodState.replica("on-\(node)", of: node)
            if isOlder { pod.stopCost = StopCost(.unstated) }
            story.add(pod, at: 100, bound: (node, 100), end: 3700)
        }
        #expect(try story.comparison()["nodeHoursInUse"] == [2, isOlder ? 2 : 1])
    }

    @Test("nodes that stay cost the same, whatever the pools offer")
    func fixedNodes() throws {
        var story = Story(.machine("a"), .machine("b"))
        story.settings.pools = [.gpus]
        for node in ["a", "b"] { story.add(self.job("on-\(node)"), at: 100, bound: (node, 100), end: 3700) }
        let comparison = try story.comparison(until: 2 * Self.hour)
        #expect(comparison["billUSD"] == [32, 32] && comparison["nodeHoursInUse"] == [2, 1])
        #expect(!(comparison.bills + comparison.figures).contains { $0.unit == .dollars && $0.verdict == .better })
    }

    @Test("steady services save money only on an autoscaler's nodes", arguments: [true, false])
    func steadyServices(isKarpenter: Bool) throws {
        let labels = isKarpenter ? ["karpenter.sh/nodepool": "gpus"] : [:]
        var story = Story(.machine("a", labels: labels), .machine("b", labels: labels))
        story.settings.pools = [.gpus]
        for node in ["a", "b"] { story.add(.replica("on-\(node)", of: node), at: 0, bound: (node, 0)) }
        let comparison = try story.comparison(until: 2 * Self.hour)
        if isKarpenter {
            #expect(comparison["billOnDemandUSD"] == [32, 16] && comparison["longestWaitSeconds"] == [0, 0])
        } else {
            #expect(comparison["billUSD"] == [32, 32])
            #expect(comparison.headline.detail == "Packing the running pods would free 1 of their 2 nodes.")
        }
    }

    @Test("a node is kept for a pod that no pool can run")
    func noPool() throws {
        var (story, picky) = (self.autoscaled(self.job("a", gpus: 8)), self.job("picky", gpus: 8))
        picky.constraints.nodeSelector = ["disk": "tape"]
        story.addMachine("tape", from: 1000, to: 1000 + Self.hour, labels: ["disk": "tape"])
        story.add(picky, at: 900, bound: ("tape", 1000), end: 1000 + Self.hour)
        let comparison = try story.comparison()
        #expect(self.hours(comparison, "billWithSpotUSD") == [3, 1.5] && comparison["jobsNotStarted"] == [0, 0])
    }

    @Test("a limit that leaves work undone is no saving")
    func limit() throws {
        var pool = PoolSettings.gpus
        pool.maxNodes = 1
        let comparison = try self.autoscaled(self.job("a", gpus: 8), self.job("b", gpus: 8), pool: pool).comparison()
        #expect(comparison.bills.map(\.berth) == [nil, nil])
        #expect(comparison.headline.answer.hasPrefix("Berth would have done only 6"))
    }

    @Test("a pool's minimum is paid for during the whole history")
    func minimum() throws {
        var pool = PoolSettings.gpus
        pool.minNodes = 1
        let comparison = try self.autoscaled(self.job("a"), pool: pool).comparison(until: 10 * Self.hour + 60)
        #expect(self.hours(comparison, "billOnDemandUSD") == [2, 10])
    }

    @Test("a gang goes on when the machine of a finished member is removed")
    func finishedMember() throws {
        var story = Story()
        story.settings.pools = [.gpus]
        story.addGang("g", minimum: 2)
        for (name, end) in [("a", 200 + Self.hour), ("b", 200 + 2 * Self.hour)] {
            story.addMachine(name, from: 200, to: end + 600)
            story.add(.gpu(name, count: 8, group: "g"), at: 100, bound: (name, 200), end: end)
        }
        let comparison = try story.comparison()
        #expect(comparison.evictedCount == 0 && self.hours(comparison, "billOnDemandUSD") == [3, 3])
    }

    @Test("a history of the first format is read whole, and its jobs are said to resume")
    func olderHistory() throws {
        let text = """
            {"endSeconds":1800010000,"format":"berth.dev/history/v1","gaps":[],"levels":[],"nodes":[{"dollarsPerHour":8,\
            "endSeconds":1800007400,"facts":{"allocatable":{"nvidia.com/gpu":8,"pods":110},"devices":[{"count":8,\
            "resource":"nvidia.com/gpu","slots":1}],"isClosed":false,"labels":{"node.kubernetes.io/instance-type":\
            "p4d.24xlarge"},"taints":[],"topologyPath":[]},"name":"a","startSeconds":1800000200}],"pods":[{"boundSeconds":\
            1800000200,"creationSeconds":1800000100,"endSeconds":1800007400,"node":"a","shapeIndex":0,"submitSeconds":\
            1800000100,"uid":"p"}],"shapes":[{"affinities":[],"claimsDevices":false,"devices":[{"count":8,"kind":"whole",\
            "resource":"nvidia.com/gpu"}],"gangTopology":[],"hasOtherRules":false,"isDaemon":false,"isService":false,\
            "mayPreempt":true,"namespace":"ml","nodeSelector":{},"owner":"ml","priority":0,"requests":{"nvidia.com/gpu":8},\
            "tolerations":[]}],"startSeconds":1800000000}
            """
        let history = try History(bytes: Array(text.utf8), path: "history.json")
        #expect(String(decoding: try history.bytes(), as: UTF8.self) == text)
        var story = Story()
        story.settings.pools = [.gpus]
        let comparison = try story.comparison(of: history)
        #expect(self.hours(comparison, "billWithSpotUSD") == [2, 0.5] && comparison.assumes("assumed to resume"))
        #expect(try !self.autoscaled(self.job("a")).comparison().assumes("assumed to resume"))
    }

    @Test("after the switch, the result stands beside the prediction, also when the dry run is over a week old")
    func afterTheSwitch() throws {
        let dryRun = try self.autoscaled(self.job("a"), self.job("b")).history(until: 10_000)
        let start = 240 * Self.hour
        var story = Story()
        (story.places, story.settings.pools, story.events[0].seconds) = (true, [.gpus], start)
        let labels = [NodePool.label: "gpus", "karpenter.sh/capacity-type": "spot"]
        story.addMachine("bought", from: start + 200, to: start + 510 + 2 * Self.hour, labels: labels)
        for name in ["c", "d"] {
            story.add(self.job(name), at: start + 100, bound: ("bought", start + 200), end: start + 200 + 2 * Self.hour)
        }
        let comparison = try story.comparison(until: start + 10_000, continuing: dryRun)
        let (result, bill) = (
            try #require(comparison.result), comparison.result?.rows.first { $0.figure.key == "billUSD" }
        )
        #expect(bill?.texts == ["$34.67", "$4.23", "$4.23", ""])
        #expect(result.headline.answer == "Since the switch, a GPU-hour of work has cost $0.26.")
        #expect(result.headline.detail == "Before: $2.17. Predicted: $0.26.")
    }
}

extension PoolSettings {
    /// A machine costs 8 dollars an hour on demand, and 2 on spot.
    fileprivate static var gpus: PoolSettings {
        var pool = PoolSettings(name: "gpus", instanceTypes: ["p4d.24xlarge"], zones: ["us-east-1a"])
        pool.prices = [
            PriceSetting(instanceType: "p4d.24xlarge", capacityType: .onDemand, microUSDPerHour: 8_000_000),
            PriceSetting(instanceType: "p4d.24xlarge", capacityType: .spot, microUSDPerHour: 2_000_000),
        ]
        return pool
    }
}

extension NodeState {
    fileprivate static func machine(_ name: String, labels: [String: String] = [:]) -> NodeState {
        let own = [Self.typeLabel: "p4d.24xlarge", Self.zoneLabel: "us-east-1a"]
        return Self.gpu(name, count: 8, path: [nil], labels: labels.merging(own) { $1 })
    }
}

extension Story {
    fileprivate mutating func addMachine(
        _ name: String, from start: Int64, to end: Int64, labels: [String: String] = [:]
    ) {
        self.events += [(start, .nodeChanged(.machine(name, labels: labels))), (end, .nodeRemoved(NodeName(name)))]
    }
}
