import KubernetesAPI

/// What Berth has requested from a scalable group. It is written on the group in the same patch as the size, so that a
/// crash between two calls cannot change the size twice.
struct ScalingRecord: Equatable {
    static let annotation = "berth.dev/scaling"
    /// How many finished launches are kept. The token of an older launch is treated as a new launch.
    static let closedLimit = 32

    /// A launch whose machines do not all exist yet.
    struct Launch: Equatable {
        var token: String
        var count: Int
        /// If fewer machines than this are created, the launch fails.
        var minCount: Int
        /// When the launch was requested, in seconds since 1970.
        var sinceSeconds: Int64
        /// The machines that existed before the launch.
        var before: Set<String>
    }

    /// A finished launch, with its machines.
    struct ClosedLaunch: Equatable {
        var token: String
        var count: Int
        var machines: [String]
        /// Why the launch got too few machines; nil if it got enough.
        var refusal: String?
    }

    var launch: Launch?
    /// Oldest first.
    var closed: [ClosedLaunch] = []
    /// Machines that are already subtracted from the replica count, although their objects still exist.
    var removing: Set<String> = []

    init() {}

    mutating func close(_ launch: Launch, machines: [String] = [], refusal: String? = nil) {
        self.launch = nil
        self.closed.append(
            ClosedLaunch(token: launch.token, count: launch.count, machines: machines, refusal: refusal))
        self.closed.removeFirst(max(0, self.closed.count - Self.closedLimit))
    }

    /// The client token of the launch that bought the machine. New machines belong to the launch in progress.
    func token(of machine: String) -> String? {
        if let closed = self.closed.last(where: { $0.machines.contains(machine) }) { return closed.token }
        return self.launch.flatMap { $0.before.contains(machine) ? nil : $0.token }
    }
}

extension ScalingRecord {
    /// Nil if `text` is not a valid record.
    init?(parsing text: String) {
        guard let tree = JSONTree(parsing: text), case .object = tree else { return nil }
        self.init()
        if let launch = tree["launch"] {
            guard let token = launch["token"]?.string, let count = launch["count"]?.integer,
                let since = launch["since"]?.integer
            else { return nil }
            self.launch = Launch(
                token: token, count: Int(clamping: count),
                minCount: Int(clamping: launch["minCount"]?.integer ?? count), sinceSeconds: since,
                before: Self.names(launch["before"]))
        }
        for entry in tree["closed"]?.elements ?? [] {
            guard let token = entry["token"]?.string, let count = entry["count"]?.integer else { return nil }
            self.closed.append(
                ClosedLaunch(
                    token: token, count: Int(clamping: count), machines: Self.names(entry["machines"]).sorted(),
                    refusal: entry["refusal"]?.string))
        }
        self.removing = Self.names(tree["removing"])
    }

    var text: String {
        var tree: JSONTree = [:]
        if let launch = self.launch {
            tree["launch"] = [
                "token": .string(launch.token), "count": .integer(Int64(launch.count)),
                "since": .integer(launch.sinceSeconds), "before": Self.array(launch.before.sorted()),
            ]
            if launch.minCount < launch.count { tree["launch"]?["minCount"] = .integer(Int64(launch.minCount)) }
        }
        tree["closed"] = .array(
            self.closed.map { closed in
                var entry: JSONTree = ["token": .string(closed.token), "count": .integer(Int64(closed.count))]
                entry["machines"] = Self.array(closed.machines)
                entry["refusal"] = closed.refusal.map(JSONTree.string)
                return entry
            })
        tree["removing"] = Self.array(self.removing.sorted())
        return tree.text
    }

    private static func names(_ tree: JSONTree?) -> Set<String> { Set(tree?.elements.compactMap(\.string) ?? []) }

    private static func array(_ names: [String]) -> JSONTree { .array(names.map(JSONTree.string)) }
}
