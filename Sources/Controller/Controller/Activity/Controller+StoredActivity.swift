import ControlLoop
import KubernetesAPI
import KubernetesClient
package import PlanReport

/// What this replica knows about the stored activity, in one term as leader or follower.
struct StoredActivity {
    /// Nil until this leader has read the record. It writes nothing before, because that would erase the past.
    fileprivate var entries: [ActivityLog.Entry]?
    /// By namespace. Empty for a copy that an earlier leader may have written.
    fileprivate var copies: [String: [ActivityLog.Entry]] = [:]
    fileprivate var freeGPUs: FreeGPUsObject?
    /// By ConfigMap: the earliest time of the next write or, after a failure, of the next call.
    fileprivate var nextMillis: [String: Int64] = [:]
    fileprivate var failing: Set<String> = []
    /// When a follower has last asked for the record and the leader.
    fileprivate var followedMillis: Int64?
    fileprivate(set) var leader: String?

    fileprivate static let pauseMillis: Int64 = 5000
    fileprivate static let retryMillis: Int64 = 30_000

    /// The pause after a write. It grows with the object, because etcd keeps each whole version for minutes.
    static func writePauseMillis(entryCount: Int) -> Int64 { max(Self.pauseMillis, 25 * Int64(entryCount)) }

    /// Forgets the pauses that have ended, because namespaces come and go.
    fileprivate mutating func sweep(atMillis now: Int64) { self.nextMillis = self.nextMillis.filter { now < $0.value } }
}

/// Keeps the activity log and the free GPUs in ConfigMaps. No decision depends on them.
extension Controller {
    /// Runs until the task is cancelled.
    func keepStoring() async {
        while (try? await Task.sleep(for: .seconds(1))) != nil {
            guard self.loop.read({ $0.isLeader }), !self.isStopping else { continue }
            let now: Int64 = self.nowMillis
            self.activity.stops.sweep(atSeconds: Timestamp.seconds)
            self.activity.stored.sweep(atMillis: now)
            await self.storeActivity()
            await self.storeFreeGPUs()
        }
    }

    /// Stores the last entries of a leader that is stopping. The next leader waits meanwhile, so this gives up soon.
    func storeLastActivity() async {
        self.activity.stored.nextMillis = [:]
        await self.briefly { await $0.storeActivity() }
    }

    /// Brings a follower's `operations` up to date for a reader. It waits for two seconds at most.
    package func refreshActivity() async {
        guard !self.loop.isLeader, !self.options.isDryRun,
            self.activity.stored.followedMillis.map({ self.nowMillis >= $0 + StoredActivity.pauseMillis }) ?? true
        else { return }
        self.activity.stored.followedMillis = self.nowMillis
        await self.briefly { await $0.followLeader() }
    }

    /// The stops that the tenant of each namespace may read.
    package var stopsForTenants: [String: [ActivityLog.Entry]] {
        self.activity.log.stopsByNamespace(since: {
            self.namespace(named: $0)?.value["metadata"]?["creationTimestamp"]?.string.flatMap(RFC3339.seconds)
        })
    }

    /// Cancels the work after two seconds, and only then.
    private func briefly(_ work: @escaping (isolated Controller) async -> Void) async {
        let working: Task<Void, Never> = Task { await work(self) }
        let limit: Task<Void, Never> = Task {
            try? await Task.sleep(for: .seconds(2))
            working.cancel()
        }
        await working.value
        limit.cancel()
    }

    private func followLeader() async {
        if let log = try? await self.activityRecord.readLog(with: self.client) { self.activity.log.recall(log) }
        self.activity.log.expire(atSeconds: Timestamp.seconds)
        let lease: ResourcePath = ResourcePath(
            apiVersion: "coordination.k8s.io/v1", plural: "leases", namespace: self.options.leaseNamespace,
            name: self.options.leaseName)
        let holder: String? = try? await self.client.get(lease).root["spec"]?["holderIdentity"]?.string
        // An identity is the pod's name, an underscore and a UUID.
        self.activity.stored.leader = holder?.split(separator: "_").first.map(String.init)
    }

    // MARK: Writing

    private var activityRecord: RecordObject {
        RecordObject(
            namespace: self.options.leaseNamespace, name: ActivityObject.name(lease: self.options.leaseName),
            label: nil, access: .apply)
    }

    private func storeActivity() async {
        let (record, client) = (self.activityRecord, self.client.fenced(by: self.election.fence))
        if self.activity.stored.entries == nil { await self.recallActivity() }
        guard self.activity.stored.entries != nil else { return }
        self.activity.log.expire(atSeconds: Timestamp.seconds)
        let entries: [ActivityLog.Entry] = self.activity.log.entries
        if entries != self.activity.stored.entries,
            await self.attempt(on: record, writing: entries.count, { try await record.write(entries, with: client) })
        {
            self.activity.stored.entries? = entries
        }
        let stops: [String: [ActivityLog.Entry]] = self.stopsForTenants
        for namespace in Set(stops.keys).union(self.activity.stored.copies.keys).sorted()
        where stops[namespace] != self.activity.stored.copies[namespace] {
            var copy: RecordObject = RecordObject(
                namespace: namespace, name: ActivityObject.copyName, label: nil, access: .apply)
            copy.owner = self.ownNamespace
            let isStored: Bool = await self.attempt(on: copy, writing: stops[namespace]?.count ?? 0) { [copy] in
                try await copy.writeCopy(stops[namespace], with: client)
            }
            if isStored { self.activity.stored.copies[namespace] = stops[namespace] }
        }
    }

    private func recallActivity() async {
        let record: RecordObject = self.activityRecord
        var read: ActivityLog?
        _ = await self.attempt(on: record, writing: nil) { read = try await record.readLog(with: self.client) }
        guard let read, self.loop.isLeader else { return }
        self.activity.log.recall(read)
        self.activity.stored.entries = read.entries
        self.activity.stored.copies = read.stopsByNamespace.mapValues { _ in [] }
    }

    /// The owner of the copies, so that Kubernetes deletes them with Berth's namespace.
    private var ownNamespace: JSONTree? {
        self.namespace(named: self.options.leaseNamespace).map {
            ["apiVersion": "v1", "kind": "Namespace", "name": .string($0.key.name), "uid": .string($0.uid)]
        }
    }

    private func namespace(named name: String) -> ManifestObject? {
        self.cache.object(
            ResourcePath(apiVersion: "v1", plural: "namespaces"), ManifestObject.Key(namespace: "", name: name))
    }

    private func storeFreeGPUs() async {
        let now: Int64 = Timestamp.seconds
        // A count from failing watches must not look current.
        guard let free = self.meter.freeGPUs, !self.loop.read({ $0.isBlind }) else { return }
        let next: FreeGPUsObject = FreeGPUsObject(free: free, isPaused: self.loop.read { $0.isPaused }, atSeconds: now)
        if let last = self.activity.stored.freeGPUs, last.free == free, last.isPaused == next.isPaused,
            now < last.atSeconds + FreeGPUsObject.renewalSeconds
        {
            return
        }
        let object: RecordObject = RecordObject(
            namespace: self.options.leaseNamespace, name: FreeGPUsObject.name(lease: self.options.leaseName),
            label: nil, access: .apply)
        let (data, client) = (next.data, self.client.fenced(by: self.election.fence))
        if await self.attempt(on: object, writing: 0, { try await object.write(data, replacing: nil, with: client) }) {
            self.activity.stored.freeGPUs = next
        }
    }

    /// Makes a call unless the object is in a pause, and logs the first of a series of failures.
    ///
    /// - Parameter count: The number of log entries that the call writes; nil if it only reads.
    /// - Returns: Whether the call has succeeded.
    private func attempt(on object: RecordObject, writing count: Int?, _ call: () async throws -> Void) async -> Bool {
        let name: String = "\(object.namespace)/\(object.name)"
        guard self.nowMillis >= self.activity.stored.nextMillis[name] ?? .min, !Task.isCancelled else { return false }
        guard await self.queue.enter(.tidying) else { return false }
        defer {
            self.queue.leave(.tidying)
            self.showQueue()
        }
        do {
            try await call()
        } catch {
            guard !Task.isCancelled else { return false }
            self.activity.stored.nextMillis[name] = self.nowMillis + StoredActivity.retryMillis
            if self.activity.stored.failing.insert(name).inserted {
                self.journal.log(
                    .warning, "cannot store what berth explain and berth queue show",
                    [("configMap", name), ("error", "\(error)")])
            }
            return false
        }
        self.activity.stored.failing.remove(name)
        let now: Int64 = self.nowMillis
        self.activity.stored.nextMillis[name] = count.map { now + StoredActivity.writePauseMillis(entryCount: $0) }
        return true
    }
}

/// These convert the entries outside the actor.
extension RecordObject {
    fileprivate func readLog(with client: KubernetesClient) async throws(KubernetesError) -> ActivityLog {
        try await self.read(with: client).map { ActivityObject.log($0.value) } ?? ActivityLog()
    }

    fileprivate func write(_ entries: [ActivityLog.Entry], with client: KubernetesClient) async throws(KubernetesError)
    {
        try await self.write(ActivityObject.data(of: entries), replacing: nil, with: client)
    }

    /// Deletes the object for nil. A namespace that is gone needs no copy.
    fileprivate func writeCopy(
        _ entries: [ActivityLog.Entry]?, with client: KubernetesClient
    ) async throws(KubernetesError) {
        do throws(KubernetesError) {
            if let entries { try await self.write(entries, with: client) } else { try await client.delete(self.path) }
        } catch {
            guard error.status?.code == 404 else { throw error }
        }
    }
}
