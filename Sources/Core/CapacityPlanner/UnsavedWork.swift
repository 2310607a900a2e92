package import SchedulingModel

/// The work that a job does between two saves, and so may have to repeat on spot.
///
/// Purchases, the prices of `berth plan` and those of `berth advise` all use this rule.
package struct UnsavedWork: Sendable {
    /// A run of at most this length seldom meets an interruption.
    static let shortSeconds: Int64 = 3600

    let seconds: Int64

    package init(seconds: Int64) { self.seconds = seconds }

    /// The longest time for which one of the pods is known to save nothing.
    package init(of pods: [PodState]) { self.seconds = pods.map { Self(of: $0).seconds }.max() ?? 0 }

    package init(of pod: PodState) {
        let own: Int64? = pod.stopCost.kind >= .repeats ? pod.runTime.statedSeconds : pod.stopCost.checkpointSeconds
        self.seconds = pod.stopCost.relaunchCheckpointSeconds.map { Int64($0) } ?? own ?? 0
    }

    /// Whether the price on spot depends on the market. Where machines are often reclaimed, long work costs about as much
    /// as on demand (docs/benchmarks.md), so its price is shown as a range.
    package var isLong: Bool { self.seconds > Self.shortSeconds }

    /// Like `isLong`, but work that neither saves nor states its run time counts as long.
    package static func mayBeLong(_ pod: PodState) -> Bool {
        let neverSaves: Bool = pod.stopCost.kind >= .repeats && !pod.stopCost.isRelaunched
        return (neverSaves || Self(of: pod).isLong) && Self(seconds: pod.runTime.statedSeconds ?? .max).isLong
    }

    /// The factor by which repeats lengthen the work, without the time for restarts.
    ///
    /// Work that expects *x* interruptions between two saves takes (eˣ − 1) / *x* times as long (Daly, 2006). The first
    /// terms of that series are enough to compare prices: they are within 1 % up to a factor of six, and too low beyond.
    package func stretch(interruptionsPerHour rate: Double) -> Double {
        let x = rate * Double(self.seconds) / 3600
        return (2...8).reversed().reduce(1.0) { 1 + $0 * x / Double($1) }
    }
}
