import KubernetesAPI

/// The Pod Security Standard that a namespace enforces on new pods, set by its label
/// `pod-security.kubernetes.io/enforce`.
struct PodSecurity {
    private enum Level: String {
        case baseline, restricted
    }

    private let level: Level

    /// Nil if the namespace enforces no standard.
    init?(_ namespace: Namespace?) {
        let text = namespace?.metadata.labels["pod-security.kubernetes.io/enforce"]
        guard let level = text.flatMap(Level.init(rawValue:)) else { return nil }
        self.level = level
    }

    /// The first rule of the standard that a manifest's pods break; nil if they comply.
    ///
    /// - Parameter object: A pod, or a workload with pod templates at any depth.
    func refusal(of object: ManifestObject) -> Pod.Refusal? {
        guard object.uid.isEmpty else { return nil }
        var open = [object.value]
        while let value = open.popLast() {
            if value["containers"]?.kind == .array, let rule = self.brokenRule(value) {
                return Pod.Refusal(
                    rule, found: "a value that the Pod Security Standard \(self.level) forbids",
                    expected:
                        "an allowed value, another namespace, or a less strict namespace label pod-security.kubernetes.io/enforce"
                )
            }
            open += value.members.map(\.value).filter { $0.isObject || $0.kind == .array }
            open += value.elements.filter { $0.isObject || $0.kind == .array }
        }
        return nil
    }

    /// The field that breaks the standard; nil if none does.
    private func brokenRule(_ spec: JSONValue) -> String? {
        if let field = ["hostNetwork", "hostPID", "hostIPC"].first(where: { spec[$0]?.boolean == true }) {
            return "spec.\(field)"
        }
        if spec["volumes"]?.elements.contains(where: { $0["hostPath"] != nil }) ?? false {
            return "spec.volumes.hostPath"
        }
        let containers = ["initContainers", "containers"].flatMap { key in spec[key].map { Array($0.elements) } ?? [] }
        for container in containers {
            let security = container["securityContext"]
            if container["ports"]?.elements.contains(where: { $0["hostPort"]?.integer ?? 0 != 0 }) ?? false {
                return "containers.ports.hostPort"
            }
            if security?["privileged"]?.boolean == true { return "containers.securityContext.privileged" }
            let added = security?["capabilities"]?["add"]?.elements.compactMap(\.string) ?? []
            if let name = added.first(where: { !self.allowedCapabilities.contains($0) }) {
                return "containers.securityContext.capabilities.add[\(name)]"
            }
            if self.level == .restricted, let field = Self.missing(container, spec) { return field }
        }
        return nil
    }

    /// The capabilities that a container may add.
    private var allowedCapabilities: Set<String> {
        self.level == .restricted ? ["NET_BIND_SERVICE"] : Self.baselineCapabilities
    }

    private static let baselineCapabilities: Set = [
        "AUDIT_WRITE", "CHOWN", "DAC_OVERRIDE", "FOWNER", "FSETID", "KILL", "MKNOD", "NET_BIND_SERVICE", "SETFCAP",
        "SETGID", "SETPCAP", "SETUID", "SYS_CHROOT",
    ]

    /// The first field that the `restricted` level requires and the container lacks; nil if no field is missing.
    private static func missing(_ container: JSONValue, _ spec: JSONValue) -> String? {
        let (own, shared) = (container["securityContext"], spec["securityContext"])
        if own?["allowPrivilegeEscalation"]?.boolean != false {
            return "containers.securityContext.allowPrivilegeEscalation"
        }
        if (own?["runAsNonRoot"] ?? shared?["runAsNonRoot"])?.boolean != true { return "securityContext.runAsNonRoot" }
        if !(own?["capabilities"]?["drop"]?.elements.contains { $0.string == "ALL" } ?? false) {
            return "containers.securityContext.capabilities.drop"
        }
        let profile = (own?["seccompProfile"] ?? shared?["seccompProfile"])?["type"]?.string
        return ["RuntimeDefault", "Localhost"].contains(profile) ? nil : "securityContext.seccompProfile"
    }
}
