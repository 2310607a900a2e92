package import KubernetesAPI

/// Elects the leader among several replicas: the one that holds a Lease and renews it.
///
/// Expiry is measured on this process's monotonic clock; the timestamps in the lease are ignored. A lease is considered
/// valid for its duration after this process last saw it change. A leader that loses contact therefore stops before
/// another replica can take over.
public struct LeaseElection: Sendable {
    public struct Configuration: Sendable {
        public var namespace: String
        public var name: String
        /// Must be different for every process.
        public var identity: String
        public var leaseDuration = Duration.seconds(15)
        /// Without a successful renewal for this long, the replica stops being the leader. Must be shorter than the
        /// lease duration.
        public var renewDeadline = Duration.seconds(10)
        public var retryPeriod = Duration.seconds(2)
        public var handover: Handover?

        public init(namespace: String, name: String, identity: String) {
            self.namespace = namespace
            self.name = name
            self.identity = identity
        }
    }

    /// Data that the leader stores for the next leader in an annotation of the lease.
    public struct Handover: Sendable {
        public var annotation: String
        /// Returns the data. Called at each renewal. Nil if there is none yet.
        public var write: @Sendable () -> String?
        /// Receives the data of the previous holder when this replica takes over the lease.
        public var read: @Sendable (String) -> Void

        public init(
            annotation: String, write: @escaping @Sendable () -> String?, read: @escaping @Sendable (String) -> Void
        ) {
            self.annotation = annotation
            self.write = write
            self.read = read
        }
    }

    public enum Change: Sendable, Equatable {
        case gained
        /// This replica is no longer the leader and must not write.
        case lost(String)
        /// The lease can be neither read nor acquired. The same error is reported again only after a successful
        /// attempt.
        case unavailable(KubernetesError)
        /// The lease is available again after a failure.
        case available
    }

    /// The last observed state of the lease, and when it was observed.
    private struct Observed: Sendable {
        var version: String
        var holder: String
        var duration: Duration
        var transitions: Int64
        var seenAt: ContinuousClock.Instant
    }

    private let client: KubernetesClient
    private let configuration: Configuration
    /// Returns the current time for `acquireTime` and `renewTime`, such as `2026-11-26T10:00:00.000000Z`. These fields
    /// are only informational.
    private let timestamp: @Sendable () -> String
    /// Open while this replica may write as the leader. Closed before `.lost` is reported, and as soon as the renew
    /// deadline passes.
    public let fence: LeadershipFence
    /// Called if the lease's resource version has fallen, which shows that etcd was restored. The fence is closed by
    /// then, and `run` ends. Without a handler, the election goes on.
    package var onRestore: (@Sendable () async -> Void)?
    /// Called with the lease's annotations each time it has been read, before it is acquired or renewed. The renewal
    /// waits for the call.
    package var onAnnotations: (@Sendable (JSONTree?) async -> Void)?
    /// The annotations that each renewal writes.
    package var annotations: [String: String] = [:]

    public init(
        _ client: KubernetesClient, _ configuration: Configuration, fence: LeadershipFence = LeadershipFence(),
        timestamp: @escaping @Sendable () -> String
    ) {
        self.fence = fence
        // The limit ends a call on a dead connection early enough to renew the lease over a new one.
        self.client = client.limitingCalls(to: configuration.renewDeadline / 3)
        self.configuration = configuration
        self.timestamp = timestamp
    }

    private var path: ResourcePath {
        ResourcePath(
            apiVersion: "coordination.k8s.io/v1", plural: "leases", namespace: self.configuration.namespace,
            name: self.configuration.name)
    }

    /// Runs until the task is cancelled, then releases the lease if this replica holds it. `.lost` is not reported in
    /// that case.
    ///
    /// - Parameters:
    ///   - handle: Receives the changes. The next renewal waits until it returns, so it must be fast.
    ///   - finish: Completes running work before the lease is released.
    public func run(
        _ handle: @Sendable (Change) async -> Void, finish: @Sendable () async -> Void = {}
    ) async {
        var observed: Observed?
        var lastRenewal: ContinuousClock.Instant?
        var lastAttempt = ContinuousClock.now
        var reported: KubernetesError?
        while !Task.isCancelled {
            let began = ContinuousClock.now
            lastAttempt = began
            let result = await self.attemptInTime(observed, lastRenewal: lastRenewal)
            if case .success(let look) = result, self.showsRestore(look.seen, after: observed) {
                self.fence.close()
                await self.onRestore?()
                break
            }
            switch result {
            case .success(let look):
                observed = look.seen
                if reported != nil { await handle(.available) }
                reported = nil
                if look.isHeldHere {
                    self.fence.keepOpen(until: began + self.configuration.renewDeadline)
                    if lastRenewal == nil { await handle(.gained) }
                    lastRenewal = began
                } else if lastRenewal != nil {
                    lastRenewal = nil
                    self.fence.close()
                    await handle(.lost("another replica holds the lease"))
                }
            // A shutdown does not count as losing the lease, which is released below.
            case .failure where Task.isCancelled: break
            case .failure(let error):
                guard let renewed = lastRenewal else {
                    if reported != error { await handle(.unavailable(error)) }
                    reported = error
                    break
                }
                if ContinuousClock.now - renewed >= self.configuration.renewDeadline - self.configuration.retryPeriod {
                    lastRenewal = nil
                    self.fence.close()
                    await handle(.lost("the lease could not be renewed in time: \(error)"))
                }
            }
            let period = self.configuration.retryPeriod
            let jitter = lastRenewal == nil ? period * (0.2 * self.client.pause.random()) : .zero
            try? await self.client.pause.sleep(period + jitter)
        }
        await finish()
        self.fence.close()
        // Try to release the lease even if this replica was never reported as the leader: the last attempt may have
        // acquired the lease although no response arrived.
        await self.releaseLease(before: (lastRenewal ?? lastAttempt) + self.configuration.leaseDuration)
    }

    private struct Look: Sendable {
        var isHeldHere: Bool
        var seen: Observed
    }

    private func showsRestore(_ seen: Observed, after before: Observed?) -> Bool {
        guard self.onRestore != nil, let before, !seen.version.isEmpty else { return false }
        return ResourceVersion.isNewer(before.version, than: seen.version)
    }

    /// Makes one attempt and cancels it at the renew deadline. A request could otherwise hang for longer than the lease
    /// lasts.
    private func attemptInTime(
        _ observed: Observed?, lastRenewal: ContinuousClock.Instant?
    ) async -> Result<Look, KubernetesError> {
        let deadline = (lastRenewal ?? .now) + self.configuration.renewDeadline
        let attempt = Task { () -> Result<Look, KubernetesError> in
            do throws(KubernetesError) { return .success(try await self.attempt(observed)) } catch {
                return .failure(error)
            }
        }
        let timer = Task {
            try await Task.sleep(until: deadline, clock: .continuous)
            attempt.cancel()
        }
        defer { timer.cancel() }
        return await withTaskCancellationHandler {
            await attempt.value
        } onCancel: {
            attempt.cancel()
        }
    }

    /// Reads the lease once, and writes it once if it is free, expired or held by this replica.
    private func attempt(_ before: Observed?) async throws(KubernetesError) -> Look {
        let lease: JSONTree
        do throws(KubernetesError) {
            lease = JSONTree(try await self.client.get(self.path).root)
        } catch {
            guard error.status?.code == 404 else { throw error }
            return try await self.create()
        }
        await self.onAnnotations?(lease["metadata"]?["annotations"])
        let now = ContinuousClock.now
        let seen = Self.observation(lease, at: now)
        if self.showsRestore(seen, after: before) { return Look(isHeldHere: false, seen: seen) }
        let observed = before?.version == seen.version ? before ?? seen : seen
        let isHeldHere = seen.holder == self.configuration.identity
        let isFree = seen.holder.isEmpty
        let isStale = now - observed.seenAt > observed.duration
        guard isHeldHere || isFree || isStale else { return Look(isHeldHere: false, seen: observed) }
        return try await self.write(over: lease, seen)
    }

    private static func observation(_ lease: JSONTree, at now: ContinuousClock.Instant) -> Observed {
        Observed(
            version: lease["metadata"]?["resourceVersion"]?.string ?? "",
            holder: lease["spec"]?["holderIdentity"]?.string ?? "",
            duration: .seconds(lease["spec"]?["leaseDurationSeconds"]?.integer ?? 15),
            transitions: lease["spec"]?["leaseTransitions"]?.integer ?? 0, seenAt: now)
    }

    private func create() async throws(KubernetesError) -> Look {
        let stamp = JSONTree.string(self.timestamp())
        let lease: JSONTree = [
            "apiVersion": "coordination.k8s.io/v1", "kind": "Lease",
            "metadata": [
                "name": .string(self.configuration.name), "namespace": .string(self.configuration.namespace),
            ],
            "spec": [
                "holderIdentity": .string(self.configuration.identity), "leaseDurationSeconds": self.seconds,
                "acquireTime": stamp, "renewTime": stamp, "leaseTransitions": 0,
            ],
        ]
        var collection = self.path
        collection.name = nil
        return try await self.written { () async throws(KubernetesError) in
            try await self.client.create(lease, in: collection)
        }
    }

    /// Writes the lease with the version that was read. If another replica has written since, the server answers 409
    /// and this attempt fails.
    private func write(over lease: JSONTree, _ seen: Observed) async throws(KubernetesError) -> Look {
        var lease = lease
        let stamp = JSONTree.string(self.timestamp())
        if seen.holder != self.configuration.identity {
            if let handover = self.configuration.handover,
                let left = lease["metadata"]?["annotations"]?[handover.annotation]?.string
            {
                handover.read(left)
            }
            lease[path: ["spec", "holderIdentity"]] = .string(self.configuration.identity)
            lease[path: ["spec", "acquireTime"]] = stamp
            lease[path: ["spec", "leaseTransitions"]] = .integer(seen.transitions + 1)
        }
        lease[path: ["spec", "renewTime"]] = stamp
        lease[path: ["spec", "leaseDurationSeconds"]] = self.seconds
        for (key, value) in self.annotations { lease[path: ["metadata", "annotations", key]] = .string(value) }
        self.leaveWord(in: &lease)
        let written = lease
        return try await self.written { () async throws(KubernetesError) in
            try await self.client.replace(self.path, by: written)
        }
    }

    private func leaveWord(in lease: inout JSONTree) {
        guard let handover = self.configuration.handover, let word = handover.write() else { return }
        lease[path: ["metadata", "annotations", handover.annotation]] = .string(word)
    }

    /// The lease duration in whole seconds, at least one, because the API refuses less.
    private var seconds: JSONTree { .integer(max(1, self.configuration.leaseDuration.components.seconds)) }

    /// Performs a write. After a conflict (409), the lease is read again to find the current holder. If the holder is
    /// still this replica, the next attempt renews the lease.
    private func written(
        _ write: () async throws(KubernetesError) -> JSONDocument
    ) async throws(KubernetesError) -> Look {
        do throws(KubernetesError) {
            return Look(isHeldHere: true, seen: Self.observation(JSONTree(try await write().root), at: .now))
        } catch {
            guard error.status?.code == 409 else { throw error }
            let seen = Self.observation(JSONTree(try await self.client.get(self.path).root), at: .now)
            guard seen.holder != self.configuration.identity else { throw error }
            return Look(isHeldHere: false, seen: seen)
        }
    }

    /// Releases the lease, so that other replicas need not wait until it expires. Runs in a separate task, because the
    /// current task is already cancelled. Gives up at `deadline`, when the lease expires anyway.
    private func releaseLease(before deadline: ContinuousClock.Instant) async {
        let call = Task.detached {
            guard let document = try? await self.client.get(self.path) else { return }
            var lease = JSONTree(document.root)
            guard lease["spec"]?["holderIdentity"]?.string == self.configuration.identity else { return }
            lease[path: ["spec", "holderIdentity"]] = ""
            lease[path: ["spec", "leaseDurationSeconds"]] = 1
            self.leaveWord(in: &lease)
            _ = try? await self.client.replace(self.path, by: lease)
        }
        let timer = Task.detached {
            try await Task.sleep(until: deadline, clock: .continuous)
            call.cancel()
        }
        await call.value
        timer.cancel()
    }
}
