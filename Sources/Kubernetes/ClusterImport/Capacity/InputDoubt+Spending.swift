extension InputDoubt {
    /// A warning if the controller would buy from these pools without any limit in dollars per hour.
    package static func noSpendLimit(_ settings: BerthConfiguration, buyingFrom names: Set<String>) -> InputDoubt? {
        let open = settings.pools.filter {
            names.contains($0.name) && $0.provider != nil && !settings.limitsSpending(of: $0)
        }
        guard !open.isEmpty else { return nil }
        return InputDoubt(
            .noSpendLimit,
            "purchases from \(Self.list(open.map { "pool \($0.name)" })) have no limit in dollars per hour; set capacity.maxUSDPerHour"
        )
    }
}
