import KubernetesAPI
import SchedulingModel

/// Emulates the ResourceQuota admission plugin: rejects new pods that would exceed a quota of their namespace.
struct QuotaReview {
    private struct Account {
        let quota: ResourceQuota
        /// Amounts by resource, under the names that the quota uses.
        var used: [String: Int64]
    }

    private var accounts: [Account]
    /// Whether a container must state the resources that a quota limits.
    var requiresAmounts: Bool = true

    /// - Parameter existing: The namespace's pods that have not terminated. The initial usage is their sum, or each
    ///   quota's `status.used` if there are no such pods.
    init(_ quotas: [ResourceQuota], existing: [Pod]) {
        let usages = existing.map(PodUsage.init)
        self.accounts = quotas.map { quota in
            let counted = usages.filter { $0.isWithin(quota.scopes) }
            let used = quota.hard.keys.map { name in
                let stated = quota.used[name].map { Self.amount($0, of: name) } ?? 0
                return (name, usages.isEmpty ? stated : counted.reduce(0) { $0.addingSaturated($1[name]) })
            }
            return Account(quota: quota, used: Dictionary(used) { $1 })
        }
    }

    /// Rejects the pod if it would exceed a quota. Otherwise adds the pod to the usage of the quotas.
    ///
    /// - Returns: Why the pod is refused; nil if it is admitted.
    mutating func admit(_ pod: Pod) -> Problem? {
        let usage = PodUsage(pod)
        let concerned = self.accounts.indices.filter { usage.isWithin(self.accounts[$0].quota.scopes) }
        for index in concerned {
            if let problem = self.refusal(of: usage, by: self.accounts[index]) { return problem }
        }
        for index in concerned {
            for name in self.accounts[index].quota.hard.keys {
                self.accounts[index].used[name] = (self.accounts[index].used[name] ?? 0).addingSaturated(usage[name])
            }
        }
        return nil
    }

    private func refusal(of usage: PodUsage, by account: Account) -> Problem? {
        let title = "ResourceQuota \(account.quota.metadata.planNamespace)/\(account.quota.metadata.name)"
        for (name, most) in account.quota.hard.sorted(by: { $0.key < $1.key }) {
            if self.requiresAmounts, PodUsage.named.contains(PodUsage.canonical(name)),
                let container = usage.containerWithout(PodUsage.canonical(name))
            {
                return .error(
                    "resources of the container \(container)", found: "no amount for \(PodUsage.canonical(name))",
                    expected: "an amount, because \(title) limits it")
            }
            // The API server accepts a `limits.` quota for an extended resource, but never enforces it.
            if name.hasPrefix("limits."), name.contains("/"),
                !PodUsage.limitedByHAMi.contains(String(name.trimmingPrefix("limits.")))
            {
                continue
            }
            let (asked, used) = (usage[name], account.used[name] ?? 0)
            guard asked > 0, used.addingSaturated(asked) > Self.amount(most, of: name) else { continue }
            return .error(
                nil,
                found:
                    "a request for \(Self.text(asked, of: name)) of \(name) in addition to \(Self.text(used, of: name)) by other pods",
                expected: "at most \(most) in total (\(title))")
        }
        return nil
    }

    /// The amount in the unit that `ResourceAmounts` uses for the resource.
    private static func amount(_ quantity: Quantity, of resource: String) -> Int64 {
        resource.hasSuffix("cpu") ? quantity.thousandths(rounding: .down) : quantity.units(rounding: .down)
    }

    private static func text(_ amount: Int64, of resource: String) -> String {
        if resource.hasSuffix("cpu") { return amount % 1000 == 0 ? "\(amount / 1000)" : "\(amount)m" }
        let isInBytes = resource.hasSuffix("memory") || resource.hasSuffix("storage")
        return isInBytes && amount >= 1 << 20 ? "\(amount >> 20)Mi" : "\(amount)"
    }
}

extension IncrementalImporter {
    /// Checks the new pods of all namespaces with quotas, in order of pod name.
    func reviewQuotas() {
        let quotas: [ResourceQuota] = self.objects.all(.resourceQuota)
        let byNamespace = Dictionary(grouping: quotas, by: \.metadata.planNamespace)
        for namespace in self.reviewedNamespaces.union(byNamespace.keys).sorted() {
            let pods = (self.pods[namespace] ?? [:]).values.sorted { $0.key < $1.key }
            let existing = pods.filter { !$0.isNew }.compactMap(\.wire).filter { !$0.isTerminal }
            var review = QuotaReview(byNamespace[namespace] ?? [], existing: existing)
            for pod in pods {
                let refusal =
                    pod.isNew
                    ? pod.wire.flatMap { review.admit(PodAdmission(objects: self.objects).outcome(of: $0).pod) } : nil
                guard refusal != pod.refusal else { continue }
                pod.refusal = refusal
                self.markStale(pod)
            }
        }
        self.reviewedNamespaces = Set(byNamespace.keys)
    }
}

extension TrackedPod {
    /// Whether the pod does not exist in the cluster yet, so that admission still applies.
    fileprivate var isNew: Bool { self.wire.map { self.object == nil || !$0.existsInCluster } ?? false }
}
