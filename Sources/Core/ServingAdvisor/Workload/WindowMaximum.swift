/// The maximum of the last `length` values. Adding a value takes constant time on average.
struct WindowMaximum {
    let length: Int
    /// A ring buffer of the values that may become the maximum, in falling order, each with its step. Its size is a
    /// power of two.
    private var ring: [(step: Int, value: Int)]
    /// The occupied positions are `first..<end`. Both only grow, and are taken modulo the ring's size on access.
    private var first = 0
    private var end = 0
    private var step = 0

    init(length: Int) {
        self.length = length
        self.ring = Array(repeating: (0, 0), count: 1 << (Int.bitWidth - length.leadingZeroBitCount))
    }

    mutating func add(_ value: Int) -> Int {
        let mask = self.ring.count - 1
        while self.end > self.first, self.ring[(self.end - 1) & mask].value <= value { self.end -= 1 }
        self.ring[self.end & mask] = (self.step, value)
        self.end += 1
        if self.ring[self.first & mask].step <= self.step - self.length { self.first += 1 }
        self.step += 1
        return self.ring[self.first & mask].value
    }
}
