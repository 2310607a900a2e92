import SchedulingModel

/// A service with its replicas, and what they hold now.
struct ServiceLine {
    let key: ServiceKey
    let state: ServiceState
    fileprivate(set) var cost: CostRate = CostRate()
    fileprivate(set) var nodes: Set<NodeName> = []
    /// Whether one of these has no price.
    fileprivate(set) var isCostIncomplete: Bool = false

    var value: ReportValue {
        .object([
            .init("name", .string(self.key.title)), .init("wantedReplicas", .integer(self.state.wantedCount)),
            .init("readyReplicas", .integer(self.state.readyCount)),
            .init("waitingReplicas", .integer(self.state.waitingCount)), .init("nodes", .integer(self.nodes.count)),
            .init("gpus", .rounded(self.cost.gpus)), .init("usdPerHour", .rounded(self.cost.usdPerHour)),
        ])
    }

    /// The lines above the explanation of one of its pods.
    func lines(_ style: TableStyle) -> [String] {
        var columns: AlignedColumns = AlignedColumns()
        let waiting: String = self.state.waitingCount > 0 ? ", \(self.state.waitingCount) without a node" : ""
        columns.add("replicas", "\(self.state.readyCount) of \(self.state.wantedCount) ready" + waiting)
        if self.cost.gpus > 0 {
            let count: Double = (self.cost.gpus * 100).rounded() / 100
            let gpus: String = Int(exactly: count).map(String.init) ?? String(count)
            columns.add("GPUs", "\(gpus) on \(AmountText.count(self.nodes.count, "node"))")
        }
        if let microUSD = Int64(exactly: (self.cost.usdPerHour * 1e6).rounded()), microUSD > 0 {
            columns.add(
                "cost", (self.isCostIncomplete ? "at least " : "") + "\(PurchaseReport.text(microUSD)) USD per hour")
        }
        return [style.heading(self.key.title)] + columns.lines(indentation: 2)
    }
}

extension PlanReport {
    /// The services with devices, by name.
    func serviceLines(_ machines: [NodeName: NodeMachine]) -> [ServiceLine] {
        var lines: [ServiceKey: ServiceLine] = [:]
        for (key, state) in ServiceState.all(in: self.snapshot) { lines[key] = ServiceLine(key: key, state: state) }
        guard !lines.isEmpty else { return [] }
        self.forEachHolder { pod, node, share in
            guard let service = pod.replica?.service else { return }
            lines[service]?.cost.add(share, of: machines[node])
            lines[service]?.nodes.insert(node)
            if machines[node]?.dollarsPerHour == nil { lines[service]?.isCostIncomplete = true }
        }
        return lines.values.sorted { $0.key < $1.key }
    }
}
