import SchedulingModel

/// The devices that a placed pod gets through its claims.
struct ClaimedDeviceText {
    struct Device: Hashable {
        let claim: String
        /// `request`, or `request/alternative`.
        let request: String
        let deviceClass: String
        let driver: String
        let pool: String
        let name: String
        let hasAdminAccess: Bool
    }

    let devices: [Device]

    init(_ assignment: Assignment, in snapshot: ClusterSnapshot) {
        guard !assignment.claimedDevices.isEmpty, let pod = snapshot.podIndex(of: assignment.pod),
            let node = snapshot.nodeIndex(of: assignment.node),
            let inventory = snapshot.nodes[node].claimableDevices
        else {
            self.devices = []
            return
        }
        let claims = snapshot.pods[pod].constraints.deviceClaims
        self.devices = assignment.claimedDevices.map { claimed in
            let claim = claims[claimed.claim]
            let request = claim.requests[claimed.request]
            let alternative = request.alternatives[claimed.alternative]
            let device = inventory.devices[claimed.device]
            return Device(
                claim: claim.name, request: request.name + (alternative.name.isEmpty ? "" : "/\(alternative.name)"),
                deviceClass: alternative.selection.deviceClass, driver: device.driver,
                pool: device.pool ?? assignment.node.rawValue, name: device.name,
                hasAdminAccess: claimed.hasAdminAccess)
        }
    }

    /// For example `2 gpu.nvidia.com`, by device class; nil for none.
    var summary: String? {
        self.devices.isEmpty ? nil : self.byClass.map { "\($0.names.count) \($0.deviceClass)" }.joined(separator: ", ")
    }

    /// For example `2 gpu.nvidia.com: gpu-0, gpu-1`.
    var full: String? {
        self.devices.isEmpty
            ? nil
            : self.byClass.map { "\($0.names.count) \($0.deviceClass): \($0.names.joined(separator: ", "))" }
                .joined(separator: "; ")
    }

    var value: ReportValue {
        .array(
            self.devices.map { device in
                .object([
                    .init("claim", .string(device.claim)), .init("request", .string(device.request)),
                    .init("deviceClass", .string(device.deviceClass)), .init("driver", .string(device.driver)),
                    .init("pool", .string(device.pool)), .init("device", .string(device.name)),
                    .init("adminAccess", .bool(device.hasAdminAccess)),
                ])
            })
    }

    private var byClass: [(deviceClass: String, names: [String])] {
        var classes: [(deviceClass: String, names: [String])] = []
        for device in self.devices {
            if let known = classes.firstIndex(where: { $0.deviceClass == device.deviceClass }) {
                classes[known].names.append(device.name)
            } else {
                classes.append((device.deviceClass, [device.name]))
            }
        }
        return classes
    }
}

extension PlanReport {
    /// All devices of the pod, from device plugins and claims, in short form; `-` for none.
    func deviceSummary(_ assignment: Assignment) -> String {
        Self.joined(
            assignment.devices.isEmpty ? nil : DeviceText.summary(assignment.devices),
            ClaimedDeviceText(assignment, in: self.snapshot).summary, separator: ", ") ?? "-"
    }

    /// All devices of the pod, from device plugins and claims, each with its name or index.
    func deviceList(_ assignment: Assignment) -> String {
        Self.joined(
            assignment.devices.isEmpty ? nil : DeviceText.full(assignment.devices),
            ClaimedDeviceText(assignment, in: self.snapshot).full, separator: "; ") ?? "none"
    }

    private static func joined(_ first: String?, _ second: String?, separator: String) -> String? {
        let parts = [first, second].compactMap(\.self)
        return parts.isEmpty ? nil : parts.joined(separator: separator)
    }
}
