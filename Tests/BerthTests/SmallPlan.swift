import Foundation

@testable import CommandIO
@testable import Inspection

/// The answer of `berth plan` to a few objects in YAML's flow style, and builders for such objects.
struct SmallPlan {
    let status: ExitStatus
    let standardError: String
    let table: String
    private let document: SavedPlan.Document?

    init(_ objects: [String], configuration: String? = nil, atSeconds: Int64 = 0) {
        func respond(_ request: PlanRun.Request) -> CommandResponse {
            var request = request
            request.atSeconds = atSeconds
            return PlanRun(request: request).respond(
                to: [Manifest.file(objects.joined(separator: "\n---\n"), name: "input.yaml")],
                configuration: configuration.map { Manifest.file($0, name: "berth.yaml") })
        }
        let response = respond(Manifest.json)
        self.status = response.status
        self.standardError = response.standardError
        self.table = respond(Manifest.table).standardOutput
        self.document = try? JSONDecoder().decode(SavedPlan.Document.self, from: Data(response.standardOutput.utf8))
    }

    /// The node of each placed pod, by the pod's name.
    var placed: [String: String] { Dictionary((self.document?.placements ?? []).map { ($0.pod, $0.node) }) { $1 } }
    var pending: [String] { self.document?.pending.map(\.pod) ?? [] }
    var fixes: [String] { self.document?.pending.compactMap(\.fix?.kind) ?? [] }
    var warnings: [String] { self.document?.warnings?.map(\.code) ?? [] }
    var purchaseCount: Int { self.document?.purchases?.count ?? 0 }

    static func node(_ name: String, gpus: Int = 8, labels: String = "") -> String {
        """
        {apiVersion: v1, kind: Node, metadata: {name: \(name), labels: {kubernetes.io/hostname: \(name), \(labels)}},
          status: {allocatable: {cpu: 96, memory: 1Ti, pods: 110, nvidia.com/gpu: \(gpus)}}}
        """
    }

    static func resources(gpus: Int) -> String { "{limits: {nvidia.com/gpu: \(gpus)}}" }

    /// The `containers` field of a pod spec.
    static func containers(gpus: Int, image: String = "v1") -> String {
        "containers: [{name: c, image: \(image), resources: \(self.resources(gpus: gpus))}]"
    }

    /// An exported pod.
    ///
    /// - Parameters:
    ///   - node: Nil for a pending pod.
    ///   - owner: `Kind/name` of its controller.
    ///   - spec: Further fields of the spec, each followed by a comma.
    static func pod(
        _ name: String, on node: String?, gpus: Int, image: String = "v1", owner: String? = nil, labels: String = "",
        spec: String = ""
    ) -> String {
        """
        {apiVersion: v1, kind: Pod, metadata: {name: \(name), uid: \(name), labels: {\(labels)}, \(self.ownedBy(owner))},
          spec: {\(node.map { "nodeName: \($0)," } ?? "") \(spec) \(self.containers(gpus: gpus, image: image))}}
        """
    }

    /// A manifest, or with `isExported` an object from a cluster.
    ///
    /// - Parameter type: `apiVersion/Kind`.
    static func object(
        _ type: String, _ name: String, isExported: Bool = false, metadata: String = "", _ spec: String
    ) -> String {
        let parts = type.split(separator: "/")
        return """
            {apiVersion: \(parts.dropLast().joined(separator: "/")), kind: \(parts.last ?? ""),
              metadata: {name: \(name), \(isExported ? "uid: \(name)," : "") \(metadata)}, spec: {\(spec)}}
            """
    }

    static func ownedBy(_ owner: String?) -> String {
        guard let parts = owner?.split(separator: "/") else { return "" }
        return "ownerReferences: [{kind: \(parts[0]), name: \(parts[1]), controller: true}]"
    }
}
