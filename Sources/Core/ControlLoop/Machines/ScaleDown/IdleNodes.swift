import CapacityPlanner
import SchedulingCycle
import SchedulingModel

/// Tells the bought nodes that are needed from those that are idle, for one survey.
struct IdleNodes {
    /// Nodes with pods.
    private let holders: Set<NodeName>
    private let wanted: Set<NodeName>

    /// - Parameter wanted: Nodes that pending pods will run on.
    init(_ snapshot: ClusterSnapshot, wanted: Set<NodeName>) {
        // An upgrade empties a node, and its work may need it back.
        let wanted: Set<NodeName> = wanted.union(snapshot.nodes.lazy.filter(\.isUpgrading).map(\.name))
        let holders = Set(snapshot.pods.filter { !$0.isDaemonOrStaticPod }.compactMap(\.node))
        // The hosts of a TPU slice stay as long as one of them is needed.
        let slices = Set(
            snapshot.nodes.lazy.filter { $0.refusesDisruption || holders.contains($0.name) || wanted.contains($0.name) }
                .compactMap(\.slice))
        self.holders = holders
        self.wanted =
            slices.isEmpty
            ? wanted : wanted.union(snapshot.nodes.filter { $0.slice.map(slices.contains) ?? false }.map(\.name))
    }

    /// Cancels the scale-downs of nodes that are needed after all.
    func keepNeeded(_ view: ClusterView) -> [Proposal] {
        let reused = view.nodesAwaitingRemoval.intersection(self.wanted).sorted().map(Proposal.keep)
        let closing: [NodeName] = view.scaleDowns.closedNodes.sorted().filter {
            self.wanted.contains($0) || view.nodes[$0]?.refusesDisruption == true
        }
        return reused + closing.map(Proposal.keep)
            + view.disruptions.nodes(with: .emptying).filter(self.wanted.contains).map(Proposal.cancelMove)
    }

    /// Chooses the nodes to scale down: nodes that have been empty, and not needed by any plan, for `idleMillis`.
    ///
    /// - Parameter spared: Nodes that stay for now, although their idle time goes on counting.
    func drain(
        _ snapshot: ClusterSnapshot, sparing spared: Set<NodeName>, _ view: ClusterView
    ) throws(RefusedPlan) -> [Proposal] {
        var owned: [ConsolidationPlanner.OwnedNode] = []
        var idle: [NodeName: Instant] = [:]
        for launch in view.launches.all {
            // A node is not idle while other nodes of its launch are still expected, or while it waits for moved pods.
            let isArriving = launch.isUnderWay || view.awaitsMove(launch)
            let price = view.price(of: launch.claim)
            for machine in launch.claim.machines(.joined) {
                guard let name = view.cluster.nodeByMachine[machine], let node = view.nodes[name] else { continue }
                guard !isArriving, !self.holders.contains(name), !self.wanted.contains(name),
                    view.fate(of: name) == .stays
                else { continue }
                let since = view.scaleDowns.idleSince[name] ?? view.now
                idle[name] = since
                owned.append(
                    ConsolidationPlanner.OwnedNode(
                        name: name, pool: launch.claim.pool, pricePerHourMicroUSD: price,
                        emptySinceSeconds: since <= view.now - view.idleMillis(of: name) ? .min / 2 : .max / 2,
                        mustStay: node.refusesDisruption || view.doubts(node) || spared.contains(name)
                            || view.lacksProvider(launch.claim)))
            }
        }
        var proposals = [Proposal.noteIdle(idle)]
        guard owned.contains(where: { ($0.emptySinceSeconds ?? .max) < 0 }) else { return proposals }
        var planner = ConsolidationPlanner(configuration: view.configuration.planner)
        planner.emptyDelaySeconds = 0
        let given = try planner.plan(
            snapshot, owned: owned, pools: view.poolsWithoutLeaving, limits: view.scaleDownLimits(for: .empty),
            atSeconds: view.now.seconds)
        let ending = Set(given.compactMap { view.nodes[$0.node]?.slice })
        let hosts = owned.map(\.name).filter { view.nodes[$0]?.slice.map(ending.contains) ?? false }
        let leaving = Set(given.map(\.node) + hosts)
        let warm = owned.filter {
            !leaving.contains($0.name) && view.templates.pool(named: $0.pool)?.warmNodes ?? 0 > 0
        }
        for node in owned.filter({ leaving.contains($0.name) }).sorted(by: { $0.name < $1.name }) {
            let slice = view.nodes[node.name]?.slice
            let others = slice == nil ? [] : snapshot.nodes.filter { $0.slice == slice }.map(\.name)
            proposals.append(.drain(node.name, unused: others + warm.filter { $0.pool == node.pool }.map(\.name)))
        }
        return proposals
    }
}
