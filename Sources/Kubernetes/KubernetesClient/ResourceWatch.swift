import HTTPTransport
public import KubernetesAPI

/// One event of a watch.
public enum WatchEvent: Sendable {
    case added(ManifestObject)
    case modified(ManifestObject)
    /// Contains the object's last state.
    case deleted(ManifestObject)
    /// There were no other events up to this version. `endsInitialEvents`: the events so far contain the whole
    /// collection.
    case bookmark(resourceVersion: String, endsInitialEvents: Bool)
    /// The server ends the watch for this reason.
    case error(APIStatus)
    /// An event above the size limit, which was skipped. The stream continues after it.
    case tooLong(OversizedEvent)
    /// A line that is not an event. The stream continues after it.
    case unreadable(String)
}

/// An open watch, read event by event until the server ends it. The watch also ends when this value is deallocated or
/// the reading task is cancelled.
public struct ResourceWatch {
    private var body: HTTPBody.AsyncIterator
    private var framing: WatchFraming
    private var pending: ArraySlice<WatchEvent> = []

    init(_ body: HTTPBody, lineLimit: Int, sharing shared: SharedValues) {
        self.body = body.makeAsyncIterator()
        self.framing = WatchFraming(lineLimit: lineLimit, sharing: shared)
    }

    /// The next event, or nil at the end. An incomplete event at the end is dropped, because the next watch sends it
    /// again.
    public mutating func next() async throws(KubernetesError) -> WatchEvent? {
        while true {
            if let event = self.pending.popFirst() { return event }
            let chunk: [UInt8]?
            do throws(HTTPTransportError) { chunk = try await self.body.next() } catch { throw .transport(error) }
            guard let chunk else { return nil }
            self.pending = self.framing.take(chunk)[...]
        }
    }
}

extension KubernetesClient {
    /// Opens a watch.
    ///
    /// - Parameters:
    ///   - version: The version of a list, or of the last applied event.
    ///   - seconds: The server ends the watch after this time.
    public func watch(
        _ path: ResourcePath, _ selection: ListSelection = ListSelection(), from version: String, seconds: Int
    ) async throws(KubernetesError) -> ResourceWatch {
        var query = Query()
        query.add("watch", "true")
        selection.add(to: &query)
        query.add("resourceVersion", version)
        query.add("allowWatchBookmarks", "true")
        return try await self.openWatch(path.target + query.text, seconds: seconds)
    }

    /// Opens a watch that starts with the whole collection and marks its end (streaming list).
    ///
    /// - Throws: `refused` with 422 if the server does not support streaming lists.
    public func watchFromStart(
        _ path: ResourcePath, _ selection: ListSelection = ListSelection(), seconds: Int
    ) async throws(KubernetesError) -> ResourceWatch {
        var query = Query()
        query.add("watch", "true")
        selection.add(to: &query)
        query.add("sendInitialEvents", "true")
        query.add("resourceVersionMatch", "NotOlderThan")
        query.add("resourceVersion", "")
        query.add("allowWatchBookmarks", "true")
        return try await self.openWatch(path.target + query.text, seconds: seconds)
    }

    private func openWatch(_ target: String, seconds: Int) async throws(KubernetesError) -> ResourceWatch {
        // The connection is considered dead if it is silent for 30 seconds longer than the server's own time limit.
        let limits = HTTPTimeLimits(idle: .seconds(seconds + 30))
        let response = try await self.open(HTTPRequest(target: target + "&timeoutSeconds=\(seconds)", limits: limits))
        return ResourceWatch(response.body, lineLimit: self.options.eventLimit, sharing: self.shared)
    }
}
