import Controller
import Foundation
import KubernetesAPI
import KubernetesClient
import Testing

@testable import CommandIO
@testable import Inspection

@Suite(
    "berth plan of a running cluster, from the command line",
    .enabled(if: BuiltProgram.path != nil, "berth is not built beside the tests"))
struct LiveCommandTests {
    /// A running `fake-apiserver` that has loaded the checked-in dump. It ends when this object is released.
    private final class LiveCluster {
        let folder = FileManager.default.temporaryDirectory.appending(path: "berth-\(UUID().uuidString)")
        private let process = Process()

        init() throws {
            try FileManager.default.createDirectory(at: self.folder, withIntermediateDirectories: true)
            let program = URL(filePath: try #require(BuiltProgram.path)).deletingLastPathComponent()
            self.process.executableURL = program.appending(path: "fake-apiserver")
            self.process.arguments = ["--port", "0", "--kubeconfig", self.kubeconfig, "--load", DumpTests.dump]
            self.process.standardOutput = FileHandle.nullDevice
            try self.process.run()
        }

        deinit {
            self.process.terminate()
            try? FileManager.default.removeItem(at: self.folder)
        }

        var kubeconfig: String { self.folder.appending(path: "live").path }

        func waitUntilItServes() async throws {
            let patience = ContinuousClock.now + .seconds(1_200)
            while ContinuousClock.now < patience {
                if FileManager.default.fileExists(atPath: self.kubeconfig),
                    (try? await self.client().list(.nodes)) != nil
                {
                    return
                }
                try await Task.sleep(for: .milliseconds(50))
            }
        }

        func client() throws -> KubernetesClient {
            try ClusterAccess.find(kubeconfig: self.kubeconfig, context: nil).client()
        }
    }

    @Test("files in $KUBECONFIG are merged, --context and --namespace apply, and the plan equals that of the dump")
    func plan() async throws {
        let cluster = try LiveCluster()
        try await cluster.waitUntilItServes()
        let elsewhere = cluster.folder.appending(path: "elsewhere").path
        let text = """
            apiVersion: v1
            kind: Config
            current-context: nobody
            clusters: [{name: nobody, cluster: {server: "http://127.0.0.1:9"}}]
            contexts: [{name: nobody, context: {cluster: nobody}}]
            """
        try Data(text.utf8).write(to: URL(filePath: elsewhere))
        let merged = "KUBECONFIG='\(elsewhere):\(cluster.folder.path)/missing:\(cluster.kubeconfig)'"
        for more in ["-o json", "--namespace ml"] {
            let live = try BuiltProgram.shell("\(merged) $berth plan --context fake \(more)")
            let named = try BuiltProgram.shell("$berth plan --kubeconfig '\(cluster.kubeconfig)' \(more)")
            let dumped = try BuiltProgram.shell("$berth plan -f '\(DumpTests.dump)' \(more)")
            #expect(live.output == dumped.output)
            #expect(named.output == dumped.output)
            #expect(live.status == dumped.status)
            #expect(!dumped.output.isEmpty)
        }
        // Without a selected context, the one of the first file is used, whose server does not exist.
        let nobody = try BuiltProgram.shell("\(merged) $berth plan")
        #expect(nobody.status == 69)
        #expect(nobody.errors.contains("cannot be read"))
    }

    @Test("completion offers running pods and gangs, too")
    func names() async throws {
        let cluster = try LiveCluster()
        try await cluster.waitUntilItServes()
        let pods = try await cluster.client().list(ResourcePath(apiVersion: "v1", plural: "pods", namespace: "ml"))
            .objects
        let names = ClusterNames.workloads(among: pods)
        #expect(Set(names).isSuperset(of: ["llm-13b", "resnet-xl", "resnet-xl-worker-0"]), "\(names)")
    }

    @Test("completion offers no gang whose name a shell would interpret")
    func plainNames() async throws {
        let cluster = try LiveCluster()
        try await cluster.waitUntilItServes()
        let client = try cluster.client()
        try await client.create(["metadata": ["name": "odd"]], in: ResourcePath(apiVersion: "v1", plural: "namespaces"))
        let gangs = ["run_1.a-b", "a`echo EXPANDED`b", "run-$HOME", "a*", "a;b", "a b", "a\nb", "~", "{a,b}", "-f"]
        for (index, gang) in gangs.enumerated() {
            try await client.create(
                [
                    "metadata": ["name": .string("p\(index)"), "annotations": ["berth.dev/pod-group": .string(gang)]],
                    "spec": ["containers": [["name": "c", "image": "i"]]],
                ], in: ResourcePath(apiVersion: "v1", plural: "pods", namespace: "odd"))
        }
        // The completion scripts of bash, zsh, fish and kubectl all get their names from this function.
        let names = await ClusterNames(
            words: ["--kubeconfig", cluster.kubeconfig, "-n", "odd"], patience: .seconds(1_200)
        )
        .names(of: .workloads, prefix: "")
        #expect(names == gangs.indices.map { "p\($0)" } + ["run_1.a-b"])
    }
}
