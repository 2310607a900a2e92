/// The search limits of the fill planner. None depends on a particular workload.
struct FillConfiguration: Sendable {
    /// Whether the sizes of parts are rounded down and free shares rounded up, so that anything that fits is counted as
    /// fitting.
    var roundsPartsDown = false
    /// The maximum number of residual capacities replanned in one plan. The others keep their patterns.
    var residualLimit = 150
    /// The maximum number of shapes in a plan. Those with the largest demand in devices are chosen.
    var shapeLimit = 512
    /// The number of pods offered to a node in one random fill.
    var offerCount = 60
    /// Random fills per `ResidualCapacity` at the start: at least `firstFills`, one per two nodes, at most
    /// `firstFillLimit`.
    var firstFills = 30
    var firstFillLimit = 200
    /// Replaces `firstFills` for a `ResidualCapacity` with only one node if there are many residual capacities
    /// (`manyResiduals`). Most of these nodes already have a pattern.
    var firstFillsOfSingleResidual = 2
    /// The threshold for using `firstFillsOfSingleResidual`, as a number of residual capacities.
    var manyResiduals = 60
    /// Fills per `ResidualCapacity` and round once prices are known: with randomly drawn pods, and with shapes ordered
    /// by value.
    var pricedDraws = 8
    var pricedOrders = 12
    /// The number of the best fills that become columns.
    var columnsPerRound = 8
    /// The minimum and maximum number of pricing rounds. In between it is `residualRounds` divided by the number of
    /// residual capacities.
    var fewestRounds = 6
    var mostRounds = 40
    var residualRounds = 4_000
    /// The rounds end after three in a row that each improve the objective by less than this fraction.
    var leastGain = 5e-4
    var iterationsPerRound = 400
    var tolerance: Float = 1e-3
    /// The minimum gain of a new column over the price of its node, in devices.
    var leastReducedValue = 1e-3

    /// For pending pods that do not all fit. It may take longer, because no further pods are waiting to be placed.
    static var thorough: FillConfiguration {
        var configuration = FillConfiguration()
        configuration.pricedDraws = 16
        configuration.pricedOrders = 24
        configuration.mostRounds = 120
        configuration.residualRounds = 10_000
        configuration.leastGain = 1e-5
        configuration.iterationsPerRound = 1_500
        configuration.tolerance = 1e-4
        return configuration
    }

    /// For a few nodes that are refilled repeatedly.
    static var ofRefill: FillConfiguration {
        var configuration = FillConfiguration()
        configuration.residualLimit = 80
        return configuration
    }

    /// For a bound: includes every shape, and counts everything that fits.
    static var ofBound: FillConfiguration {
        var configuration = FillConfiguration()
        configuration.roundsPartsDown = true
        configuration.shapeLimit = .max
        return configuration
    }
}
