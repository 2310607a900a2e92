import SchedulingModel

extension ScenarioWorld {
    /// `attaches=driver:count,…` limits the volumes of a node. `declares=feature,…` lists its features.
    func addStorage(to node: inout NodeState, _ line: inout ScenarioLine) throws(ScenarioError) {
        for limit in try line.parsed("attaches", ScenarioExpression.amounts) ?? [] {
            node.volumeLimits[limit.name] = Int(limit.amount)
        }
        node.declaredFeatures = Set(try line.value("declares")?.split(separator: ",").map(String.init) ?? [])
    }

    /// Volumes and features that a pod uses: `volumes=driver:count` for its own volumes, `sharesVolume=driver:name`,
    /// `onePodClaim=name`, `disk=name` or `diskReadOnly=name`, `localDisks=count:node,…` for claims that take one local
    /// disk each, and `needs=feature`.
    func addVolumeUses(to pod: inout PodState, _ line: inout ScenarioLine) throws(ScenarioError) {
        var uses: [VolumeUse] = []
        for own in try line.parsed("volumes", ScenarioExpression.amounts) ?? [] {
            uses.append(.attached(driver: own.name, count: Int(own.amount)))
        }
        if let text = try line.value("sharesVolume") {
            let parts = text.split(separator: ":")
            guard parts.count == 2 else { throw line.error("sharesVolume=\(text): expected driver:name") }
            uses.append(.shared(volume: String(parts[1]), driver: String(parts[0])))
        }
        if let claim = try line.value("onePodClaim") { uses.append(.onePod(claim: claim)) }
        if let disk = try line.value("disk") { uses.append(.inlineDisk(name: disk, isReadOnly: false)) }
        if let disk = try line.value("diskReadOnly") { uses.append(.inlineDisk(name: disk, isReadOnly: true)) }
        if let text = try line.value("localDisks") {
            let parts = text.split(separator: ":")
            guard parts.count == 2, let count = Int(parts[0]) else {
                throw line.error("localDisks=\(text): expected count:node,…")
            }
            let disks = parts[1].split(separator: ",").enumerated().map {
                FreeVolume.local("disk-\($0)", on: String($1))
            }
            uses += Array(repeating: .takesOne(of: disks, storageClass: "local"), count: count)
        }
        pod.constraints.volumeUses = uses
        pod.constraints.nodeFeatures = try line.value("needs").map { [$0] } ?? []
    }
}

extension FreeVolume {
    /// A disk that only one node can reach.
    static func local(_ name: String, on node: String) -> FreeVolume {
        let isNode = LabelRequirement(key: "metadata.name", .isIn([node]))
        return FreeVolume(name: name, nodes: [NodeSelector([NodeSelectorTerm(fields: [isNode])])])
    }
}
