import ClusterImport
import SchedulingModel
import ServingAdvisor

/// Creates a `berth.yaml` that buys the simulated nodes, with the same prices.
struct SimulatedPool {
    let nodes: ServingNodes
    let settings: BerthConfiguration
    let pools: [NodePool]

    var yaml: String {
        let key = self.nodes.offering
        let pool = self.settings.pools.first { $0.name == self.nodes.pool }
        var lines = [
            "apiVersion: berth.dev/v1alpha1", "kind: BerthConfiguration", "pools:", "- name: \"\(self.nodes.pool)\"",
            "  instanceTypes: [\"\(key.instanceType)\"]", "  zones: [\"\(key.zone)\"]",
            "  capacityTypes: [\(key.capacityType.rawValue)]", "  maxNodes: \(self.nodes.peakNodes)",
            "  bootSeconds: \(pool?.bootSeconds ?? 300)",
        ]
        if let least = pool?.minNodes, least > 0 { lines.append("  minNodes: \(least)") }
        if self.nodes.warmNodes > 0 { lines.append("  warmNodes: \(self.nodes.warmNodes)") }
        if !self.nodes.schedules.isEmpty { lines.append("  schedules:") }
        lines += self.nodes.schedules.map { schedule in
            let (start, end) = (schedule.window.startMinute, schedule.window.startMinute + schedule.window.minuteCount)
            let days = WeeklyWindow.Day.allCases.filter(schedule.window.days.contains).map(\.rawValue)
            return "  - {days: [\(days.joined(separator: ", "))], from: \"\(Self.time(start))\", "
                + "until: \"\(Self.time(end))\", minNodes: \(schedule.minNodes)}"
        }
        if let machine = pool?.machineTypes.first(where: { $0.name == key.instanceType }) {
            var fields = ["name: \"\(machine.name)\"", "cpu: \(machine.cpuCount)", "memoryMiB: \(machine.memoryMiB)"]
            if machine.deviceCount > 0 {
                fields += ["deviceResource: \(machine.deviceResource)", "deviceCount: \(machine.deviceCount)"]
                if let memory = machine.memoryMiBPerDevice { fields.append("memoryMiBPerDevice: \(memory)") }
            }
            lines += ["  machineTypes:", "  - {\(fields.joined(separator: ", "))}"]
        }
        if let price = self.pools.flatMap(\.offerings).first(where: { $0.key == key })?.pricePerHourMicroUSD {
            lines += [
                "  prices:",
                "  - {instanceType: \"\(key.instanceType)\", capacityType: \(key.capacityType.rawValue), "
                    + "usdPerHour: \(Double(price) / 1e6)}",
            ]
        }
        if let ready = self.nodes.readyReplicas {
            lines.insert("# With minReplicas: \(ready) in the HorizontalPodAutoscaler.", at: 0)
        }
        return lines.joined(separator: "\n") + "\n"
    }

    private static func time(_ minute: Int) -> String {
        if minute == 1440 { return "24:00" }
        let parts = [minute % 1440 / 60, minute % 60].map { $0 < 10 ? "0\($0)" : "\($0)" }
        return parts.joined(separator: ":")
    }
}
