import FakeKubernetesAPI
import HTTPTransport
import KubernetesAPI

/// A simple kube-scheduler. It binds the pods of `default-scheduler` one by one, highest priority first. A pod with
/// node affinity for a single node goes there. For other pods it asks the extender.
struct FakeScheduler: Sendable {
    let transport: InProcessTransport
    /// The extender to call. If nil, each pod goes to its nominated node if it fits there, and otherwise to the first
    /// node on which it fits.
    let extender: (any HTTPTransport)?

    func step() async {
        let (pods, view) = self.transport.withServer { server in
            let waiting = server.objects(kind: "Pod").filter(Self.isWaiting)
            return (waiting, waiting.isEmpty ? nil : SimulatedScheduling(server))
        }
        guard var view else { return }
        for pod in Self.inOrder(pods) {
            guard let node = await self.chosen(pod, view) else { continue }
            self.bind(pod, to: node)
            view.assume(pod, on: node)
        }
    }

    private static func inOrder(_ pods: [JSONTree]) -> [JSONTree] {
        func priority(_ pod: JSONTree) -> Int64 { pod[path: ["spec", "priority"]]?.integer ?? 0 }
        return pods.enumerated().sorted {
            (priority($1.element), $0.offset) < (priority($0.element), $1.offset)
        }
        .map(\.element)
    }

    private static func isWaiting(_ pod: JSONTree) -> Bool {
        let spec = pod["spec"] ?? [:]
        return spec["nodeName"]?.string ?? "" == "" && (spec["schedulingGates"]?.elements ?? []).isEmpty
            && spec["schedulerName"]?.string ?? "default-scheduler" == "default-scheduler"
            && pod["metadata"]?["deletionTimestamp"] == nil
    }

    private func chosen(_ pod: JSONTree, _ view: SimulatedScheduling) async -> String? {
        guard let extender = self.extender, !view.isPinned(pod) else { return view.node(for: pod) }
        let all = JSONTree.array(view.nodeNames.map { .string($0) })
        guard
            let filtered = await Self.ask(
                extender, "/filter", ["Pod": pod, "Nodes": .null, "NodeNames": all]),
            let passing = filtered["NodeNames"], let first = passing.elements.first?.string
        else { return nil }
        let scores = await Self.ask(
            extender, "/prioritize", ["Pod": pod, "Nodes": .null, "NodeNames": passing])
        let best = scores?.elements.max { ($0["Score"]?.integer ?? 0) < ($1["Score"]?.integer ?? 0) }
        return best?["Host"]?.string ?? first
    }

    private static func ask(
        _ extender: any HTTPTransport, _ path: String, _ body: JSONTree
    ) async
        -> JSONTree?
    {
        let request = HTTPRequest(
            method: "POST", target: path, headers: ["Content-Type": "application/json"], body: body.bytes,
            limits: HTTPTimeLimits(total: .seconds(5)))
        guard let response = try? await extender.send(request), response.status == 200,
            let bytes = try? await response.body.collect(upTo: 16 << 20)
        else { return nil }
        return JSONTree(parsing: String(decoding: bytes, as: UTF8.self))
    }

    private func bind(_ pod: JSONTree, to node: String) {
        let metadata = pod["metadata"] ?? [:]
        let (namespace, name) = (metadata["namespace"]?.string ?? "", metadata["name"]?.string ?? "")
        var binding: JSONTree = [
            "metadata": ["name": .string(name)], "target": ["kind": "Node", "name": .string(node)],
        ]
        binding[path: ["metadata", "uid"]] = metadata["uid"]
        let request = HTTPRequest(
            method: "POST", target: "/api/v1/namespaces/\(namespace)/pods/\(name)/binding",
            body: binding.bytes)
        self.transport.withServer { _ = $0.handle(request) }
    }
}
