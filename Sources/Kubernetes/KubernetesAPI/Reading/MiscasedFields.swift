/// Finds fields in the wrong letter case in nodes and exported pods. Users edit such objects by hand to try out a
/// change.
///
/// These objects may have fields of a newer Kubernetes, and a cluster has many of them, so only the fields that affect
/// a plan are checked.
enum MiscasedFields {
    private static let names = [
        "metadata", "spec", "status", "labels", "annotations", "namespace", "nodeName", "nodeSelector", "affinity",
        "tolerations",
        "topologySpreadConstraints", "schedulerName", "schedulingGates", "priority", "priorityClassName", "containers",
        "initContainers",
        "volumes", "resourceClaims", "resources", "requests", "limits", "taints", "unschedulable", "allocatable",
        "conditions", "phase",
    ]
    private static let namesByLength = Dictionary(grouping: Self.names, by: \.utf8.count)
    /// The fields that are searched recursively.
    private static let parents: Set<String> = [
        "metadata", "spec", "status", "containers", "initContainers", "resources",
    ]

    static func problems(in value: JSONValue) -> [UnknownFields.Problem] {
        var problems: [UnknownFields.Problem] = []
        for (index, element) in value.elements.enumerated() {
            problems += self.problems(in: element).map { $0.at(index) }
        }
        for (key, member) in value.members {
            let name = self.namesByLength[key.utf8.count]?.first {
                $0.utf8.elementsEqual(key.utf8) { $0 | 0x20 == $1 | 0x20 }
            }
            guard let name else { continue }
            if name != key {
                problems.append(
                    .init(
                        field: key, found: "the field \(key), which the API server does not know there", expected: name)
                )
            } else if self.parents.contains(key) {
                problems += self.problems(in: member).map { $0.at(key) }
            }
        }
        return problems
    }
}
