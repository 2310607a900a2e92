/// The steps that one plan has left for its searches for victims. Gangs and single pods have separate accounts, because a
/// few gangs would otherwise leave the pods too few steps to find cheap victims.
struct PreemptionSteps {
    /// One search may use the remaining steps divided by this number, so that it leaves steps for later ones.
    private static let share = 8

    private let limit: Int
    private var leftForGangs: Int
    private var leftForPods: Int

    init(limit: Int) {
        self.limit = min(max(0, limit), .max / Self.share)
        (self.leftForGangs, self.leftForPods) = (self.limit, self.limit * Self.share)
    }

    /// The steps for one search; 0 if none are left.
    func allowance(for subject: DemandUnit.Subject) -> Int {
        let left = if case .pod = subject { self.leftForPods } else { self.leftForGangs }
        return left > 0 ? max(1, min(left, self.limit) / Self.share) : 0
    }

    /// Steps beyond the allowance are not charged, because a search takes them only to spare victims.
    mutating func spend(_ count: Int, on subject: DemandUnit.Subject) {
        let count = min(count, self.allowance(for: subject))
        if case .pod = subject { self.leftForPods -= count } else { self.leftForGangs -= count }
    }
}
