extension ManifestObject {
    /// Identifies an object among others of the same kind.
    public struct Key: Hashable, Comparable, Sendable {
        public let namespace: String
        public let name: String

        /// - Parameter namespace: Empty for cluster-wide objects.
        public init(namespace: String, name: String) {
            self.namespace = namespace
            self.name = name
        }

        public static func < (lhs: Self, rhs: Self) -> Bool {
            (lhs.namespace, lhs.name) < (rhs.namespace, rhs.name)
        }
    }

    public var key: Key {
        let metadata = self.value["metadata"]
        return Key(namespace: metadata?["namespace"]?.string ?? "", name: metadata?["name"]?.string ?? "")
    }

    /// The pod condition by which Berth reports whether a pod or its gang is placed.
    public static let placedCondition = "berth.dev/Placed"

    /// The pod condition by which Berth reports that a broken node affects the pod's gang.
    package static let gangHealthyCondition = "berth.dev/GangHealthy"

    /// The pod condition by which Berth reports that the pod holds devices and does no work.
    package static let workingCondition = "berth.dev/Working"

    /// The pod condition in whose reason Berth records whether a take-back could stop the pod when it started.
    package static let stoppableCondition = "berth.dev/Stoppable"

    /// Why the API server would refuse the pods of a manifest. Nil for objects from a cluster, and for mistakes that do
    /// not prevent a useful plan.
    public var refusal: Pod.Refusal? { RefusedManifest.refusal(of: self) }

    public var uid: String { self.value["metadata"]?["uid"]?.string ?? "" }

    /// The same object in a document of its own, with only the parts that Berth uses. For pods and nodes, these parts
    /// are the fields of `Pod` and `Node`. Other kinds lose managed fields, the last applied configuration and other
    /// large, unused parts. The resourceVersion is stored outside the document, so that a new version without other
    /// changes is recognized as equal.
    ///
    /// - Parameter shared: Stores the parts that objects from one template have in common only once.
    public func trimmed(sharing shared: SharedValues? = nil) -> ManifestObject {
        let document = JSONDocument(copying: self.value, keeping: self.kept, sharing: shared)
        return ManifestObject(
            apiVersion: self.apiVersion, kind: self.kind, value: document.root, origin: self.origin,
            resourceVersion: self.resourceVersion)
    }

    /// Whether two trimmed objects are equal, ignoring their resourceVersion.
    public func saysTheSame(as other: ManifestObject) -> Bool {
        self.value.document.isSame(as: other.value.document)
    }

    private var kept: KeptMembers {
        switch (self.apiVersion, self.kind) {
        case ("v1", "Pod"): .pod
        case ("v1", "Node"): .node
        default: .anyKind
        }
    }
}

extension KeptMembers {
    private static let labels = Self.shared(1, .everything)
    private static let owners = Self.shared(2, .everything)
    private static let annotations = Self.shared(
        3, .except(["kubectl.kubernetes.io/last-applied-configuration": .nothing]))

    fileprivate static let anyKind = Self.except([
        "metadata": .except([
            "managedFields": .nothing, "resourceVersion": .nothing, "labels": Self.labels,
            "ownerReferences": Self.owners, "annotations": Self.annotations,
        ])
    ])

    private static let metadata = Self.only([
        "name": .everything, "namespace": .everything, "uid": .everything, "creationTimestamp": .everything,
        "deletionTimestamp": .everything, "finalizers": .shared(16, .everything), "labels": Self.labels,
        "ownerReferences": Self.owners,
        "annotations": Self.annotations,
    ])

    fileprivate static let node = Self.only([
        "metadata": Self.metadata,
        "spec": .whole("unschedulable", "taints", "providerID"),
        "status": .only([
            "allocatable": .shared(5, .everything), "capacity": .shared(14, .everything),
            "conditions": .shared(4, .whole("type", "status", "reason", "message")),
            "declaredFeatures": .everything, "nodeInfo": .whole("bootID"),
            "images": .picked(by: "sizeBytes", atLeast: Node.largeImageBytes),
        ]),
    ])

    private static let containers = Self.only([
        "name": .everything, "resources": .everything, "restartPolicy": .everything,
        "restartPolicyRules": .everything, "image": .everything,
        "readinessProbe": .whole(), "startupProbe": .whole(),
        // The decoder refuses these two outside of `resources`.
        "limits": .everything, "requests": .everything,
        "ports": .whole("containerPort", "hostPort", "hostIP", "protocol"),
        "env": .picked(by: "name", Container.rankVariables, .whole("name", "value")),
    ])
    // Without the start time of a running container, so that the pods of one template share their statuses.
    private static let containerStatuses = Self.only([
        "name": .everything, "allocatedResources": .everything, "resources": .whole("requests"),
        "restartCount": .everything, "lastState": .only(["terminated": .whole("startedAt", "finishedAt")]),
        "state": .only([
            "waiting": .whole("reason"), "running": .whole(), "terminated": .whole("exitCode", "finishedAt"),
        ]),
    ])
    private static let initContainerStatuses = Self.only([
        "name": .everything, "restartCount": .everything,
        "state": .only(["waiting": .whole("reason"), "running": .whole(), "terminated": .whole("exitCode")]),
    ])
    private static let volumes = Self.whole(
        "name", "persistentVolumeClaim", "ephemeral", "gcePersistentDisk", "awsElasticBlockStore", "iscsi", "rbd",
        "emptyDir")

    fileprivate static let pod = Self.only([
        "metadata": Self.metadata,
        "spec": .only([
            "containers": .shared(7, Self.containers), "initContainers": .shared(8, Self.containers),
            "resources": .everything, "overhead": .everything, "runtimeClassName": .everything, "nodeName": .everything,
            "nodeSelector": .shared(9, .everything), "affinity": .shared(10, .everything),
            "tolerations": .shared(11, .everything), "topologySpreadConstraints": .shared(12, .everything),
            "terminationGracePeriodSeconds": .everything, "schedulerName": .everything, "restartPolicy": .everything,
            "activeDeadlineSeconds": .everything,
            "schedulingGates": .everything, "priority": .everything, "priorityClassName": .everything,
            "preemptionPolicy": .everything, "volumes": Self.volumes, "hostNetwork": .everything,
            "resourceClaims": .everything, "schedulingGroup": .everything, "workloadRef": .everything,
        ]),
        "status": .only([
            "phase": .everything, "reason": .everything, "message": .everything, "nominatedNodeName": .everything,
            "allocatedResources": .everything, "resources": .whole("requests"),
            "containerStatuses": .shared(13, Self.containerStatuses),
            "initContainerStatuses": .shared(15, Self.initContainerStatuses),
            "conditions": .picked(
                by: "type",
                [
                    ManifestObject.placedCondition, ManifestObject.workingCondition, ManifestObject.stoppableCondition,
                    "PodResizePending", "PodScheduled",
                    "Ready", "DisruptionTarget", "TerminationTarget",
                ],
                .whole("type", "status", "reason", "lastTransitionTime"), whole: [ManifestObject.gangHealthyCondition],
                wholeBy: (
                    "reason",
                    [
                        "SchedulerError", "Unschedulable", "EvictionByEvictionAPI", "PreemptionByScheduler",
                        "DeletionByTaintManager", "TerminationByKubelet",
                    ]
                )),
            "resourceClaimStatuses": .everything, "extendedResourceClaimStatus": .everything, "startTime": .everything,
        ]),
    ])
}

extension JSONValue {
    /// The value as JSON text in UTF-8. White space and string escapes may differ from the original.
    public var text: [UInt8] {
        var writer = JSONWriter()
        self.write(to: &writer)
        return writer.bytes
    }

    /// Writes the value. White space and string escapes may differ from the original.
    func write(to writer: inout JSONWriter) {
        switch self.kind {
        case .null: writer.write(raw: "null".utf8)
        case .boolean: writer.write(raw: (self.boolean == true ? "true" : "false").utf8)
        case .integer:
            writer.write(raw: (self.integer.map(String.init) ?? self.number.map { "\($0)" } ?? "0").utf8)
        case .number: writer.write(raw: (self.number.map { "\($0)" } ?? "0").utf8)
        case .string: writer.write(string: self.string ?? "")
        case .array:
            writer.write(UInt8(ascii: "["))
            for (index, element) in self.elements.enumerated() {
                if index > 0 { writer.write(UInt8(ascii: ",")) }
                element.write(to: &writer)
            }
            writer.write(UInt8(ascii: "]"))
        case .object:
            writer.write(UInt8(ascii: "{"))
            for (index, member) in self.members.enumerated() {
                if index > 0 { writer.write(UInt8(ascii: ",")) }
                writer.write(string: member.key)
                writer.write(UInt8(ascii: ":"))
                member.value.write(to: &writer)
            }
            writer.write(UInt8(ascii: "}"))
        }
    }
}
