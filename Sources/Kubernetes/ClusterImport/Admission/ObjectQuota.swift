import KubernetesAPI

/// The part of a namespace's quotas that limits object counts and storage, not the requests of pods.
struct ObjectQuota {
    private var accounts: [(quota: ResourceQuota, used: [String: Quantity])]

    /// - Parameter quotas: The namespace's quotas. Counting starts from their `status.used`.
    init(_ quotas: [ResourceQuota]) { self.accounts = quotas.map { ($0, $0.used) } }

    /// Returns why the new workload is rejected if it exceeds an object count quota. Otherwise adds it to the usage.
    mutating func admit(_ workload: WorkloadObject) -> Pod.Refusal? {
        guard workload.object.uid.isEmpty, !self.accounts.isEmpty else { return nil }
        let (plural, group) = (workload.kind.plural, workload.kind.group)
        return self.take(["count/" + (group.isEmpty ? plural : "\(plural).\(group)"): .one])
    }

    /// Checks the PersistentVolumeClaims that are created with the pod. Returns why the pod is rejected if a claim
    /// exceeds a quota, and otherwise adds the claims to the usage.
    mutating func admit(claimsOf pod: Pod) -> Pod.Refusal? {
        guard !self.accounts.isEmpty else { return nil }
        for case let claim? in pod.spec.volumes.map(\.claimTemplate) {
            var amounts: [String: Quantity] = [
                "requests.storage": claim.size, "persistentvolumeclaims": .one, "count/persistentvolumeclaims": .one,
            ]
            if let storageClass = claim.storageClassName {
                amounts["\(storageClass).storageclass.storage.k8s.io/requests.storage"] = claim.size
                amounts["\(storageClass).storageclass.storage.k8s.io/persistentvolumeclaims"] = .one
            }
            if let refusal = self.take(amounts) { return refusal }
        }
        return nil
    }

    private mutating func take(_ amounts: [String: Quantity]) -> Pod.Refusal? {
        for (quota, used) in self.accounts {
            for (name, amount) in amounts.sorted(by: { $0.key < $1.key }) {
                guard let most = quota.hard[name], most < (used[name] ?? .zero) + amount else { continue }
                let title = "ResourceQuota \(quota.metadata.planNamespace)/\(quota.metadata.name)"
                return Pod.Refusal(
                    nil, found: "\(name): \(amount.text) in addition to \((used[name] ?? .zero).text)",
                    expected: "at most \(most.text) (\(title))")
            }
        }
        for index in self.accounts.indices {
            for (name, amount) in amounts where self.accounts[index].quota.hard[name] != nil {
                self.accounts[index].used[name] = (self.accounts[index].used[name] ?? .zero) + amount
            }
        }
        return nil
    }
}

extension Quantity {
    fileprivate static let one = (try? Quantity(parsing: "1")) ?? .zero
}
