import ClusterImport
import SchedulingModel
import Testing

@Suite("Claims that hold devices without a running pod")
struct HeldClaimTests {
    private static let driver = """
        apiVersion: resource.k8s.io/v1
        kind: ResourceSlice
        metadata: {name: n1-gpus}
        spec: {driver: gpu.example.com, nodeName: n1, pool: {name: n1, generation: 1, resourceSliceCount: 1}, devices: [{name: gpu-0}]}
        """

    private static func claim(users: String) -> String {
        """
        apiVersion: resource.k8s.io/v1
        kind: ResourceClaim
        metadata: {name: p-gpu}
        spec: {devices: {requests: [{name: gpu, exactly: {deviceClassName: gpu}}]}}
        status:
          allocation: {devices: {results: [{request: gpu, driver: gpu.example.com, pool: n1, device: gpu-0}]}}
          reservedFor: [\(users)]
        """
    }

    private func held(users: String, pod: String) -> [String] {
        let claims = "resourceClaims: [{name: gpu, resourceClaimName: p-gpu}]"
        let pod = ManifestImport.pod("p", spec: "\(claims)\(pod)", metadata: "uid: new", status: "phase: Pending")
        let cluster = ManifestImport.cluster(
            ManifestImport.node(gpus: 0), Self.driver, Self.claim(users: users), pod)
        return cluster.snapshot.nodes.flatMap(\.heldClaims).map(\.name)
    }

    @Test(
        "a device stays in use until Kubernetes has deallocated it from a deleted pod",
        arguments: [
            "", "{resource: pods, name: gone, uid: old}",
            // A newer pod runs under the same name.
            "{resource: pods, name: p, uid: old}",
        ])
    func gone(users: String) {
        #expect(self.held(users: users, pod: ", nodeName: n1") == ["default/p-gpu"])
    }

    @Test("a claim that a running pod uses belongs to the pod, and one of a pod without a node reserves its devices")
    func used() {
        #expect(self.held(users: "{resource: pods, name: p, uid: new}", pod: ", nodeName: n1") == [])
        #expect(self.held(users: "{resource: pods, name: p, uid: new}", pod: "") == ["default/p-gpu"])
    }

    @Test("a claim in use keeps its device while the driver publishes nothing, so that further pods join it there")
    func unpublished() {
        let only =
            "nodeSelector: {nodeSelectorTerms: [{matchFields: [{key: metadata.name, operator: In, values: [n1]}]}]}"
        let claim = Self.claim(users: "{resource: pods, name: p, uid: new}").replacing(
            "allocation: {", with: "allocation: {\(only), ")
        let pod = ManifestImport.pod(
            "p", spec: "resourceClaims: [{name: gpu, resourceClaimName: p-gpu}], nodeName: n1", metadata: "uid: new",
            status: "phase: Running")
        let snapshot = ManifestImport.cluster(
            ManifestImport.node(gpus: 0), Self.driver.replacing("n1", with: "n2"), claim, pod
        ).snapshot
        #expect(snapshot.nodes.first?.claimableDevices?.devices.map(\.isPublished) == [false])
        #expect(snapshot.pods.first?.claimedDevices.map(\.device) == [0])
    }

    @Test("a claim that has lost one device still holds its others")
    func partlyLost() {
        let claim = Self.claim(users: "").replacing(
            "results: [", with: "results: [{request: gpu, driver: gpu.example.com, pool: n1, device: lost}, ")
        let nodes = ManifestImport.cluster(ManifestImport.node(gpus: 0), Self.driver, claim).snapshot.nodes
        #expect(nodes.flatMap(\.heldClaims).map(\.devices.count) == [1])
    }

    @Test("a waiting pod cannot give up the claim of an earlier pod with its name", arguments: ["old", "new"])
    func abandoned(uid: String) {
        let pod = ManifestImport.pod("p", spec: "priority: 0", metadata: "uid: new", status: "phase: Pending")
        let cluster = ManifestImport.cluster(
            ManifestImport.node(gpus: 0), Self.driver, Self.claim(users: "{resource: pods, name: p, uid: \(uid)}"), pod)
        #expect(cluster.snapshot.nodes.flatMap(\.heldClaims).map(\.isAbandoned) == [uid == "new"])
    }
}
