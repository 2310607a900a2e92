import KubernetesAPI
import SchedulingModel

/// Says what the owners of one kind do when they lose a pod. The pod's own statements are applied afterwards.
typealias StopRule = @Sendable (OwnedPod) -> StopCost.Cause

/// A pod with its owner.
struct OwnedPod {
    let pod: Pod
    let owner: OwnerReference
    let objects: ObjectDirectory

    /// By the name of the kind. Without an API group, `Job` means the built-in kind.
    private static let rules: [Substring: [(group: Substring, rule: StopRule)]] = Integration.all.flatMap(\.stops)
        .sorted { $0.key < $1.key }.reduce(into: [:]) { rules, entry in
            let name = entry.key.prefix { $0 != "." }
            rules[name, default: []].append((entry.key.dropFirst(name.count + 1), entry.value))
        }

    /// Nil if the pod has no controller.
    init?(_ pod: Pod, _ objects: ObjectDirectory) {
        guard let controller = pod.metadata.controller else { return nil }
        (self.pod, self.owner, self.objects) = (pod, PodSetGang.job(of: pod) ?? controller, objects)
    }

    var cause: StopCost.Cause {
        if let cause = self.inExhaustedGroup { return cause }
        let version = self.owner.apiVersion
        let group = version.utf8.firstIndex(of: UInt8(ascii: "/")).map { version[..<$0] } ?? ""
        return Self.rules[self.owner.kind[...]]?.first { $0.group == group || version.isEmpty }?.rule(self)
            ?? self.unknown
    }

    var unknown: StopCost.Cause { .unknownOwner(kind: self.owner.kind) }

    /// An object in the pod's namespace, by default the owner. Nil if it is not in the input.
    func object(_ kind: ObjectKind, named name: String? = nil) -> JSONValue? {
        self.objects.entry(kind, self.pod.metadata.planNamespace, name ?? self.owner.name)?.object.value
    }

    /// The pod's role according to this label, in lower case. A pod that stands for one of Kueue's pod sets has its name.
    func role(by label: String) -> String? {
        (self.pod.metadata.labels[label] ?? self.pod.metadata.labels[KueueKeys.podSet])?.lowercased()
    }
}
