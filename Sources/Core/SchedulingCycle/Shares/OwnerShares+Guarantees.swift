import SchedulingModel

/// What owners hold, beside what is due to them. Amounts are thousandths of a device.
extension OwnerShares {
    func guarantee(of owner: String) -> Int { 1000 * self.guaranteeByOwner[owner, default: 0] }

    /// Whether the owner stays within its guarantee if it gets this much more.
    ///
    /// - Parameter rank: Work of a lower rank does not count, because it would become the borrower.
    func guarantees(_ thousandths: Int, to owner: String, from rank: FillRank? = nil) -> Bool {
        thousandths > 0
            && (rank.map { self.held(by: owner, from: $0) } ?? self.held(by: owner)) + thousandths
                <= self.guarantee(of: owner)
    }

    /// What the owner's work of this rank and of higher ones holds.
    func held(by owner: String, from rank: FillRank) -> Int {
        (self.thousandthsByRank[owner] ?? [:]).reduce(self.held(by: owner)) { $0 - ($1.key < rank ? $1.value : 0) }
    }

    /// What is guaranteed to nobody.
    func unguaranteed(of total: Int) -> Int { max(0, total - 1000 * self.guaranteeByOwner.values.reduce(0, +)) }

    /// What the owner's services and firm work hold. More firm work must fit beside them, or it would make a service borrow.
    func heldFirst(by owner: String) -> Int {
        self.firmThousandthsByOwner[owner, default: 0] + self.servingThousandthsByOwner[owner, default: 0]
    }

    /// Whether the owner can hold this much more for good, and all others can still get their guarantees back.
    func spares(_ thousandths: Int, for owner: String, of total: Int) -> Bool {
        let taken = self.firmThousandthsByOwner.reduce(0) {
            $0 + ($1.key == owner ? 0 : max(0, $1.value - self.guarantee(of: $1.key)))
        }
        return self.heldFirst(by: owner) + thousandths <= self.guarantee(of: owner)
            + max(0, self.unguaranteed(of: total) - taken)
    }

    /// Each owner's part of the cluster, by the weights of those that hold devices or wait for some.
    func fairShares(of total: Int) -> [String: Int] {
        let owners = Set(self.thousandthsByOwner.keys).union(self.waitingCountByOwner.keys).sorted()
        let sum = owners.reduce(0) { $0 + (self.policy.weights[$1] ?? 1) }
        return Dictionary(
            uniqueKeysWithValues: owners.map {
                ($0, Int(((self.policy.weights[$0] ?? 1) / sum * Double(total)).rounded()))
            })
    }

    /// See `Plan.shares`.
    var all: [GuaranteedShare] {
        Set(self.thousandthsByOwner.keys).union(self.guaranteeByOwner.keys).sorted().map {
            GuaranteedShare(owner: $0, model: self.model, held: self.held(by: $0), guaranteed: self.guarantee(of: $0))
        }
    }
}
