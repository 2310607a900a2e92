import KubernetesAPI
import SchedulingModel

extension GangConventions {
    func coscheduling(_ group: GangGroup) -> GangDeclaration {
        guard let declared = self.catalog.coscheduling[group.key] else { return self.missingObject("PodGroup", group) }
        var declaration = GangDeclaration(
            minMember: declared.minMember.map { max(1, $0) },
            desiredMembers: self.workloadDeclaration(of: group.members)?.desiredMembers)
        declaration.topology = TopologyWish(declared.metadata.annotations).levels.constraints(self.topology)
        declaration.topologyWait = declared.metadata.annotations[BerthKeys.topologyWait]
        if declared.hasErrors, declared.minMember == nil {
            declaration.problem = "the PodGroup's minMember cannot be read"
        }
        return declaration
    }
}

extension GangCatalog {
    var coscheduling: Declared<CoschedulingPodGroup> { self.all(.coschedulingPodGroup) }
}
