import ClusterImport
import ControlLoop
import KubernetesAPI
import KubernetesClient
import SchedulingModel
import Testing

@testable import Controller

@Suite("Events for the control loop")
struct ClusterObserverTests {
    private func object(_ text: String) throws -> ManifestObject {
        try #require(ManifestReader.read(text, file: "test").objects.first)
    }

    private func pod(_ name: String, version: Int, rest: String = "") throws -> ManifestObject {
        try self.object(
            """
            {apiVersion: v1, kind: Pod, metadata: {name: \(name), namespace: ml, uid: u-\(name), \
            resourceVersion: "\(version)"}, spec: {containers: [{name: c}]\(rest)}}
            """)
    }

    @Test("after changes the loop has the same state and plan as after a fresh import")
    func observesAgain() throws {
        let node = try self.object(
            "{apiVersion: v1, kind: Node, metadata: {name: n1}, status: {allocatable: {cpu: 8, pods: 110}}}")
        let pods = try (0..<20).map { try self.pod("p\($0)", version: $0 + 1) }
        var changed = pods
        changed[3] = try self.pod("p3", version: 30, rest: ", schedulingGates: [{name: berth.dev/placement}]")
        changed[4] = try self.pod("p4", version: 31, rest: ", nodeName: n1")
        changed.removeLast()
        let followed = Watched()
        for (step, (pods, nodes)) in [
            (pods, [node]), (changed, [node]), (changed, []), (changed.reversed(), [node]), ([], []),
        ]
        .enumerated() {
            let fresh = Watched()
            followed.see(pods, nodes, at: step)
            fresh.see(pods, nodes, at: step)
            #expect(followed.loop.published?.snapshot == fresh.loop.published?.snapshot, "step \(step)")
            for pod in self.keys(pods) {
                #expect(followed.loop.pod(pod)?.mechanism == fresh.loop.pod(pod)?.mechanism)
                #expect(followed.loop.pod(pod)?.state == fresh.loop.pod(pod)?.state)
            }
            #expect(followed.loop.podUIDs == fresh.loop.podUIDs)
        }
    }

    private func keys(_ pods: [ManifestObject]) -> [PodKey] { pods.map { PodKey(namespace: "ml", name: $0.key.name) } }

    /// Passes listed objects to the control loop in the same way as the controller.
    private final class Watched {
        private let cache = ClusterCache(paths: [.nodes, .pods])
        private let observer = ClusterObserver(configuration: BerthConfiguration())
        private(set) var loop: ControlLoop

        init() {
            var configuration = ControlLoopConfiguration()
            configuration.debounceMillis = 0
            self.loop = ControlLoop(configuration: configuration)
        }

        func see(_ pods: [ManifestObject], _ nodes: [ManifestObject], at step: Int) {
            let version = String(100 + step)
            _ = self.cache.take(.replaced(ResourceList(resourceVersion: version, objects: nodes)), of: .nodes)
            _ = self.cache.take(.replaced(ResourceList(resourceVersion: version, objects: pods)), of: .pods)
            guard let changes = self.cache.takeChanges() else { return }
            _ = self.loop.step(self.observer.observe(changes), atMillis: Int64(step))
        }
    }
}
