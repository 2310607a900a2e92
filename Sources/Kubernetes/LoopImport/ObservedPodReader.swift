package import BerthSettings
import ClusterImport
package import ControlLoop
package import KubernetesAPI
import Primitives
package import SchedulingModel

/// Reads from a pod's API object how Berth can place, evict and notify the pod.
package struct ObservedPodReader: Sendable {
    package let configuration: BerthConfiguration

    package init(configuration: BerthConfiguration) { self.configuration = configuration }

    package func observed(_ object: ManifestObject, _ state: PodState) -> ObservedPod {
        let mechanism = self.mechanism(object.value)
        let pin = mechanism == .scheduler && !Self.isLeftToOthers(state) ? Self.pinnedNode(object.value) : nil
        let metadata = object.value["metadata"]
        let annotations = metadata?["annotations"]
        var pod = ObservedPod(
            state: state, uid: object.uid, version: object.revision, mechanism: mechanism, pinnedNode: pin,
            isRecreated: Self.hasController(object.value))
        pod.isPinnedByUs = pin != nil && annotations?[PlacementMarks.pinnedNode]?.string == pin?.rawValue
        pod.asksExtender = self.asksExtender(object.value, about: state)
        if state.node != nil, state.usesDevices, state.replica != nil { pod.deletionCost = DeletionCost(of: object) }
        if state.node == nil, let name = object.value["spec"]?["schedulingGroup"]?["podGroupName"]?.string {
            pod.schedulingGroup = PodGroupKey(namespace: state.key.namespace, name: name)
        }
        if let group = state.launchedGroup { pod.launcher = Self.launcher(object, of: group) }
        pod.graceSeconds = UInt16(clamping: object.value["spec"]?["terminationGracePeriodSeconds"]?.integer ?? 0)
        pod.followsMove = annotations?[PlacementMarks.followsMove] != nil
        if annotations?[DisruptionMarks.doNotDisrupt] != nil {
            pod.karpenterMark = annotations?[DisruptionOwner.annotation]?.string == "true" ? .ours : .others
        }
        pod.wasEvicted = state.isTerminating && object.hasEvictionCondition
        pod.owner = object.owner(ofPodWith: state)
        let answer = annotations?[Self.interruptionAnnotation] ?? annotations?[Self.formerInterruptionAnnotation]
        pod.restartsWithGang = answer?.string == InterruptionAnswer.move.rawValue
        pod.terminatesBySeconds = metadata?["deletionTimestamp"]?.string.flatMap(RFC3339.seconds)
        pod.lostMember = state.group == nil ? nil : Self.lostMember(namedBy: object)
        if pod.isPinnedByUs, state.node == nil { pod.schedulerVerdict = Self.schedulerVerdict(on: object) }
        return pod
    }

    private static func launcher(_ pod: ManifestObject, of group: PodGroupKey) -> Launcher {
        let status = pod.value["status"]
        let ready = status?["conditions"]?.elements.first { $0["type"]?.string == "Ready" }
        var launcher = Launcher(
            of: group, isFailing: pod.containerRestartCount > 0 && ready?["status"]?.string != "True")
        guard pod.containerRestartCount >= 3 else { return launcher }
        launcher.exitSeconds = status?["containerStatuses"]?.elements
            .compactMap { $0["lastState"]?["terminated"]?["finishedAt"]?.string.flatMap(RFC3339.seconds) }.max()
        return launcher
    }

    /// Nil unless a scheduler has tried the pod and failed.
    package static func schedulerVerdict(on pod: ManifestObject) -> ObservedPod.SchedulerVerdict? {
        let condition = pod.value["status"]?["conditions"]?.elements.first { $0["type"]?.string == "PodScheduled" }
        guard condition?["status"]?.string == "False" else { return nil }
        let message = SafeText.line(condition?["message"]?.string ?? "", limitBytes: 500)
        return switch condition?["reason"]?.string {
        case "Unschedulable": .unschedulable(message: message)
        case "SchedulerError" where !SharingAgent.isNodeLock(message): .error(message: message)
        default: nil
        }
    }

    /// The annotation on the members of a stalled gang, with the lost member and its node: `POD/NODE`.
    package static let lostMemberAnnotation = "berth.dev/lost-member"

    /// The member whose loss stalls the pod's gang. Nil if the pod's condition does not say that the gang is stalled.
    package static func lostMember(namedBy pod: ManifestObject) -> ImpairedGang.Member? {
        let condition = pod.value["status"]?["conditions"]?.elements.first {
            $0["type"]?.string == ManifestObject.gangHealthyCondition
        }
        guard condition?["reason"]?.string == ImpairedGang.State.stalled.rawValue else { return nil }
        let names =
            pod.value["metadata"]?["annotations"]?[Self.lostMemberAnnotation]?.string?.split(separator: "/")
            ?? Self.names(inFormerMessage: condition?["message"]?.string ?? "")
        guard names.count == 2 else { return nil }
        return ImpairedGang.Member(
            pod: PodKey(namespace: pod.key.namespace, name: String(names[0])), node: NodeName(String(names[1])),
            fate: .gone)
    }

    /// The pod and the node for a release that wrote no annotation. Its message begins like this: `gang ml/g has 1 working
    /// member and needs 2: pod g-0 was lost on node a, …`.
    private static func names(inFormerMessage message: String) -> [Substring] {
        let words = message.split { $0 == " " || $0 == "," || $0 == ";" }.drop { $0 != "pod" }.dropFirst()
        guard let name = words.first, let node = words.dropFirst().drop(while: { $0 != "node" }).dropFirst().first
        else { return [] }
        return [name, node.last == "." ? node.dropLast() : node]
    }

    /// The pod annotation that says how a gang handles interruptions. The value `move` means that the gang cannot
    /// continue with a re-created member, so all members restart.
    package static let interruptionAnnotation = "berth.dev/on-interruption"
    /// A deprecated name of `interruptionAnnotation` that is still read.
    private static let formerInterruptionAnnotation = "berth.dev/interruption"

    /// Updates a pod that was imported before with its current state on the API server.
    package func refreshed(_ known: PodState, by object: ManifestObject) -> ObservedPod {
        var state = known
        if let node = object.value["spec"]?["nodeName"]?.string, !node.isEmpty {
            state.schedulingPhase = .bound(NodeName(node))
        }
        let nominated = object.value["status"]?["nominatedNodeName"]?.string
        state.nominatedNode = nominated.flatMap { $0.isEmpty ? nil : NodeName($0) }
        state.isTerminating = object.value["metadata"]?["deletionTimestamp"] != nil
        let ready: JSONValue? = object.value["status"]?["conditions"]?.elements.first { $0["type"]?.string == "Ready" }
        state.replica?.isReady = ready?["status"]?.string == "True"
        return self.observed(object, state)
    }

    package static func gates(of pod: JSONValue) -> [String] {
        pod["spec"]?["schedulingGates"].map { $0.elements.compactMap { $0["name"]?.string } } ?? []
    }

    private func mechanism(_ pod: JSONValue) -> ObservedPod.PlacementMechanism {
        if Self.namesUs(pod) { return .binding }
        return Self.gates(of: pod).contains(self.configuration.placementGate) ? .gate : .scheduler
    }

    /// Whether the pod names Berth as its scheduler, so that Berth binds it.
    package static func namesUs(_ pod: JSONValue) -> Bool {
        pod["spec"]?["schedulerName"]?.string == BerthConfiguration.bindingSchedulerName
    }

    /// For a pod about which a kube-scheduler asks the extender: whether the loop knows that, and has not pinned the pod.
    package func isPlacedThroughExtender(_ pod: ManifestObject) -> Bool {
        let name: String = pod.value["spec"]?["schedulerName"]?.string ?? "default-scheduler"
        let pin: NodeName? = Self.pinnedNode(pod.value)
        return self.configuration.extendedSchedulerNames.contains(name)
            && (pin == nil
                || pod.value["metadata"]?["annotations"]?[PlacementMarks.pinnedNode]?.string != pin?.rawValue)
    }

    /// The default scheduler has `managedResources`, so it asks only about pods that request an accelerator by name.
    private func asksExtender(_ pod: JSONValue, about state: PodState) -> Bool {
        guard let name = pod["spec"]?["schedulerName"]?.string, self.configuration.extendedSchedulerNames.contains(name)
        else { return false }
        return name != "default-scheduler" || state.requests.entries.contains(where: \.name.isAccelerator)
    }

    /// The node that the pod is pinned to: the single node that every required node affinity term names by
    /// `metadata.name`. Nil if there is no such node.
    package static func pinnedNode(_ pod: JSONValue) -> NodeName? {
        let required = pod["spec"]?["affinity"]?["nodeAffinity"]?["requiredDuringSchedulingIgnoredDuringExecution"]
        let terms = required?["nodeSelectorTerms"].map { Array($0.elements) } ?? []
        let names = terms.map { term -> String? in
            let fields = term["matchFields"].map { Array($0.elements) } ?? []
            let field = fields.first { $0["key"]?.string == "metadata.name" && $0["operator"]?.string == "In" }
            let values = field?["values"].map { $0.elements.compactMap(\.string) } ?? []
            return values.count == 1 ? values.first : nil
        }
        guard let first = names.first ?? nil, names.allSatisfy({ $0 == first }) else { return nil }
        return NodeName(first)
    }

    /// Whether the pod waits for another project's gate or scheduler. Its affinity then does not say that it will be
    /// bound soon.
    private static func isLeftToOthers(_ state: PodState) -> Bool {
        switch state.schedulingPhase {
        case .gatedElsewhere, .foreignScheduler: true
        case .bound, .pending, .invalid: false
        }
    }

    private static func hasController(_ pod: JSONValue) -> Bool {
        let owners = pod["metadata"]?["ownerReferences"].map { Array($0.elements) } ?? []
        return owners.contains { $0["controller"]?.boolean ?? false }
    }
}
