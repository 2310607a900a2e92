import KubernetesAPI

/// A ResourceClaim that all pods of a Kubernetes PodGroup share. A pod uses it if an entry in the pod's
/// `resourceClaims` has the same name and template as an entry in the PodGroup's.
struct GroupClaim {
    /// A placeholder name that identifies the claim across the group's pods until Kubernetes creates the claim.
    let sharedName: String
    /// The name of the ResourceClaim created from the template; nil before that.
    let claimName: String?

    /// Nil for a claim that belongs to the pod alone.
    init?(_ claim: PodResourceClaim, of pod: Pod, _ objects: ObjectDirectory) {
        let namespace = pod.metadata.planNamespace
        guard let template = claim.resourceClaimTemplateName, let group = pod.spec.schedulingGroupName,
            let declared = objects.entry(.kubernetesPodGroup, namespace, group)?.object.value,
            let claims = declared["spec"]?["resourceClaims"],
            claims.elements.contains(where: { element in
                element["name"]?.string == claim.name && element["resourceClaimTemplateName"]?.string == template
            })
        else { return nil }
        let made = declared["status"]?["resourceClaimStatuses"]?.elements.first { $0["name"]?.string == claim.name }
        self.sharedName = "\(namespace)/\(group)/\(claim.name)"
        self.claimName = made?["resourceClaimName"]?.string
    }
}
