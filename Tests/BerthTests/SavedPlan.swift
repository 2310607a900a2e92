import Foundation
import Testing

@testable import CommandIO
@testable import Inspection

/// The answer of `berth plan` to files in one folder of `SavedInputs`.
struct SavedPlan {
    struct Pending: Decodable {
        struct Fix: Decodable { var kind: String, pods: [String]?, to: [String]? }
        var namespace: String, pod: String, message: String, fix: Fix?
    }

    struct Document: Decodable {
        struct Device: Decodable { var kind: String }
        struct Placement: Decodable { var namespace: String, pod: String, node: String, devices: [Device] }
        struct Warning: Decodable { var code: String, message: String }
        struct Purchase: Decodable { var nodes: Int }
        struct Summary: Decodable { var nodes: Int, requestedGPUs: Double }
        var placements: [Placement], pending: [Pending], warnings: [Warning]?, purchases: [Purchase]?, summary: Summary
    }

    static let folder = URL(filePath: #filePath).deletingLastPathComponent().appending(path: "SavedInputs")

    let response: CommandResponse
    /// Nil if no plan was printed.
    let document: Document?
    /// The same plan as a table.
    let table: String

    /// - Parameter atSeconds: The time of the plan, since 1970.
    init(_ name: String, _ files: String..., configuration: String? = nil, atSeconds: Int64 = 1_796_112_000) throws {
        let folder = Self.folder.appending(path: name)
        func respond(_ request: PlanRun.Request) -> CommandResponse {
            var request = request
            request.atSeconds = atSeconds
            return PlanRun(request: request).respond(
                toFilesAt: files.map { folder.appending(path: $0).path },
                configurationFile: configuration.map { folder.appending(path: $0).path })
        }
        self.response = respond(Manifest.json)
        self.table = respond(Manifest.table).standardOutput
        let output = Data(self.response.standardOutput.utf8)
        self.document = output.isEmpty ? nil : try JSONDecoder().decode(Document.self, from: output)
    }

    /// The node of each placed pod, by `namespace/name`.
    var placed: [String: String] {
        Dictionary((self.document?.placements ?? []).map { ("\($0.namespace)/\($0.pod)", $0.node) }) { $1 }
    }

    var pending: Set<String> { Set((self.document?.pending ?? []).map { "\($0.namespace)/\($0.pod)" }) }

    /// The message of each warning, by its code.
    var warnings: [String: String] { Dictionary((self.document?.warnings ?? []).map { ($0.code, $0.message) }) { $1 } }

    var deviceKinds: [String] { (self.document?.placements ?? []).flatMap(\.devices).map(\.kind) }
    var purchaseCount: Int { self.document?.purchases?.count ?? 0 }
    var nodeCount: Int { self.document?.summary.nodes ?? 0 }
}
