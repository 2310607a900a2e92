import SchedulingModel

// The stored forms of taints and selectors. They keep the history's file independent of the model's types.

struct StoredTaint: Codable, Equatable, Sendable {
    var key: String
    var text: String
    var effect: String

    init(_ taint: Taint) { (self.key, self.text, self.effect) = (taint.key, taint.value, taint.effect.rawValue) }

    var value: Taint { Taint(key: self.key, value: self.text, effect: .init(rawValue: self.effect) ?? .noSchedule) }
}

struct StoredToleration: Codable, Hashable, Sendable {
    var key: String?
    var effect: String?
    var equals: String?
    var above: Int64?
    var below: Int64?

    init(_ toleration: Toleration) {
        (self.key, self.effect) = (toleration.key, toleration.effect?.rawValue)
        switch toleration.match {
        case .exists: break
        case .equal(let text): self.equals = text
        case .isGreater(let bound): self.above = bound
        case .isLess(let bound): self.below = bound
        }
    }

    var value: Toleration {
        let bound = self.above.map(Toleration.Match.isGreater) ?? self.below.map(Toleration.Match.isLess)
        return Toleration(
            key: self.key, match: self.equals.map(Toleration.Match.equal) ?? bound ?? .exists,
            effect: self.effect.flatMap(Taint.Effect.init))
    }
}

struct StoredTerm: Codable, Hashable, Sendable {
    var labels: [StoredRequirement]
    var fields: [StoredRequirement]

    init(_ term: NodeSelectorTerm) {
        (self.labels, self.fields) = (term.labels.map(StoredRequirement.init), term.fields.map(StoredRequirement.init))
    }

    var value: NodeSelectorTerm { NodeSelectorTerm(labels: self.labels.map(\.value), fields: self.fields.map(\.value)) }
}

struct StoredPreference: Codable, Hashable, Sendable {
    var weight: Int
    var term: StoredTerm

    init(_ preference: Weighted<NodeSelectorTerm>) {
        (self.weight, self.term) = (preference.weight, StoredTerm(preference.term))
    }

    var value: Weighted<NodeSelectorTerm> { Weighted(weight: self.weight.clamped(to: 1...100), term: self.term.value) }
}

struct StoredRequirement: Codable, Hashable, Sendable {
    var key: String
    var isNegated = false
    var values: [String]?
    var above: Int64?
    var below: Int64?

    init(_ requirement: LabelRequirement) {
        self.key = requirement.key
        switch requirement.condition {
        case .isIn(let values): self.values = values
        case .isNotIn(let values): (self.values, self.isNegated) = (values, true)
        case .exists: break
        case .doesNotExist: self.isNegated = true
        case .isGreater(let bound): self.above = bound
        case .isLess(let bound): self.below = bound
        }
    }

    var value: LabelRequirement { LabelRequirement(key: self.key, self.condition) }

    private var condition: LabelRequirement.Condition {
        if let values { return self.isNegated ? .isNotIn(values) : .isIn(values) }
        if let above { return .isGreater(than: above) }
        if let below { return .isLess(than: below) }
        return self.isNegated ? .doesNotExist : .exists
    }
}
