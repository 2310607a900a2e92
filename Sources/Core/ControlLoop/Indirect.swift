/// Keeps a large value on the heap. Swift copies the whole loop for many calls, so values that are seldom used stay out of it.
@propertyWrapper
struct Indirect<Value: Sendable>: Sendable {
    /// Has one element.
    private var storage: [Value]

    init(wrappedValue: Value) { self.storage = [wrappedValue] }

    var wrappedValue: Value {
        get { self.storage[0] }
        _modify { yield &self.storage[0] }
    }
}
