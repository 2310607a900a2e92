/// The number of pods per shape. A shape is a class of pods with equal requests and constraints.
///
/// As an estimate of future demand it counts all pods that have arrived, placed or not. It uses no knowledge of the
/// future.
public struct DemandMix: Sendable {
    /// The number of pods seen, by position in `PodClasses.shapes`.
    private(set) var countByShape: [Double] = []
    /// The number of pods seen that request devices.
    public private(set) var devicePodCount = 0

    /// The minimum number of pods with devices for a usable estimate.
    public static let leastEvidence = 12

    public init() {}

    func count(ofShape shape: Int) -> Double { shape < self.countByShape.count ? self.countByShape[shape] : 0 }

    mutating func observe(shape: Int, asksForDevices: Bool, weight: Double = 1) {
        while self.countByShape.count <= shape { self.countByShape.append(0) }
        self.countByShape[shape] += weight
        if asksForDevices { self.devicePodCount += 1 }
    }
}

extension SolverState {
    /// Counts one pod in `mix`. Pods with device claims are not counted.
    ///
    /// - Parameter weight: The number of equal pods that this pod represents.
    public mutating func observe(_ pod: Int, weight: Double = 1, in mix: inout DemandMix) {
        let shape = self.shape(of: pod)
        // The fill plan reserves no places for claimed devices.
        if self.classes.rules[shape].claimsDevices { return }
        mix.observe(
            shape: shape, asksForDevices: !self.classes.shapes[shape].deviceRequests.isEmpty, weight: weight)
    }
}
