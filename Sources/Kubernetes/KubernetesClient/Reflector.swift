public import KubernetesAPI

/// A change of a collection. Changes must be applied in order.
public enum ReflectorChange: Sendable {
    /// The whole collection from a list. Objects that are not in it no longer exist.
    case replaced(ResourceList)
    /// The whole collection, read again at the version of the last reported change. The cached collection should equal
    /// this list; `ResourceList.differences(from:)` returns any differences.
    case checked(ResourceList)
    /// An added or updated object.
    case upserted(ManifestObject)
    /// A removed object, in its last known state.
    case removed(ManifestObject)
    /// An error. The reflector continues by itself. For logs and counters.
    case failed(KubernetesError)
    /// An event could not be parsed.
    case unreadable(String)
}

/// Reports all changes of a collection. It starts with a list, continues with watches from that version, and lists
/// again when the server no longer has the last version.
///
/// It first tries a streaming list. If the server refuses that, it lists page by page. After a failure it waits, with
/// jitter, for increasing times up to 30 seconds. Between two watches the collection is sometimes read again as a check
/// (`.checked`).
public struct Reflector: Sendable {
    public let client: KubernetesClient
    public let path: ResourcePath
    public let selection: ListSelection
    /// If the last list is older than this, the collection is listed again to verify the cache. The check waits for the
    /// end of the current watch, which lasts up to ten minutes.
    public let checkInterval: Duration
    /// Called with false when changes stop being reported, and with true each time a watch is open. The missed changes
    /// follow after that call.
    package var onWatching: @Sendable (Bool) async -> Void = { _ in }

    public init(
        _ client: KubernetesClient, _ path: ResourcePath, _ selection: ListSelection = ListSelection(),
        checkInterval: Duration = .seconds(1800)
    ) {
        self.client = client
        self.path = path
        self.selection = selection
        self.checkInterval = checkInterval
    }

    /// A watch that ends earlier than this without an event counts as failed.
    private static let shortestWatch = Duration.seconds(1)

    private struct Position {
        var version = ""
        var listedAt = ContinuousClock.now
        var streamsLists = true
        var backoff = Backoff()
        /// Whether there was no response from the server at the last failure.
        var isUnreachable = false
    }

    /// The next step after a watch has ended.
    private enum Next { case watch, list }

    /// Runs until the task is cancelled. Calls `handle` for one change at a time.
    public func run(_ handle: @Sendable (ReflectorChange) async -> Void) async {
        var position = Position()
        while !Task.isCancelled {
            do throws(KubernetesError) {
                var open = try await self.begin(&position, handle)
                while !Task.isCancelled {
                    await self.onWatching(true)
                    let next = try await self.follow(open, &position, handle)
                    guard case .watch = next else {
                        await self.onWatching(false)
                        break
                    }
                    await self.checkIfDue(&position, handle)
                    open = try await self.reopen(&position, handle)
                }
            } catch {
                await self.fail(error, &position, handle)
            }
        }
    }

    private func fail(
        _ error: KubernetesError, _ position: inout Position, _ handle: @Sendable (ReflectorChange) async -> Void
    ) async {
        if Task.isCancelled { return }
        await self.onWatching(false)
        await handle(.failed(error))
        // Reset the backoff when an unreachable server responds again: its first errors may only mean that it has just
        // started.
        let isUnreachable = if case .transport = error { true } else { false }
        if position.isUnreachable, !isUnreachable { position.backoff.reset() }
        position.isUnreachable = isUnreachable
        let asked = error.status?.retryAfter.map { Duration.seconds($0) } ?? .zero
        let delay = max(min(asked, .seconds(60)), position.backoff.delay(self.client.pause.random()))
        try? await self.client.pause.sleep(delay)
    }

    // MARK: Lists

    /// Lists the whole collection and returns a watch that continues from it.
    private func begin(
        _ position: inout Position, _ handle: @Sendable (ReflectorChange) async -> Void
    ) async throws(KubernetesError) -> ResourceWatch {
        if position.streamsLists {
            do throws(KubernetesError) {
                return try await self.streamList(&position, handle)
            } catch {
                switch error.status?.code {
                case 400, 422: position.streamsLists = false
                // An API server responds with 500 if its etcd cannot report the progress of watches (before 3.4.25 and
                // 3.5.8).
                case 500: break
                default: throw error
                }
            }
        }
        let list = try await self.client.list(self.path, self.selection)
        await self.replace(list, &position, handle)
        return try await self.reopen(&position, handle)
    }

    private func replace(
        _ list: ResourceList, _ position: inout Position, _ handle: @Sendable (ReflectorChange) async -> Void
    ) async {
        position.version = list.resourceVersion
        position.listedAt = .now
        await handle(.replaced(list))
    }

    /// Checks the cache once `checkInterval` has passed. Lists at the version of the last reported change, so that
    /// later changes do not show up as differences.
    private func checkIfDue(
        _ position: inout Position, _ handle: @Sendable (ReflectorChange) async -> Void
    ) async {
        guard ContinuousClock.now - position.listedAt >= self.checkInterval, !Task.isCancelled else { return }
        do throws(KubernetesError) {
            let list = try await self.client.list(self.path, self.selection, at: position.version)
            position.listedAt = .now
            await handle(.checked(list))
        } catch {
            // An expired version is not reported as a failure. After any error, the check is tried again when the next
            // watch ends.
            if error.status?.isExpired ?? false || Task.isCancelled { return }
            await handle(.failed(error))
        }
    }

    private func streamList(
        _ position: inout Position, _ handle: @Sendable (ReflectorChange) async -> Void
    ) async throws(KubernetesError) -> ResourceWatch {
        var watch = try await self.client.watchFromStart(self.path, self.selection, seconds: self.watchSeconds())
        var objects = InitialObjects()
        while let event = try await watch.next() {
            switch event {
            case .added(let object): objects.add(object)
            case .modified(let object): objects.put(object)
            case .deleted(let object): objects.remove(object)
            case .bookmark(let version, let endsInitialEvents):
                guard endsInitialEvents else { continue }
                let list = ResourceList(resourceVersion: version, objects: objects.all)
                await self.replace(list, &position, handle)
                return watch
            case .error(let status): throw .refused(status)
            case .tooLong(let event):
                await handle(.unreadable("\(event)"))
                // If the object cannot be read separately, fall back to a paginated list, to which the event size limit
                // does not apply.
                guard let answer = try await self.whatIsNow(after: event) else {
                    position.streamsLists = false
                    throw .unreadable("\(self.path): \(event)")
                }
                if case .there(let object) = answer { objects.put(object) }
            case .unreadable(let what): await handle(.unreadable(what))
            }
        }
        throw .unreadable("\(self.path): the watch ended before all initial events arrived")
    }

    // MARK: Watches

    /// The duration of a watch: 5 to 10 minutes at random, so that the watches of many clients do not end at the same
    /// time.
    private func watchSeconds() -> Int { 300 + Int(300 * self.client.pause.random()) }

    private func open(_ position: Position) async throws(KubernetesError) -> ResourceWatch {
        try await self.client.watch(self.path, self.selection, from: position.version, seconds: self.watchSeconds())
    }

    /// Opens a watch from the current version. If the server is unreachable or overloaded, it tries again and keeps the
    /// version.
    private func reopen(
        _ position: inout Position, _ handle: @Sendable (ReflectorChange) async -> Void
    ) async throws(KubernetesError) -> ResourceWatch {
        while true {
            do throws(KubernetesError) {
                return try await self.open(position)
            } catch {
                guard error.isTemporary, !Task.isCancelled else { throw error }
                await self.fail(error, &position, handle)
            }
        }
    }

    private func follow(
        _ open: ResourceWatch, _ position: inout Position, _ handle: @Sendable (ReflectorChange) async -> Void
    ) async throws(KubernetesError) -> Next {
        var watch = open
        let began = ContinuousClock.now
        var hasEvents = false
        do throws(KubernetesError) {
            while let event = try await watch.next() {
                switch event {
                case .added(let object), .modified(let object):
                    position.version = object.resourceVersion
                    await handle(.upserted(object))
                case .deleted(let object):
                    position.version = object.resourceVersion
                    await handle(.removed(object))
                case .bookmark(let version, _): position.version = version
                case .error(let status):
                    guard !status.isExpired else { return .list }
                    throw .refused(status)
                case .tooLong(let event):
                    await handle(.unreadable("\(event)"))
                    guard !event.resourceVersion.isEmpty, let answer = try await self.whatIsNow(after: event) else {
                        return .list
                    }
                    position.version = event.resourceVersion
                    switch answer {
                    case .there(let object): await handle(.upserted(object))
                    case .gone(let object): await handle(.removed(object))
                    case .unknown: break
                    }
                case .unreadable(let what):
                    // The event does not identify its object, so only a new list can show what changed.
                    await handle(.unreadable(what))
                    return .list
                }
                hasEvents = true
                position.backoff.reset()
            }
        } catch {
            guard case .transport = error, !Task.isCancelled else { throw error }
            await self.fail(error, &position, handle)
            return .watch
        }
        if !hasEvents, ContinuousClock.now - began < Self.shortestWatch {
            await self.fail(.unreadable("\(self.path): the watch ended immediately"), &position, handle)
        }
        return .watch
    }

    // MARK: Events above the size limit

    private enum Answer {
        case there(ManifestObject)
        case gone(ManifestObject)
        /// The object has been deleted since the event. The watch will report the deletion.
        case unknown
    }

    /// Reads the object whose event was too long. The result may be newer than the event.
    ///
    /// - Returns: Nil if the event does not identify the object, or the object cannot be read separately.
    private func whatIsNow(after event: OversizedEvent) async throws(KubernetesError) -> Answer? {
        guard let key = event.key, let type = event.type else { return nil }
        var path = self.path
        if !key.namespace.isEmpty { path.namespace = key.namespace }
        path.name = key.name
        if type == "DELETED" { return event.lastState.map(Answer.gone) }
        do throws(KubernetesError) {
            let document = try await self.client.get(path)
            guard let kind = document.root["kind"]?.string, document.root.isObject else { return nil }
            let object = ManifestObject(
                apiVersion: path.apiVersion, kind: kind, value: document.root,
                origin: ManifestOrigin(file: path.target))
            return .there(object.trimmed(sharing: self.client.shared))
        } catch {
            switch error {
            case .refused(let status) where status.code == 404: return .unknown
            case .refused, .unreadable: return nil
            case .transport, .credentials, .fenced: throw error
            }
        }
    }
}
