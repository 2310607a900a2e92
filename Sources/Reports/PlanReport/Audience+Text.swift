package import SchedulingModel

/// The words for objects that the audience may not see.
extension Audience {
    /// For example `pod ml/a`, or `a pod of another namespace`.
    package func name<Object>(_ noun: String, _ key: NamespacedName<Object>) -> String {
        self.visible(key).map { "\(noun) \($0)" } ?? Self.others(1, noun)
    }

    /// For example `namespace ml`, or `another namespace`.
    package func name(ofNamespace namespace: String) -> String {
        self.sees(namespace) ? "namespace \(namespace)" : "another namespace"
    }

    /// For example `2 pods of other namespaces and ml/a-{0..3}`. The count comes first, because a long list loses its end.
    func list(_ pods: [PodKey]) -> String {
        let own: [String] = pods.compactMap(self.visible).map(\.description)
        let hidden: [String] = own.count < pods.count ? [Self.others(pods.count - own.count, "pod")] : []
        return AmountText.list(hidden + NameFolding.fold(own))
    }

    /// For example `a pod of another namespace`, or `2 pods of other namespaces`.
    package static func others(_ count: Int, _ noun: String) -> String {
        count == 1 ? "a \(noun) of another namespace" : "\(count) \(noun)s of other namespaces"
    }
}

extension PlanReport {
    /// The report for the tenant of one namespace. Its texts about that namespace's work name nothing of another.
    package func confined(to namespace: String) -> PlanReport {
        var report: PlanReport = self
        report.reasons.audience = .tenant(of: namespace)
        // The other warnings are about the whole cluster.
        report.warnings.removeAll { $0.code != Self.pauseCode }
        return report
    }

    var audience: Audience { self.reasons.audience }
}
