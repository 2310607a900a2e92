package import SchedulingModel

/// What a provider has said about a launch, besides the `PoolResult`.
package struct LaunchReport: Hashable, Sendable {
    package var token: String
    /// The offering of the first machine, if it has one.
    package var offering: OfferingKey?
    /// Why the launch has failed, for people. No decision depends on it.
    package var answer: String?
    /// Whether Karpenter has found all the allowed offerings sold out. It remembers that, and skips them for a while.
    package var isSoldOut: Bool

    package init(token: String, offering: OfferingKey? = nil, answer: String? = nil, isSoldOut: Bool = false) {
        (self.token, self.offering, self.answer, self.isSoldOut) = (token, offering, answer, isSoldOut)
    }
}
