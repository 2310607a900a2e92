import FoundationEssentials
import Testing

@testable import CommandIO
@testable import Inspection

/// A small cluster whose plan depends on one rule of kube-scheduler.
struct RuleRow: Sendable, CustomTestStringConvertible {
    let name: String
    let objects: [String]
    /// Placed pods with their nodes or devices, then waiting pods with their reasons.
    let expected: [String]

    var testDescription: String { self.name }

    /// - Returns: The plan and the printed warnings.
    func plan<Plan: Decodable>(as type: Plan.Type) throws -> (plan: Plan, warnings: String) {
        let file = Manifest.file(self.objects.joined(separator: "\n---\n"), name: "cluster.yaml")
        let response = PlanRun(request: Manifest.json).respond(to: [file])
        return (try JSONDecoder().decode(type, from: Data(response.standardOutput.utf8)), response.standardError)
    }
}

/// The purchases of a plan.
struct BoughtNodes: Decodable {
    private struct Purchase: Decodable { var nodes: Int, instanceType: String }
    private var purchases: [Purchase]?

    var lines: [String] { (self.purchases ?? []).map { "\($0.nodes) \($0.instanceType)" } }
}
