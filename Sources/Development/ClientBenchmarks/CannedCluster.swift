import Foundation
import KubernetesAPI

/// Many pods and nodes in the JSON of an API server. They are copies of one pod and one node of a real cluster, with
/// their own names, UIDs and versions, and with the `managedFields` that servers send. The last pods belong to two
/// DaemonSets. The others form workloads of eight in four namespaces: Deployments, Jobs, and Jobs that are gangs.
struct CannedCluster: Sendable {
    /// The collections that have objects, by their plural names.
    enum Kind: String {
        case pods, nodes, deployments, replicasets, daemonsets, jobs

        var name: String {
            switch self {
            case .pods: "Pod"
            case .nodes: "Node"
            case .deployments: "Deployment"
            case .replicasets: "ReplicaSet"
            case .daemonsets: "DaemonSet"
            case .jobs: "Job"
            }
        }

        var apiVersion: String {
            switch self {
            case .pods, .nodes: "v1"
            case .deployments, .replicasets, .daemonsets: "apps/v1"
            case .jobs: "batch/v1"
            }
        }
    }

    private struct Owner {
        let kind: Kind
        let name: String
        var isGang = false

        /// Workloads take turns in this order.
        static let workloads = [
            Owner(kind: .replicasets, name: "service-\(Template.job)"), Owner(kind: .jobs, name: "job-\(Template.job)"),
            Owner(kind: .jobs, name: "gang-\(Template.job)", isGang: true),
        ]
        static let daemonSets = ["device-plugin", "node-exporter"].map { Owner(kind: .daemonsets, name: $0) }

        var namespace: JSONTree { self.kind == .daemonsets ? "kube-system" : .string("team-\(Template.team)") }
        var uid: JSONTree { .string("\(self.kind.rawValue)-\(self.name)") }
        var reference: JSONTree {
            [
                "apiVersion": .string(self.kind.apiVersion), "kind": .string(self.kind.name),
                "name": .string(self.name), "uid": self.uid, "controller": .boolean(true),
            ]
        }
    }

    let podCount: Int
    let nodeCount: Int
    /// The pods that belong to no DaemonSet.
    private let workloadPodCount: Int
    /// A pod for each of `Owner.workloads` and `Owner.daemonSets`.
    private let pods: [Template]
    /// The same with a deletion timestamp.
    private let leavingPods: [Template]
    private let node: Template
    private var owners: [Kind: [(template: Template, firstPodIndex: Int)]] = [:]

    /// - Parameter dump: The path of `examples/eks-p4d.json`.
    init(podCount: Int, nodeCount: Int, dump: String) throws {
        self.podCount = podCount
        self.nodeCount = nodeCount
        let data = try Data(contentsOf: URL(filePath: dump))
        let objects = data.withUnsafeBytes { ManifestReader.read($0, file: dump) }.objects
        guard let pod = objects.first(where: { $0.title == "Pod ml/resnet-xl-master-0" }),
            let node = objects.first(where: { $0.kind == "Node" })
        else { throw CocoaError(.fileReadCorruptFile) }
        self.workloadPodCount = max(0, podCount - Owner.daemonSets.count * nodeCount)
        let trees = (Owner.workloads + Owner.daemonSets).map { Self.pod(pod, of: $0) }
        self.pods = trees.map(Template.init)
        self.leavingPods = trees.map { tree in
            var tree = tree
            tree[path: ["metadata", "deletionTimestamp"]] = "2026-11-23T20:41:55Z"
            return Template(tree)
        }
        self.node = Template(Self.node(node))
        self.owners[.daemonsets] = Owner.daemonSets.map { (Template(Self.object($0, Self.pod(pod, of: $0))), 0) }
        for (turn, owner) in Owner.workloads.enumerated() {
            var objects = [owner.kind: Self.object(owner, trees[turn])]
            if owner.kind == .replicasets {
                let deployment = Owner(kind: .deployments, name: owner.name)
                objects[.deployments] = Self.object(deployment, trees[turn])
                objects[.replicasets]?[path: ["metadata", "ownerReferences"]] = [deployment.reference]
            }
            let firsts = stride(
                from: turn * Template.jobSize, to: self.workloadPodCount, by: Owner.workloads.count * Template.jobSize)
            for (kind, template) in objects.mapValues(Template.init) {
                self.owners[kind, default: []] += firsts.map { (template, $0) }
            }
        }
    }

    /// The object of a workload that creates such pods.
    private static func object(_ owner: Owner, _ pod: JSONTree) -> JSONTree {
        var spec: JSONTree = ["selector": ["matchLabels": ["workload": .string(owner.name)]]]
        for path in [["metadata", "labels"], ["metadata", "annotations"], ["spec"]] {
            spec[path: ["template"] + path] = pod[path: path]
        }
        spec[path: ["template", "spec", "nodeName"]] = nil
        if owner.kind != .daemonsets {
            spec[owner.kind == .jobs ? "parallelism" : "replicas"] = .integer(Int64(Template.jobSize))
        }
        return [
            "apiVersion": .string(owner.kind.apiVersion), "kind": .string(owner.kind.name),
            "metadata": [
                "name": .string(owner.name), "namespace": owner.namespace, "uid": owner.uid,
                "resourceVersion": .string(Template.version),
            ],
            "spec": spec,
        ]
    }

    private static func pod(_ object: ManifestObject, of owner: Owner) -> JSONTree {
        var pod = JSONTree(object.value)
        pod[path: ["metadata", "name"]] = .string("worker-\(Template.index)")
        pod[path: ["metadata", "uid"]] = .string("00000000-0000-4000-8000-00000\(Template.index)")
        pod[path: ["metadata", "resourceVersion"]] = .string(Template.version)
        pod[path: ["metadata", "managedFields"]] = Self.managedFields
        pod[path: ["spec", "nodeName"]] = .string("node-\(Template.node)")
        let job = owner.name
        pod[path: ["metadata", "namespace"]] = owner.namespace
        pod[path: ["metadata", "ownerReferences"]] = [owner.reference]
        pod[path: ["metadata", "labels"]] = ["workload": .string(job)]
        if owner.isGang {
            pod[path: ["metadata", "labels", "berth.dev/pod-group"]] = .string(job)
            pod[path: ["metadata", "labels", "batch.kubernetes.io/job-completion-index"]] = .string(Template.rank)
            pod[path: ["metadata", "annotations", "berth.dev/min-member"]] = .string("\(Template.jobSize)")
        }
        // The server has no PriorityClasses.
        pod[path: ["spec", "priorityClassName"]] = nil
        Self.stamp("lastProbeTime", in: &pod)
        guard case .array(var containers) = pod[path: ["spec", "containers"]], !containers.isEmpty else { return pod }
        let amounts: JSONTree =
            owner.kind == .daemonsets ? ["cpu": "100m"] : ["cpu": "8", "memory": "100Gi", "nvidia.com/gpu": "1"]
        containers[0]["resources"] = ["limits": amounts, "requests": amounts]
        containers[0]["env"] = [
            ["name": "MASTER_ADDR", "value": .string("\(job)-master-0")], ["name": "MASTER_PORT", "value": "23456"],
            ["name": "WORLD_SIZE", "value": "64"], ["name": "RANK", "value": .string(Template.rank)],
            ["name": "PET_NNODES", "value": "8"], ["name": "PET_NPROC_PER_NODE", "value": "8"],
        ]
        pod[path: ["spec", "containers"]] = .array(containers)
        return pod
    }

    private static func node(_ object: ManifestObject) -> JSONTree {
        var node = JSONTree(object.value)
        node[path: ["metadata", "name"]] = .string("node-\(Template.index)")
        node[path: ["metadata", "uid"]] = .string("00000000-0000-4000-9000-00000\(Template.index)")
        node[path: ["metadata", "resourceVersion"]] = .string(Template.version)
        node[path: ["metadata", "labels", "kubernetes.io/hostname"]] = .string("node-\(Template.index)")
        node[path: ["metadata", "managedFields"]] = Self.managedFields
        node[path: ["status", "images"]] = .array(
            (0..<50).map { image in
                [
                    "names": [
                        .string("registry.invalid/team/image-\(image)@sha256:\(String(repeating: "0", count: 64))")
                    ],
                    "sizeBytes": .integer(123_456_789),
                ]
            })
        Self.stamp("lastHeartbeatTime", in: &node)
        return node
    }

    /// Makes a time in each of the object's conditions change with its version.
    private static func stamp(_ field: String, in object: inout JSONTree) {
        var conditions = object[path: ["status", "conditions"]]?.elements ?? []
        for index in conditions.indices { conditions[index][field] = .string("2026-11-23T20:42:\(Template.second)Z") }
        object[path: ["status", "conditions"]] = .array(conditions)
    }

    /// Managed fields of two managers, about as many as kubelet and kube-controller-manager have for a pod.
    private static let managedFields: JSONTree = .array(
        ["kube-controller-manager", "kubelet"].map { manager in
            var fields: JSONTree = [:]
            for index in 0..<24 {
                fields[path: ["f:status", "f:conditions", "k:{\"type\":\"Condition\(index)\"}"]] = [
                    ".": [:], "f:lastTransitionTime": [:], "f:status": [:],
                ]
            }
            return [
                "manager": .string(manager), "operation": "Update", "apiVersion": "v1", "fieldsType": "FieldsV1",
                "time": "2026-11-23T20:41:55Z", "fieldsV1": fields,
            ]
        })

    func append(pod index: Int, version: Int, isLeaving: Bool = false, to bytes: inout [UInt8]) {
        let ownerIndex =
            index < self.workloadPodCount
            ? index / Template.jobSize % Owner.workloads.count
            : Owner.workloads.count + (index - self.workloadPodCount) / self.nodeCount
        (isLeaving ? self.leavingPods : self.pods)[ownerIndex]
            .append(index: index, node: index % max(1, self.nodeCount), version: version, to: &bytes)
    }

    func count(_ kind: Kind) -> Int {
        kind == .pods ? self.podCount : kind == .nodes ? self.nodeCount : self.owners[kind, default: []].count
    }

    func append(_ kind: Kind, _ index: Int, version: Int, to bytes: inout [UInt8]) {
        switch kind {
        case .pods: self.append(pod: index, version: version, to: &bytes)
        case .nodes: self.node.append(index: index, node: index, version: version, to: &bytes)
        case .deployments, .replicasets, .daemonsets, .jobs:
            let owner = self.owners[kind, default: []][index]
            owner.template.append(index: owner.firstPodIndex, node: 0, version: version, to: &bytes)
        }
    }
}

/// The JSON text of an object with placeholders for numbers of fixed width.
private struct Template: Sendable {
    static let index = "~~~~~~~"
    static let node = "@@@@@@@"
    static let version = "^^^^^^^^^"
    static let job = "%%%%%%%"
    static let rank = "`"
    static let team = "|"
    static let second = "$$"
    static let jobSize = 8

    private struct Place {
        let offset: Int
        let sign: UInt8
        let width: Int
    }

    private let bytes: [UInt8]
    private let places: [Place]

    init(_ tree: JSONTree) {
        let bytes = tree.bytes
        self.bytes = bytes
        let signs = [Self.index, Self.node, Self.version, Self.job, Self.rank, Self.team, Self.second]
        self.places = signs.flatMap { text -> [Place] in
            let wanted = Array(text.utf8)
            return bytes.indices.dropLast(wanted.count).filter { bytes[$0..<$0 + wanted.count].elementsEqual(wanted) }
                .map { Place(offset: $0, sign: wanted[0], width: wanted.count) }
        }
    }

    func append(index: Int, node: Int, version: Int, to buffer: inout [UInt8]) {
        let start = buffer.count
        buffer += self.bytes
        for place in self.places {
            var number =
                switch place.sign {
                case UInt8(ascii: "~"): index
                case UInt8(ascii: "@"): node
                case UInt8(ascii: "%"): index / Self.jobSize
                case UInt8(ascii: "`"): index % Self.jobSize
                case UInt8(ascii: "|"): index / Self.jobSize % 4
                case UInt8(ascii: "$"): version % 60
                default: version
                }
            for digit in (0..<place.width).reversed() {
                buffer[start + place.offset + digit] = UInt8(ascii: "0") + UInt8(number % 10)
                number /= 10
            }
        }
    }
}
