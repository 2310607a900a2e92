/// A container or init container, with the fields that matter for scheduling.
public struct Container: Hashable, Sendable, ObjectReadable {
    public var name: String
    package var image: String?
    public var resources: ResourceRequirements
    public var ports: [ContainerPort]
    /// The container's environment variables that are listed in `rankVariables` and have a literal `value`. Variables
    /// with `valueFrom` are left out.
    public var environment: [String: String]
    /// `Always` on an init container makes it a sidecar.
    public var restartPolicy: String?
    /// Whether one of its `restartPolicyRules` has the action `RestartAllContainers`.
    public var restartsAllContainers = false
    /// Whether it has a readiness or startup probe.
    package var hasProbe = false

    /// Environment variables with a process's rank in its job. More specific ones come first.
    public static let rankVariables = [
        "RANK", "PET_NODE_RANK", "NODE_RANK", "GROUP_RANK", "PROCESS_ID", "LWS_WORKER_INDEX",
    ]

    public init(name: String, resources: ResourceRequirements = ResourceRequirements()) {
        self.name = name
        self.resources = resources
        self.ports = []
        self.environment = [:]
        self.restartPolicy = nil
    }

    public init?(reading fields: ObjectReader) {
        self.name = fields.string("name") ?? ""
        self.image = fields.value["image"]?.string
        self.resources = fields.object("resources", as: ResourceRequirements.self) ?? ResourceRequirements()
        // The API server refuses a pod with `limits` or `requests` outside of `resources`. Reporting them keeps the pod
        // from being planned as one without requests.
        for key in ["limits", "requests"] where fields.has(key) {
            fields.report(key, expected: "this field inside resources")
        }
        self.ports = fields.objects("ports", as: ContainerPort.self)
        self.hasProbe = fields.has("readinessProbe") || fields.has("startupProbe")
        self.environment = [:]
        self.restartPolicy = fields.string("restartPolicy")
        self.restartsAllContainers = fields.objects("restartPolicyRules").contains {
            $0.string("action") == "RestartAllContainers"
        }
        for variable in fields.objects("env") {
            guard let name = variable.requiredString("name"), Self.rankVariables.contains(name),
                let value = variable.string("value")
            else { continue }
            self.environment[name] = value
        }
    }

    /// Whether this init container keeps running together with the containers.
    public var isSidecar: Bool { self.restartPolicy == "Always" }
}

public struct ContainerPort: Hashable, Sendable, ObjectReadable {
    public var containerPort: Int64?
    /// Nil and 0 both mean that no port of the node is used.
    public var hostPort: Int64?
    public var hostIP: String?
    /// `TCP` by default.
    public var transport: String

    public init?(reading fields: ObjectReader) {
        self.containerPort = fields.integer("containerPort", in: 0...65_535)
        self.hostPort = fields.integer("hostPort", in: 0...65_535)
        self.hostIP = fields.string("hostIP").flatMap { $0.isEmpty ? nil : $0 }
        self.transport = fields.string("protocol").flatMap { $0.isEmpty ? nil : $0 } ?? "TCP"
    }
}

public struct ResourceRequirements: Hashable, Sendable, ObjectReadable {
    /// By resource name, as written. Limits are not copied to missing requests.
    public var requests: [String: Quantity]
    public var limits: [String: Quantity]
    /// Which of the pod's resource claims this container uses.
    public var claims: [ContainerClaim] = []

    public init(requests: [String: Quantity] = [:], limits: [String: Quantity] = [:]) {
        self.requests = requests
        self.limits = limits
    }

    public init?(reading fields: ObjectReader) {
        self.requests = fields.quantities("requests")
        self.limits = fields.quantities("limits")
        self.claims = fields.objects("claims", as: ContainerClaim.self)
    }

    public var isEmpty: Bool { self.requests.isEmpty && self.limits.isEmpty }
}

/// The resources that a running container holds. During a downward resize, it holds more than it requests.
public struct ContainerAllocation: Hashable, Sendable, ObjectReadable {
    public var name: String
    /// By resource name: the larger of the amount that the kubelet has reserved and the amount in effect.
    public var amounts: [String: Quantity]
    /// Whether the pod's pending resize is infeasible, so that the container keeps `amounts`.
    public var isFinal = false

    public init?(reading fields: ObjectReader) {
        self.name = fields.string("name") ?? ""
        let inForce = fields.object("resources")?.quantities("requests") ?? [:]
        self.amounts = fields.quantities("allocatedResources").merging(inForce) { max($0, $1) }
    }
}

/// A volume, with the fields that decide on which nodes the pod can run.
public struct Volume: Hashable, Sendable, ObjectReadable {
    public enum Source: Hashable, Sendable {
        case persistentVolumeClaim(name: String)
        /// A generic ephemeral volume. Kubernetes creates its claim with the name `<pod>-<volume>`.
        case ephemeral(storageClassName: String?)
        case inlineDisk(InlineDisk)
        /// A volume that does not restrict where the pod can run.
        case other
    }

    public var name: String
    public var source: Source
    /// Whether the volume is an `emptyDir` that is not in memory.
    package private(set) var isEmptyDirOnDisk = false
    /// Storage for `claimTemplate`, with at most one element. An empty array takes less memory than an optional, and
    /// few volumes have a claim template.
    private var claimTemplates: [PersistentVolumeClaim] = []

    /// The claim that is created together with the pod; nil for other kinds of volumes.
    public var claimTemplate: PersistentVolumeClaim? { self.claimTemplates.first }

    public init(name: String, source: Source, claimTemplate: PersistentVolumeClaim? = nil) {
        self.name = name
        self.source = source
        self.claimTemplates = claimTemplate.map { [$0] } ?? []
    }

    public init?(reading fields: ObjectReader) {
        guard let name = fields.requiredString("name") else { return nil }
        self.name = name
        if let claim = fields.object("persistentVolumeClaim") {
            guard let claimName = claim.requiredString("claimName") else { return nil }
            self.source = .persistentVolumeClaim(name: claimName)
        } else if let ephemeral = fields.object("ephemeral") {
            let template = ephemeral.object("volumeClaimTemplate").map(PersistentVolumeClaim.init(template:))
            self.source = .ephemeral(storageClassName: template?.storageClassName)
            self.claimTemplates = template.map { [$0] } ?? []
        } else if let disk = InlineDisk(reading: fields) {
            self.source = .inlineDisk(disk)
        } else {
            self.source = .other
            self.isEmptyDirOnDisk = fields.object("emptyDir").map { $0.string("medium") ?? "" == "" } ?? false
        }
    }
}
