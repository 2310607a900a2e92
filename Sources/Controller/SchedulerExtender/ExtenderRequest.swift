import ExtenderDecisions
import KubernetesAPI
import SchedulingModel

/// The fields of `ExtenderArgs` or `ExtenderPreemptionArgs` that Berth uses. Also encodes the responses, which repeat
/// node names from the request.
struct ExtenderRequest {
    struct Candidate {
        let node: NodeName
        let uids: [String]
        let budgetViolations: Int64
    }

    let pod: JSONValue
    /// The names of the candidate nodes, in the order of the request.
    let names: JSONStrings
    /// The victims that kube-scheduler proposes for each node, sorted by node name.
    let victims: [Candidate]
    /// The complete Node objects, in the same order as `names`, if the scheduler sends them instead of names.
    private let nodes: [JSONValue]?

    /// - Parameter needsNodes: False for `ExtenderPreemptionArgs`, which have no list of nodes.
    init(_ body: [UInt8], needsNodes: Bool = true) throws(SchedulerExtender.Refusal) {
        guard let document = body.withUnsafeBytes({ try? JSONDocument(parsing: $0) }), document.root.isObject else {
            throw .unreadable("body: found \(body.count) bytes that are not a JSON object, expected ExtenderArgs")
        }
        let root = document.root
        guard let pod = root["Pod"], pod.isObject, pod["metadata"]?["name"]?.string != nil else {
            throw .unreadable("Pod: expected a pod with a name")
        }
        if let resource = Self.unreadableResource(of: pod) {
            throw .unreadable("Pod: expected an amount of \(resource.prefix(80)) such as 2")
        }
        guard !needsNodes || root["NodeNames"]?.kind == .array || root["Nodes"]?.isObject == true else {
            throw .unreadable("NodeNames or Nodes: expected a list of nodes")
        }
        self.pod = pod
        if let names = root["NodeNames"].flatMap({ JSONStrings(elementsOf: $0) }) {
            self.names = names
            self.nodes = nil
        } else {
            let named = root["Nodes"]?["items"]?.elements.compactMap { node in
                node["metadata"]?["name"].map { (node: node, name: $0) }
            }
            let nodes = named?.filter { $0.name.kind == .string } ?? []
            self.names = JSONStrings(nodes.map(\.name), of: document)
            self.nodes = root["Nodes"]?["items"]?.kind == .array ? nodes.map(\.node) : nil
        }
        let lists = [root["NodeNames"], root["Nodes"]?["items"]].compactMap(\.self)
        guard self.names.count > 0 || !lists.contains(where: { $0.elements.contains { _ in true } }) else {
            throw .unreadable("NodeNames or Nodes: expected nodes with names")
        }
        let meta = Self.candidates(root["NodeNameToMetaVictims"]) { $0["UID"]?.string }
        let full = Self.candidates(root["NodeNameToVictims"]) { $0["metadata"]?["uid"]?.string }
        self.victims = (meta.isEmpty ? full : meta).sorted { $0.node < $1.node }
    }

    /// The first extended resource whose amount no API server would accept. The pod would otherwise pass every node.
    private static func unreadableResource(of pod: JSONValue) -> String? {
        self.extendedResources(of: pod).first { _, amount in
            let text: String = amount.string ?? amount.number.map { "\($0)" } ?? ""
            return (try? Quantity(parsing: text))?.isNegative ?? true
        }?.name
    }

    /// The requests and limits of all containers whose names have a prefix.
    private static func extendedResources(of pod: JSONValue) -> [(name: String, amount: JSONValue)] {
        var found: [(name: String, amount: JSONValue)] = []
        for list in ["containers", "initContainers"].compactMap({ pod["spec"]?[$0] }) {
            for container in list.elements {
                for amounts in ["limits", "requests"].compactMap({ container["resources"]?[$0] }) {
                    for (name, amount) in amounts.members where name.utf8.contains(UInt8(ascii: "/")) {
                        found.append((name, amount))
                    }
                }
            }
        }
        return found
    }

    private static func candidates(_ value: JSONValue?, uid: (JSONValue) -> String?) -> [Candidate] {
        value?.members.map { name, victims in
            Candidate(
                node: NodeName(name), uids: victims["Pods"]?.elements.compactMap(uid) ?? [],
                budgetViolations: victims["NumPDBViolations"]?.integer ?? 0)
        } ?? []
    }

    var object: ManifestObject {
        ManifestObject(apiVersion: "v1", kind: "Pod", value: self.pod, origin: ManifestOrigin(file: "extender"))
    }

    var uid: String { self.pod["metadata"]?["uid"]?.string ?? "" }

    var key: PodKey {
        let metadata = self.pod["metadata"]
        return PodKey(namespace: metadata?["namespace"]?.string ?? "default", name: metadata?["name"]?.string ?? "")
    }

    /// Whether a resource or an annotation could request a device. A cheap check before the pod is imported.
    var mayAskForDevices: Bool {
        !Self.extendedResources(of: self.pod).isEmpty
            || self.pod["metadata"]?["annotations"]?.members.contains { _ in true } ?? false
    }

    var hasResourceClaims: Bool { self.pod["spec"]?["resourceClaims"]?.elements.contains { _ in true } ?? false }

    /// The positions of the candidate nodes; nil for those that the plan does not contain.
    func positions(in view: ExtenderView) -> [Int?] {
        var positions: [Int?] = []
        positions.reserveCapacity(self.names.count)
        self.names.forEachBytes { positions.append(view.position(ofNodeNamed: $0)) }
        return positions
    }

    // MARK: Answers

    /// An answer with the same verdict for every node.
    func answer(_ verdict: ExtenderView.Verdict) -> [UInt8] {
        self.answer([ExtenderView.Verdict](repeating: verdict, count: self.names.count))
    }

    /// The response to a filter call. Each candidate node is listed exactly once: as passing, in `FailedNodes` or in
    /// `FailedAndUnresolvableNodes`. If no node passes, the list is an empty array, because null has another meaning.
    func answer(_ verdicts: [ExtenderView.Verdict]) -> [UInt8] {
        var writer = JSONWriter(capacity: 256 + 64 * verdicts.count)
        let passing = verdicts.indices.lazy.filter { verdicts[$0] == .fits }
        if let nodes = self.nodes {
            writer.write(literal: #"{"Nodes":{"metadata":{},"items":["#)
            writer.writeList(passing) { writer, index in writer.write(raw: nodes[index].text) }
            writer.write(literal: #"]},"NodeNames":null"#)
        } else {
            writer.write(literal: #"{"Nodes":null,"NodeNames":["#)
            writer.writeList(passing) { writer, index in self.names.write(index, to: &writer) }
            writer.write(UInt8(ascii: "]"))
        }
        writer.write(literal: #","FailedNodes":{"#)
        self.write(to: &writer, verdicts.lazy.map(\.causeOfNow))
        writer.write(literal: #"},"FailedAndUnresolvableNodes":{"#)
        self.write(to: &writer, verdicts.lazy.map(\.causeForGood))
        writer.write(literal: #"},"Error":""}"#)
        return writer.bytes
    }

    /// Writes `"node":"cause"` for each node that has a cause.
    private func write(to writer: inout JSONWriter, _ causes: some Sequence<ExtenderView.Cause?>) {
        let entries = causes.enumerated().lazy.compactMap { index, cause in cause.map { (index, $0) } }
        writer.writeList(entries) { writer, entry in
            self.names.write(entry.0, to: &writer)
            writer.write(UInt8(ascii: ":"))
            writer.write(string: entry.1.text)
        }
    }

    /// The response to a prioritize call, a `HostPriorityList`.
    func answer(scores: [Int]) -> [UInt8] {
        var writer = JSONWriter(capacity: 16 + 64 * scores.count)
        writer.write(UInt8(ascii: "["))
        writer.writeList(scores.indices) { writer, index in
            writer.write(literal: #"{"Host":"#)
            self.names.write(index, to: &writer)
            writer.write(literal: #","Score":"#)
            writer.write(integer: Int64(scores[index]))
            writer.write(UInt8(ascii: "}"))
        }
        writer.write(UInt8(ascii: "]"))
        return writer.bytes
    }
}

extension JSONWriter {
    /// Writes the elements, separated by commas.
    fileprivate mutating func writeList<Elements: Sequence>(
        _ elements: Elements, _ write: (inout JSONWriter, Elements.Element) -> Void
    ) {
        var isFirst = true
        for element in elements {
            if !isFirst { self.write(UInt8(ascii: ",")) }
            isFirst = false
            write(&self, element)
        }
    }
}

extension ExtenderView.Verdict {
    fileprivate var causeOfNow: ExtenderView.Cause? { if case .busy(let cause) = self { cause } else { nil } }

    fileprivate var causeForGood: ExtenderView.Cause? { if case .never(let cause) = self { cause } else { nil } }
}
