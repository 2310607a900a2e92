extension ObjectReader {
    /// A number from 0 to the maximum of int32, which the API uses for counts. Other values are reported and give nil.
    public func count(_ key: String) -> Int? {
        guard let number = self.integer(key) else { return nil }
        guard (0...Int64(Int32.max)).contains(number) else {
            self.report(key, expected: "a whole number from 0 to \(Int32.max)")
            return nil
        }
        return Int(number)
    }

    /// Whether `status.conditions` has one of these types with the status `True`.
    package func hasTrueCondition(_ types: Set<String>) -> Bool {
        let conditions = self.object("status")?.objects("conditions") ?? []
        return conditions.contains { condition in
            condition.string("status") == "True" && condition.string("type").map(types.contains) == true
        }
    }
}
