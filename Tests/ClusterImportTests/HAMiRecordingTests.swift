import ClusterImport
import Foundation
import SchedulingModel
import Testing

@Suite("Pods that HAMi has bound")
struct HAMiRecordingTests {
    private func cards(_ edit: (String) -> String) throws -> [[Int]] {
        let file = URL(filePath: "\(#filePath)/../../Fixtures/hami/bound.json").standardized
        let cluster = ManifestImport.cluster(edit(try String(contentsOf: file, encoding: .utf8)))
        return cluster.snapshot.pods.map { $0.knownDevices.map(\.index).sorted() }
    }

    @Test("have the cards that Berth chose, and HAMi's report counts if the two differ")
    func recording() throws {
        let reported = try self.cards { $0.replacing("berth.dev/devices", with: "unread") }
        #expect(reported.count == 5 && !reported.contains([]) && Set(reported).count > 2)
        #expect(try self.cards { $0.replacing("hami.io/vgpu-devices-allocated", with: "unread") } == reported)
        #expect(try self.cards { $0.replacing(#/"nvidia.com/gpu=\d"/#, with: #""nvidia.com/gpu=0""#) } == reported)
    }
}
