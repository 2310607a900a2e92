import KubernetesAPI
import SchedulingModel

extension Integration {
    /// YuniKorn's task groups.
    static let yuniKorn = Integration(
        gangs: [
            GangRule(
                .yunikorn, markers: [.annotation(YuniKornKeys.taskGroup)], claim: { GangConventions.yuniKornClaim($1) },
                declaration: { GangConventions.yuniKorn($1) })
        ],
        removeStandIns: { objects in
            let placeholders = YuniKornPlaceholders(objects)
            objects = placeholders.objects
            return placeholders.doubts
        })
}

enum YuniKornKeys {
    static let applicationIDs = ["yunikorn.apache.org/app-id", "applicationId"]
    static let taskGroup = "yunikorn.apache.org/task-group-name"
    static let taskGroups = "yunikorn.apache.org/task-groups"
}
