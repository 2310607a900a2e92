import FoundationEssentials
import Testing

@testable import CommandIO
@testable import Inspection

private let worlds = URL(filePath: #filePath).deletingLastPathComponent()
    .appending(path: "../Fixtures/dra").standardized

/// Small clusters whose pods claim devices, compared with the decisions of a real kube-scheduler.
@Suite(
    "Claimed devices, compared with kube-scheduler")
struct ClaimWorldTests {
    private static var names: [String] {
        let entries = (try? FileManager.default.contentsOfDirectory(atPath: worlds.path)) ?? []
        return entries.filter {
            FileManager.default.fileExists(atPath: worlds.appending(path: "\($0)/input.json").path)
        }
        .sorted()
    }

    @Test("the plan gives the answers that every correct planner must give", arguments: Self.names)
    func agrees(world: String) throws {
        let folder = worlds.appending(path: world)
        let response = PlanRun(request: Manifest.json)
            .respond(toFilesAt: [folder.appending(path: "input.json").path], configurationFile: nil)
        let plan = try JSONDecoder().decode(ClaimPlan.self, from: Data(response.standardOutput.utf8))
        let outcome = try JSONDecoder().decode(
            Outcome.self, from: Data(contentsOf: folder.appending(path: "outcome.json")))
        let expected = outcome.expected
        for pod in expected.place ?? [] { #expect(plan.node(of: pod) != nil, "\(pod): \(plan.reason(of: pod) ?? "")") }
        for (pod, reason) in expected.pending ?? [:] { Self.expect(plan, pod, waitsFor: reason) }
        for choice in expected.choice ?? [] {
            let waiting = choice.pods.filter { plan.node(of: $0) == nil }
            #expect(choice.pods.count - waiting.count == choice.place)
            for pod in waiting { Self.expect(plan, pod, waitsFor: choice.others) }
        }
        for (name, gang) in expected.gangs ?? [:] {
            #expect(gang.pods.count { plan.node(of: $0) != nil } == (gang.fits ? gang.most : 0), "\(name)")
        }
        for (pod, nodes) in expected.nodes ?? [:] {
            if let node = plan.node(of: pod) { #expect(nodes.contains(node), "\(pod)") }
        }
        for (pod, devices) in expected.devices ?? [:] {
            let given = plan.placement(of: pod)?.claimedDevices?.map(\.device)
            if let given { #expect(given.sorted() == devices.sorted(), "\(pod)") }
        }
    }

    private static func expect(_ plan: ClaimPlan, _ pod: String, waitsFor reason: String) {
        #expect(plan.node(of: pod) == nil, "\(pod) waits: \(reason)")
        #expect((Self.reasons[reason] ?? []).contains(plan.reason(of: pod) ?? ""), "\(pod) waits: \(reason)")
    }

    /// Berth's reasons that correspond to each message of kube-scheduler.
    private static let reasons: [String: Set<String>] = [
        "taken": ["InsufficientDevices", "InsufficientGPUs"], "no-match": ["NoMatchingDevices"],
        "constraint": ["DeviceConstraintUnsatisfied"], "counters": ["InsufficientDeviceCounters"],
        "capacity": ["InsufficientDeviceCapacity"], "tainted": ["UntoleratedDeviceTaint"],
        "pool-incomplete": ["IncompleteDevicePool"],
        "node": ["InsufficientCPU", "InsufficientMemory", "UntoleratedTaint"],
        "selector-error": ["DeviceSelectorFailed"], "too-many-devices": ["TooManyDevices"],
        "claim-missing": ["ClaimMissing"], "class-missing": ["DeviceClassMissing"],
        "claim-deleting": ["ClaimBeingDeleted"], "claim-elsewhere": ["ClaimAllocatedElsewhere"],
    ]
}

private struct ClaimPlan: Decodable {
    struct Placement: Decodable {
        struct Device: Decodable { var device: String }
        var namespace: String
        var pod: String
        var node: String
        var claimedDevices: [Device]?
    }
    struct Pending: Decodable {
        var namespace: String
        var pod: String
        var reason: String
    }
    var placements: [Placement]
    var pending: [Pending]

    func placement(of pod: String) -> Placement? { self.placements.first { "\($0.namespace)/\($0.pod)" == pod } }
    func node(of pod: String) -> String? { self.placement(of: pod)?.node }
    func reason(of pod: String) -> String? { self.pending.first { "\($0.namespace)/\($0.pod)" == pod }?.reason }
}

private struct Outcome: Decodable {
    struct Expected: Decodable {
        struct Choice: Decodable {
            var pods: [String]
            var place: Int
            var others: String
        }
        struct Gang: Decodable {
            var pods: [String]
            var most: Int
            var fits: Bool
        }
        var place: [String]?
        var pending: [String: String]?
        var choice: [Choice]?
        var gangs: [String: Gang]?
        var nodes: [String: [String]]?
        var devices: [String: [String]]?
    }
    var expected: Expected
}
