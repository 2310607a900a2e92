import SchedulingModel

/// An amount of devices, with the CPU and memory that pods request beside it.
struct Footprint: Equatable, Sendable {
    var thousandths: Double = 0
    var cpuMillis: Double = 0
    var memoryMiB: Double = 0

    static func + (lhs: Footprint, rhs: Footprint) -> Footprint {
        Footprint(
            thousandths: lhs.thousandths + rhs.thousandths, cpuMillis: lhs.cpuMillis + rhs.cpuMillis,
            memoryMiB: lhs.memoryMiB + rhs.memoryMiB)
    }

    static func += (lhs: inout Footprint, rhs: Footprint) { lhs = lhs + rhs }

    static func * (lhs: Footprint, factor: Double) -> Footprint {
        Footprint(
            thousandths: lhs.thousandths * factor, cpuMillis: lhs.cpuMillis * factor, memoryMiB: lhs.memoryMiB * factor)
    }
}

/// Sums over the pods with devices. The solver expects future pods to be like them.
///
/// All sums are whole numbers below 2^53, so their order does not matter, and removing a pod restores them exactly.
struct PodMix: Equatable, Sendable {
    /// What the mix needs to know of a pod, apart from its devices.
    struct Traits: Sendable {
        let cpuMillis: Int32
        let memoryMiB: Int32
        /// Whether the pod's node selector or required affinity names a device model or a machine type.
        let selectsModel: Bool

        private static let modelLabels: Set<String> = Set(AcceleratorVendor.all.compactMap(\.productLabel)).union([
            "nvidia.com/gpu.product", "nvidia.com/gpu.family", "nvidia.com/gpu.memory",
            "cloud.google.com/gke-accelerator", "node.kubernetes.io/instance-type",
            "karpenter.k8s.aws/instance-gpu-name", "karpenter.k8s.aws/instance-family",
        ])

        init(_ pod: PodState) {
            self.cpuMillis = Int32(clamping: pod.requests[.cpu])
            self.memoryMiB = Int32(clamping: pod.requests[.memory] >> 20)
            self.selectsModel = pod.boxedConstraints != nil && Self.namesModel(pod.constraints)
        }

        private static func namesModel(_ constraints: SchedulingConstraints) -> Bool {
            let terms: [NodeSelectorTerm] = constraints.requiredNodeAffinity?.terms ?? []
            return constraints.nodeSelector.keys.contains(where: Self.modelLabels.contains)
                || terms.contains { $0.labels.contains { Self.modelLabels.contains($0.key) } }
        }
    }

    private(set) var total: Footprint = Footprint()
    /// The pods that take a part of a device, by that part in whole percent.
    private(set) var fractions: [Int: Footprint] = [:]
    /// For each device model, the thousandths that are held by pods which select models.
    private(set) var selectedThousandths: [String: Double] = [:]

    /// Adds a pod that uses the pool, or removes it if `sign` is -1.
    mutating func count(_ pod: Traits, _ request: DeviceDemandRule, in pool: Int, of devices: DeviceTable, sign: Double)
    {
        let rule: DeviceRule = devices.rule(of: pool)
        let share: Int32 = rule.thousandths(of: request)
        let thousandths: Double = Double(share) * Double(min(Int(request.count), DeviceSet.capacity))
        guard thousandths > 0 else { return }
        let footprint: Footprint =
            Footprint(thousandths: thousandths, cpuMillis: Double(pod.cpuMillis), memoryMiB: Double(pod.memoryMiB))
            * sign
        self.total += footprint
        if share < 1000, !rule.isPickedByPlugin {
            let percent: Int = max(1, Int(share) / 10)
            let sum: Footprint = self.fractions[percent, default: Footprint()] + footprint
            self.fractions[percent] = sum.thousandths > 0 ? sum : nil
        }
        if pod.selectsModel, let model = devices.kind(of: pool).product {
            let sum: Double = self.selectedThousandths[model, default: 0] + footprint.thousandths
            self.selectedThousandths[model] = sum > 0 ? sum : nil
        }
    }
}

extension DeviceRule {
    /// The part of each of its devices that a request takes, from 1 to 1000. Where a plugin picks, only slots count.
    @inline(__always)
    func thousandths(of request: DeviceDemandRule) -> Int32 {
        if self.isExclusive, request.kind != .fraction { return 1000 }
        if self.isPickedByPlugin { return max(1, 1000 / max(1, self.slotsPerDevice)) }
        let ofMemory: Double =
            self.memoryMiBPerDevice > 0
            ? 1000 * Double(self.memoryMiB(of: request)) / Double(self.memoryMiBPerDevice) : 0
        return Int32(min(1000, max(1, ofMemory, Double(request.thousandthsPerDevice))))
    }
}
