package import SchedulingModel

/// Chooses the values of a pool's `openLabels`, as Karpenter does for a NodePool's requirement with `Exists`.
extension NodePool {
    /// The most sets of values for which one plan buys. Each adds a copy of the pool's offerings.
    fileprivate static let labelSetLimit: Int = 32

    /// The open labels among these whose values the pool allows, and a value for each other label that it requires.
    /// With any other labels, Karpenter would mark the new node as drifted.
    package func chosenLabels(in labels: [String: String]) -> [String: String] {
        Dictionary(grouping: self.openLabels, by: \.key).compactMapValues { requirements -> String? in
            for value in [labels[requirements[0].key], nil] where requirements.allSatisfy({ $0.matches(value: value) })
            {
                return value
            }
            return Self.value(meeting: requirements)
        }
    }

    /// The values that let all the pods run on one node: one set for each alternative of their node affinities.
    fileprivate func labelSets(for pods: [PodState]) -> [[String: String]] {
        let rules = pods.map(\.constraints)
        let selected = rules.flatMap(\.nodeSelector).map { LabelRequirement(key: $0.key, .isIn([$0.value])) }
        let affinities = rules.compactMap(\.requiredNodeAffinity?.terms)
        return (0..<max(1, affinities.map(\.count).max() ?? 0)).map { alternative in
            let wanted = selected + affinities.flatMap { $0.prefix(alternative + 1).last?.labels ?? [] }
            var labels: [String: String] = [:]
            for key in Set((wanted + self.openLabels).filter { !$0.matches(value: nil) }.map(\.key))
            where self.openLabels.contains(where: { $0.key == key }) {
                labels[key] = Self.value(meeting: (wanted + self.openLabels).filter { $0.key == key })
            }
            return self.chosenLabels(in: labels)
        }
    }

    /// The first valid value that meets all conditions; nil if none is found.
    private static func value(meeting requirements: [LabelRequirement]) -> String? {
        let named = requirements.flatMap { requirement -> [String] in
            switch requirement.condition {
            case .isIn(let values): values
            case .isGreater(let bound): [String(bound.addingSaturated(1))]
            case .isLess(let bound): [String(bound.subtractingSaturated(1))]
            case .isNotIn, .exists, .doesNotExist: []
            }
        }
        return (named + ["0", "any"]).first { value in
            LabelRequirement.isValid(value: value) && requirements.allSatisfy { $0.matches(value: value) }
        }
    }
}

extension [NodePool] {
    /// The pools with a copy of their offerings for the default values, and for each set that a workload needs.
    ///
    /// - Parameter workloads: Each is a single pod, or the members of a gang. The first ones win if there are too many sets.
    package func labeled(for workloads: @autoclosure () -> [[PodState]]) -> [NodePool] {
        guard self.contains(where: { !$0.openLabels.isEmpty }), case let workloads = workloads() else { return self }
        return self.map { pool in
            guard !pool.openLabels.isEmpty else { return pool }
            let defaults: [String: String] = pool.chosenLabels(in: [:])
            var known: Set<[String: String]> = [defaults]
            let sets = workloads.flatMap(pool.labelSets).filter { known.insert($0).inserted }
            var labeled = pool
            labeled.offerings = []
            for labels in [defaults] + sets.prefix(NodePool.labelSetLimit) {
                for var offering in pool.offerings {
                    offering.template.labels.merge(labels) { $1 }
                    labeled.offerings.append(offering)
                }
            }
            return labeled
        }
    }
}
