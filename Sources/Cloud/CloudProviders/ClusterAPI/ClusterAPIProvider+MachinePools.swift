import BerthSettings

/// MachinePools whose machines cannot be deleted individually.
///
/// When the size of such a pool is reduced, the cloud chooses the machine, which may be one that runs a gang.
extension ClusterAPIProvider {
    /// The infrastructure kinds for which the cloud, not Berth, chooses the machine to delete on scale-down.
    /// cluster-api-provider-aws ignores the `delete-machine` annotation on its pools, and the managed pools of other
    /// providers have no Machine objects.
    private static let choosingKinds = [
        "AWSMachinePool", "AWSManagedMachinePool", "ROSAMachinePool", "AzureManagedMachinePool",
        "AzureASOManagedMachinePool", "GCPManagedMachinePool",
    ]

    /// Why Berth cannot choose which machine is deleted when the group's size is reduced; nil if it can.
    func reasonAgainstShrinking(_ group: ScalableGroup, machineCount: Int) -> String? {
        guard self.objects.kind == .machinePool else { return nil }
        let advice = "use a MachineDeployment"
        if Self.choosingKinds.contains(group.infrastructureKind) {
            return
                "MachinePool \(group.name): \(group.infrastructureKind) itself chooses the machine to delete; \(advice)"
        }
        guard group.replicas > 0, machineCount == 0 else { return nil }
        return "MachinePool \(group.name): found \(group.replicas) replicas without a Machine object; \(advice)"
    }
}
