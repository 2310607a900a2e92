import ClusterImport
import SchedulingModel
import Testing

@Suite("Device selectors that read serial numbers")
struct CostlySelectorTests {
    private static let serial = "device.attributes['gpu.example.com'].serial"

    /// The inventories of eight nodes with one device each. Each selector is used by one pod.
    private func inventories(_ selectors: [String]) -> [DeviceInventory] {
        var objects = ["apiVersion: resource.k8s.io/v1\nkind: DeviceClass\nmetadata: {name: gpu}\nspec: {}"]
        for number in 0..<8 {
            objects.append("apiVersion: v1\nkind: Node\nmetadata: {name: n\(number)}\nstatus: {allocatable: {pods: 9}}")
            objects.append(
                """
                apiVersion: resource.k8s.io/v1
                kind: ResourceSlice
                metadata: {name: n\(number)}
                spec:
                  driver: gpu.example.com
                  nodeName: n\(number)
                  pool: {name: n\(number), generation: 1, resourceSliceCount: 1}
                  devices: [{name: gpu-0, attributes: {serial: {string: s\(number)}}}]
                """)
        }
        for (number, selector) in selectors.enumerated() {
            objects.append(
                """
                apiVersion: resource.k8s.io/v1
                kind: ResourceClaim
                metadata: {name: c\(number)}
                spec:
                  devices:
                    requests: [{name: gpu, exactly: {deviceClassName: gpu, selectors: [{cel: {expression: "\(selector)"}}]}}]
                """)
            objects.append(
                ManifestImport.pod("p\(number)", spec: "resourceClaims: [{name: gpu, resourceClaimName: c\(number)}]"))
        }
        return ManifestImport.cluster(objects.joined(separator: "\n---\n")).snapshot.nodes.compactMap(
            \.claimableDevices)
    }

    @Test("nodes share one inventory if the selectors give the same results")
    func shared() {
        let inventories = self.inventories(["\(Self.serial) != 's3'"])
        #expect(inventories.count == 8)
        #expect(Set(inventories.map(ObjectIdentifier.init)).count == 2)
    }

    @Test("a costly selector becomes undecided, and the others are still evaluated on every node")
    func costly() {
        // The cost of a search is the product of both lengths: about 40,000 units, although this one ends at once.
        let text = String(repeating: "x", count: 2000)
        let costly = "\(Array(0..<16)).all(a, !'\(text)'.contains('y\(text)') && \(Self.serial) != '')"
        let cheap = "\(Self.serial) != ''"
        let inventories = self.inventories([costly, cheap])
        func results(_ selector: String) -> [SelectedDevices] {
            inventories.compactMap { $0.selections[DeviceSelection(deviceClass: "gpu", conditions: [selector])] }
        }
        #expect(results(cheap).map(\.matching) == Array(repeating: [0], count: 8))
        #expect(results(costly).contains { $0.matching == [0] })
        #expect(results(costly).contains { $0.isUndecided })
    }
}
