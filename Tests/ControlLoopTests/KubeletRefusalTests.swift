import ControlLoop
import SchedulingModel
import TestSupport
import Testing

@Suite("Pods that a kubelet refuses")
struct KubeletRefusalTests {
    /// Nodes `n0`, `n1`, … with eight GPUs, of which the given numbers are in use.
    private struct Cluster {
        var world: CapacityWorld
        private var count = 0

        init(used: [Int]) {
            let pods = used.enumerated().filter { $1 > 0 }.map { index, count in
                var state = PodState.gpu("old-\(index)", count: count, on: "n\(index)")
                state.runTime.startSeconds = 1
                return ObservedPod(state: state, uid: "old-\(index)", version: 1, mechanism: .binding)
            }
            self.world = CapacityWorld(
                nodes: used.indices.map { CapacityWorld.node("n\($0)") }, pods: pods,
                pool: CapacityWorld.pool(maxNodes: 0))
        }

        var seconds: Int64 { (self.world.loop.configuration.epochMillis + self.world.now) / 1000 }

        mutating func create(_ controller: String, gpus: Int = 1) -> ObservedPod {
            self.count += 1
            var state = PodState.gpu("\(controller)-\(self.count)", count: gpus)
            state.controllerName = controller
            let pod = ObservedPod(state: state, uid: state.key.name, version: 1, mechanism: .binding)
            self.world.apply(.podChanged(pod))
            return pod
        }

        func node(of pod: ObservedPod) -> String? {
            for case .bind(let target, let place) in self.world.actions.map(\.kind) where target.uid == pod.uid {
                return place.node.rawValue
            }
            return nil
        }

        /// Creates a pod, and returns the node that it gets at once. The pod is deleted again.
        mutating func probe(_ controller: String, gpus: Int = 1) -> String? {
            let pod = self.create(controller, gpus: gpus)
            self.world.apply(.podRemoved(pod.state.key, uid: pod.uid))
            return self.node(of: pod)
        }

        mutating func refuse(
            _ controller: String, gpus: Int = 1, on node: String, _ reason: String = "UnexpectedAdmissionError",
            ago: Int64 = 0
        ) {
            self.count += 1
            let refusal = KubeletRefusal(
                uid: "failed-\(self.count)", controller: ControllerKey(namespace: "ml", name: controller),
                requests: PodState.gpu("p", count: gpus).requests, node: NodeName(node), reason: reason, message: "no",
                atSeconds: self.seconds - ago)
            // The watch shows a failed pod again with each of its changes.
            self.world.apply([.podRefused(refusal), .podRefused(refusal)])
        }

        mutating func admit(_ controller: String, on node: String, ago: Int64 = 0) {
            var state = PodState.gpu("\(controller)-runs", count: 1, on: node)
            (state.controllerName, state.runTime.startSeconds) = (controller, self.seconds - ago)
            self.world.apply(.podChanged(ObservedPod(state: state, uid: "runs", version: 1, mechanism: .scheduler)))
        }

        func health(_ node: String) -> NodeHealth.State? { self.world.loop.node(NodeName(node))?.health.state }
    }

    @Test("the successor takes another node, also after the pause")
    func elsewhere() {
        var cluster = Cluster(used: [4, 0])
        #expect(cluster.probe("a") == "n0")
        cluster.refuse("a", on: "n0")
        #expect(cluster.probe("a") == "n1")
        #expect(cluster.probe("b") == "n1")
        cluster.world.pass(120_000)
        #expect(cluster.probe("a") == "n1")
        cluster.world.pass(3_600_000)
        #expect(cluster.probe("a") == "n0")
    }

    @Test("without another node the successor waits, twice as long each time, and its reason quotes the kubelet")
    func growingPause() {
        var cluster = Cluster(used: [0])
        for pause: Int64 in [60_000, 120_000, 240_000] {
            cluster.refuse("a", gpus: 2, on: "n0")
            let pod = cluster.create("a", gpus: 2)
            let reasons = cluster.world.loop.published?.plan.pending.first?.evidence.bestNodeReasons
            let until = cluster.seconds + pause / 1000
            #expect(reasons == [.kubeletRefused(quote: "UnexpectedAdmissionError: no", untilSeconds: until)])
            #expect(cluster.world.loop.nextDeadlineMillis ?? .max <= cluster.world.now + pause)
            cluster.world.pass(pause - 1000)
            #expect(cluster.node(of: pod) == nil)
            cluster.world.pass(1000)
            #expect(cluster.node(of: pod) == "n0")
            cluster.world.apply(.podRemoved(pod.state.key, uid: pod.uid))
        }
    }

    @Test("a burst of refusals gives the shortest pause")
    func burst() {
        var cluster = Cluster(used: [0])
        for _ in 0..<8 { cluster.refuse("a", on: "n0") }
        cluster.world.pass(60_000)
        #expect(cluster.probe("a") == "n0")
    }

    @Test("a controller that is refused in a loop does not end the pause of another")
    func flood() {
        var cluster = Cluster(used: [0])
        cluster.refuse("a", on: "n0", "AppArmor", ago: 1)
        for _ in 0..<100 { cluster.refuse("b", on: "n0", "AppArmor") }
        #expect(cluster.probe("a") == nil)
    }

    @Test("one old refusal changes nothing")
    func old() {
        var cluster = Cluster(used: [4, 0])
        cluster.refuse("a", on: "n0", ago: 3600)
        #expect(cluster.probe("a") == "n0")
        #expect(cluster.health("n0") == .healthy)
    }

    @Test("a node that refuses the pods of several workloads, also after a pause, is faulty until it admits one")
    func faulty() {
        var cluster = Cluster(used: [4, 8])
        for controller in ["a", "b"] { cluster.refuse(controller, on: "n0") }
        cluster.refuse("c", on: "n0")
        #expect(cluster.health("n0") == .degraded)
        cluster.world.pass(60_000)
        cluster.refuse("c", on: "n0")
        cluster.world.pass(300_000)
        #expect(cluster.health("n0") == .faulty)
        #expect(cluster.probe("d") == nil)
        cluster.admit("e", on: "n0")
        #expect(cluster.health("n0") == .healthy)
        #expect(cluster.probe("d") == "n0")
    }

    @Test(
        "a pod that every node refuses closes no node",
        arguments: ["UnexpectedAdmissionError", "TopologyAffinityError", "SysctlForbidden"])
    func commonCause(reason: String) {
        var cluster = Cluster(used: [4, 0, 0])
        for node in ["n0", "n1", "n2"] { for _ in 0..<4 { cluster.refuse("bad", on: node, reason) } }
        #expect(cluster.probe("bad") == nil)
        #expect(cluster.probe("good") != nil)
        #expect(["n0", "n1", "n2"].map(cluster.health) == [.healthy, .healthy, .healthy])
    }

    @Test("a pod from before a bad update does not show that the nodes are at fault")
    func badUpdate() {
        var cluster = Cluster(used: [0, 0])
        cluster.admit("bad", on: "n0")
        cluster.world.pass(10_000)
        for node in ["n0", "n1"] { cluster.refuse("bad", on: node) }
        cluster.admit("bad", on: "n0", ago: 10)
        #expect(cluster.probe("good") != nil)
    }

    @Test("a refused pod with one GPU does not make other pods spread")
    func singleDevice() {
        var cluster = Cluster(used: [6, 4, 0])
        cluster.refuse("a", on: "n0", "TopologyAffinityError")
        #expect(cluster.probe("b") == "n1")
    }

    @Test("equal pods of many Jobs that every node refuses close no node")
    func commonTemplate() {
        var cluster = Cluster(used: [4, 0])
        for job in 0..<8 { cluster.refuse("cron-\(job)", on: "n\(job % 2)") }
        #expect(cluster.probe("good", gpus: 2) == "n0")
    }

    @Test("after a NUMA policy has refused a pod, such pods take the emptiest node, and smaller ones still pack")
    func alignment() {
        var cluster = Cluster(used: [6, 6, 4, 0])
        cluster.refuse("a", gpus: 2, on: "n0", "TopologyAffinityError")
        #expect(cluster.probe("a", gpus: 2) == "n3")
        #expect(cluster.probe("b") == "n0")
        #expect(cluster.health("n0") == .healthy)
    }

    @Test("the pause for a NUMA policy ends when the node becomes empty")
    func emptied() {
        var cluster = Cluster(used: [6])
        cluster.refuse("a", gpus: 2, on: "n0", "TopologyAffinityError")
        let pod = cluster.create("a", gpus: 2)
        #expect(cluster.node(of: pod) == nil)
        cluster.world.apply(.podRemoved(PodKey(namespace: "ml", name: "old-0"), uid: "old-0"))
        #expect(cluster.node(of: pod) == "n0")
    }

    @Test(
        "another machine is bought beside one with a broken plugin, but not for a pod that is itself the cause",
        arguments: [("UnexpectedAdmissionError", true), ("SysctlForbidden", false)])
    func purchase(reason: String, buys: Bool) {
        var cluster = Cluster(used: [])
        cluster.world = .bought(1, pods: [])
        cluster.refuse("a", gpus: 8, on: "m1", reason)
        _ = cluster.create("a", gpus: 8)
        #expect(
            cluster.world.briefs.contains { $0.contains("1 in a") && $0.hasSuffix("[]") } == buys,
            "\(cluster.world.briefs)")
    }

    @Test("the pause ends when the device plugin has restarted")
    func restartedPlugin() {
        var cluster = Cluster(used: [0])
        cluster.refuse("a", on: "n0")
        var silent = CapacityWorld.node("n0")
        silent.devicePools = []
        cluster.world.apply([.nodeChanged(silent), .nodeChanged(CapacityWorld.node("n0"))])
        #expect(cluster.probe("a") == "n0")
    }
}
