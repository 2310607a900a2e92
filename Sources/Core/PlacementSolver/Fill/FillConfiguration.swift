/// The search limits of the fill planner. None depends on a particular workload.
struct FillConfiguration: Sendable {
    /// Whether fractional requests are rounded down and the free shares of devices rounded up, so that rounding never
    /// excludes a pod that fits.
    var roundsPartsDown = false
    /// The maximum number of node groups that are planned again at a time. Nodes with the same free capacity
    /// (`ResidualCapacity`) form one group. The other nodes keep their pods from the previous plan.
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
    /// The maximum number of fills that become columns of the linear program, per `ResidualCapacity` and round. The
    /// fills with the highest gain are chosen.
    var columnsPerRound = 8
    /// The minimum and maximum number of pricing rounds. Within these limits, the number of rounds is `residualRounds`
    /// divided by the number of residual capacities.
    var fewestRounds = 6
    var mostRounds = 40
    var residualRounds = 4_000
    /// The rounds end after three in a row that each improve the objective by less than this fraction.
    var leastGain = 5e-4
    var iterationsPerRound = 400
    var tolerance: Float = 1e-3
    /// The minimum gain of a new column over the price of its node, in devices.
    var leastReducedValue = 1e-3

    /// The configuration for pending pods that do not all fit. Planning may take longer, because no further pods are
    /// waiting to be placed.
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

    /// The configuration for `Refill`, which plans a few nodes at a time and runs repeatedly.
    static var ofRefill: FillConfiguration {
        var configuration = FillConfiguration()
        configuration.residualLimit = 80
        return configuration
    }

    /// The configuration for computing an upper bound. It includes every shape, and rounds so that no pod that fits is
    /// excluded.
    static var ofBound: FillConfiguration {
        var configuration = FillConfiguration()
        configuration.roundsPartsDown = true
        configuration.shapeLimit = .max
        return configuration
    }
}
