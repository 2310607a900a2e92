import ControlLoop
import SchedulingModel

/// The start or the end of a pod on a node, for the audit log.
struct PodRecord {
    var pod: ObservedPod
    var node: NodeName
    var zone: String?
    var hasEnded: Bool
    /// Whether the pod was already on its node when this replica began to lead.
    var wasThere = false

    /// The pod's scheduling constraints, as text for the audit log. They explain the choice of node if Berth made it.
    var rules: String {
        let constraints = self.pod.state.constraints
        let named = [
            (
                "node affinity",
                constraints.requiredNodeAffinity?.withoutNames != nil || !constraints.preferredNodeAffinity.isEmpty
            ),
            ("rules about other pods", self.pod.state.looksAtOtherPods), ("volumes", constraints.volumes != .none),
            ("claimed devices", self.pod.state.claimsDevices), ("its gang", self.pod.state.group != nil),
            ("packing", true),
        ]
        return (constraints.nodeSelector.map { "\($0.key)=\($0.value)" }.sorted() + named.filter(\.1).map(\.0)).joined(
            separator: ", ")
    }

    /// The pods that are on their nodes now.
    static func present(in loop: ControlLoop) -> [PodRecord] {
        loop.podUIDs.keys.sorted().compactMap { key in
            var record = loop.pod(key).flatMap { Self(of: $0, loop) }
            record?.wasThere = true
            return record
        }
    }

    /// The starts and ends in these events, for pods that use GPUs or whose node Berth chooses. Call it before the loop
    /// handles the events.
    static func all(in events: [Event], _ loop: ControlLoop) -> [PodRecord] {
        var records: [PodRecord?] = []
        // A closure would copy the whole loop.
        for event in events {
            switch event {
            case .podChanged(let pod):
                let known = loop.pod(pod.state.key)
                let isSame = known?.uid == pod.uid
                // A re-created pod with the same name may be seen before the end of the old one.
                if !isSame, let known { records.append(Self(of: known, loop, hasEnded: true)) }
                if !isSame || known?.state.node == nil { records.append(Self(of: pod, loop)) }
            case .podRemoved(let key, let uid):
                if let pod = loop.pod(key), pod.uid == uid { records.append(Self(of: pod, loop, hasEnded: true)) }
            default: break
            }
        }
        return records.compactMap(\.self)
    }

    /// Nil for a pod without a node, and for one that neither uses GPUs nor was placed by Berth.
    private init?(of pod: ObservedPod, _ loop: ControlLoop, hasEnded: Bool = false) {
        guard let node = pod.state.node, Self.isRecorded(pod) else { return nil }
        self.pod = pod
        self.node = node
        self.zone = loop.node(node)?.labels["topology.kubernetes.io/zone"]
        self.hasEnded = hasEnded
    }

    private static func isRecorded(_ pod: ObservedPod) -> Bool {
        !pod.state.isDaemonOrStaticPod && pod.state.standIn == nil
            && (!pod.state.deviceRequests.isEmpty || pod.state.claimsDevices || pod.mechanism != .scheduler
                || pod.isPinnedByUs)
    }
}
