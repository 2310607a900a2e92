/// Keeps a large value on the heap. Swift copies a whole cycle or loop for many calls, so values that are seldom used stay
/// out of them.
@propertyWrapper
@usableFromInline
package struct Indirect<Value: Sendable>: Sendable {
    /// Has one element.
    @usableFromInline var storage: [Value]

    @inlinable package init(wrappedValue: Value) { self.storage = [wrappedValue] }

    @inlinable package var wrappedValue: Value {
        _read { yield self.storage[0] }
        _modify { yield &self.storage[0] }
    }
}

extension Indirect: Equatable where Value: Equatable {
    @inlinable package static func == (lhs: Self, rhs: Self) -> Bool { lhs.wrappedValue == rhs.wrappedValue }
}
