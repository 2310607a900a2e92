import ControlLoop

extension ControlLoop {
    /// Reads the loop in place. Before a plain call on an actor's property, Swift copies the value, which retains
    /// hundreds of references here. It makes no copy of an `inout` value.
    @inline(never)
    mutating func read<Value>(_ value: (inout ControlLoop) -> Value) -> Value { value(&self) }
}
