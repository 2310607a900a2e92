/// What an owner holds, beside its guarantee. Amounts are thousandths of a device.
package struct GuaranteedShare: Hashable, Sendable {
    package let owner: String
    /// Nil if all GPU models count alike.
    package let model: String?
    package let held: Int
    package let guaranteed: Int

    package init(owner: String, model: String? = nil, held: Int, guaranteed: Int) {
        (self.owner, self.model, self.held, self.guaranteed) = (owner, model, held, guaranteed)
    }

    package var borrowed: Int { max(0, self.held - self.guaranteed) }
}
