import Primitives
public import SchedulingModel

extension PlanReport {
    /// The node's name in `node/NAME`, as in kubectl. Nil for any other text, and for a pod or gang in a namespace
    /// called `node`.
    package func nodeName(in text: String) -> NodeName? {
        let parts = text.split(separator: "/", maxSplits: 1)
        guard parts.count == 2, ["node", "nodes", "no"].contains(parts[0].lowercased()),
            self.subject(named: text) == nil
        else { return nil }
        return NodeName(String(parts[1]))
    }

    /// Describes a node's machine, health, past faults, pods and reservations, and why it is kept although it is
    /// unused. Nil if the plan does not have the node.
    public func explanation(ofNode name: NodeName) -> String? {
        guard let node = self.node(name) else { return nil }
        let machine: NodeMachine? = self.fleet?.machines(of: [node]).first
        var lines = ["Node \(name)"] + Self.facts(of: node, machine) + Self.history(of: node) + self.podTable(on: name)
        lines += self.reservations(of: name)
        if node.drainSeconds != nil { lines += ["", "Drain"] + self.drainLines(of: [node]) }
        for gang in self.impairedGangs where gang.members.contains(where: { $0.node == name }) {
            lines += self.impairment(of: gang.gang, TableStyle())
        }
        lines += self.stuckLines(TableStyle()) { $0.node == name }
        lines += self.idleLines(TableStyle()) { $0.nodes.contains(name) }
        if let kept = self.keptNodes.first(where: { $0.node == name }) {
            lines += ["", "Unused, but not scaled down:"]
            lines += kept.reasons.map { "  \($0.rule.rawValue): \($0.text(for: self.audience))" }
        } else if node.drainSeconds == nil {
            let staying: [String] = self.snapshot.pods.filter { $0.node == name }.compactMap(self.moveLine)
            lines += staying.isEmpty ? [] : [""] + staying
        }
        return SafeText.lines(lines)
    }

    private static func facts(of node: NodeState, _ machine: NodeMachine?) -> [String] {
        let health = node.health
        var columns = AlignedColumns()
        let since = health.sinceSeconds.map { " since \(UTCCalendar.text(secondsSince1970: $0))" } ?? ""
        columns.add("health", health.state.rawValue + since)
        if let text = machine?.text { columns.add("machine", text) }
        if let transition = machine?.transition { columns.add("state", transition.text) }
        for report in node.healthFacts.reports {
            columns.add("reports", report.text + (report.isDoubted ? " (doubted: too many nodes report it)" : ""))
        }
        for pause in node.healthFacts.pauses { columns.add("refusals", Self.message(for: pause)) }
        if node.hasAccelerators { columns.add("GPU pods", Self.use(of: node, machine?.transition)) }
        if let end = node.endSeconds { columns.add("ends", WaitText.time(end)) }
        for devices in node.numa?.devices ?? [] {
            let free = devices.available.map(String.init).joined(separator: " + ")
            columns.add("NUMA", "\(node.numa?.policy.rawValue ?? ""); \(free) \(devices.resource) reported as free")
        }
        if node.healthFacts.isDueForRepair { columns.add("repair", "Berth moves the node's pods away") }
        return columns.lines(indentation: 2)
    }

    /// How Berth uses the node for new accelerator pods.
    private static func use(of node: NodeState, _ transition: NodeTransition?) -> String {
        if node.isClosed { return node.health.state == .healthy ? "no new ones: the node is cordoned" : "no new ones" }
        if let seconds = node.drainSeconds {
            return seconds == NodeDeparture.whenFree
                ? "no new ones: the node is drained" : "those that end by \(WaitText.time(seconds)), resume or serve"
        }
        if let transition, transition.kind != .starting { return "no new ones" }
        if node.isBeyondMonthlyLimit { return "no new jobs: the month's limit is reached (capacity.maxUSDPerMonth)" }
        if node.healthFacts.pauses.contains(where: { $0.isActive && $0.scope == .devices }) {
            return "paused for pods like those that the kubelet refused"
        }
        if let end = node.healthFacts.probationEndSeconds, node.faultRisk != .unhealthy {
            return
                "small work first; on probation until \(UTCCalendar.text(secondsSince1970: end)), so large gangs wait"
        }
        return switch node.faultRisk {
        case .usual: "any"
        case .repairedThisMonth: "large gangs last: repaired in the last 30 days"
        case .repairedThisWeek: "small work first, large gangs last: repaired in the last 7 days"
        case .repairedToday: "small work first, large gangs last: repaired in the last day"
        case .unhealthy: "only those that fit on no healthy node"
        }
    }

    private static func history(of node: NodeState) -> [String] {
        guard !node.healthFacts.faults.isEmpty else { return [] }
        var columns = AlignedColumns()
        columns.add("FROM", "TO", "SIGNAL")
        for fault in node.healthFacts.faults {
            columns.add(
                UTCCalendar.text(secondsSince1970: fault.startSeconds), fault.endSeconds.map(UTCCalendar.text) ?? "now",
                fault.signal)
        }
        return ["", "Faults of this machine"] + columns.lines(indentation: 2)
    }

    /// The waiting workloads for which the node's capacity is kept.
    private func reservations(of name: NodeName) -> [String] {
        var columns = AlignedColumns()
        var isEmpty = true
        func add(_ places: [PodKey], of workload: String? = nil, awaiting pods: [PodKey], cause: String) {
            guard let first = places.first else { return }
            let here = pods.filter { self.snapshot.podIndex(of: $0).map { self.snapshot.pods[$0].node } == name }
            if exchange(&isEmpty, with: false) { columns.add("FOR", "CAUSE", "WAITS HERE FOR") }
            columns.add(
                workload ?? self.topLevelGroup(of: first).map { "gang \($0)" } ?? "pod \(first)", cause,
                here.isEmpty ? "-" : AmountText.list(NameFolding.fold(here.map(\.description))))
        }
        for held in self.allReservations {
            let workload = held.standIn.map { ($0.workload.gang == nil ? "a pod of " : "gang ") + held.name }
            add(
                held.places.filter { $0.node == name }.map(\.pod), of: workload, awaiting: held.awaitedPods,
                cause: held.cause.rawValue)
        }
        return isEmpty ? [] : ["", "Reserved"] + columns.lines(indentation: 2)
    }

    private func podTable(on name: NodeName) -> [String] {
        let pods = self.snapshot.pods.filter { $0.node == name && !$0.isDaemonOrStaticPod && $0.standIn == nil }
        let title = ["", "\(AmountText.count(pods.count, "pod")) besides those of DaemonSets"]
        guard !pods.isEmpty else { return title }
        var columns = AlignedColumns()
        columns.add("POD", "DEVICES", "GANG")
        for pod in pods {
            let state: String = self.podsToEvict.contains(pod.key) ? " (to be evicted)" : " (terminating)"
            columns.add(
                pod.key.description + (pod.isTerminating ? state : ""), String(pod.deviceCount),
                self.gang(ofMember: pod.key)?.description ?? "-")
        }
        return title + columns.lines(indentation: 2)
    }
}
