import CEL
import KubernetesAPI
import SchedulingModel

/// The fields of a device that CEL selectors can read. Devices with equal contents match the same selectors.
struct DeviceContent: Hashable {
    let driver: String
    let device: PublishedDevice

    /// - Parameter attributes: The attributes that some selector mentions.
    init(_ device: PublishedDevice, driver: String, attributes: [String: DeviceAttribute]) {
        self.driver = driver
        var visible = device
        visible.attributes = attributes
        (visible.name, visible.reach) = ("", nil)
        (visible.consumesCounters, visible.taints) = ([], [])
        self.device = visible
    }
}

/// Evaluates device selectors (CEL). Each expression is parsed once.
struct SelectorJudge {
    private let conditionsByClass: [String: [String]]
    private let expressions: [String: CELExpression]
    /// Whether some expression may use all attributes without naming them.
    private let looksAtAll: Bool
    /// For each expression, the cost of its evaluations beyond `ordinaryCost`.
    private var excessCosts: [String: Int] = [:]

    /// The cost that a selector may have on any number of devices, in CEL's units. A comparison costs about ten.
    private static let ordinaryCost = 300
    /// A selector is no longer evaluated after it has used this much beyond its ordinary cost. Kubernetes limits only
    /// the cost for one device, so one selector could otherwise delay all workloads of a large cluster.
    private static let excessCostLimit = 2 * CELExpression.costLimit

    init(_ classes: [DeviceClass], _ interest: ClaimInterest) {
        self.conditionsByClass = Dictionary(
            classes.map { ($0.metadata.name, $0.selectors.map(\.expression)) }, uniquingKeysWith: { first, _ in first })
        var expressions: [String: CELExpression] = [:]
        for text in Set(self.conditionsByClass.values.joined()).union(interest.selections.flatMap(\.conditions)) {
            expressions[text] = try? CELExpression(parsing: text)
        }
        self.expressions = expressions
        self.looksAtAll = expressions.keys.contains { text in Self.mapUses.contains { text.contains($0) } }
    }

    /// Substrings that indicate that an expression may iterate over a map, count its entries or compare it as a whole.
    private static let mapUses = [
        ".all(", ".exists", ".filter(", ".map(", ".transform", "size(", "== device", "!= device", "]==", "] ==", "]!=",
        "] !=",
    ]

    /// The syntax error in the expression; nil if it can be parsed.
    static func problem(of expression: String) -> DeviceClaim.Problem? {
        do throws(CELSyntaxError) {
            _ = try CELExpression(parsing: expression)
            return nil
        } catch {
            return .unreadable(condition: expression, why: error.description)
        }
    }

    /// Whether the attribute's value can change the result of any selector.
    func mentions(_ attribute: String) -> Bool {
        self.looksAtAll || self.expressions.keys.contains { $0.contains(attribute) }
    }

    /// For each selection, the devices that match both the selectors of its DeviceClass and its own conditions.
    ///
    /// - Parameter unmodelled: `PublishedDevice.unmodelledField` of each device.
    mutating func select(
        _ selections: some Sequence<DeviceSelection>, among devices: [CELValue], unmodelled: [String?]
    ) -> [DeviceSelection: SelectedDevices] {
        var verdictsByClass: [String: [DeviceVerdict]] = [:]
        var result: [DeviceSelection: SelectedDevices] = [:]
        for selection in selections {
            var selected = SelectedDevices(matching: [])
            defer { result[selection] = selected }
            guard let conditions = self.conditionsByClass[selection.deviceClass] else { continue }
            let ofClass =
                verdictsByClass[selection.deviceClass]
                ?? self.verdicts(on: devices, conditions, after: devices.map { _ in .matches })
            verdictsByClass[selection.deviceClass] = ofClass
            for (position, verdict) in self.verdicts(on: devices, selection.conditions, after: ofClass).enumerated() {
                switch verdict {
                case .matches:
                    if let field = unmodelled[position] {
                        selected.addFailing(position, "a device with \(field)", isUndecided: true)
                    } else {
                        selected.matching.append(position)
                    }
                case .differs: break
                case .failure(let error): selected.addFailing(position, error, isUndecided: false)
                case .unknown(let part): selected.addFailing(position, part, isUndecided: true)
                }
            }
        }
        return result
    }

    /// For each device the first result other than "matches", beginning with `earlier`; "matches" if all conditions hold.
    private mutating func verdicts(
        on devices: [CELValue], _ conditions: [String], after earlier: [DeviceVerdict]
    ) -> [DeviceVerdict] {
        var verdicts = earlier
        for condition in conditions {
            let expression = self.expressions[condition]
            var excess = self.excessCosts[condition] ?? 0
            for position in devices.indices where verdicts[position] == .matches {
                guard let expression, excess <= Self.excessCostLimit else {
                    verdicts[position] = .unknown(
                        expression == nil ? condition : "a selector that is too costly for this many devices")
                    continue
                }
                var cost = 0
                verdicts[position] = expression.verdict(on: devices[position], addingTo: &cost)
                excess += max(0, cost - Self.ordinaryCost)
            }
            if excess > 0 { self.excessCosts[condition] = excess }
        }
        return verdicts
    }
}

extension SelectedDevices {
    fileprivate mutating func addFailing(_ device: Int, _ error: String, isUndecided: Bool) {
        if self.failing.isEmpty { (self.error, self.isUndecided) = (error, isUndecided) }
        self.failing.append(device)
    }
}
