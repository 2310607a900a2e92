extension ManifestObject {
    /// The fields of a workload's or NodePool's `spec` that Berth does not know, probably because they are newer. Sorted, and
    /// without the positions in lists: `spec.replicatedJobs.weight`.
    ///
    /// The parts of a manifest that `UnknownFields` checks are left out, because kubectl would refuse those.
    package var newFields: [String] {
        let isBuiltIn: Bool = ["apps", "batch"].contains(self.group)
        guard !(isBuiltIn && self.uid.isEmpty), let spec = self.value["spec"] else { return [] }
        var found: Set<String> = []
        self.findNewFields(
            in: spec, of: isBuiltIn ? "\(self.kind)Spec" : "\(self.kind).\(self.group)", at: ["spec"], &found)
        return found.sorted()
    }

    private func findNewFields(in value: JSONValue, of type: String, at path: [String], _ found: inout Set<String>) {
        guard let fields = KnownFields.all.fields(of: type), type != "ObjectMeta", path.count < 12,
            !(type == "PodTemplateSpec" && path.last == "template" && self.uid.isEmpty)
        else { return }
        for object in value.isObject ? [value] : Array(value.elements) {
            for (key, member) in object.members where !member.isNull && !UnknownFields.passedOver.contains(key) {
                switch fields[key] ?? fields["*"] {
                case nil: found.insert((path + [String(key.prefix(80))]).joined(separator: "."))
                case let inner?? where type != "PodSpec":
                    self.findNewFields(in: member, of: inner, at: path + [key], &found)
                case .some: break
                }
            }
        }
    }
}
