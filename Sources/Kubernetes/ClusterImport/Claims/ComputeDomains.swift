import KubernetesAPI
import SchedulingModel

/// Finds the ComputeDomain for which NVIDIA's driver creates a ResourceClaimTemplate.
struct ComputeDomainIndex {
    /// Names of ComputeDomains by ResourceClaimTemplate. If several domains name the same template, the driver creates
    /// the template for only one of them. Berth assumes that this is the first domain by name.
    private var domainsByTemplate: [ObjectKey: Set<String>] = [:]
    private var templates: [ObjectKey: ObjectKey] = [:]

    static func dependency(_ template: ObjectKey) -> Dependency { Dependency("the ComputeDomain of \(template)") }

    func domain(of template: ObjectKey) -> String? { self.domainsByTemplate[template]?.min() }

    /// - Parameter domain: Nil if it was deleted.
    /// - Returns: The dependencies that changed.
    mutating func put(_ domain: ComputeDomain?, _ key: ObjectKey) -> [Dependency] {
        let before = self.templates[key]
        let template = domain.map { ObjectKey(.resourceClaimTemplate, key.namespace, $0.claimTemplateName) }
        if let before {
            self.domainsByTemplate[before]?.remove(key.name)
            if self.domainsByTemplate[before]?.isEmpty ?? false { self.domainsByTemplate[before] = nil }
        }
        self.templates[key] = template
        if let template { self.domainsByTemplate[template, default: []].insert(key.name) }
        return [before, template].compactMap(\.self).map(Self.dependency)
    }
}

/// A ComputeDomain that a pod claims a channel of.
struct ComputeDomainClaim: Hashable {
    /// The ComputeDomain's UID, or its name if the pod's claim does not contain the UID.
    var id: String
    /// The ComputeDomain object; nil if it is not in the input.
    var object: ObjectKey?

    var name: String { self.object?.name ?? self.id }
}

extension ObjectDirectory {
    /// The ComputeDomain of which the pod claims a channel.
    func computeDomain(claimedBy pod: Pod) -> ComputeDomainClaim? {
        let namespace = pod.metadata.planNamespace
        for claim in pod.spec.resourceClaims {
            if let name = claim.resourceClaimTemplateName {
                let template: ResourceClaimTemplate? = self.read(.resourceClaimTemplate, namespace, name)
                let domain = self.computeDomain(ofTemplate: name, in: namespace)
                if let id = template?.spec.computeDomain ?? domain?.metadata.name {
                    let object = domain.map { ObjectKey(.computeDomain, namespace, $0.metadata.name) }
                    return ComputeDomainClaim(id: id, object: object)
                }
            } else if let name = claim.resourceClaimName,
                let object: ResourceClaim = self.read(.resourceClaim, namespace, name),
                let id = object.spec.computeDomain
            {
                return ComputeDomainClaim(id: id)
            }
        }
        return nil
    }
}

extension ResourceClaimSpec {
    /// The UID of the ComputeDomain of which a channel is claimed.
    fileprivate var computeDomain: String? { self.configuration.lazy.compactMap(\.computeDomain).first }
}
