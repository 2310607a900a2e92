extension Array {
    /// Removes the last elements, or appends copies of `filler`.
    mutating func resize(to count: Int, with filler: Element) {
        if count < self.count { self.removeLast(self.count - count) }
        if count > self.count { self += repeatElement(filler, count: count - self.count) }
    }
}
