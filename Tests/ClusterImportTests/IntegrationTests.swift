import Foundation
import KubernetesAPI
import SchedulingModel
import Testing

@testable import ClusterImport

/// Compares the list of integrations with the files that cannot be derived from it. Other tests compare the chart with
/// these manifests.
@Suite("The list of integrations")
struct IntegrationTests {
    private static func object(_ kind: String, in file: String) throws -> JSONValue {
        let url = URL(fileURLWithPath: #filePath).deletingLastPathComponent()
            .appendingPathComponent("../../manifests/\(file)").standardizedFileURL
        let objects = ManifestReader.read(try String(contentsOf: url, encoding: .utf8), file: file).objects
        return try #require(objects.first { $0.kind == kind }).value
    }

    /// Each as `group/resource`.
    private static func resources(grantedFor verb: String) throws -> Set<String> {
        let role = try Self.object("ClusterRole", in: "base/rbac.yaml")
        var granted: Set<String> = []
        for rule in try #require(role["rules"]).elements {
            func strings(_ key: String) -> [String] { rule[key]?.elements.compactMap(\.string) ?? [] }
            guard strings("verbs").contains(verb) else { continue }
            for group in strings("apiGroups") { granted.formUnion(strings("resources").map { "\(group)/\($0)" }) }
        }
        return granted
    }

    @Test("the ClusterRole permits writing the status of pods and of Kubernetes' own groups, and of no other gang")
    func statusPermissions() throws {
        let own = try #require(WatchedCollections.reporting(on: .kubernetes))
        let granted = try Self.resources(grantedFor: "patch").filter { $0.hasSuffix("/status") }
        #expect(granted == Set(["/pods/status"] + own.plurals.map { "\(own.group)/\($0)/status" }))
    }

    @Test("the ClusterRole permits listing and watching exactly what Berth reads", arguments: ["list", "watch"])
    func permissions(verb: String) throws {
        let granted = try Self.resources(grantedFor: verb)
        let watched = Set(
            WatchedCollections.all.flatMap { watched in watched.plurals.map { "\(watched.group)/\($0)" } })
        #expect(watched.subtracting(granted).isEmpty, "missing in manifests/base/rbac.yaml")
        // A list without a watch shows whether another autoscaler runs.
        let listed: Set<String> = verb == "list" ? ["/configmaps", "karpenter.sh/nodepools"] : []
        #expect(granted.subtracting(watched) == listed, "granted, but not read")
    }

    @Test("the admission policy looks for exactly the markers of the gang rules")
    func admission() throws {
        let policy = try Self.object("MutatingAdmissionPolicy", in: "components/hold-gangs/admission-policy.yaml")
        let condition = policy["spec"]?["matchConditions"]?.elements.first { $0["name"]?.string == "is-gang-member" }
        let expression = try #require(condition?["expression"]?.string)
        var found = Set(
            expression.matches(of: /has\(object\.spec\.(\w+)\)/).map { GangRule.Marker.specField(String($0.1)) })
        for list in expression.matches(of: /\[([^\]]*)\]\.exists\(key, key in object\.metadata\.(labels|annotations)\)/)
        {
            for key in list.1.matches(of: /'([^']+)'/).map({ String($0.1) }) {
                found.insert(list.2 == "labels" ? .label(key) : .annotation(key))
            }
        }
        let markers = Set(GangRule.all.flatMap(\.markers))
        #expect(markers.subtracting(found).isEmpty, "missing in the policy hold-gangs")
        #expect(found.subtracting(markers).isEmpty, "in the policy, but in no gang rule")
    }

    @Test("each gang rule has a source of its own and a marker, and declared gangs come before inferred ones")
    func gangRules() {
        let rules = GangRule.all
        #expect(Set(rules.map(\.source)).count == rules.count)
        // SkyPilot ends a partial launch itself, and the pods of a ComputeDomain start one by one.
        #expect(rules.filter(\.markers.isEmpty).map(\.source) == [.skyPilot, .computeDomain])
        #expect(rules.drop { !$0.isInferred }.map(\.source) == GangRule.inferred.map(\.source))
    }

    @Test("nodes and pods are listed after the other core kinds")
    func coreOrder() {
        #expect(WatchedCollections.all.first { $0.group.isEmpty }?.plurals.suffix(2) == ["nodes", "pods"])
    }

    @Test(
        "a kind without its API group means the built-in kind",
        arguments: [("Job", "batch"), ("PodGroup", "scheduling.k8s.io")])
    func builtInFirst(name: String, group: String) throws {
        let text = "{apiVersion: v1, kind: \(name), metadata: {name: a}}"
        let object = try #require(ManifestReader.read(text, file: "test.yaml").objects.first)
        #expect(KindSpelling.kind(of: object)?.group == group)
    }
}
