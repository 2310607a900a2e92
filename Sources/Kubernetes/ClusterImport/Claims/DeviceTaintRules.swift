import CEL
import KubernetesAPI
import SchedulingModel

/// Applies DeviceTaintRules: finds the taints that they add to a device.
struct DeviceTaintRules {
    private struct Rule {
        let selector: DeviceTaintRule.Selector
        let conditions: [CELExpression]
        let taint: Taint
    }

    private let rules: [Rule]

    /// A rule selects nothing if it names a missing class or has an unreadable condition.
    init(_ rules: [DeviceTaintRule] = [], _ classes: [DeviceClass] = []) {
        self.rules = rules.compactMap { rule in
            guard let selector = rule.selector, let taint = Taint(rule.taint) else { return nil }
            var selectors = selector.selectors
            if let name = selector.deviceClassName {
                guard let named = classes.first(where: { $0.metadata.name == name }) else { return nil }
                selectors += named.selectors
            }
            let conditions = selectors.compactMap { try? CELExpression(parsing: $0.expression) }
            guard conditions.count == selectors.count else { return nil }
            return Rule(selector: selector, conditions: conditions, taint: taint)
        }
    }

    /// The taints that the rules add to the device, in the order of the rules. A rule does not apply if one of its CEL
    /// conditions fails to evaluate on the device.
    func taints(of device: PublishedDevice, in pool: PublishedPool.ID) -> [Taint] {
        self.rules.filter { rule in
            guard rule.selector.driver ?? pool.driver == pool.driver, rule.selector.pool ?? pool.name == pool.name,
                rule.selector.device ?? device.name == device.name
            else { return false }
            if rule.conditions.isEmpty { return true }
            let value = CELValue(device: device, driver: pool.driver)
            return rule.conditions.allSatisfy { $0.verdict(on: value) == .matches }
        }.map(\.taint)
    }
}
