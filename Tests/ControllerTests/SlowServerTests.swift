import CloudProviders
import ClusterImport
import FakeKubernetesAPI
import HTTPTransport
import KubernetesAPI
import KubernetesClient
import SchedulingModel
import SimulatedProvider
import Synchronization
import Testing

@testable import Controller

@Suite("Beside a slow API server")
struct SlowServerTests {
    /// Holds back the answers to some requests, or the events of the watches.
    private final class Strain: HTTPTransport {
        struct State {
            /// Requests that begin with this method and path get no answer.
            var slowCall: String?
            /// A request that begins like this stops the watches.
            var startOfLag: String?
            var isLagging: Bool = false
            var openCount: Int = 0
            var peakCount: Int = 0
            var requests: [String] = []
        }

        let below: any HTTPTransport
        let state = Mutex(State())

        init(_ below: any HTTPTransport) { self.below = below }

        func count(_ start: String) -> Int { self.state.withLock { $0.requests.count { $0.hasPrefix(start) } } }

        /// Lets the time pass in which a call would be repeated.
        func awaitRenewals(_ count: Int) async throws {
            let renewal: String = "PUT /apis/coordination.k8s.io"
            let end: Int = self.count(renewal) + count
            try await eventually("the lease is renewed") { self.count(renewal) >= end }
        }

        private func wait(while condition: (State) -> Bool) async {
            while self.state.withLock({ condition($0) }), (try? await Task.sleep(for: .milliseconds(20))) != nil {}
        }

        func send(_ request: HTTPRequest) async throws(HTTPTransportError) -> HTTPResponse {
            let line: String = "\(request.method) \(request.target)"
            let weight: Int = request.method == "GET" || line.contains("/leases") ? 0 : 1
            self.state.withLock { state in
                state.requests.append(line)
                state.openCount += weight
                state.peakCount = max(state.peakCount, state.openCount)
                if state.startOfLag.map(line.hasPrefix) == true { (state.isLagging, state.startOfLag) = (true, nil) }
            }
            defer { self.state.withLock { $0.openCount -= weight } }
            await self.wait { $0.slowCall.map(line.hasPrefix) == true }
            var response: HTTPResponse = try await self.below.send(request)
            guard line.contains("watch=") else { return response }
            response.body = HTTPBody { [body = response.body] () async throws(HTTPTransportError) in
                var chunks = body.makeAsyncIterator()
                let chunk: [UInt8]? = try await chunks.next()
                await self.wait(while: \.isLagging)
                return chunk
            }
            return response
        }
    }

    private static let reclaimed: JSONTree = [
        "spec": ["taints": [["key": "aws-node-termination-handler/spot-itn", "effect": "NoSchedule"]]]
    ]
    private static let taint: String = "PATCH /api/v1/nodes/"

    private let cluster = Cluster()
    private let strain: Strain

    init() { self.strain = Strain(self.cluster.transport) }

    /// Runs a leader beside nodes `n0`, `n1`, …, each with a pod of the same name.
    private func run(nodeCount: Int, _ body: (Controller) async throws -> Void) async throws {
        for name in (0..<nodeCount).map({ "n\($0)" }) {
            try await self.cluster.addNode(name)
            try await self.cluster.addPod(name) { $0[path: ["spec", "nodeName"]] = .string(name) }
        }
        var options = ControllerOptions()
        options.leaseNamespace = "default"
        options.capacity = CapacityOptions(provider: SimulatedNodePoolProvider(capacity: [:]))
        let controller = Controller(KubernetesClient(transport: self.strain), options: options)
        try await self.cluster.withController(controller) {
            try await eventually("it leads") { await controller.isLeader }
            try await body(controller)
            self.strain.state.withLock { ($0.slowCall, $0.isLagging) = (nil, false) }
        }
    }

    @Test("while the taints of many reclaimed nodes hang, every pod gets its notice and the lease is renewed")
    func storm() async throws {
        let count: Int = 40
        try await self.run(nodeCount: count) { _ in
            self.strain.state.withLock { $0.slowCall = Self.taint }
            for index in 0..<count { try await self.cluster.client.patch(.node("n\(index)"), .merge, Self.reclaimed) }
            try await eventually("every pod has its notice", within: .seconds(50)) {
                try await self.cluster.client.list(.pods).objects.count {
                    $0.value["metadata"]?["annotations"]?["berth.dev/checkpoint-by"] != nil
                } == count
            }
            try await self.strain.awaitRenewals(1)
            #expect(self.strain.count(Self.taint) < count)
            self.strain.state.withLock { $0.slowCall = nil }
            try await eventually("every node is tainted") { self.strain.count(Self.taint) >= count }
            #expect(self.strain.state.withLock { $0.peakCount } <= ControllerOptions().parallelActions)
        }
    }

    @Test("a taint is not sent again while the watch lags, but it is once the watch shows that it was removed")
    func laggingWatch() async throws {
        try await self.run(nodeCount: 1) { _ in
            self.strain.state.withLock { $0.startOfLag = Self.taint }
            try await self.cluster.client.patch(.node("n0"), .merge, Self.reclaimed)
            try await eventually("the node is tainted") { self.strain.count(Self.taint) > 0 }
            try await self.strain.awaitRenewals(2)
            #expect((self.strain.count("GET /api/v1/nodes/"), self.strain.count(Self.taint)) == (1, 1))
            try await self.cluster.client.patch(.node("n0"), .merge, Self.reclaimed)
            self.strain.state.withLock { $0.isLagging = false }
            try await eventually("the node is tainted again") { self.strain.count(Self.taint) == 2 }
        }
    }

    @Test("calls that wait when the lease is lost are never sent")
    func lostLease() async throws {
        let count: Int = 40
        try await self.run(nodeCount: count) { controller in
            self.strain.state.withLock { $0.slowCall = Self.taint }
            for index in 0..<count { try await self.cluster.client.patch(.node("n\(index)"), .merge, Self.reclaimed) }
            try await eventually("calls wait") { controller.queue.isCongested && self.strain.count(Self.taint) == 28 }
            let lease = ResourcePath(
                apiVersion: "coordination.k8s.io/v1", plural: "leases", namespace: "default", name: "berth-controller")
            try await self.cluster.client.patch(
                lease, .merge, ["spec": ["holderIdentity": "other", "leaseDurationSeconds": 3600]])
            try await eventually("the queue is empty") {
                await !controller.isLeader && controller.queue.waitingCount + controller.queue.runningCount == 0
            }
            #expect(self.strain.count(Self.taint) == 28)
        }
    }
}
