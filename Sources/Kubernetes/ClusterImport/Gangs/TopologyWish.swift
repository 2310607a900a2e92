import KubernetesAPI
import SchedulingModel

/// The topology that a pod requests by its annotations. Each project's `TopologyRule` adds what it reads.
struct TopologyWish: Hashable {
    /// The levels at which the members have to share, or prefer to share, a domain.
    struct Levels: Hashable {
        var required: [String] = []
        var preferred: [String] = []
        var naming = Naming.any

        var isEmpty: Bool { self.required.isEmpty && self.preferred.isEmpty }

        func constraints(_ topology: Topology) -> [TopologyConstraint] {
            let axis =
                switch self.naming {
                case .any: topology.axis(named:)
                case .label: topology.axis(ofLabel:)
                case .labelOrLevel: topology.axis(ofLabelOrLevel:)
                }
            return self.required.map { TopologyConstraint(axis: axis($0), isRequired: true) }
                + self.preferred.map { TopologyConstraint(axis: axis($0), isRequired: false) }
        }
    }

    /// How a project names a level.
    enum Naming {
        /// By its label key only.
        case label
        /// By its label key or its name.
        case labelOrLevel
        /// Also as `host` or `nvlink`.
        case any
    }

    var levels = Levels()
    /// Whether the request applies to each pod set separately. A pod set is all pods from one template.
    var isForEachPodSet = false
    /// Widest first. Each entry subdivides the slices of the previous entry.
    var slices: [TopologySlice] = []
    /// Pod sets with the same group name share one topology domain. Every other pod set gets its own.
    var podSetGroup: String?
    /// The name of the object that defines the levels.
    var topologyName: String?
    /// Why the project would refuse the request.
    var problem: GangProblem?

    /// Reads the topology annotations. If Berth's own name a level, all others are ignored.
    init(_ annotations: [String: String], labels: [String: String] = [:], by rules: [TopologyRule] = TopologyRule.all) {
        if annotations.isEmpty { return }
        self.add(required: annotations[BerthKeys.topologyRequired], preferred: annotations[BerthKeys.topologyPreferred])
        guard self.levels.isEmpty else { return }
        for rule in rules { rule.read(&self, annotations, labels) }
    }

    /// Whether a pod has Berth's own annotations, which replace those of other projects for its gang.
    static func isStated(in annotations: [String: String]) -> Bool {
        annotations[BerthKeys.topologyRequired] != nil || annotations[BerthKeys.topologyPreferred] != nil
    }

    var isEmpty: Bool { self.levels.isEmpty && self.slices.isEmpty && self.problem == nil }

    /// Whether the request can exclude nodes, so that it matters even for a single pod.
    var isBinding: Bool { !self.levels.required.isEmpty || !self.slices.isEmpty || self.problem != nil }

    /// Adds levels, each list separated by commas. The first project that requests anything decides the naming.
    mutating func add(required: String?, preferred: String?, naming: Naming = .any) {
        let wasEmpty = self.isEmpty
        self.levels.required += Self.list(required)
        self.levels.preferred += Self.list(preferred)
        if wasEmpty, !self.levels.isEmpty { self.levels.naming = naming }
    }

    private static func list(_ text: String?) -> [String] {
        guard let text else { return [] }
        return text.split(separator: ",").map { $0.trimmingSpaces() }.filter { !$0.isEmpty }
    }
}

/// A number of pods, consecutive by rank, that share one domain of a level.
struct TopologySlice: Hashable {
    /// The level's label key.
    var level: String
    /// At least 1.
    var size: Int

    func chunks(_ topology: Topology) -> GangChunks {
        let axis = topology.axis(ofLabel: self.level)
        return GangChunks(
            size: self.size, name: "slice", topology: [TopologyConstraint(axis: axis, isRequired: true)])
    }
}

extension GangConventions {
    /// The topology that the pod's annotations request, or else the topology that its workload's annotations request.
    func wish(of pod: Pod) -> TopologyWish {
        let metadata = pod.metadata
        let own = TopologyWish(metadata.annotations, labels: metadata.labels)
        guard own.isEmpty else { return own }
        if let controller = metadata.controller {
            let wish = self.wish(ofA: controller.kind, named: controller.name, of: pod)
            if !wish.isEmpty { return wish }
        }
        for (kind, label) in WorkloadRule.podLabels {
            guard let name = metadata.labels[label] else { continue }
            let wish = self.wish(ofA: kind.name, named: name, of: pod)
            if !wish.isEmpty { return wish }
        }
        return own
    }

    /// The text of `berth.dev/topology-wait` on the pod, or else on its workload.
    func topologyWait(of pod: Pod) -> String? {
        let metadata = pod.metadata
        func wait(ofA kind: String, named name: String) -> String? {
            let workload = WorkloadID(namespace: metadata.planNamespace, kind: kind, name: name)
            return self.catalog.annotations(of: workload)[BerthKeys.topologyWait]
        }
        if let own = metadata.annotations[BerthKeys.topologyWait] { return own }
        if let owner = metadata.controller, let text = wait(ofA: owner.kind, named: owner.name) { return text }
        for (kind, label) in WorkloadRule.podLabels {
            if let name = metadata.labels[label], let text = wait(ofA: kind.name, named: name) { return text }
        }
        return nil
    }

    private func wish(ofA kind: String, named name: String, of pod: Pod) -> TopologyWish {
        let workload = WorkloadID(namespace: pod.metadata.planNamespace, kind: kind, name: name)
        return TopologyWish(self.catalog.annotations(of: workload), by: TopologyRule.ofWorkloads)
    }
}

extension PodTemplateSpec {
    /// Gives planned pods the topology that their future controller will state, unless they state their own.
    mutating func inheritTopology(from owner: ObjectMeta) {
        let levels: [String] = [BerthKeys.topologyRequired, BerthKeys.topologyPreferred]
        for key in (TopologyWish(self.metadata.annotations).isEmpty ? levels : []) + [BerthKeys.topologyWait] {
            self.metadata.annotations[key] = self.metadata.annotations[key] ?? owner.annotations[key]
        }
    }
}

extension Topology {
    /// The topology level with this label key, else the level with this name.
    func axis(ofLabelOrLevel text: String) -> TopologyAxis {
        let axis = self.axis(ofLabel: text)
        guard case .label = axis, let index = self.levels.firstIndex(where: { $0.name == text }) else { return axis }
        return .level(index)
    }
}

extension Substring {
    fileprivate func trimmingSpaces() -> String {
        String(self.drop(while: \.isWhitespace).reversed().drop(while: \.isWhitespace).reversed())
    }
}

extension [TopologyConstraint] {
    /// Adds constraints that are missing. Required ones come before preferred ones; otherwise the order is kept.
    mutating func add(_ constraints: [TopologyConstraint]) {
        for constraint in constraints where !self.contains(constraint) { self.append(constraint) }
        self = self.filter(\.isRequired) + self.filter { !$0.isRequired }
    }
}
