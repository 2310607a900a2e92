import ControlLoop
import ExtenderDecisions
import Foundation
import KubernetesAPI
import SchedulerExtender
import SchedulingCycle
import SchedulingModel
import TestSupport
import Testing

@Suite("The scheduler extender")
struct SchedulerExtenderTests {
    /// A plan for these nodes and pods, published in the same form as by the controller.
    private static func published(
        _ nodes: [NodeState], _ pods: [PodState], _ groups: [PodGroup] = [], preempts: Bool = false
    ) throws -> PublishedPlan {
        var configuration = ControlLoopConfiguration()
        configuration.planner.preempts = preempts
        var loop = ControlLoop(configuration: configuration)
        var observed = pods.map { ObservedPod(state: $0, uid: "uid-\($0.key.name)", version: 1, mechanism: .scheduler) }
        for index in observed.indices { observed[index].asksExtender = true }
        _ = loop.step([.observed(ObservedCluster(nodes: nodes, pods: observed, groups: groups))], atMillis: 0)
        _ = loop.step([.tick], atMillis: 1000)
        return try #require(loop.placements)
    }

    private static func extender(
        _ nodes: [NodeState], _ pods: [PodState], _ groups: [PodGroup] = [], preempts: Bool = false
    ) throws -> SchedulerExtender {
        let extender = SchedulerExtender()
        let published = try Self.published(nodes, pods, groups, preempts: preempts)
        let uids = Dictionary(uniqueKeysWithValues: pods.map { ($0.key, "uid-\($0.key.name)") })
        extender.publish(published, uids: uids)
        return extender
    }

    private static func pod(_ name: String, gpus: Int) -> String {
        let resources =
            gpus > 0 ? #"{"limits":{"nvidia.com/gpu":"\#(gpus)"},"requests":{"nvidia.com/gpu":"\#(gpus)"}}"# : "{}"
        return """
            {"metadata":{"name":"\(name)","namespace":"ml","uid":"uid-\(name)"},\
            "spec":{"containers":[{"name":"c","image":"x","resources":\(resources)}]}}
            """
    }

    private static func args(_ pod: String, _ names: [String]) -> [UInt8] {
        let list = names.map { "\"\($0)\"" }.joined(separator: ",")
        return Array(#"{"Pod":\#(pod),"Nodes":null,"NodeNames":[\#(list)]}"#.utf8)
    }

    private static func tree(_ bytes: [UInt8]) throws -> JSONTree {
        try #require(JSONTree(parsing: String(decoding: bytes, as: UTF8.self)))
    }

    private static func names(_ answer: JSONTree) -> [String] {
        answer["NodeNames"]?.elements.compactMap(\.string) ?? []
    }

    private let nodes: [NodeState] = [.gpu("a", count: 8), .gpu("b", count: 8), .gpu("c", count: 2)]

    @Test("a pod that has passed keeps its place in a plan that is older, and a malformed request books nothing")
    func booking() throws {
        let (extender, nodes) = (SchedulerExtender(), [NodeState.gpu("a", count: 8)])
        _ = extender.keepBookings()
        func passing(_ name: String) throws -> [String] {
            Self.names(try Self.tree(extender.filter(Self.args(Self.pod(name, gpus: 8), ["a"]))))
        }
        extender.publish(try Self.published(nodes, []), uids: [:])
        #expect(throws: SchedulerExtender.Refusal.self) {
            try extender.filter(Self.args(Self.pod("cut", gpus: 8), ["a"]).dropLast())
        }
        #expect(extender.unconfirmedBookings.isEmpty)
        #expect(try [passing("first"), passing("second"), passing("first")] == [["a"], [], ["a"]])
        let second = PodState.gpu("second", count: 8)
        extender.publish(try Self.published(nodes, [second]), uids: [second.key: "uid-second"])
        #expect(try [passing("second"), passing("first")] == [[], ["a"]])
    }

    @Test("a planned pod passes beside a newer booking on its node, if both fit")
    func besideBooking() throws {
        let (extender, nodes) = (SchedulerExtender(), [NodeState.gpu("a", count: 8)])
        _ = extender.keepBookings()
        func passing(_ name: String) throws -> [String] {
            Self.names(try Self.tree(extender.filter(Self.args(Self.pod(name, gpus: 4), ["a"]))))
        }
        extender.publish(try Self.published(nodes, []), uids: [:])
        #expect(try passing("first") == ["a"])
        let second = PodState.gpu("second", count: 4)
        extender.publish(try Self.published(nodes, [second]), uids: [second.key: "uid-second"])
        #expect(try [passing("third"), passing("second"), passing("third")] == [[], ["a"], []])
    }

    @Test(
        "an unreadable GPU amount or a missing list of nodes gets an error, and books nothing",
        arguments: [
            (#""1""#, #""many""#), (#""1""#, #""-1""#), (#""1""#, "[]"), (#"["a"]"#, "null"), (#"["a"]"#, #""a""#),
            (#","Nodes":null,"NodeNames":["a"]"#, ""),
        ])
    func malformed(right: String, wrong: String) throws {
        let extender = try Self.extender(self.nodes, [])
        _ = extender.keepBookings()
        let text = String(decoding: Self.args(Self.pod("p", gpus: 1), ["a"]), as: UTF8.self)
        let body = Array(text.replacing(right, with: wrong).utf8)
        #expect(throws: SchedulerExtender.Refusal.self) { try Self.tree(extender.filter(body)).text }
        #expect(throws: SchedulerExtender.Refusal.self) { try Self.tree(extender.prioritize(body)).text }
        #expect(extender.unconfirmedBookings.isEmpty)
    }

    @Test("a single pod fits next to planned ones; nodes that are full and nodes that never fit are distinguished")
    func filter() throws {
        let pods: [PodState] = [.gpu("held", count: 6, on: "a"), .gpu("p", count: 4)]
        let extender = try Self.extender(self.nodes, pods)
        let answer = try Self.tree(try extender.filter(Self.args(Self.pod("p", gpus: 4), ["a", "b", "c", "x"])))
        #expect(Self.names(answer) == ["b"])
        #expect(answer["FailedNodes"]?["a"] == "InsufficientGPUs")
        #expect(answer["FailedNodes"]?["x"] == "the node is not in Berth's plan yet")
        #expect(answer["FailedAndUnresolvableNodes"]?["c"] != nil || answer["FailedNodes"]?["c"] != nil)
        #expect(answer["Error"] == "")
        let scores = try Self.tree(try extender.prioritize(Self.args(Self.pod("p", gpus: 4), ["a", "b"])))
        #expect(scores.elements.map { $0["Host"]?.string } == ["a", "b"])
        #expect(scores.elements[1]["Score"] == 10)
    }

    @Test(
        "a pod without a node is queued again once, by the first plan that has one; of a gang only the first member is")
    func recalls() throws {
        let gang = [PodGroup(key: PodGroupKey(namespace: "ml", name: "g"), minMember: 2)]
        let members: [PodState] = (0..<2).map { (rank: Int) in .gpu("g-\(rank)", count: 8, group: "g", rank: rank) }
        let uids = Dictionary(uniqueKeysWithValues: members.map { ($0.key, "uid-\($0.key.name)") })
        let extender = try Self.extender(self.nodes, Array(members[..<1]), gang)
        for pod in ["g-1", "g-0"] {
            #expect(Self.names(try Self.tree(try extender.filter(Self.args(Self.pod(pod, gpus: 8), ["c"])))) == [])
        }
        let full = [PodState.gpu("held", count: 6, on: "a")]
        #expect(extender.publish(try Self.published(self.nodes, full + members, gang), uids: uids) == [])
        let plan = try Self.published(self.nodes, members, gang)
        #expect(extender.publish(plan, uids: uids).map(\.pod.name) == ["g-0"])
        #expect(extender.publish(plan, uids: uids) == [])
        let node = try #require(plan.plan.assignments.first { $0.pod.name == "g-0" }).node
        #expect(
            Self.names(try Self.tree(try extender.filter(Self.args(Self.pod("g-0", gpus: 8), [node.rawValue]))))
                == [node.rawValue])
    }

    @Test("a refused pod is queued again if the next plan shows it pinned to a node, but not if it is bound")
    func recallsPinnedPod() throws {
        for isBound in [false, true] {
            let extender = try Self.extender(self.nodes, [.gpu("held", count: 8, on: "a")])
            #expect(Self.names(try Self.tree(try extender.filter(Self.args(Self.pod("p", gpus: 8), ["a"])))) == [])
            let pod = PodState.gpu("p", count: 8, on: "a")
            var plan = try Self.published(self.nodes, [pod])
            plan.unbound = isBound ? [] : [pod.key]
            #expect(extender.publish(plan, uids: [pod.key: "uid-p"]).map(\.pod.name) == (isBound ? [] : ["p"]))
        }
    }

    @Test("a member of a gang is only allowed on its planned node; one of a pending gang on none")
    func gang() throws {
        let key = PodGroupKey(namespace: "ml", name: "g")
        let pods: [PodState] = (0..<2).map { (rank: Int) in .gpu("g-\(rank)", count: 8, group: "g", rank: rank) }
        let whole = try Self.extender(self.nodes, pods, [PodGroup(key: key, minMember: 2)])
        var taken: [String] = []
        for pod in ["g-0", "g-1"] {
            let answer = try Self.tree(try whole.filter(Self.args(Self.pod(pod, gpus: 8), ["a", "b", "c"])))
            #expect(Self.names(answer).count == 1)
            taken += Self.names(answer)
        }
        #expect(taken.sorted() == ["a", "b"])
        let waiting = try Self.extender(self.nodes, pods, [PodGroup(key: key, minMember: 3)])
        let answer = try Self.tree(try waiting.filter(Self.args(Self.pod("g-0", gpus: 8), ["a", "b", "c"])))
        #expect(answer["NodeNames"] == .array([]))
        // The scheduler offers only a sample of the nodes, without the planned one.
        _ = try whole.filter(Self.args(Self.pod("g-0", gpus: 8), ["c", "x"]))
        #expect(whole.counts.sampled == 1)
    }

    @Test("a pod without accelerators is allowed everywhere, whether known or not, and before any plan")
    func withoutDevices() throws {
        let answer = try Self.tree(try SchedulerExtender().filter(Self.args(Self.pod("cpu", gpus: 0), ["a", "zzz"])))
        #expect(Self.names(answer) == ["a", "zzz"])
    }

    @Test("a pod that the watch has not reported yet is judged by the request's content")
    func unseen() throws {
        let extender = try Self.extender(self.nodes, [.gpu("held", count: 6, on: "a")])
        let answer = try Self.tree(try extender.filter(Self.args(Self.pod("new", gpus: 8), ["a", "b", "c"])))
        #expect(Self.names(answer) == ["b"])
        _ = try extender.prioritize(Self.args(Self.pod("new", gpus: 8), ["a", "b", "c"]))
        #expect(extender.counts.unknownPods == 1)
    }

    @Test("a pod that the watch has not reported yet may be the first to request a resource")
    func unseenAndFirst() throws {
        let extender = try Self.extender(self.nodes, [])
        let answer = try Self.tree(try extender.filter(Self.args(Self.pod("new", gpus: 4), ["a", "c"])))
        #expect(Self.names(answer) == ["a"])
        let other = Self.pod("other", gpus: 4).replacing("nvidia.com/gpu", with: "amd.com/gpu")
        let refusal = try Self.tree(try extender.filter(Self.args(other, ["a"])))["FailedAndUnresolvableNodes"]
        #expect(refusal?["a"] == "no node has a resource that the pod asks for")
    }

    @Test("before the first plan there is no answer; an invalid request is reported")
    func refusals() {
        #expect(throws: SchedulerExtender.Refusal.notReady) {
            try SchedulerExtender().filter(Self.args(Self.pod("p", gpus: 1), ["a"]))
        }
        for body in ["", "[]", "{}", #"{"Pod":{}}"#, #"{"Pod":{"metadata":{"name":"p"}},"NodeNames":[1]}"#] {
            #expect(throws: SchedulerExtender.Refusal.self) { try SchedulerExtender().filter(Array(body.utf8)) }
        }
    }

    @Test("preemption is limited to nodes where evictions help, and does not break up gangs")
    func preempt() throws {
        let key = PodGroupKey(namespace: "ml", name: "g")
        let pods: [PodState] = [
            .gpu("small", count: 2, on: "a"), .gpu("large", count: 8, on: "b"),
            .gpu("member", count: 2, on: "c", group: "g"), .gpu("p", count: 8, priority: 10),
        ]
        let extender = try Self.extender(self.nodes, pods, [PodGroup(key: key, minMember: 1)])
        let body = """
            {"Pod":\(Self.pod("p", gpus: 8)),"NodeNameToVictims":null,"NodeNameToMetaVictims":{\
            "a":{"Pods":[{"UID":"uid-small"}],"NumPDBViolations":0},"b":{"Pods":[{"UID":"uid-large"}],"NumPDBViolations":1},\
            "c":{"Pods":[{"UID":"uid-member"}]}}}
            """
        let answer = try Self.tree(try extender.preempt(Array(body.utf8)))["NodeNameToMetaVictims"]
        #expect(answer?.members.map(\.key) == ["a", "b"])
        #expect(answer?["b"]?["NumPDBViolations"] == 1)
    }

    @Test(
        "kube-scheduler gets no victims for a pod for which Berth evicts, also before a plan has the pod",
        arguments: [
            (#""schedulerName":"berth-extended""#, 8, true, false),
            (#""schedulerName":"berth-extended""#, 8, false, true),
            (#""schedulerName":"berth-extended""#, 0, true, true), (#""schedulerName":"unknown""#, 8, true, true),
            (#""schedulerName":"berth-extended","resourceClaims":[{"name":"gpu"}]"#, 0, true, false),
        ], [true, false])
    func oneEvicts(given: (spec: String, gpus: Int, preempts: Bool, getsVictims: Bool), isPlanned: Bool) throws {
        let pods: [PodState] =
            [.gpu("low", count: 8, on: "a")] + (isPlanned ? [.gpu("p", count: given.gpus, priority: 10)] : [])
        let extender = try Self.extender([.gpu("a", count: 8)], pods, preempts: given.preempts)
        let pod = Self.pod("p", gpus: given.gpus).replacing(#""spec":{"#, with: #""spec":{\#(given.spec),"#)
        let body = #"{"Pod":\#(pod),"NodeNameToMetaVictims":{"a":{"Pods":[{"UID":"uid-low"}]}}}"#
        let answer = try Self.tree(try extender.preempt(Array(body.utf8)))["NodeNameToMetaVictims"]
        #expect(answer?.members.map(\.key) == (given.getsVictims ? ["a"] : []))
    }

    @Test(
        "a pod is allowed on its planned node, even if capacity there is reserved for one that waits for terminating pods"
    )
    func besideKeptRoom() throws {
        let low: [PodState] = [.gpu("low-0", count: 1, on: "a"), .gpu("low-1", count: 1, on: "a")]
        let pods = low + [.gpu("p", count: 4, priority: 5), .gpu("q", count: 4, priority: 5)]
        let plan = try Self.published([.gpu("a", count: 8)], pods, preempts: true)
        #expect(plan.plan.preemptions.flatMap(\.victims).count == 2)
        let extender = try Self.extender([.gpu("a", count: 8)], pods, preempts: true)
        for (name, isPlaced) in [("p", true), ("q", false)] {
            let answer = try Self.tree(try extender.filter(Self.args(Self.pod(name, gpus: 4), ["a"])))
            #expect(Self.names(answer) == (isPlaced ? ["a"] : []))
        }
    }

    @Test("a gang that is already released is allowed on the nodes to which it is pinned, before it is bound")
    func pinned() throws {
        let key = PodGroupKey(namespace: "ml", name: "g")
        let members: [PodState] = (0..<2).map { (rank: Int) in .gpu("g-\(rank)", count: 8, group: "g", rank: rank) }
        var loop = ControlLoop()
        let observed = zip(members, ["b", "a"]).map { state, node in
            ObservedPod(
                state: state, uid: "uid-\(state.key.name)", version: 1, mechanism: .scheduler,
                pinnedNode: NodeName(node))
        }
        let cluster = ObservedCluster(
            nodes: self.nodes, pods: observed, groups: [PodGroup(key: key, minMember: 2)])
        _ = loop.step([.observed(cluster)], atMillis: 0)
        _ = loop.step([.tick], atMillis: 1000)
        let extender = SchedulerExtender()
        extender.publish(
            try #require(loop.published),
            uids: Dictionary(uniqueKeysWithValues: observed.map { ($0.state.key, $0.uid) }))
        let answer = try Self.tree(try extender.filter(Self.args(Self.pod("g-0", gpus: 8), ["a", "b", "c"])))
        #expect(Self.names(answer) == ["b"])
    }

    @Test("an unknown pod of an indexed Job waits for the plan, because it does not contain the size of its gang")
    func unseenMember() throws {
        let extender = try Self.extender(self.nodes, [])
        let pod = Self.pod("job-0", gpus: 1).replacingOccurrences(
            of: #""namespace":"ml","#,
            with: #"""
                "namespace":"ml","annotations":{"batch.kubernetes.io/job-completion-index":"0"},
                "ownerReferences":[{"apiVersion":"batch/v1","kind":"Job","name":"job","uid":"j","controller":true}],
                """#)
        let answer = try Self.tree(try extender.filter(Self.args(pod, ["a"])))
        #expect(answer["FailedNodes"]?["a"] == "the gang cannot be placed as a whole yet")
    }

    @Test(
        "an unknown pod that requests what no node has is refused for good; questions about unknown pods do not affect each other"
    )
    func unseenSpecials() throws {
        let extender = try Self.extender(self.nodes, [])
        let odd = Self.pod("odd", gpus: 1).replacing("nvidia.com/gpu", with: "example.com/npu")
        let answer = try Self.tree(try extender.filter(Self.args(odd, ["a", "b"])))
        #expect(answer["FailedAndUnresolvableNodes"]?.members.map(\.key) == ["a", "b"])
        let mixed = Self.pod("mixed", gpus: 1)
            .replacing(#""limits":{"#, with: #""limits":{"example.com/ib":"1","#)
            .replacing(#""requests":{"#, with: #""requests":{"example.com/ib":"1","#)
        let refused = try Self.tree(try extender.filter(Self.args(mixed, ["a", "b"])))
        #expect(refused["FailedAndUnresolvableNodes"]?.members.map(\.key) == ["a", "b"])
        let same = Self.args(Self.pod("new", gpus: 8), ["a", "b", "c"])
        let first = try extender.filter(same)
        _ = try extender.filter(Self.args(Self.pod("other", gpus: 2), ["a", "b", "c"]))
        #expect(try extender.filter(same) == first)
    }

    @Test(
        "results that are cached for one kind of pod are right for each such pod",
        arguments: 1...20)
    func shared(seed: UInt64) throws {
        var generator = SeededGenerator(seed: seed)
        let nodes: [NodeState] = (0..<5).map { .gpu("n\($0)", count: 8) }
        let held: [PodState] = nodes.map {
            .gpu("on-\($0.name)", count: generator.int(in: 1...7), on: $0.name.rawValue)
        }
        let waiting = (0..<6).map { ("p\($0)", gpus: generator.int(in: 1...3)) }
        let pods = held + waiting.map { .gpu($0.0, count: $0.gpus) }
        let extender = try Self.extender(nodes, pods)
        for (name, gpus) in waiting + [("unseen", gpus: 2)] {
            let question = Self.args(Self.pod(name, gpus: gpus), nodes.map(\.name.rawValue))
            let first = try Self.extender(nodes, pods)
            #expect(try extender.filter(question) == first.filter(question))
            #expect(try extender.prioritize(question) == first.prioritize(question))
        }
    }

    @Test("thousands of questions in any order change no answer", .longCalculation)
    func pure() throws {
        let key = PodGroupKey(namespace: "ml", name: "g")
        let gang: [PodState] = (0..<2).map { (rank: Int) in .gpu("g-\(rank)", count: 3, group: "g", rank: rank) }
        let pods: [PodState] = gang + [.gpu("p", count: 4), .gpu("q", count: 2), .gpu("held", count: 1, on: "c")]
        let extender = try Self.extender(self.nodes, pods, [PodGroup(key: key, minMember: 2)])
        let questions = [("g-0", 3), ("g-1", 3), ("p", 4), ("q", 2), ("unseen", 5), ("unseen too", 1)].map {
            Self.args(Self.pod($0.0, gpus: $0.1), ["a", "b", "c"])
        }
        let expected = try questions.map { (try extender.filter($0), try extender.prioritize($0)) }
        var generator = SeededGenerator(seed: 1)
        var differences = 0
        for _ in Sample.first(2000, of: 0..<100_000) {
            let index = generator.int(in: 0...questions.count - 1)
            let answer =
                generator.int(in: 0...1) == 0
                ? try extender.filter(questions[index]) == expected[index].0
                : try extender.prioritize(questions[index]) == expected[index].1
            differences += answer ? 0 : 1
        }
        #expect(differences == 0)
    }

    @Test("a scheduler without nodeCacheCapable sends whole nodes and victims, and gets the same answers")
    func wholeObjects() throws {
        let pods: [PodState] = [.gpu("large", count: 8, on: "b"), .gpu("p", count: 4, priority: 10)]
        let (extender, pod) = (try Self.extender(self.nodes, pods), Self.pod("p", gpus: 4))
        let items = ["a", "b", "c"].map { #"{"metadata":{"name":"\#($0)"},"spec":{}}"# }.joined(separator: ",")
        let whole = Array(#"{"Pod":\#(pod),"Nodes":{"metadata":{},"items":[\#(items)]},"NodeNames":null}"#.utf8)
        let named = Self.args(pod, ["a", "b", "c"])

        let (answer, expected) = (try Self.tree(try extender.filter(whole)), try Self.tree(try extender.filter(named)))
        #expect(answer["Nodes"]?["items"]?.elements.map { $0["metadata"]?["name"] } == ["a"])
        for key in ["FailedNodes", "FailedAndUnresolvableNodes", "Error"] { #expect(answer[key] == expected[key]) }
        #expect(try extender.prioritize(whole) == extender.prioritize(named))

        let victims = #"{"b":{"Pods":[\#(Self.pod("large", gpus: 8))],"NumPDBViolations":0}}"#
        let body = #"{"Pod":\#(pod),"NodeNameToVictims":\#(victims),"NodeNameToMetaVictims":null}"#
        let chosen = try Self.tree(try extender.preempt(Array(body.utf8)))["NodeNameToMetaVictims"]
        #expect(chosen?["b"]?["Pods"] == [["UID": "uid-large"]])
    }

    private static let recordings = URL(fileURLWithPath: #filePath).deletingLastPathComponent()
        .appendingPathComponent("../Fixtures/extender").standardizedFileURL

    @Test(
        "every recorded request is answered, with each node in one of the lists")
    func recorded() throws {
        let extender = try Self.extender(self.nodes, [])
        let files = try FileManager.default.contentsOfDirectory(atPath: Self.recordings.path).filter {
            $0.hasSuffix(".json")
        }
        #expect(!files.isEmpty)
        for file in files where !file.contains("bind") {
            let body = Array(try Data(contentsOf: Self.recordings.appendingPathComponent(file)))
            let request = try Self.tree(body)
            if file.contains("prioritize") {
                let scores = try Self.tree(try extender.prioritize(body)).elements
                #expect(scores.allSatisfy { (0...10).contains($0["Score"]?.integer ?? -1) }, "\(file)")
            } else if file.contains("preempt.json") {
                #expect(try Self.tree(try extender.preempt(body))["NodeNameToMetaVictims"] != nil, "\(file)")
            } else if file.contains("filter") {
                let answer = try Self.tree(try extender.filter(body))
                let asked = ["NodeNames": request["NodeNames"], "items": request["Nodes"]?["items"]].values
                    .reduce(0) { $0 + ($1?.elements.count ?? 0) }
                let passed = Self.names(answer).count + (answer["Nodes"]?["items"]?.elements.count ?? 0)
                let failed = ["FailedNodes", "FailedAndUnresolvableNodes"].reduce(0) {
                    $0 + (answer[$1]?.members.count ?? 0)
                }
                #expect(passed + failed == asked, "\(file)")
                #expect(answer["Error"] == "", "\(file)")
            }
        }
    }
}
