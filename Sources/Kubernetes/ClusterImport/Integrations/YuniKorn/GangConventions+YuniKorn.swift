import KubernetesAPI
import SchedulingModel

extension GangConventions {
    static func yuniKornClaim(_ pod: Pod) -> GangClaim? {
        guard let taskGroup = pod.metadata.annotations[YuniKornKeys.taskGroup]?.nonEmpty,
            let application = YuniKornKeys.applicationIDs.lazy.compactMap({ pod.metadata.labels[$0]?.nonEmpty })
                .first
        else { return nil }
        return GangClaim(identity: pod.identity(.yunikorn, application), path: [taskGroup])
    }

    /// Every member's annotation `task-groups` lists all task groups of the application.
    static func yuniKorn(_ group: GangGroup) -> GangDeclaration {
        guard let name = group.path.last else { return GangDeclaration() }
        for member in group.members {
            guard let text = member.metadata.annotations[YuniKornKeys.taskGroups] else { continue }
            let taskGroup = JSONText.elements(text).first { $0["name"]?.string == name }
            guard let minimum = taskGroup?["minMember"]?.integer, (0...Int64(Int32.max)).contains(minimum) else {
                continue
            }
            return GangDeclaration(minMember: Int(minimum))
        }
        return GangDeclaration()
    }
}
