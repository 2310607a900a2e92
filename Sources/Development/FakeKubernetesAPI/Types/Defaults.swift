import KubernetesAPI

/// The defaults that the server sets whenever it reads an object. Defaults belong to a type, and apply wherever that
/// type occurs in an object.
enum Defaults {
    /// The defaults of missing fields, by type. A type may have several lines.
    private static let table = """
        v1.ConfigMapVolumeSource defaultMode=420
        v1.Container terminationMessagePath=/dev/termination-log terminationMessagePolicy=File
        v1.ContainerPort protocol=TCP
        v1.DownwardAPIVolumeSource defaultMode=420
        v1.GRPCAction service=
        v1.HTTPGetAction path=/ scheme=HTTP
        v1.HostPathVolumeSource type=
        v1.NamespaceStatus phase=Active
        v1.ObjectFieldSelector apiVersion=v1
        v1.PodSpec dnsPolicy=ClusterFirst restartPolicy=Always securityContext={} terminationGracePeriodSeconds=30
        v1.PodSpec schedulerName=default-scheduler
        v1.Probe timeoutSeconds=1 periodSeconds=10 successThreshold=1 failureThreshold=3
        v1.ProjectedVolumeSource defaultMode=420
        v1.SecretVolumeSource defaultMode=420
        v1.ServiceAccountTokenProjection expirationSeconds=3600
        apps/v1.DeploymentSpec replicas=1 revisionHistoryLimit=10 progressDeadlineSeconds=600
        apps/v1.DeploymentStrategy type=RollingUpdate
        rbac.authorization.k8s.io/v1.RoleRef apiGroup=rbac.authorization.k8s.io
        resource.k8s.io/v1.DeviceSubRequest allocationMode=ExactCount
        resource.k8s.io/v1.DeviceToleration operator=Equal
        resource.k8s.io/v1.ExactDeviceRequest allocationMode=ExactCount
        scheduling.k8s.io/v1.PriorityClass preemptionPolicy=PreemptLowerPriority
        """

    private static let values: [String: [JSONTree.Member]] = {
        var values: [String: [JSONTree.Member]] = [:]
        for line in Self.table.split(separator: "\n") {
            let words = line.split(separator: " ")
            for word in words.dropFirst() {
                let halves = word.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
                let text = String(halves[1])
                // A word is a string unless it is valid JSON of another type.
                values[String(words[0]), default: []].append(
                    .init(String(halves[0]), JSONTree(parsing: text) ?? .string(text)))
            }
        }
        return values
    }()

    /// Sets the defaults of an object and of all values inside it.
    ///
    /// - Parameter object: The result of `BuiltInType.written`.
    static func fill(_ type: BuiltInType, _ object: inout JSONTree) {
        for member in self.values[type.name] ?? [] { self.setDefault(&object, [member.key], member.value) }
        self.complete(type.name, &object)
        guard case .object(var members) = object else { return }
        for index in members.indices {
            if let shape = type.field(members[index].key)?.shape { self.fill(shape, &members[index].value) }
        }
        object = .object(members)
    }

    private static func fill(_ shape: BuiltInType.Shape, _ value: inout JSONTree) {
        switch (shape, value) {
        case (.structure(let type), .object): self.fill(type, &value)
        case (.list(.structure(let type), _), .array(var elements)):
            for index in elements.indices { self.fill(type, &elements[index]) }
            value = .array(elements)
        case (.map(.structure(let type), _), .object(var members)):
            for index in members.indices { self.fill(type, &members[index].value) }
            value = .object(members)
        default: return
        }
    }

    /// Sets the field at `path` to `value` if the field is missing, null or an empty string.
    static func setDefault(_ object: inout JSONTree, _ path: [String], _ value: JSONTree) {
        if [nil, .null, ""].contains(object[path: path]) { object[path: path] = value }
    }

    static func eachElement(_ object: inout JSONTree, _ path: [String], _ change: (inout JSONTree) -> Void) {
        guard case .array(var elements)? = object[path: path] else { return }
        for index in elements.indices { change(&elements[index]) }
        object[path: path] = .array(elements)
    }
}
