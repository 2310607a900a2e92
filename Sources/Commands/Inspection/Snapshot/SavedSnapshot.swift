import KubernetesAPI
import Primitives

/// The first object of a file of `berth snapshot`. It says how and when the others are planned.
struct SavedSnapshot {
    private static let apiVersion: String = "berth.dev/v1alpha1"
    private static let kind: String = "Snapshot"

    let atSeconds: Int64
    let configuration: JSONTree

    init(atSeconds: Int64, configuration: JSONTree) {
        (self.atSeconds, self.configuration) = (atSeconds, configuration)
    }

    /// Nil for any other object.
    init?(_ object: ManifestObject) {
        guard object.kind == Self.kind, object.apiVersion == Self.apiVersion,
            let seconds = object.value["time"]?.string.flatMap(RFC3339.seconds)
        else { return nil }
        var configuration: JSONTree = object.value["configuration"].map(JSONTree.init) ?? [:]
        // In a snapshot of an earlier release, the number alone said that too.
        if let capacity = configuration["capacity"], capacity["lostWorkHours"] != nil, capacity["jobsResume"] == nil {
            configuration[path: ["capacity", "jobsResume"]] = .boolean(true)
        }
        self.init(atSeconds: seconds, configuration: configuration)
    }

    /// - Parameter versions: Of the command and of the controller.
    func object(versions: JSONTree) -> JSONTree {
        [
            "apiVersion": .string(Self.apiVersion), "kind": .string(Self.kind), "metadata": ["name": "berth"],
            "time": .string(UTCCalendar.text(secondsSince1970: self.atSeconds)), "versions": versions,
            "configuration": self.configuration,
        ]
    }
}
