public import KubernetesAPI

/// The result of a selector for one device.
public enum DeviceVerdict: Hashable, Sendable {
    case matches
    case differs
    /// The selector ends with an error. kube-scheduler then does not place the pod at all.
    case failure(String)
    /// The result depends on a part of the selector that Berth does not support. The text describes that part.
    case unknown(String)
}

extension CELExpression {
    /// The maximum length of a selector expression that Kubernetes accepts.
    public static let maximumSelectorLength = 10 * 1_024

    /// - Parameter device: A value created by `CELValue(device:driver:)`.
    public func verdict(on device: CELValue) -> DeviceVerdict {
        var cost = 0
        return self.verdict(on: device, addingTo: &cost)
    }

    /// Like `verdict(on:)`, and adds the cost of the evaluation in CEL's units.
    package func verdict(on device: CELValue, addingTo cost: inout Int) -> DeviceVerdict {
        switch self.evaluate(["device": device], addingTo: &cost) {
        case .value(.boolean(let isMatch)): isMatch ? .matches : .differs
        case .value: .failure("must evaluate to bool")
        case .failure(let message): .failure(message)
        case .unknown(let part): .unknown(part)
        }
    }
}

extension CELValue {
    /// The variable `device` in selectors. Attributes and capacities without a domain get the driver's domain.
    ///
    /// - Parameter driver: The driver in the device's ResourceSlice.
    public init(device: PublishedDevice, driver: String) {
        let attributes = device.attributes.map { ($0.key, CELValue($0.value)) }
        let capacity = device.capacity.map { ($0.key, CELValue.quantity($0.value.value)) }
        self = .map(
            CELMap([
                .init(.string("driver"), .string(driver)),
                .init(.string("attributes"), Self.domains(of: attributes, driver)),
                .init(.string("capacity"), Self.domains(of: capacity, driver)),
                .init(.string("allowMultipleAllocations"), .boolean(device.allowsMultipleAllocations)),
            ]))
    }

    private static func domains(of values: [(name: String, value: CELValue)], _ driver: String) -> CELValue {
        var domains: [String: [CELMap.Entry]] = [:]
        for (name, value) in values.sorted(by: { $0.name < $1.name }) {
            let parts = name.split(separator: "/", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
            let (domain, identifier) = parts.count > 1 ? (parts[0], parts[1]) : (driver, name)
            domains[domain, default: []].append(.init(.string(identifier), value))
        }
        let entries = domains.sorted { $0.key < $1.key }
        return .map(CELMap(entries.map { .init(.string($0.key), .map(CELMap($0.value))) }, hasEmptyMaps: true))
    }

    private init(_ attribute: DeviceAttribute) {
        switch attribute {
        case .integer(let number): self = .integer(number)
        case .boolean(let flag): self = .boolean(flag)
        case .string(let text): self = .string(text)
        // The API server has already refused texts that are not versions.
        case .version(let text): self = SemanticVersion(text).map(CELValue.version) ?? .string(text)
        case .list(let values): self = .list(values.map(CELValue.init))
        }
    }
}
