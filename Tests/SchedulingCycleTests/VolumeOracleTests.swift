import SchedulingCycle
import SchedulingModel
import TestSupport
import Testing

/// kube-scheduler's rules on pod slots, node features and volumes, as conditions on a whole cluster. `BruteForce` asks
/// the verifier about each step; this oracle shares no code with either, so that a mistake of both is found.
private struct VolumeOracle {
    let nodes: [NodeState]

    /// - Parameter pods: Each has a node.
    func allows(_ pods: [PodState]) -> Bool {
        let claims = pods.flatMap(\.constraints.volumeUses).filter { if case .onePod = $0 { true } else { false } }
        return Set(claims).count == claims.count
            && Self.haveDistinctChoices(self.freeVolumeChoices(pods)[...], taken: [])
            && self.nodes.allSatisfy { node in Self.allows(pods.filter { $0.node == node.name }, on: node) }
    }

    private static func allows(_ pods: [PodState], on node: NodeState) -> Bool {
        var attached: Set<String> = []
        var mounts: [String: [Bool]] = [:]
        for pod in pods {
            for use in pod.constraints.volumeUses {
                switch use {
                case .attached(_, let count): attached.formUnion((0..<count).map { "\(pod.key) \($0)" })
                case .shared(let volume, _): attached.insert(volume)
                case .inlineDisk(let name, let isReadOnly): mounts[name, default: []].append(isReadOnly)
                case .onePod, .takesOne: break
                }
            }
        }
        return pods.count <= node.allocatable[.pods] && attached.count <= node.volumeLimits["csi"] ?? .max
            && mounts.values.allSatisfy { $0.count == 1 || !$0.contains(false) }
            && pods.allSatisfy { node.declaredFeatures.isSuperset(of: $0.constraints.nodeFeatures) }
    }

    /// For each claim that needs a free volume, those on its pod's node. A volume's name begins with that of its node.
    private func freeVolumeChoices(_ pods: [PodState]) -> [[String]] {
        pods.flatMap { pod in
            pod.constraints.volumeUses.compactMap { use -> [String]? in
                guard case .takesOne(let volumes, _) = use, let node = pod.node else { return nil }
                return volumes.map(\.name).filter { $0.hasPrefix(node.rawValue) }
            }
        }
    }

    private static func haveDistinctChoices(_ claims: ArraySlice<[String]>, taken: Set<String>) -> Bool {
        guard let choices = claims.first else { return true }
        return choices.contains {
            !taken.contains($0) && self.haveDistinctChoices(claims.dropFirst(), taken: taken.union([$0]))
        }
    }
}

@Suite("Pod slots, node features and volumes, against an oracle of their own")
struct VolumeOracleTests {
    private static func node(_ name: String, _ random: inout SeededGenerator) -> NodeState {
        var node = NodeState.node(name)
        node.allocatable[.pods] = random.pick([0, 1, 2, 110, 110, 110])
        if random.once(in: 2) { node.volumeLimits["csi"] = random.int(in: 0...3) }
        if random.once(in: 2) { node.declaredFeatures = ["feature"] }
        return node
    }

    private static func pod(_ name: String, _ random: inout SeededGenerator) -> PodState {
        let disks = [("n0", "a"), ("n0", "b"), ("n1", "a")].map { node, disk in
            let term = NodeSelectorTerm(fields: [LabelRequirement(key: "metadata.name", .isIn([node]))])
            return FreeVolume(name: "\(node)-\(disk)", nodes: [NodeSelector([term])])
        }
        let local = VolumeUse.takesOne(of: disks, storageClass: "local")
        var pod = PodState.pod(name)
        pod.constraints.volumeUses = random.pick([
            [], [.attached(driver: "csi", count: 1)], [.attached(driver: "csi", count: 2)],
            [.shared(volume: "ml/home", driver: "csi")], [.onePod(claim: "ml/own")], [local], [local, local],
            [.inlineDisk(name: "disk", isReadOnly: true)], [.inlineDisk(name: "disk", isReadOnly: false)],
        ])
        if random.once(in: 5) { pod.constraints.nodeFeatures = ["feature"] }
        return pod
    }

    @Test("planner and verifier allow exactly the nodes that the oracle allows", .longCalculation)
    func agreement() throws {
        var pendingCount = 0
        for seed in UInt64(1)...100 {
            var random = SeededGenerator(seed: seed)
            let oracle = VolumeOracle(nodes: ["n0", "n1"].map { Self.node($0, &random) })
            var bound: [PodState] = []
            for index in 0..<6 {
                var pod = Self.pod("p\(index)", &random)
                let snapshot = ClusterSnapshot(nodes: oracle.nodes, pods: bound + [pod])
                let allowed = oracle.nodes.map(\.name).filter { node in
                    pod.schedulingPhase = .bound(node)
                    return oracle.allows(bound + [pod])
                }
                #expect(BruteForce(snapshot).feasibleNodes(for: pod.key) == allowed, "seed \(seed), pod \(index)")
                let chosen = try Planner().strictPlan(snapshot).assignments.first?.node
                #expect(chosen.map(allowed.contains) ?? allowed.isEmpty, "seed \(seed), pod \(index)")
                guard let chosen else {
                    pendingCount += 1
                    continue
                }
                pod.schedulingPhase = .bound(chosen)
                bound.append(pod)
            }
        }
        #expect((60...540).contains(pendingCount), "both answers must be frequent")
    }
}
