import Testing

@testable import CommandIO
@testable import Inspection

@Suite("Hints of berth plan about pending workloads")
struct WorkloadHintTests {
    private func table(_ object: String) -> String {
        Manifest.plan(Manifest.list([Manifest.node("gpu-1"), object]), Manifest.table).standardOutput
    }

    @Test(
        "objects of unknown kinds that request GPUs are named, in all forms of such a request",
        arguments: [
            #"{"steps":[{"name":"s","computeResources":{"limits":{"nvidia.com/gpu":"1"}}}]}"#,
            #"{"services":{"worker":{"resources":{"limits":{"gpu":"1"}}}}}"#,
            #"{"deployment":{"resources":{"cpu":"10","gpu":"1"}}}"#,
            #"{"resources":{"limits":{"custom":{"nvidia.com/gpu":"1"}}}}"#, #"{"resourceProfile":"nvidia-gpu-h100:8"}"#,
            #"{"domain":{"devices":{"gpus":[{"name":"g","deviceName":"nvidia.com/GA102GL_A10"}]}}}"#,
        ])
    func unknownKinds(spec: String) {
        let object = #"{"apiVersion":"example.com/v1","kind":"Server","metadata":{"name":"s"},"spec":\#(spec)}"#
        #expect(self.table(object).contains("UnplannedWorkloads: no pods are planned for Server s"))
    }

    @Test("a shortage of CPU names the containers that are added up, and the overhead")
    func addends() {
        let containers = ["a": 400, "b": 300].sorted { $0.key < $1.key }.map { name, cores in
            #"{"name":"\#(name)","resources":{"requests":{"cpu":"\#(cores)"}}}"#
        }
        let pod = """
            {"apiVersion":"v1","kind":"Pod","metadata":{"name":"p"},
             "spec":{"overhead":{"cpu":"5"},"containers":[\(containers.joined(separator: ","))]}}
            """
        let table = self.table(pod)
        #expect(table.contains("requested 705"))
        #expect(table.contains("sum of its containers: a 400 + b 300 + overhead of the runtime class 5"))
        #expect(table.contains("(in all containers together)"))
    }

    @Test("a proposed smaller request leaves capacity for the overhead")
    func overhead() {
        let pod = """
            {"apiVersion":"v1","kind":"Pod","metadata":{"name":"p"},
             "spec":{"overhead":{"cpu":"5"},"containers":[{"name":"c","resources":{"requests":{"cpu":"100"}}}]}}
            """
        let objects = Manifest.list([Manifest.node("gpu-1"), pod])
        #expect(Manifest.plan(objects, Manifest.table).standardOutput.contains("lower the request for cpu to 91"))
        #expect(Manifest.plan(objects).standardOutput.contains(#""amount":91000"#))
    }

    /// The members may not share a GPU with each other, although each of them requests only part of one.
    @Test("a gang on shared cards is planned with as many members as fit", arguments: 1...6)
    func gangOnSharedCards(count: Int) {
        let labels =
            #""nvidia.com/gpu.replicas":"4","nvidia.com/gpu.sharing-strategy":"time-slicing","nvidia.com/gpu.count":"2""#
        let nodes = ["a", "b"].map { name in
            """
            {"apiVersion":"v1","kind":"Node","metadata":{"name":"\(name)","labels":{\(labels)}},
             "status":{"allocatable":{"cpu":"96","memory":"1000Gi","pods":"110","nvidia.com/gpu":"8"}}}
            """
        }
        let job = """
            {"apiVersion":"batch/v1","kind":"Job","metadata":{"name":"j"},"spec":{"completionMode":"Indexed",
             "parallelism":\(count),"completions":\(count),"template":{"spec":{"containers":[{"name":"c","resources":
             {"limits":{"nvidia.com/gpu":"1"}}}]}}}}
            """
        let response = Manifest.plan(Manifest.list(nodes + [job]))
        #expect(response.status == (count > 4 ? .somethingPending : .success))
    }
}
