public import KubernetesAPI

/// An open watch with its options and its current position.
///
/// Protocol of use: 1. `handle` opens the watch. 2. Call `events(for:)` after every write and every change of the
/// clock, until the watch has ended.
public struct WatchSubscription: Sendable {
    let target: RequestTarget
    let selector: ObjectSelector
    var version: Int64
    /// In seconds since 1970.
    let deadline: Int64?
    var initial: [JSONTree]
    /// The newest resource version that was sent to the client, in an event or a bookmark.
    var toldVersion: Int64
    /// The resource version of the newest change to any object of the watched kind, whether or not this watch selects
    /// that object.
    var typeVersion: Int64
    /// When the next progress bookmark is due, in seconds since 1970. Nil if bookmarks are not allowed.
    var bookmarkTime: Int64?
    /// Whether this watch is on core `v1` Events, which use the older field names.
    var hasOldNames = false
    public internal(set) var isEnded = false
}

extension FakeAPIServer {
    /// The time between two progress bookmarks, in seconds.
    private static let bookmarkInterval: Int64 = 60

    func watch(_ target: RequestTarget) throws(APIFailure) -> WatchSubscription {
        let selector = try Self.selector(target)
        try Self.checkWatchOptions(target)
        let asked = target.options["resourceVersion"] ?? ""
        let sendsInitial = target.options["sendInitialEvents"].map { _ in target.isSet("sendInitialEvents") }
        let allowsBookmarks = target.isSet("allowWatchBookmarks")
        guard let requested = asked.isEmpty ? 0 : Int64(asked), requested >= 0 else {
            throw .failed("resourceVersion: Invalid value: \"\(asked)\": invalid syntax")
        }
        if requested > self.store.version, sendsInitial == true {
            return self.tooEarly(target, selector, requested)
        }
        var initial: [JSONTree] = []
        var version = requested
        if sendsInitial ?? (version == 0) {
            version = self.store.version
            initial = (self.store.objects(of: target.kind, namespace: target.namespace, at: version) ?? [])
                .filter { selector.matches($0.object) }
                .map { ["type": "ADDED", "object": $0.object] }
            if allowsBookmarks { initial.append(Self.bookmark(target.kind, version, endsInitialEvents: true)) }
        } else if version == 0 {
            version = self.store.version
        }
        let timeout = target.options["timeoutSeconds"].flatMap(Int64.init)
        let deadline = timeout.flatMap { $0 > 0 ? self.now() + min($0, 1_000_000) : nil }
        var watch = WatchSubscription(
            target: target, selector: selector, version: version, deadline: deadline, initial: initial,
            toldVersion: version, typeVersion: version)
        if allowsBookmarks { watch.bookmarkTime = self.nextBookmark(before: deadline) }
        return watch
    }

    /// The watch for a streaming list that asks for a resource version newer than the server's. It sends one error and
    /// ends.
    private func tooEarly(
        _ target: RequestTarget, _ selector: ObjectSelector, _ version: Int64
    ) -> WatchSubscription {
        let failure = Self.fromTheFuture(version, self.store.version)
        return WatchSubscription(
            target: target, selector: selector, version: self.store.version, deadline: self.now(),
            initial: [["type": "ERROR", "object": failure.status]], toldVersion: version, typeVersion: 0)
    }

    /// When the next bookmark is due: after one interval, or two seconds before the watch ends if that is earlier.
    private func nextBookmark(before deadline: Int64?) -> Int64? {
        let regular = self.now() + Self.bookmarkInterval
        guard let last = deadline.map({ $0 - 2 }), last <= regular else { return regular }
        return last > self.now() ? last : nil
    }

    private static func checkWatchOptions(_ target: RequestTarget) throws(APIFailure) {
        if let timeout = target.options["timeoutSeconds"], !timeout.isEmpty, Int64(timeout) == nil {
            throw .badRequest("strconv.ParseInt: parsing \"\(timeout)\": invalid syntax")
        }
        let field = "resourceVersionMatch"
        let match = target.options[field] ?? ""
        var causes: [APIFailure.Cause] = []
        if target.options["sendInitialEvents"] == nil {
            if !match.isEmpty {
                causes.append(
                    .forbidden(field, "\(field) is forbidden for watch unless sendInitialEvents is provided"))
            }
        } else if match != "NotOlderThan" {
            causes.append(.forbidden(field, "sendInitialEvents requires setting \(field) to NotOlderThan"))
            if !match.isEmpty { causes.append(.notSupported(field, match, ["NotOlderThan"])) }
        }
        guard causes.isEmpty else { throw .invalid(group: "meta.k8s.io", kind: "ListOptions", "", causes) }
    }

    /// The new events of `watch` since the last call, oldest first. Advances the watch.
    ///
    /// A watch whose version has expired gets one ERROR event with code 410 and ends. A watch that has reached its
    /// `timeoutSeconds` ends after its last events. If bookmarks are allowed, one is sent every minute and one two
    /// seconds before the end, but only if the kind has changed since the last version sent to the client.
    public func events(for watch: inout WatchSubscription) -> [JSONTree] {
        guard !watch.isEnded else { return [] }
        var events = watch.initial
        watch.initial = []
        guard watch.version >= self.store.compactedVersion else {
            watch.isEnded = true
            let failure = APIFailure.expired(
                "too old resource version: \(watch.version) (\(self.store.compactedVersion))")
            return events.map { self.formed($0, watch) } + [["type": "ERROR", "object": failure.status]]
        }
        for change in self.store.changes(after: watch.version) where change.key.kind == watch.target.kind {
            watch.typeVersion = change.version
            guard watch.target.namespace == nil || change.key.namespace == watch.target.namespace else { continue }
            guard let event = Self.event(change, watch.selector) else { continue }
            events.append(event)
            watch.toldVersion = change.version
        }
        watch.version = max(watch.version, self.store.version)
        if let due = watch.bookmarkTime, self.now() >= due {
            if watch.typeVersion > watch.toldVersion {
                events.append(Self.bookmark(watch.target.kind, watch.version, endsInitialEvents: false))
                watch.toldVersion = watch.typeVersion
            }
            watch.bookmarkTime = self.nextBookmark(before: watch.deadline)
        }
        if let deadline = watch.deadline, self.now() >= deadline { watch.isEnded = true }
        return events.map { self.formed($0, watch) }
    }

    /// The event with its object in the version that the watch asked for.
    private func formed(_ event: JSONTree, _ watch: WatchSubscription) -> JSONTree {
        var event = event
        if watch.target.kind.isCustom, event["type"] != "ERROR", let object = event["object"] {
            event["object"] = watch.target.kind.inItsVersion(object)
        }
        if watch.hasOldNames, let object = event["object"] { event["object"] = Self.coreForm(object) }
        return event
    }

    private static func event(_ change: ObjectStore.Change, _ selector: ObjectSelector) -> JSONTree? {
        let wasSeen = change.old.map(selector.matches) ?? false
        let isSeen = change.new.map(selector.matches) ?? false
        switch (wasSeen, isSeen) {
        case (false, false): return nil
        case (false, true): return ["type": "ADDED", "object": change.new ?? .null]
        case (true, true): return ["type": "MODIFIED", "object": change.new ?? .null]
        case (true, false):
            var last = change.old ?? .null
            last[path: ["metadata", "resourceVersion"]] = .string(String(change.version))
            return ["type": "DELETED", "object": last]
        }
    }

    private static func bookmark(_ kind: ResourceKind, _ version: Int64, endsInitialEvents: Bool) -> JSONTree {
        var metadata: JSONTree = ["resourceVersion": .string(String(version))]
        if endsInitialEvents { metadata["annotations"] = ["k8s.io/initial-events-end": "true"] }
        var object: JSONTree = [
            "kind": .string(kind.kind), "apiVersion": .string(kind.apiVersion), "metadata": metadata,
        ]
        for member in BuiltInType.of(kind)?.empty.members ?? [] where object[member.key] == nil {
            object[member.key] = member.value
        }
        if kind.builtInKind == "Deployment" { object[path: ["spec", "replicas"]] = 0 }
        return ["type": "BOOKMARK", "object": object]
    }
}
