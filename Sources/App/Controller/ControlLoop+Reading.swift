import ControlLoop

extension ControlLoop {
    /// Reads the loop in place. Before a plain call on an actor's property, Swift copies the value, which retains
    /// hundreds of references here. It makes no copy for a `mutating` call.
    @inline(never)
    mutating func read<Value>(_ value: (ControlLoop) -> Value) -> Value { value(self) }
}
