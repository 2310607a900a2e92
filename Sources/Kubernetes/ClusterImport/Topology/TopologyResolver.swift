import SchedulingModel

/// Chooses the cluster's topology levels from the configuration and the labels of its nodes.
///
/// An empty label value counts as a missing label. The order of the nodes does not matter.
struct TopologyResolver {
    private let settings: BerthConfiguration.TopologySettings
    /// The levels that objects of the cluster declare; empty if `berth.yaml` sets the levels or a preset.
    private let declared: DeclaredTopology
    /// All label keys that are counted, each with the presets that have it as a fabric level.
    private var presetsByKey: [String: [TopologyPreset]] = [:]
    private var nodeCountByKey: [String: Int] = [:]
    /// For each preset, the number of nodes that carry at least one of its fabric labels.
    private var nodeCountByPreset: [TopologyPreset: Int] = [:]

    init(
        _ settings: BerthConfiguration.TopologySettings = BerthConfiguration.TopologySettings(),
        declared: DeclaredTopology = DeclaredTopology()
    ) {
        self.settings = settings
        let isOpen = settings.levels == nil && settings.preset == .auto
        self.declared = isOpen ? declared : DeclaredTopology()
        let others = TopologyPreset.zone.labelKeys + TopologyPreset.nvlinkLabelKeys + settings.nvlinkLabelKeys
        let named = self.declared.ladders.flatMap(\.self) + self.declared.hyperNodeLadder
        for key in others + (settings.levels ?? []).map(\.labelKey) + named { self.presetsByKey[key] = [] }
        for preset in TopologyPreset.allCases {
            for key in preset.fabricLevels.flatMap(\.labelKeys) { self.presetsByKey[key, default: []].append(preset) }
        }
    }

    /// Counts a node's labels.
    ///
    /// - Parameter delta: 1 to add them; -1 to remove those of a deleted or relabelled node.
    mutating func count(_ labels: [String: String], by delta: Int) {
        var presets: Set<TopologyPreset> = []
        for (key, value) in labels where !value.isEmpty {
            guard let owners = self.presetsByKey[key] else { continue }
            self.nodeCountByKey[key, default: 0] += delta
            presets.formUnion(owners)
        }
        for preset in presets { self.nodeCountByPreset[preset, default: 0] += delta }
    }

    static func value(of key: String, in labels: [String: String]) -> String? {
        labels[key].flatMap { $0.isEmpty ? nil : $0 }
    }

    func isOnSomeNode(_ key: String) -> Bool { self.nodeCountByKey[key, default: 0] > 0 }

    /// The preset whose fabric labels most nodes carry. Ties go to the first in `TopologyPreset`.
    var detectedPreset: TopologyPreset {
        var best = TopologyPreset.onPrem
        var bestCount = 0
        for preset in TopologyPreset.allCases {
            let count = self.nodeCountByPreset[preset, default: 0]
            if count > bestCount { (best, bestCount) = (preset, count) }
        }
        return best
    }

    /// The preset's levels from the zone down, without levels that no node has a label for.
    func levels(of preset: TopologyPreset) -> [TopologyLevel] {
        let preset = preset == .auto ? self.detectedPreset : preset
        return ([TopologyPreset.zone] + preset.fabricLevels).compactMap { level in
            // On a tie `max` returns the first key, which is the current spelling of the label.
            let key = level.labelKeys.max {
                self.nodeCountByKey[$0, default: 0] < self.nodeCountByKey[$1, default: 0]
            }
            guard let key, self.isOnSomeNode(key) else { return nil }
            return TopologyLevel(name: level.name, labelKey: key)
        }
    }

    /// The levels that an object of the cluster declares; nil if none does, or if a preset's labels already cover them.
    ///
    /// If there are several objects, the one whose narrowest level is on the most nodes is used. HyperNodes count only
    /// if no node label describes a network fabric. The zone is added above, unless it is among the levels or nodes
    /// have no zone label.
    private var declaredLevels: [TopologyLevel]? {
        let known = self.levels(of: .auto)
        let zone = known.first { $0.name == TopologyPreset.zone.name }
        let ladders = self.declared.ladders.map { $0.filter(self.isOnSomeNode) }.filter { !$0.isEmpty }
        var keys = ladders.max { self.order(of: $0) < self.order(of: $1) } ?? []
        if keys.isEmpty, known.count == (zone == nil ? 0 : 1) {
            keys = self.declared.hyperNodeLadder.filter(self.isOnSomeNode)
        }
        guard !keys.isEmpty, keys != known.map(\.labelKey).filter(keys.contains) else { return nil }
        var levels: [TopologyLevel] = []
        if let zone, !keys.contains(where: { $0 == zone.labelKey || self.declared.name(of: $0) == zone.name }),
            self.nodeCount(zone.labelKey) >= self.nodeCount(keys[0])
        {
            levels.append(zone)
        }
        for key in keys {
            let name = known.first { $0.labelKey == key }?.name ?? self.declared.name(of: key)
            let isTaken = BerthConfiguration.reservedLevelNames.contains(name) || levels.contains { $0.name == name }
            levels.append(TopologyLevel(name: isTaken ? key : name, labelKey: key))
        }
        return levels
    }

    private func order(of ladder: [String]) -> (Int, Int) { (ladder.last.map(self.nodeCount) ?? 0, ladder.count) }

    private func nodeCount(_ key: String) -> Int { self.nodeCountByKey[key, default: 0] }

    /// The label key that identifies NVLink domains in this cluster: the first of `keys` that any node has.
    ///
    /// Nodes without that label have no known NVLink domain, even if they have a less specific label. If no node has
    /// any of the keys, all keys are returned, so that a pod that names one of them still requests an NVLink domain.
    func nvlinkLabelKeys(among keys: [String]) -> [String] {
        keys.first { self.isOnSomeNode($0) }.map { [$0] } ?? keys
    }

    var topology: Topology {
        Topology(
            levels: self.settings.levels ?? self.declaredLevels ?? self.levels(of: self.settings.preset),
            nvlinkLabelKeys: self.nvlinkLabelKeys(among: self.settings.nvlinkLabelKeys))
    }
}

extension Topology {
    /// One value per level; nil if the node lacks the label.
    func path(of labels: [String: String]) -> [String?] {
        self.levels.map { TopologyResolver.value(of: $0.labelKey, in: labels) }
    }

    /// The node's NVLink domain: the value of the first key that it has.
    func nvlinkDomain(of labels: [String: String]) -> String? {
        self.nvlinkLabelKeys.lazy.compactMap { TopologyResolver.value(of: $0, in: labels) }.first
    }
}
