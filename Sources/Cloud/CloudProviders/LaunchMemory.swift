/// The state of this process's launches. It is kept in memory, because it cannot be read from Kubernetes objects once
/// they are deleted.
actor LaunchMemory {
    struct Launch {
        /// Names of the objects that are known to have existed.
        var created: Set<String> = []
        let sinceSeconds: Int64
        /// Why the launch is being cancelled; nil if it is not. Once set, it stays set.
        var refusal: NodePoolError?
    }

    /// How many launches are remembered. An older token counts as a new one.
    private static let limit = 256
    private var launches: [String: Launch] = [:]
    private var order: [String] = []

    /// - Parameter now: The start of the launch if it is not known yet.
    func launch(_ token: String, now: Int64) -> Launch {
        if let known = self.launches[token] { return known }
        let launch = Launch(sinceSeconds: now)
        self.launches[token] = launch
        self.order.append(token)
        if self.order.count > Self.limit { self.launches[self.order.removeFirst()] = nil }
        return launch
    }

    func note(_ names: [String], of token: String) { self.launches[token]?.created.formUnion(names) }

    func refuse(_ token: String, because error: NodePoolError) { self.launches[token]?.refusal = error }
}
