import SchedulingModel

extension PlanReport {
    static let mixedModelWarning: String = "GangMixesGPUModels"

    /// Names the gangs whose members ask for the same GPUs, and have or get different models.
    package var mixedModelWarnings: [PlanWarning] {
        struct Role: Hashable {
            let gang: PodGroupKey
            let selector: [String: String]
            let affinity: NodeSelector?
        }
        let placed: [PodKey: NodeName] = Dictionary(self.plan.assignments.map { ($0.pod, $0.node) }) { $1 }
        var firstNodes: [Role: NodeState] = [:]
        var models: [PodGroupKey: Set<String>] = [:]
        for pod in self.snapshot.pods where pod.group != nil && pod.usesDevices && !pod.isTerminating {
            guard let node = (pod.node ?? placed[pod.key]).flatMap(self.node),
                let gang = self.topLevelGroup(of: pod.key)
            else { continue }
            let role: Role = Role(
                gang: gang, selector: pod.constraints.nodeSelector,
                affinity: pod.constraints.requiredNodeAffinity?.withoutNames)
            let first: NodeState = firstNodes[role] ?? node
            firstNodes[role] = first
            if node.hasOtherModel(than: first) {
                models[gang, default: []].formUnion([first, node].compactMap(\.gpuProduct))
            }
        }
        guard !models.isEmpty else { return [] }
        let gangs: [PodGroupKey] = models.keys.sorted()
        let list: String = AmountText.list(
            gangs.map { "\($0) (\(models[$0, default: []].sorted().joined(separator: ", ")))" })
        return [
            PlanWarning(
                code: Self.mixedModelWarning,
                message:
                    "GPUs of several models serve \(list), and the slowest sets the pace; to wait for one model, select it",
                objects: gangs.map(\.description))
        ]
    }
}
