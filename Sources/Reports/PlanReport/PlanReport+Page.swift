import Primitives
import SchedulingModel

/// The data for the HTML page, as JSON.
public struct PageDocument: Hashable, Sendable {
    public var text: String
    /// A hash of the plan and the cluster, without the time. It changes whenever the page shows something new.
    public var version: String
}

/// The address from which the page loads newer plans.
public struct PageRefresh: Hashable, Sendable {
    public var url: String
    public var everySeconds: Int

    public init(url: String, everySeconds: Int) {
        self.url = url
        self.everySeconds = everySeconds
    }
}

extension PlanReport {
    /// The data for the HTML page: the plan as in `json()`, and the cluster's GPUs with the pods that use them.
    ///
    /// - Parameters:
    ///   - title: The name of the cluster, if its nodes have no label with one.
    ///   - seconds: The time of the plan, in seconds since 1970.
    ///   - refresh: Where to load newer plans; nil if the page never changes.
    /// - Complexity: O(*n*) for *n* nodes and pods.
    public func pageDocument(
        title: String? = nil, atSeconds seconds: Int64, refresh: PageRefresh? = nil
    ) -> PageDocument {
        let machines = self.paidMachines()
        let members: [ReportValue.Member] = [
            .init("plan", self.document()), .init("cluster", self.clusterValue(machines)),
        ]
        let content = ReportValue.object(members + self.overviewMembers(machines)).text(lineDepth: 0)
        let version = Self.digest(of: content)
        let frame = ReportValue.object([
            .init("title", .optional(self.clusterName ?? title)), .init("time", .integer(seconds)),
            .init("version", .string(version)),
            .init("refresh", refresh.map(Self.value(of:)) ?? .null),
        ])
        // Joins the two objects as text, so that the large one is not written twice.
        return PageDocument(text: frame.text(lineDepth: 0).dropLast() + "," + content.dropFirst(), version: version)
    }

    /// The cluster's name, from node labels that eksctl and AKS write.
    private var clusterName: String? {
        let keys = ["alpha.eksctl.io/cluster-name", "kubernetes.azure.com/cluster"]
        let labels = self.snapshot.nodes.first?.labels ?? [:]
        return keys.lazy.compactMap { labels[$0] }.first
    }

    private static func value(of refresh: PageRefresh) -> ReportValue {
        .object([.init("url", .string(refresh.url)), .init("seconds", .integer(refresh.everySeconds))])
    }

    private func clusterValue(_ machines: [NodeName: NodeMachine]) -> ReportValue {
        let nodes = self.snapshot.nodes.filter { !$0.devicePools.isEmpty || ClaimedCards($0) != nil }
        let positions = Dictionary(
            nodes.enumerated().map { ($0.element.name, $0.offset) }, uniquingKeysWith: { first, _ in first })
        let uses: [NodeName: [PoolUse]] = self.plan.reservations.isEmpty ? [:] : self.poolUses()
        let nodeValues: [ReportValue] = nodes.map { node in
            var members: [ReportValue.Member] = self.pageMembers(of: node) + (machines[node.name]?.members ?? [])
            let reservedCount: Int = uses[node.name, default: []].reduce(0) { $0 + $1.reservedCount }
            if reservedCount > 0 { members.append(.init("reservedCount", .integer(reservedCount))) }
            return .object(members)
        }
        let waiting: [ReportValue] = self.pendingGPUs().map {
            .object([.init("pod", .string($0.pod.key.description)), .init("gpus", .integer($0.gpuCount))])
        }
        return .object([
            .init("nodesWithoutGPUs", .integer(self.snapshot.nodes.count - nodes.count)),
            .init("levels", .strings(self.snapshot.topology.levels.map(\.name))),
            .init("nodes", .array(nodeValues)),
            .init("pods", .array(self.holders(positions, nodes))),
            .init("waiting", .array(waiting)),
        ])
    }

    private func pageMembers(of node: NodeState) -> [ReportValue.Member] {
        let zone = self.snapshot.topology.levels.firstIndex { $0.labelKey == Self.zoneLabel }
            .flatMap { node.topologyPath.indices.contains($0) ? node.topologyPath[$0] : nil }
        return [
            .init("name", .string(node.name.rawValue)),
            .init("zone", .optional(zone ?? node.labels[Self.zoneLabel])),
            .init("path", .array(node.topologyPath.map(ReportValue.optional))),
            .init("nvlink", .optional(node.nvlinkDomain)),
            .init("instanceType", .optional(node.labels["node.kubernetes.io/instance-type"])),
            .init(
                "pools", .array(node.devicePools.map(Self.value(of:)) + [ClaimedCards(node)?.value].compactMap(\.self))),
        ]
    }

    private static let zoneLabel = "topology.kubernetes.io/zone"

    private static func value(of pool: DevicePool) -> ReportValue {
        .object([
            .init("resource", .string(pool.resource.rawValue)),
            .init("product", .optional(pool.product)),
            .init("memoryMiB", .optional(pool.memoryMiBPerDevice)),
            .init("mig", .optional(pool.migProfile)),
            .init("devices", .integer(pool.deviceCount)),
            .init("slots", .integer(pool.slotsPerDevice)),
        ])
    }

    /// The pods that hold devices now, and the pods that get devices in this plan.
    private func holders(_ positions: [NodeName: Int], _ nodes: [NodeState]) -> [ReportValue] {
        let held = self.snapshot.heldDevices()
        var holders: [ReportValue] = []
        let lender: Int32 =
            self.snapshot.pods.lazy.filter { $0.replica != nil && $0.usesDevices }.map(\.priority).max() ?? .min
        let borrowers: Set<String> = Set(self.plan.shares.filter { $0.borrowed > 0 }.map(\.owner))
        func role(of pod: PodState) -> [ReportValue.Member] {
            if let service = pod.replica?.service { return [.init("service", .string(service.title))] }
            let isLent: Bool =
                pod.isEvictable && pod.priority < lender
                || pod.mustReturnLoan && lender > .min && borrowers.contains(self.queuePolicy.owner(of: pod))
            return isLent ? [.init("isLent", .bool(true))] : []
        }
        let claiming = self.snapshot.pods.indices.filter { !self.snapshot.pods[$0].claimedDevices.isEmpty }
        for index in Set(held.keys).union(claiming).sorted() {
            let pod = self.snapshot.pods[index]
            guard let name = pod.node, let node = positions[name] else { continue }
            var place = Assignment(pod: pod.key, node: name, devices: held[index] ?? [], rank: pod.rank)
            place.claimedDevices = pod.claimedDevices
            holders.append(.object(self.members(of: pod, place, nodes[node], node, starts: false) + role(of: pod)))
        }
        for assignment in self.plan.assignments
        where !assignment.devices.isEmpty || !assignment.claimedDevices.isEmpty {
            guard let node = positions[assignment.node], let pod = self.pod(assignment.pod) else { continue }
            holders.append(.object(self.members(of: pod, assignment, nodes[node], node, starts: true) + role(of: pod)))
        }
        return holders
    }

    private func members(
        of pod: PodState, _ held: Assignment, _ node: NodeState, _ position: Int, starts: Bool
    ) -> [ReportValue.Member] {
        var places = held.devices.compactMap { device in
            node.devicePools.firstIndex { $0.resource == device.resource }
                .map { ReportValue.array([.integer($0), .integer(device.index)]) }
        }
        if !held.claimedDevices.isEmpty, let cards = ClaimedCards(node) {
            places += cards.places(of: held.claimedDevices, pool: node.devicePools.count)
        }
        return [
            .init("pod", .string(pod.key.description)),
            .init("group", .optional(self.topLevelGroup(of: pod.key)?.description)),
            .init("rank", .optional(held.rank.map(Int64.init))),
            .init("node", .integer(position)),
            .init("devices", .array(places)),
            .init("starts", .bool(starts)),
            .init("created", .integer(pod.creationSeconds)),
        ]
    }

    /// The number of GPUs that each pending pod requests. Pods that request none are left out.
    func pendingGPUs() -> [(pod: PodState, gpuCount: Int)] {
        let notGPUs = self.selectionsWithoutAccelerators()
        return self.plan.pending.compactMap { pending in
            guard var pod = self.pod(pending.pod) else { return nil }
            for index in pod.constraints.deviceClaims.indices {
                pod.constraints.deviceClaims[index].requests.removeAll { request in
                    request.alternatives.allSatisfy { notGPUs.contains($0.selection) }
                }
            }
            guard pod.deviceCount > 0 else { return nil }
            return (pod: pod, gpuCount: pod.deviceCount)
        }
    }

    /// The device selections of claims that match other devices than accelerators, such as network interfaces.
    private func selectionsWithoutAccelerators() -> Set<DeviceSelection> {
        var found: Set<DeviceSelection> = []
        for inventory in self.snapshot.nodes.compactMap(\.claimableDevices) {
            for (selection, selected) in inventory.selections {
                if let first = selected.matching.first, !inventory.devices[first].isAccelerator {
                    found.insert(selection)
                }
            }
        }
        return found
    }

    /// A 64-bit FNV-1a hash, which is the same on every replica.
    private static func digest(of text: String) -> String {
        String(FNV1a.hash(text.utf8), radix: 16)
    }
}
