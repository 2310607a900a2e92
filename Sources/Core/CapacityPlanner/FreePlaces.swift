import SchedulingCycle
import SchedulingModel

/// The members of a gang that need no new node, if the others get machines of a given offering.
struct FreePlaces {
    struct Places {
        /// The members with devices that fit in the offering's zone.
        var near: Set<PodKey> = []
        /// All members that fit there, or in other zones that the gang may use.
        var all: [PodKey: NodeName] = [:]
        /// The price of the nodes of `all` that would otherwise be given up, in millionths of a dollar per hour.
        var keptPrice: Double = 0
        /// Whether some of these nodes have another GPU model than the offering.
        var mixesModels: Bool = false
    }

    /// The members that fit on some node, whatever their gang requires.
    private(set) var anywhere: [PodKey: NodeName] = [:]
    private var byOffering: [Int: [Places]] = [:]

    /// No member has a place.
    init() {}

    /// - Parameter emptyPrices: The prices of the nodes that only this gang would keep.
    init(
        of gang: CapacityDemand.Gang, beside offerings: [NodeOffering], _ emptyPrices: [NodeName: Int64],
        _ capacity: inout UnheldCapacity,
        _ snapshot: ClusterSnapshot
    ) {
        let members: [PodKey] = gang.pods.map { snapshot.pods[$0].key }
        self.anywhere = capacity.places(of: members, in: [[]])
        guard !self.anywhere.isEmpty else { return }
        let workers: [PodKey] = gang.pods.map { snapshot.pods[$0] }.filter(\.usesDevices).map(\.key)
        let others: [PodKey] = gang.pods.map { snapshot.pods[$0] }.filter { !$0.usesDevices }.map(\.key)
        var known: [Setting: [Places]] = [:]
        for (index, node) in offerings.map(\.template).enumerated() {
            let (ofAll, ofWorkers) = (gang.requiredAxes.map(node.domain), gang.allAxes.map(node.domain))
            let near: [TopologyDomain] = ofWorkers + [node.domain(on: .label("topology.kubernetes.io/zone"))]
            func places(like model: NodeState?) -> Places {
                var places: Places = Places()
                if node.knowsDomains(on: gang.allAxes) {
                    places.near = Set(capacity.places(of: workers, in: [near], like: model).keys)
                    places.all = capacity.places(of: workers, in: [near, ofWorkers], like: model)
                }
                if node.knowsDomains(on: gang.requiredAxes) {
                    places.all.merge(capacity.places(of: others, in: [near, ofAll])) { $1 }
                }
                places.keptPrice = Set(places.all.values).reduce(0) { $0 + Double(emptyPrices[$1] ?? 0) }
                return places
            }
            let (anyModel, ownModel) = (Setting(near: near), Setting(near: near, product: node.gpuProduct ?? ""))
            if known[anyModel] == nil { known[anyModel] = [places(like: nil)] }
            if known[ownModel] == nil, var any = known[anyModel]?.first {
                any.mixesModels = workers.compactMap { any.all[$0].flatMap(snapshot.nodeIndex) }.contains {
                    snapshot.nodes[$0].hasOtherModel(than: node)
                }
                known[ownModel] = any.mixesModels ? [places(like: node), any] : [any]
            }
            self.byOffering[index] = known[ownModel]
        }
    }

    /// Offerings with the same setting have the same places.
    private struct Setting: Hashable {
        let near: [TopologyDomain]
        var product: String?
    }

    var hasWorkers: Bool { self.byOffering.values.joined().contains { !$0.near.isEmpty } }

    /// The places on nodes of the offering's GPU model. If other models have more, those follow.
    subscript(offering: Int) -> [Places] { self.byOffering[offering] ?? [Places()] }
}

extension NodeState {
    /// Whether these domains of a machine with this template are known before its launch, as its zone is.
    /// Otherwise only the machines of one launch can be sure to share them.
    func knowsDomains(on axes: [TopologyAxis]) -> Bool {
        axes.allSatisfy { axis in
            switch axis {
            case .host, .nvlink: false
            case .label(let key): self.slice == nil && self.labels[key] != nil
            case .level(let level): self.topologyPath.prefix(level + 1).allSatisfy { $0 != nil }
            }
        }
    }
}
