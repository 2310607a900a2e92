import Testing

@testable import CommandIO
@testable import Inspection

/// Small clusters from public bug reports and from the tests of other schedulers. Each is a folder of `SavedInputs`.
@Suite("Clusters as people have them")
struct SavedClusterTests {
    // MARK: Shared cards

    @Test("plain requests get shares of time-sliced cards")
    func timeSliced() throws {
        let plan = try SavedPlan("time-sliced-plain-request", "cluster.yaml")
        #expect(plan.placed.count == 10)
        #expect(!plan.deviceKinds.contains("whole"))
    }

    @Test("two containers on a machine with one card get shares of it")
    func oneCard() throws {
        #expect(try Set(SavedPlan("two-containers-one-card", "node.json", "pod.yaml").deviceKinds) == ["slot"])
    }

    @Test("a request for several GPUs is served and counted in cards")
    func cards() throws {
        let plan = try SavedPlan("four-cards-not-four-shares", "cluster.yaml")
        #expect(plan.pending == ["team/train"])
        #expect(plan.document?.summary.requestedGPUs == 4)
        let hami = try SavedPlan("hami-two-of-one-card", "cluster.yaml", configuration: "berth.yaml")
        #expect(hami.pending == ["default/two-cards"])
        #expect(hami.table.contains("requested 2, free 1, allocatable 1"))
    }

    // MARK: Reasons and fixes

    @Test(
        "the reason names what matters",
        arguments: [
            ("gpus-not-advertised", "cluster.json", "check the driver and the device plugin"),
            ("volume-in-other-zone", "cluster.yaml", "volume pvc-5d1f of claim study-home"),
            ("two-claims-one-disk", "cluster.yaml", "without a volume yet: k1 and k2"),
            ("large-init-container", "cluster.yaml", "its init container warmup"),
            ("runtime-class-conflict", "cluster.yaml", "as required by RuntimeClass"),
        ])
    func reason(folder: String, file: String, words: String) throws {
        let plan = try SavedPlan(folder, file)
        #expect(plan.placed.isEmpty)
        #expect(plan.table.contains(words), "\(plan.table)")
    }

    @Test("the reason adds up the containers")
    func containers() throws {
        #expect(try SavedPlan("two-containers-add-up", "nodes.json", "pod.yaml").table.contains("trainer 1 + viewer 1"))
    }

    @Test("a tainted control plane node is named as the empty domain of a spread constraint")
    func spread() throws {
        let plan = try SavedPlan("spread-counts-control-plane", "nodes.yaml", "deployment.yaml")
        #expect((plan.placed.count, plan.pending.count) == (3, 4))
        #expect(plan.table.contains("node main-0 counts with 0 matching pods, but has the taint"))
    }

    @Test("a fix moves each pod to a node on which it fits, also a pod in a group of one")
    func moves() throws {
        let fix = try SavedPlan("moves-to-full-nodes", "cluster.yaml").document?.pending.first?.fix
        #expect(fix?.pods == ["ml/c0-takes-1", "ml/c1-takes-3"])
        #expect(fix?.to == ["h100-a", "h100-b"])
        let kai = try SavedPlan("kai-one-move-frees-a-node", "cluster.yaml", configuration: "berth.yaml")
        #expect(kai.document?.pending.first?.fix?.pods == ["default/a-0"])
    }

    @Test("nothing is bought for a pod whose node is still starting")
    func starting() throws {
        let plan = try SavedPlan(
            "node-still-starting", "cluster.yaml", configuration: "berth.yaml", atSeconds: 1_796_026_500)
        #expect(plan.purchaseCount == 0)
        #expect(plan.table.contains("it is still starting"))
    }

    // MARK: kube-scheduler's rules

    @Test(
        "a pod waits if kube-scheduler lets it wait",
        arguments: ["attach-limit", "node-without-pod-slots", "read-write-once-pod"])
    func waits(folder: String) throws {
        #expect(try SavedPlan(folder, "cluster.json").pending == ["plain/p"])
    }

    @Test("a new volume is made where the storage has capacity")
    func storageCapacity() throws {
        #expect(try SavedPlan("storage-capacity", "cluster.json").placed == ["plain/p": "b"])
    }

    // MARK: Topology

    @Test(
        "a gang waits if no domain of its required label holds it",
        arguments: [
            "kubernetes-key-that-no-node-has", "kueue-topology-object-names-the-levels", "kueue-two-topologies",
        ])
    func noDomain(folder: String) throws {
        let plan = try SavedPlan(folder, "cluster.yaml")
        #expect(plan.placed.isEmpty)
        #expect(!plan.pending.isEmpty)
    }

    @Test("the key zone means the label zone, not the level of that name")
    func keyNamedZone() throws {
        let placed = try SavedPlan("kubernetes-rack-and-zone", "cluster.yaml").placed
        #expect(placed.count == 6)
        #expect(Set((1...3).map { placed["default/p\($0)"] }) == ["n4", "n5", "n6"])
        #expect(try SavedPlan("kueue-key-named-zone", "cluster.yaml").placed.count == 2)
    }

    @Test("slices of the narrowest layer share a node, and the leader is in no slice")
    func slices() throws {
        let layers = try SavedPlan("kueue-slices-in-two-layers", "cluster.yaml", configuration: "berth.yaml").placed
        #expect(layers.count == 8)
        for rank in [0, 2, 4, 6] { #expect(layers["default/train-\(rank)"] == layers["default/train-\(rank + 1)"]) }
        let led = try SavedPlan("kueue-leader-leaves-room-for-slices", "cluster.yaml", configuration: "berth.yaml")
            .placed
        #expect(led.count == 9)
        for rank in [1, 3, 5, 7] { #expect(led["default/serve-0-\(rank)"] == led["default/serve-0-\(rank + 1)"]) }
    }

    @Test("the minimum of a gang in slices is counted in pods")
    func minimumOfSlices() throws {
        #expect(try SavedPlan("kueue-slices-minimum", "cluster.yaml").table.contains("8 of 8 placed (min 8)"))
    }

    @Test("the reason names the subgroup that does not fit")
    func subgroup() throws {
        let slices = try SavedPlan("kueue-slices-fit-no-rack", "cluster.yaml", configuration: "berth.yaml")
        #expect(slices.table.contains("no single rack fits subgroup default/train/slice-0"))
        let leader = try SavedPlan("lws-leader-in-subgroup", "nodes.yaml", "lws.yaml")
        #expect(leader.table.contains("fits subgroup default/serve-0/0"))
        #expect(leader.table.contains("requires a node with node.kubernetes.io/instance-type=n2-standard-8"))
    }

    @Test("an excluded leader is outside the subgroups of its LeaderWorkerSet")
    func leaderExcluded() throws {
        let placed = try SavedPlan("lws-leader-excluded", "cluster.yaml", "lws.yaml").placed
        let pools = ["", "-1", "-2", "-3", "-4"].compactMap {
            placed["default/serve-0\($0)"]?.split(separator: "-").dropLast()
        }
        try #require(pools.count == 5)
        #expect(pools[0] == ["cpu"])
        #expect(pools[1] == pools[2] && pools[2] != pools[3] && pools[3] == pools[4])
    }

    @Test("a hard tier keeps a gang in one HyperNode, and a warning asks for HyperNodes that the input lacks")
    func hyperNodes() throws {
        let plan = try SavedPlan("volcano-hypernodes-without-labels", "cluster.yaml", configuration: "berth.yaml")
        #expect([["n1", "n3"], ["n2", "n4"]].contains(plan.placed.values.sorted()))
        let without = try SavedPlan("volcano-tier-without-hypernodes", "cluster.yaml", configuration: "berth.yaml")
        #expect(without.response.standardError.contains("kubectl get hypernodes"))
    }
}
