import KubernetesAPI

/// Defaults that depend on other fields.
extension Defaults {
    static func complete(_ type: String, _ object: inout JSONTree) {
        switch type {
        case "v1.Pod": self.completePod(&object)
        case "v1.Container":
            self.setDefault(&object, ["imagePullPolicy"], self.pullPolicy(of: object["image"]))
        case "v1.Volume": if object.members.count == 1 { object["emptyDir"] = [:] }
        case "v1.PodSpec":
            if let seconds = object["terminationGracePeriodSeconds"]?.integer, seconds < 0 {
                object["terminationGracePeriodSeconds"] = 1
            }
            let account = object["serviceAccountName"] ?? object["serviceAccount"]
            for field in ["serviceAccountName", "serviceAccount"] { object[field] = account }
        case "v1.PodStatus": self.mirror(&object, "podIP", "podIPs", by: "ip")
        case "v1.NodeSpec": self.mirror(&object, "podCIDR", "podCIDRs")
        case "v1.NodeStatus": self.setDefault(&object, ["allocatable"], object["capacity"] ?? .null)
        case "v1.Namespace":
            if let name = object["metadata"]?["name"] {
                object[path: ["metadata", "labels", "kubernetes.io/metadata.name"]] = name
            }
        case "resource.k8s.io/v1.ExactDeviceRequest", "resource.k8s.io/v1.DeviceSubRequest":
            if object["allocationMode"] == "ExactCount" { self.setDefault(&object, ["count"], 1) }
        case "apps/v1.DeploymentStrategy" where ["RollingUpdate", nil].contains(object["type"]):
            self.setDefault(&object, ["rollingUpdate", "maxUnavailable"], "25%")
            self.setDefault(&object, ["rollingUpdate", "maxSurge"], "25%")
        case "batch/v1.Job": self.completeJob(&object)
        case "scheduling.k8s.io/v1alpha2.PodGroup": self.setPodGroup(&object)
        default: return
        }
    }

    /// Keeps a legacy field such as `podIP` equal to the first element of the list that replaces it, such as `podIPs`.
    /// If they differ, the legacy field wins, because old clients do not know the list.
    ///
    /// - Parameter key: The field of the list's elements that contains the value. Nil if the elements are the values.
    private static func mirror(_ object: inout JSONTree, _ field: String, _ list: String, by key: String? = nil) {
        let first = object[list]?.elements.first
        let listed = key.map { first?[$0] } ?? first
        guard let value = object[field], value != "" else {
            if let listed { object[field] = listed }
            return
        }
        if value != listed { object[list] = [key.map { .object([.init($0, value)]) } ?? value] }
    }

    // MARK: Pods

    private static func completePod(_ pod: inout JSONTree) {
        self.setDefault(&pod, ["spec", "enableServiceLinks"], .boolean(true))
        let isOnHost = pod[path: ["spec", "hostNetwork"]] == .boolean(true)
        for list in ["containers", "initContainers"] {
            self.eachElement(&pod, ["spec", list]) { container in
                self.requestLimits(&container)
                guard isOnHost else { return }
                self.eachElement(&container, ["ports"]) { port in
                    self.setDefault(&port, ["hostPort"], port["containerPort"] ?? .null)
                }
            }
        }
        guard pod[path: ["spec", "resources", "limits"]] != nil, var spec = pod["spec"] else { return }
        // Pod-level requests default to the sum of the containers' requests, or else to the pod's limits.
        for resource in ["cpu", "memory"] {
            if let sum = PodResources.sum(of: "requests", resource, spec) {
                self.setDefault(&spec, ["resources", "requests", resource], sum)
            }
        }
        self.requestLimits(&spec, ["cpu", "memory"])
        pod["spec"] = spec
    }

    /// Sets missing requests to the limits.
    ///
    /// - Parameter known: The resources that can be requested here. Nil for all.
    private static func requestLimits(_ holder: inout JSONTree, _ known: Set<String>? = nil) {
        for limit in holder[path: ["resources", "limits"]]?.members ?? [] where known?.contains(limit.key) ?? true {
            self.setDefault(&holder, ["resources", "requests", limit.key], limit.value)
        }
    }

    /// The default `imagePullPolicy`: `Always` for an image with the tag `latest` or with neither tag nor digest,
    /// otherwise `IfNotPresent`.
    private static func pullPolicy(of image: JSONTree?) -> JSONTree {
        let name = image?.string?.split(separator: "/").last ?? ""
        if name.contains("@") { return "IfNotPresent" }
        let tag = name.split(separator: ":").dropFirst().first
        return tag == nil || tag == "latest" ? "Always" : "IfNotPresent"
    }

    // MARK: Workloads

    private static func completeJob(_ job: inout JSONTree) {
        let spec = job["spec"] ?? [:]
        if spec["completions"] == nil, spec["parallelism"] == nil { job[path: ["spec", "completions"]] = 1 }
        let values: [(String, JSONTree)] = [
            ("parallelism", 1), ("backoffLimit", spec["backoffLimitPerIndex"] == nil ? 6 : 2_147_483_647),
            ("completionMode", "NonIndexed"), ("suspend", .boolean(false)), ("manualSelector", .boolean(false)),
            ("podReplacementPolicy", spec["podFailurePolicy"] == nil ? "TerminatingOrFailed" : "Failed"),
        ]
        for (field, value) in values { self.setDefault(&job, ["spec", field], value) }
        if let labels = spec[path: ["template", "metadata", "labels"]] {
            self.setDefault(&job, ["metadata", "labels"], labels)
        }
    }
}
