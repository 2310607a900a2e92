import KubernetesAPI
import SchedulingModel

extension GangConventions {
    static func kueue(_ group: GangGroup) -> GangDeclaration {
        let total = group.count(inAnnotation: KueueKeys.totalCount)
        return GangDeclaration(minMember: total, desiredMembers: total)
    }
}
