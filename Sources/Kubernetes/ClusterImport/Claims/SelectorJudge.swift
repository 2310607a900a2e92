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

    /// The devices that match both the selectors of the DeviceClass and the selection's own conditions.
    func select(_ selection: DeviceSelection, among devices: [CELValue]) -> SelectedDevices {
        var selected = SelectedDevices(matching: [])
        guard let conditions = self.conditionsByClass[selection.deviceClass] else { return selected }
        for (position, device) in devices.enumerated() {
            switch self.verdict(on: device, conditions + selection.conditions) {
            case .matches: selected.matching.append(position)
            case .differs: break
            case .failure(let error): selected.addFailing(position, error, isUndecided: false)
            case .unknown(let part): selected.addFailing(position, part, isUndecided: true)
            }
        }
        return selected
    }

    /// The first result other than "matches"; "matches" if all conditions hold.
    private func verdict(on device: CELValue, _ conditions: [String]) -> DeviceVerdict {
        for condition in conditions {
            guard let verdict = self.expressions[condition]?.verdict(on: device) else { return .unknown(condition) }
            if verdict != .matches { return verdict }
        }
        return .matches
    }
}

extension SelectedDevices {
    fileprivate mutating func addFailing(_ device: Int, _ error: String, isUndecided: Bool) {
        if self.failing.isEmpty { (self.error, self.isUndecided) = (error, isUndecided) }
        self.failing.append(device)
    }
}
