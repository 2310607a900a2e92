import KubernetesAPI
import SchedulingModel

/// Builds the status of a ResourceClaim when Berth allocates its devices or reserves it for one more pod.
struct AllocatedStatus {
    private let claim: ResourceClaim
    private let classConfigurations: [(request: String, configuration: DeviceConfiguration)]

    /// Kubernetes' limit for the pods that may use one claim.
    private static let maximumUsers = 256

    init(_ claim: ResourceClaim, _ configurations: [(request: String, configuration: DeviceConfiguration)]) {
        self.claim = claim
        self.classConfigurations = configurations
    }

    /// Whether each request gets as many devices as it asks for.
    func isServed(by devices: [AllocatedDevice]) -> Bool {
        self.claim.spec.requests.allSatisfy { request in
            request.alternatives.contains { alternative in
                let name = request.isPrioritized ? "\(request.name)/\(alternative.name)" : request.name
                let count = devices.count { $0.request == name }
                return alternative.mode == .all ? count > 0 : count == alternative.count
            }
        }
    }

    /// The status that adds `user` to `reservedFor`, with the allocation if the claim has none yet. Nil if the claim is
    /// already reserved for the maximum number of pods.
    func status(
        reservedFor user: ResourceClaim.Consumer, _ devices: [AllocatedDevice], _ reach: DeviceReach
    ) -> JSONTree? {
        let users = self.claim.reservedFor + [user]
        guard users.count <= Self.maximumUsers else { return nil }
        var status: JSONTree = ["reservedFor": .array(users.map(Self.reference))]
        if self.claim.allocation == nil { status["allocation"] = self.allocation(of: devices, reach) }
        return status
    }

    private static func reference(_ user: ResourceClaim.Consumer) -> JSONTree {
        var reference: JSONTree = [
            "resource": .string(user.resource), "name": .string(user.name), "uid": .string(user.uid),
        ]
        if !user.apiGroup.isEmpty { reference["apiGroup"] = .string(user.apiGroup) }
        return reference
    }

    // MARK: Devices

    private func allocation(of devices: [AllocatedDevice], _ reach: DeviceReach) -> JSONTree {
        var allocation: JSONTree = ["devices": ["results": .array(devices.map(self.result))]]
        let configurations = self.configurations(devices)
        if !configurations.isEmpty { allocation[path: ["devices", "config"]] = .array(configurations) }
        if let term = reach.term { allocation["nodeSelector"] = ["nodeSelectorTerms": [term]] }
        return allocation
    }

    private func result(_ device: AllocatedDevice) -> JSONTree {
        var result: JSONTree = [
            "request": .string(device.request), "driver": .string(device.driver), "pool": .string(device.pool),
            "device": .string(device.device),
        ]
        if device.hasAdminAccess { result["adminAccess"] = .boolean(true) }
        if let amounts = device.amounts {
            result["shareID"] = .string(Self.identifier())
            result["consumedCapacity"] = .object(
                amounts.sorted { $0.key < $1.key }.map { name, amount in
                    .init(name, .string(amount % 1_000 == 0 ? "\(amount / 1_000)" : "\(amount)m"))
                })
        }
        let tolerations = self.tolerations(of: device.request)
        if !tolerations.isEmpty { result["tolerations"] = .array(tolerations) }
        return result
    }

    /// The request's tolerations. Without them, a `NoExecute` taint on a device would evict the pod.
    private func tolerations(of name: String) -> [JSONTree] {
        let alternative = self.claim.spec.requests.lazy.flatMap { request in
            request.alternatives.map { (request.isPrioritized ? "\(request.name)/\($0.name)" : request.name, $0) }
        }.first { $0.0 == name }?.1
        return (alternative?.tolerations ?? []).map { toleration in
            var written: JSONTree = ["operator": .string(toleration.operator.rawValue)]
            if let key = toleration.key { written["key"] = .string(key) }
            if !toleration.value.isEmpty { written["value"] = .string(toleration.value) }
            if let effect = toleration.effect { written["effect"] = .string(effect.rawValue) }
            return written
        }
    }

    /// The configurations of the device classes, followed by those of the claim, which override them.
    private func configurations(_ devices: [AllocatedDevice]) -> [JSONTree] {
        let served = Set(devices.flatMap { [$0.request, String($0.request.prefix { $0 != "/" })] })
        let ofClasses = self.classConfigurations.map { Self.entry("FromClass", [$0.request], $0.configuration) }
        let ofClaim = self.claim.spec.configuration.filter { configuration in
            configuration.requests.isEmpty || configuration.requests.contains(where: served.contains)
        }
        return ofClasses + ofClaim.map { Self.entry("FromClaim", $0.requests, $0) }
    }

    private static func entry(
        _ source: JSONTree, _ requests: [String], _ configuration: DeviceConfiguration
    ) -> JSONTree {
        var entry: JSONTree = [
            "source": source,
            "opaque": [
                "driver": .string(configuration.driver),
                "parameters": JSONTree(parsing: configuration.parameters) ?? .object([]),
            ],
        ]
        if !requests.isEmpty { entry["requests"] = .array(requests.map(JSONTree.string)) }
        return entry
    }

    /// A UUID of version 4.
    private static func identifier() -> String {
        let digits = Array("0123456789abcdef")
        var text = ""
        for place in 0..<32 {
            if [8, 12, 16, 20].contains(place) { text.append("-") }
            // These digits contain the UUID's version and variant.
            let digit = place == 12 ? 4 : place == 16 ? Int.random(in: 8...11) : Int.random(in: 0...15)
            text.append(digits[digit])
        }
        return text
    }
}
