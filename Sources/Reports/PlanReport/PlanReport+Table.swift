import SchedulingModel

extension PlanReport {
    /// The plan as text for the terminal: the verdict, placed gangs and pods, pending pods with reasons, and a summary.
    public func table(style: TableStyle = TableStyle()) -> String { style.text(ofSections: self.sections) }

    private func sections(_ style: TableStyle) -> [[String]] {
        [
            [self.verdict(style)] + self.stalledGangLines(style),
            self.warningSection(style), self.queuedSection(style), self.gangSection(style),
            self.singlesSection(style), self.pendingSection(style), self.queueSection(style),
            self.shareSection(style), self.moveSection(style), self.preemptionSection(style),
            self.purchases?.section(style, highestPrice: self.highestPrice) ?? [],
            self.repeatedWorkSection(style), self.checkpointSection(style),
            self.healthSection(style),
            self.summarySection(style),
        ]
    }

    // MARK: Single pods

    private func singlesSection(_ style: TableStyle) -> [String] {
        let singles = self.placementsInOrder().filter { $0.group == nil }.map(\.assignment)
        guard !singles.isEmpty else { return [] }
        var alike: [SingleKey: [String]] = [:]
        for single in singles {
            let key = SingleKey(
                namespace: single.pod.namespace, node: single.node, devices: self.deviceSummary(single))
            alike[key, default: []].append(single.pod.name)
        }
        let rows = alike.map { (key: $0.key, pods: NameFolding.text($0.value)) }
            .sorted { ($0.key.namespace, $0.pods, $0.key.node) < ($1.key.namespace, $1.pods, $1.key.node) }
        var columns = AlignedColumns()
        columns.add("NAMESPACE", "PODS", "NODE", "DEVICES EACH")
        for row in rows { columns.add(row.key.namespace, row.pods, row.key.node.rawValue, row.key.devices) }
        return [style.heading("Pods that would be placed")] + columns.lines(indentation: 2)
    }

    /// Placed pods with the same key share one row of the table.
    private struct SingleKey: Hashable {
        var namespace: String
        var node: NodeName
        var devices: String
    }

    // MARK: Summary

    private func summarySection(_ style: TableStyle) -> [String] {
        let summary = self.plan.summary
        var columns = AlignedColumns()
        columns.add("nodes", String(summary.nodeCount))
        columns.add(
            "GPUs",
            "\(summary.acceleratorsAllocatable) allocatable, \(summary.acceleratorsAllocatedBefore) allocated before, "
                + "\(summary.acceleratorsAllocatedAfter) after")
        if summary.unusableAccelerators > 0 {
            let gpus = AmountText.count(summary.unusableAccelerators, "free GPU")
            columns.add("unusable", "\(gpus) on nodes where no pending pod fits")
        }
        if let packing { columns.add("packing", packing.text) }
        if summary.pendingPods > 0, summary.demand.asked > 0 {
            columns.add("served", Self.served(summary.demand) + (self.purchases == nil ? "" : " without new nodes"))
        }
        let leftOut = self.leftOut()
        if !leftOut.isEmpty { columns.add("not planned", leftOut.joined(separator: ", ")) }
        if summary.searchLimitReached {
            columns.add("note", "a search limit was reached, so more pods may fit")
        }
        if summary.fixLimitReached {
            columns.add(
                "note", "only the first pending workloads were searched for a fix; berth explain searches for any")
        }
        return [style.heading("Summary")] + columns.lines(indentation: 2)
    }

    private static func served(_ demand: ServedDevices) -> String {
        "\(AmountText.oneDecimal(demand.served)) of \(AmountText.oneDecimal(demand.asked)) requested GPUs; "
            + "no plan can serve more than \(AmountText.oneDecimal(demand.atMost))"
    }

    private func leftOut() -> [String] {
        let summary = self.plan.summary
        var parts: [String] = []
        if summary.gatedElsewhere > 0 {
            parts.append("\(AmountText.count(summary.gatedElsewhere, "pod")) held by another scheduling gate")
        }
        if summary.foreignScheduler > 0 {
            parts.append("\(AmountText.count(summary.foreignScheduler, "pod")) of another scheduler")
        }
        let kinds = self.ignoredObjects.sorted { $0.key < $1.key }
        if !kinds.isEmpty {
            parts.append("objects of other kinds: " + kinds.map { "\($0.value) \($0.key)" }.joined(separator: ", "))
        }
        return parts
    }
}
