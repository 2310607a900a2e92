import SchedulingModel

extension PlanReport {
    /// Gangs up to this size are listed pod by pod; larger ones with a range of ranks per line.
    private static var listedMemberCount: Int { 16 }

    func gangSection(_ style: TableStyle) -> [String] {
        let members = Dictionary(grouping: self.placementsInOrder().filter { $0.group != nil }) { $0.group }
        let placed = self.plan.groups.filter { members[$0.group] != nil }
        guard !placed.isEmpty else { return [] }
        let gangs = placed.map { PlacedGang(group: $0, members: members[$0.group]?.map(\.assignment) ?? []) }
        var lines = [style.heading("Gangs that would be placed")]
        for equals in gangs.grouped(by: self.likeness) {
            let first = equals[0]
            if equals.count == 1 {
                lines.append("  " + self.headline(of: first, style))
                lines += self.memberLines(first.members)
            } else {
                lines += self.lines(ofEqual: equals, style)
            }
            lines += first.group.notes.map { "    " + style.quiet("note: ") + $0 }
        }
        return lines
    }

    private struct PlacedGang {
        let group: GroupPlacement
        let members: [Assignment]
    }

    /// Gangs with the same likeness differ only in their names and nodes.
    private struct Likeness: Hashable {
        let namespace: String
        let counts: [Int]
        let devices: [String]
        let notes: [String]
        let allReduce: AllReducePrediction?
    }

    private func likeness(of gang: PlacedGang) -> Likeness {
        let group = gang.group
        return Likeness(
            namespace: group.group.namespace,
            counts: [group.memberCount, group.placedCount, group.minPods, group.crossDomainHops],
            devices: gang.members.map(self.deviceSummary), notes: group.notes, allReduce: group.allReduce)
    }

    /// For example `8 gangs ml/serve-{0..7}`. The gangs are in one namespace.
    static func names(ofGangs gangs: [PodGroupKey]) -> String {
        let names = AmountText.list(NameFolding.fold(gangs.map(\.name)))
        return "\(gangs.count) gangs \(gangs.first?.namespace ?? "")/\(names)"
    }

    /// One headline, and one row for each gang.
    private func lines(ofEqual gangs: [PlacedGang], _ style: TableStyle) -> [String] {
        let first = gangs[0]
        var columns = AlignedColumns()
        columns.add("GANG", "NODES", "PLACE", "DEVICES EACH")
        let devices = AmountText.list(first.members.map(self.deviceSummary).grouped { $0 }.map { $0[0] })
        for gang in gangs.sorted(by: { NameFolding.isOrdered($0.group.group.name, $1.group.group.name) }) {
            let nodes = NameFolding.fold(Set(gang.members.map(\.node.rawValue)).sorted())
            columns.add(gang.group.group.name, AmountText.list(nodes), self.place(of: gang.group) ?? "", devices)
        }
        let names = style.heading(Self.names(ofGangs: gangs.map(\.group.group)))
        return ["  \(names): each " + self.facts(of: first.group, place: nil, style)] + columns.lines(indentation: 4)
    }

    private func headline(of gang: PlacedGang, _ style: TableStyle) -> String {
        let places: [String] = [self.place(of: gang.group), self.cliques(of: gang)].compactMap(\.self)
        return style.heading(gang.group.group.description) + ": "
            + self.facts(of: gang.group, place: places.isEmpty ? nil : places.joined(separator: "; "), style)
    }

    /// For example `over 2 NVLink domains: a.1 and b.1`. Nil unless the plan places the whole gang in several.
    private func cliques(of gang: PlacedGang) -> String? {
        let names: [String] = Set(gang.members.compactMap { self.node($0.node)?.nvlinkDomain }).sorted()
        guard names.count > 1, gang.members.count == gang.group.placedCount else { return nil }
        return "over \(names.count) NVLink domains: \(AmountText.list(names))"
    }

    private func facts(of group: GroupPlacement, place: String?, _ style: TableStyle) -> String {
        var parts = [
            style.good("\(group.placedCount) of \(group.memberCount) placed") + " (min \(group.minPods))"
        ]
        if let place { parts.append(place) }
        if group.crossDomainHops > 0 { parts.append(AmountText.count(group.crossDomainHops, "cross-domain hop")) }
        if let allReduce = group.allReduce { parts.append(Self.text(of: allReduce)) }
        return parts.joined(separator: "; ")
    }

    /// For example `in rack r7`, or `over 3 domains of block: b1, b2 and b3`.
    func place(of group: GroupPlacement) -> String? {
        if let axis = group.axis, let domain = group.domains.first {
            let level = self.snapshot.topology.name(of: axis)
            return (axis == .host ? "on node " : "in \(level) ") + ReasonText.text(of: domain)
        }
        guard let first = group.domains.first else { return nil }
        if first.axis == .host { return "on \(AmountText.count(group.domains.count, "node"))" }
        let level = self.snapshot.topology.name(of: first.axis)
        return "over \(AmountText.count(group.domains.count, "domain")) of \(level): "
            + AmountText.list(group.domains.map(ReasonText.text(of:)))
    }

    static func text(of prediction: AllReducePrediction) -> String {
        "all-reduce of \(AmountText.bytes(prediction.payloadBytes)) in \(AmountText.seconds(prediction.seconds))"
            + " (bound \(AmountText.seconds(prediction.boundSeconds)))"
    }

    private func memberLines(_ members: [Assignment]) -> [String] {
        var columns = AlignedColumns()
        let level = self.snapshot.topology.levels.last
        columns.add("RANK", "POD", "NODE", level?.name.uppercased() ?? "", "DEVICES EACH")
        if members.count <= Self.listedMemberCount {
            for member in members {
                columns.add(
                    member.rank.map(String.init) ?? "-", member.pod.name, member.node.rawValue,
                    self.narrowestDomain(of: member.node), self.deviceSummary(member))
            }
        } else {
            for run in self.runs(of: members) {
                columns.add(
                    Self.rankRange(run), NameFolding.text(run.map(\.pod.name)),
                    AmountText.list(NameFolding.fold(Set(run.map(\.node.rawValue)).sorted())),
                    self.narrowestDomain(of: run[0].node), self.deviceSummary(run[0]))
            }
        }
        return columns.lines(indentation: 4)
    }

    private static func rankRange(_ run: [Assignment]) -> String {
        guard let low = run.first?.rank, let high = run.last?.rank else { return "-" }
        return low == high ? "\(low)" : "\(low)-\(high)"
    }

    /// Groups consecutive ranks in the same narrowest domain with equal devices.
    private func runs(of members: [Assignment]) -> [[Assignment]] {
        var runs: [[Assignment]] = []
        for member in members {
            if let last = runs.last?.last,
                self.narrowestDomain(of: last.node) == self.narrowestDomain(of: member.node),
                self.deviceSummary(last) == self.deviceSummary(member)
            {
                runs[runs.count - 1].append(member)
            } else {
                runs.append([member])
            }
        }
        return runs
    }

    private func narrowestDomain(of name: NodeName) -> String {
        guard let node = self.node(name), let level = self.snapshot.topology.levels.indices.last else { return "" }
        return ReasonText.text(of: node.domain(on: .level(level)))
    }
}
