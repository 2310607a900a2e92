import SchedulingModel

/// Places on nodes that are reserved for a batch of pods, by shape.
///
/// A place is only a preference: any pod may still go to any node where it fits. Pods first use the places of their own
/// shape, then those of a similar one. A pod that uses no place reduces its node's slack. Slack is the free capacity
/// that no place reserves.
struct FillPlan: Sendable {
    struct Place: Hashable, Sendable {
        let node: Int32
        /// The index of the device for a fractional request; -1 if the place needs no particular device.
        let device: Int32
        var isTaken = false
    }

    /// One place of one plan. Later plans ignore the reference.
    struct PlaceReference: Hashable, Sendable {
        fileprivate let plan: Int32
        /// Position in `problem.shapes`.
        let shape: Int32
        let index: Int32
    }

    /// The number of this plan among the plans of one state.
    let number: Int32

    let problem: FillProblem
    /// The position in `problem.shapes` for each solver shape; -1 for a shape unknown to the plan. Newer shapes are
    /// beyond the end.
    private let positionByShape: [Int32]
    /// The position in `problem.resourceRows` for each solver row; -1 for a row that the plan ignores.
    private let planRowBySolverRow: [Int32]
    /// The value of one more expected pod of each shape. The next plan starts from these prices.
    let prices: [Double]
    /// The total value of all places when the plan was made, in devices.
    let plannedValue: Double
    /// The number of pods expected to arrive until no free devices are left.
    let expectedPods: Double

    /// The places of each shape in `problem.shapes`, best place first.
    private(set) var places: [[Place]]
    /// For each shape the number of used places at the start of `places`.
    private var takenPrefix: [Int]
    /// The place that each pod uses.
    private var placeByPod: [PlaceReference?]
    /// The free amount on the node that is not reserved by a place: `slack[node * resourceRows.count + row]`. May be
    /// negative.
    private(set) var slack: [Int64]
    /// The free whole devices of each node that are not reserved by a place. May be negative.
    private(set) var unitSlack: [Int32]
    /// For each solver shape, the similar shapes whose places it can use. Nil until first needed.
    private var substitutes: [[Int]?] = []

    /// - Parameters:
    ///   - places: By shape, in order of preference.
    ///   - slack, unitSlack: The free capacity that is not in `places`.
    init(
        number: Int32, problem: FillProblem, podCount: Int, expectedPods: Double,
        solverShapeCount: Int, solverRowCount: Int, prices: [Double], places: [[Place]], slack: [Int64],
        unitSlack: [Int32]
    ) {
        var positions = [Int32](repeating: -1, count: solverShapeCount)
        for (position, shape) in problem.shapes.enumerated() { positions[shape.shape] = Int32(position) }
        self.planRowBySolverRow = Self.planRows(problem.resourceRows, solverRowCount: solverRowCount)
        self.number = number
        self.problem = problem
        self.placeByPod = Array(repeating: nil, count: podCount)
        self.expectedPods = expectedPods
        self.positionByShape = positions
        self.prices = prices
        self.places = places
        self.plannedValue = zip(problem.shapes, places).reduce(0) { $0 + $1.0.value * Double($1.1.count) }
        self.takenPrefix = Array(repeating: 0, count: places.count)
        self.slack = slack
        self.unitSlack = unitSlack
    }

    private static func planRows(_ resourceRows: [Int], solverRowCount: Int) -> [Int32] {
        var rows = [Int32](repeating: -1, count: solverRowCount)
        for (position, row) in resourceRows.enumerated() where row >= 0 { rows[row] = Int32(position) }
        return rows
    }

    func position(ofShape shape: Int) -> Int? {
        guard shape < self.positionByShape.count, self.positionByShape[shape] >= 0 else { return nil }
        return Int(self.positionByShape[shape])
    }

    /// A plan without places. It never affects a placement.
    static let none = FillPlan()

    private init() {
        self.number = 0
        self.placeByPod = []
        self.problem = FillProblem(
            shapes: [], resourceRows: [], needs: [], amountPerDevice: [], dominantShares: [], unitRows: [],
            partRow: nil, classes: [], classByNode: [], residuals: [], nodesByResidual: [], keptByResidual: [])
        self.positionByShape = []
        self.planRowBySolverRow = []
        self.prices = []
        self.plannedValue = 0
        self.expectedPods = 0
        self.places = []
        self.takenPrefix = []
        self.slack = []
        self.unitSlack = []
    }

    var isNone: Bool { self.problem.shapes.isEmpty }

    /// Checks up to `limit` unused places of a shape, and returns the first for which `fits` holds.
    @inline(__always)
    func firstOpenPlace(of shape: Int, limit: Int, where fits: (Place) -> Bool) -> Int? {
        var left = limit
        var index = self.takenPrefix[shape]
        while index < self.places[shape].count {
            let place = self.places[shape][index]
            if !place.isTaken {
                if fits(place) { return index }
                left -= 1
                if left == 0 { return nil }
            }
            index += 1
        }
        return nil
    }

    func need(_ shape: Int, row: Int) -> Int64 { self.problem.needs[shape * self.problem.resourceRows.count + row] }

    // MARK: Taking places

    func reference(shape: Int, index: Int) -> PlaceReference {
        PlaceReference(plan: self.number, shape: Int32(shape), index: Int32(index))
    }

    /// Marks a place as used by a pod, if it belongs to this plan and is still unused.
    mutating func take(_ reference: PlaceReference, for pod: Int) {
        guard reference.plan == self.number,
            !self.places[Int(reference.shape)][Int(reference.index)].isTaken
        else { return }
        self.placeByPod[pod] = reference
        self.setTaken(reference, true)
    }

    func place(of pod: Int) -> PlaceReference? { pod < self.placeByPod.count ? self.placeByPod[pod] : nil }

    /// Undoes `take`.
    ///
    /// - Returns: The place that the pod used, if any.
    @discardableResult
    mutating func giveBack(of pod: Int) -> PlaceReference? {
        guard let reference = self.place(of: pod) else { return nil }
        self.placeByPod[pod] = nil
        self.setTaken(reference, false)
        return reference
    }

    private mutating func setTaken(_ reference: PlaceReference, _ isTaken: Bool) {
        let (shape, index) = (Int(reference.shape), Int(reference.index))
        self.places[shape][index].isTaken = isTaken
        let sign: Int64 = isTaken ? 1 : -1
        let node = Int(self.places[shape][index].node)
        let rowCount = self.problem.resourceRows.count
        for row in 0..<rowCount { self.slack[node * rowCount + row] += sign * self.need(shape, row: row) }
        if case .units(_, let count) = self.problem.shapes[shape].device {
            self.unitSlack[node] += Int32(sign) * Int32(count)
        }
        if isTaken {
            while self.takenPrefix[shape] < self.places[shape].count,
                self.places[shape][self.takenPrefix[shape]].isTaken
            { self.takenPrefix[shape] += 1 }
        } else {
            self.takenPrefix[shape] = min(self.takenPrefix[shape], index)
        }
    }

    /// Adds `amount` to the slack of a node in one resource. The amount is negative when a pod is placed.
    @inline(__always)
    mutating func book(node: Int, solverRow: Int, amount: Int64) {
        let row = Int(self.planRowBySolverRow[solverRow])
        guard row >= 0 else { return }
        let position = node * self.problem.resourceRows.count + row
        self.slack[position] = self.slack[position].addingSaturated(amount)
    }

    /// The slack of a node in one resource, plus the amount that a place of `shape` reserves there. Unlimited for a
    /// resource that the plan ignores.
    @inline(__always)
    func slack(node: Int, solverRow: Int, withPlaceOf shape: Int) -> Int64 {
        let row = Int(self.planRowBySolverRow[solverRow])
        guard row >= 0 else { return .max }
        let rowCount = self.problem.resourceRows.count
        return self.slack[node * rowCount + row] + self.problem.needs[shape * rowCount + row]
    }

    /// How far an amount exceeds the node's slack (unreserved capacity), divided by the cluster's amount per device.
    @inline(__always)
    func overdraft(node: Int, solverRow: Int, amount: Int64) -> Double {
        let row = Int(self.planRowBySolverRow[solverRow])
        guard row >= 0 else { return 0 }
        let beyond = amount - self.slack[node * self.problem.resourceRows.count + row]
        return beyond > 0 ? Double(beyond) / self.problem.amountPerDevice[row] : 0
    }

    /// Changes the slack of a node in whole devices.
    @inline(__always)
    mutating func book(node: Int, units: Int32) { self.unitSlack[node] += units }

    // MARK: Similar shapes

    /// The requirements of a shape, whether or not the plan contains it.
    struct Profile {
        let device: FillShape.Device
        let value: Double
        /// The requested amount of each resource in `problem.resourceRows`.
        let needs: [Int64]
        /// Whether each node class in `problem.classes` allows the shape.
        let isAllowed: [Bool]
    }

    /// The maximum difference between the amounts of two similar shapes, as a share of a device.
    private static let farthestSubstitute = 1.0

    /// The maximum number of similar shapes that are remembered.
    private static let mostSubstitutes = 16

    func knowsSubstitutes(ofShape shape: Int) -> Bool {
        shape < self.substitutes.count && self.substitutes[shape] != nil
    }

    /// Other shapes whose places a solver shape can use if the node has the additional capacity, most similar first.
    /// Empty until `rememberSubstitutes` is called.
    func substitutes(ofShape shape: Int) -> [Int] {
        shape < self.substitutes.count ? self.substitutes[shape] ?? [] : []
    }

    mutating func rememberSubstitutes(ofShape shape: Int, _ profile: Profile) {
        let own = self.position(ofShape: shape)
        var near: [(distance: Double, shape: Int)] = []
        for other in self.problem.shapes.indices where other != own && !self.places[other].isEmpty {
            if let distance = self.distance(from: profile, to: other), distance <= Self.farthestSubstitute {
                near.append((distance, other))
            }
        }
        while self.substitutes.count <= shape { self.substitutes.append(nil) }
        near.sort { ($0.distance, $0.shape) < ($1.distance, $1.shape) }
        self.substitutes[shape] = near.prefix(Self.mostSubstitutes).map(\.shape)
    }

    /// The cost, in devices, if a pod with this profile uses a place reserved for the shape `other`. Nil if the pod's
    /// device request does not fit that place.
    func distance(from profile: Profile, to other: Int) -> Double? {
        var distance = 0.0
        switch (profile.device, self.problem.shapes[other].device) {
        case (.none, .none): break
        case (.units(let row, let count), .units(let otherRow, let otherCount)):
            guard row == otherRow, count == otherCount else { return nil }
        case (.part, .part):
            let spare = self.problem.shapes[other].value - profile.value
            guard spare >= 0 else { return nil }
            distance += 3 * spare
        case (.none, _), (.units, _), (.part, _): return nil
        }
        for row in self.problem.resourceRows.indices {
            let difference = Double(abs(profile.needs[row] - self.need(other, row: row)))
            distance += 0.7 * difference / self.problem.amountPerDevice[row]
        }
        // Places of shapes that fit on fewer nodes cost extra, so that they stay available for those shapes.
        let isLessFree = zip(self.problem.classes, profile.isAllowed).contains { !$0.isAllowed[other] && $1 }
        return isLessFree ? distance + 0.3 : distance
    }
}
