/// A situation that random work seldom reaches. A world with a scene builds it, among a few random faults.
package enum Scene: CaseIterable, Sendable {
    case emptying, backToSpot, backToSpotAtLimit, moveForGang, reclaimingMarket, drift, lateBorrower
    case lostPin, incompleteGang, brokenGang, startTimeout, repair, reclaimedGang, retiredNode, spare, takeBack, drain
    case shortZones

    /// Every seventh world has one, each in turn.
    package init?(seed: UInt64) {
        guard seed % 7 == 2 else { return nil }
        self = Self.allCases[Int(seed / 7 % UInt64(Self.allCases.count))]
    }

    /// - Returns: The options without the kinds of work and faults that would keep the scene from taking place.
    func applied(to original: ChaosOptions, seed: UInt64) -> ChaosOptions {
        var options: ChaosOptions = original.withoutFaultsOfNodes
        // In every other round only Berth's calls and the launches fail, so that the scene is seldom spoiled.
        options.hasDisturbances = !(seed / 7 / UInt64(Self.allCases.count)).isMultiple(of: 2)
        if options.hasDisturbances { options.parts = original.parts }
        (options.hasTeams, options.hasModels) = (self == .takeBack, false)
        options.hasBrokenHardware = self == .repair || self == .spare
        options.hasFailingKubelets = self == .startTimeout
        options.peersExit = self != .incompleteGang
        options.chaosMillis *= 2
        options.longestPauseMillis *= 10
        return options
    }
}
