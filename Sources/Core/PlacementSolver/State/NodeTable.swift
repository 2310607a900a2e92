/// A value for some of the nodes. Unlike a dictionary, it hashes nothing when the nodes' indexes move.
struct NodeTable<Value: Equatable & Sendable>: Equatable, Sendable {
    private var values: [Value] = []
    private let empty: Value

    /// - Parameter empty: The value of a node that was given none.
    init(empty: Value) { self.empty = empty }

    subscript(node: Int) -> Value {
        get { node < self.values.count ? self.values[node] : self.empty }
        _modify {
            if node >= self.values.count { self.values.resize(to: node + 1, with: self.empty) }
            yield &self.values[node]
        }
    }

    mutating func apply(_ shift: IndexShift) {
        if shift.index < self.values.count { shift.apply(to: &self.values, inserting: self.empty) }
    }

    static func == (lhs: Self, rhs: Self) -> Bool {
        (0..<max(lhs.values.count, rhs.values.count)).allSatisfy { lhs[$0] == rhs[$0] }
    }
}
