import SchedulingCycle
import SchedulingModel

/// The members of a gang that need no new node, if the others get machines of a given offering.
struct FreePlaces {
    struct Places {
        /// The members that fit in the offering's zone.
        var near: Set<PodKey> = []
        /// Those, and the members that fit in other zones that the gang may use.
        var all: [PodKey: NodeName] = [:]
    }

    /// The members that fit on some node, whatever their gang requires.
    private(set) var anywhere: [PodKey: NodeName] = [:]
    private var byOffering: [Int: Places] = [:]

    /// No member has a place.
    init() {}

    init(
        of gang: CapacityDemand.Gang, beside offerings: [NodeOffering], _ room: inout FreeRoom,
        _ snapshot: ClusterSnapshot
    ) {
        let members: [PodKey] = gang.pods.map { snapshot.pods[$0].key }
        self.anywhere = room.places(of: members, in: [[]])
        guard !self.anywhere.isEmpty else { return }
        var known: [[TopologyDomain]: Places] = [:]
        for (index, offering) in offerings.enumerated() where gang.knowsDomains(of: offering.template) {
            let required: [TopologyDomain] = gang.requiredAxes.map(offering.template.domain)
            let near: [TopologyDomain] =
                required + [offering.template.domain(on: .label("topology.kubernetes.io/zone"))]
            let places: Places =
                known[near]
                ?? Places(
                    near: Set(room.places(of: members, in: [near]).keys),
                    all: room.places(of: members, in: [near, required]))
            (known[near], self.byOffering[index]) = (places, places)
        }
    }

    subscript(offering: Int) -> Places { self.byOffering[offering] ?? Places() }
}

extension CapacityDemand.Gang {
    /// Whether the required domains of such a machine are known before its launch, as its zone is.
    /// Otherwise only the machines of one launch can be sure to share them.
    func knowsDomains(of template: NodeState) -> Bool {
        template.slice == nil
            && self.requiredAxes.allSatisfy { axis in
                switch axis {
                case .host, .nvlink: false
                case .label(let key): template.labels[key] != nil
                case .level(let level): template.topologyPath.prefix(level + 1).allSatisfy { $0 != nil }
                }
            }
    }
}
