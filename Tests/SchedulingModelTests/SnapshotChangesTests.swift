import SchedulingModel
import TestSupport
import Testing

@Suite("Changes between two snapshots")
struct SnapshotChangesTests {
    private static let podEdits: [String: @Sendable (inout PodState) -> Void] = [
        "schedulingPhase": { $0.schedulingPhase = .bound(NodeName("n")) },
        "labels": { $0.labels["a"] = "b" },
        "creationSeconds": { $0.creationSeconds += 1 },
        "priority": { $0.priority += 1 },
        "requests": { $0.requests[.memory] += 1 },
        "deviceRequests": { $0.deviceRequests = [] },
        "knownDevices": {
            $0.knownDevices = [DeviceAssignment(resource: .nvidiaGPU, index: 0, kind: .whole)]
        },
        "boxedConstraints": { $0.constraints.nodeSelector["a"] = "b" },
        "group": { $0.group = PodGroupKey(namespace: "ml", name: "g") },
        "rank": { $0.rank = 0 },
        "isTerminating": { $0.isTerminating.toggle() },
        "nominatedNode": { $0.nominatedNode = NodeName("n") },
        "mayPreempt": { $0.mayPreempt.toggle() },
        "isDaemonOrStaticPod": { $0.isDaemonOrStaticPod.toggle() },
        "controllerName": { $0.controllerName = "c" },
        "image": { $0.image = ImageID("i") },
        "boxedReplica": { $0.replica = Replica(service: ServiceKey(namespace: "ml", name: "s"), isReady: true) },
        "usesHostNetwork": { $0.usesHostNetwork.toggle() },
        "isControlledByPod": { $0.isControlledByPod.toggle() },
        "boxedStall": { $0.stall = Stall(.starting, sinceSeconds: 1) },
        "isProtected": { $0.isProtected.toggle() },
        "refusesDisruption": { $0.refusesDisruption.toggle() },
        "deadline": { $0.deadline = WorkDeadline(finishBySeconds: 2, runSeconds: 1) },
        "isTerminationOverdue": { $0.isTerminationOverdue.toggle() },
        "jobRetries": { $0.jobRetries = JobRetries(job: "j", evictionsLeft: 1) },
        "runTime": { $0.runTime.limitSeconds = 60 },
        "queueStanding": { $0.queueStanding = .awaitsMoves },
        "preemptionCount": { $0.preemptionCount = 1 },
        "cardThousandths": { $0.cardThousandths = 1 },
        "mayBorrow": { $0.mayBorrow.toggle() },
        "hasPreempted": { $0.hasPreempted = true },
        "boxedStandIn": { $0.standIn = StandIn(for: .controller($0.controller), because: .moved) },
        "boxedWait": { $0.begin(.cheaperMachine(than: NodeName("n"))) },
        "boxedBoughtNode": { $0.boughtNode = NodeName("n") },
        "succession": { $0.succession = .placedByOthers },
        "stopCost": { $0.stopCost = StopCost(.replica) },
        "boxedRollout": {
            $0.rollout = Rollout(workload: "w", replicas: 1, maxSurge: 1, maxUnavailable: 0, strategyField: nil)
        },
        "claimedDevices": { $0.claimedDevices = [ClaimedDevice(claim: 0, request: 0, device: 1)] },
        "boxedOrigins": { $0.origins.shares = [.init(container: "c", resource: .nvidiaGPU, count: 1)] },
    ]

    private static let nodeEdits: [String: @Sendable (inout NodeState) -> Void] = [
        "labels": { $0.labels["a"] = "b" },
        "taints": { $0.taints.append(.unschedulable) },
        "allocatable": { $0.allocatable[.cpu] += 1 },
        "devicePools": { $0.devicePools = [] },
        "topologyPath": { $0.topologyPath.append("r") },
        "nvlinkDomain": { $0.nvlinkDomain = "d" },
        "providerID": { $0.providerID = "aws:///i-1" },
        "isSpot": { $0.isSpot = true },
        "isBeyondMonthlyLimit": { $0.isBeyondMonthlyLimit = true },
        "largeImages": { $0.largeImages = [PulledImage("i", bytes: 1)] },
        "endSeconds": { $0.endSeconds = 1 },
        "numa": {
            let devices = NUMALayout.Devices(.nvidiaGPU, capacity: [4], allocatable: [4], available: [4])
            $0.numa = NUMALayout(.restricted, alignsWholePods: true, devices: [devices])
        },
        "refusesDisruption": { $0.refusesDisruption.toggle() },
        "creationSeconds": { $0.creationSeconds += 1 },
        "notReadySinceSeconds": { $0.notReadySinceSeconds += 1 },
        "healthFacts": { $0.healthFacts.rememberedRisk = .repairedToday },
        "reservedPorts": { $0.reservedPorts = [HostPort(port: 9400)] },
        "volumeLimits": { $0.volumeLimits["ebs.csi.aws.com"] = 26 },
        "declaredFeatures": { $0.declaredFeatures.insert("RestartAllContainersOnContainerExits") },
        "unreportedDevices": { $0.unreportedDevices = .nvidiaGPU },
        "isHiddenFromKarpenter": { $0.isHiddenFromKarpenter = true },
        "drainSeconds": { $0.drainSeconds = 1 },
        "expirySeconds": { $0.expirySeconds = 1 },
        "emptyResources": { $0.emptyResources = [.nvidiaGPU] },
        "claimableDevices": {
            $0.claimableDevices = DeviceInventory(devices: [ClaimableDevice(driver: "gpu.nvidia.com", name: "gpu-0")])
        },
        "heldClaims": { $0.heldClaims = [HeldClaim(name: "ml/spare", devices: [])] },
    ]

    @Test("a pod has changed if any of its fields has")
    func pods() {
        let pod = PodState.gpu("p", count: 1)
        let stored = Mirror(reflecting: pod).children.compactMap(\.label)
        #expect(Set(stored) == Set(Self.podEdits.keys).union(["key"]), "a property that no edit changes")
        let before = ClusterSnapshot(nodes: [], pods: [.gpu("a", count: 1), pod, .gpu("z", count: 1)])
        for (name, edit) in Self.podEdits {
            var edited = pod
            edit(&edited)
            let after = ClusterSnapshot(nodes: [], pods: [.gpu("a", count: 1), edited, .gpu("z", count: 1)])
            #expect(before.changes(to: after).pods == [edited], "\(name)")
            #expect(after.changes(to: before).pods == [pod], "\(name)")
        }
    }

    @Test("a node has changed if any of its fields has")
    func nodes() {
        let node = NodeState.gpu("n", count: 8)
        let stored = Mirror(reflecting: node).children.compactMap(\.label)
        #expect(Set(stored) == Set(Self.nodeEdits.keys).union(["name"]), "a property that no edit changes")
        let before = ClusterSnapshot(nodes: [node, .gpu("z", count: 1)], pods: [])
        for (name, edit) in Self.nodeEdits {
            var edited = node
            edit(&edited)
            let after = ClusterSnapshot(nodes: [edited, .gpu("z", count: 1)], pods: [])
            #expect(before.changes(to: after).nodes == [edited], "\(name)")
            #expect(after.changes(to: before).nodes == [node], "\(name)")
        }
    }

    @Test("equal values in different memory are no change")
    func equalCopies() {
        func make() -> ClusterSnapshot {
            var pod = PodState.gpu("a-name-too-long-to-stand-inline", count: 1, on: "a-node-with-a-long-name-too")
            pod.constraints.nodeSelector = ["pool": "train"]
            return ClusterSnapshot(nodes: [.gpu("a-node-with-a-long-name-too", count: 8)], pods: [pod])
        }
        #expect(make().changes(to: make()).isEmpty)
    }

    @Test("applied to the older snapshot, they give the newer one", arguments: 1...200)
    func application(seed: UInt64) {
        var generator = SeededGenerator(seed: seed)
        func names() -> [String] { "abcdefghij".map(String.init).filter { _ in generator.once(in: 2) } }
        func snapshot() -> ClusterSnapshot {
            ClusterSnapshot(
                nodes: names().map { .gpu($0, count: generator.int(in: 1...2)) },
                pods: names().map { .gpu($0, count: generator.int(in: 1...2)) })
        }
        let (old, new) = (snapshot(), snapshot())
        let changes = old.changes(to: new)
        let (oldPods, newPods) = (Set(old.pods), Set(new.pods))
        #expect(changes.pods == new.pods.filter { !oldPods.contains($0) })
        #expect(changes.removedPods == old.pods.map(\.key).filter { new.podIndex(of: $0) == nil })
        #expect(changes.nodes == new.nodes.filter { !old.nodes.contains($0) })
        #expect(changes.removedNodes == old.nodes.map(\.name).filter { new.nodeIndex(of: $0) == nil })
        var updated = old
        updated.apply(changes)
        #expect(updated == new)
        #expect(newPods == Set(updated.pods))
    }
}
