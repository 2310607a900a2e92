import SchedulingModel

/// Pods that are released together, once a nomination reserves the capacity of each pod.
///
/// A nomination on a gated pod reserves its capacity against pods of the same or lower priority. If one member were
/// released before the whole gang is nominated, other pods could take the remaining members' nodes. Only a part of the
/// gang would then start.
struct ReleaseBatches {
    struct Batch {
        /// Nil for a single pod.
        let gang: PodGroupKey?
        /// The last cycle that decided on one of its pods, and the digest of that cycle's snapshot.
        var cycle: UInt64 = 0
        var snapshotDigest = ""
        var pods: Set<PodKey> = []
        /// Pods whose nomination has not been seen yet.
        var waiting: Set<PodKey> = []
        /// The earliest release time, given the nominations seen so far.
        var readyMillis: Instant = .zero
        /// Whether bindings that kube-scheduler has already decided may still arrive.
        var awaitsBindings = true
        /// When the batch was opened.
        var openedMillis: Instant = .zero

        /// When the batch is due for release; nil while any pod's nomination has not been seen.
        var dueMillis: Instant? { self.waiting.isEmpty ? self.readyMillis : nil }
    }

    private var batches: [Int: Batch] = [:]
    private var batchByPod: [PodKey: Int] = [:]
    private var batchByGang: [PodGroupKey: Int] = [:]
    private var lastBatch = 0
    /// The batches that wait for `noteDigest`.
    private(set) var undigested: [Int] = []
    private var nominatedSingles: [PodKey] = []
    /// When the first batch is due.
    private(set) var deadlineMillis: Instant?
    /// Recent bindings of pods that Berth did not place.
    private var foreignBindings: [(atMillis: Instant, podCreatedMillis: Instant)] = []

    /// Whether a member of any gang is about to be released.
    var hasGangs: Bool { !self.batchByGang.isEmpty }

    /// Whether the pod is in a batch: it waits for its own nomination or for those of other members.
    func contains(_ pod: PodKey) -> Bool { self.batchByPod[pod] != nil }

    subscript(pod: PodKey) -> Batch? { self.batchByPod[pod].flatMap { self.batches[$0] } }

    /// Whether the pod itself is still to be nominated.
    func awaitsNomination(_ pod: PodKey) -> Bool {
        self[pod]?.waiting.contains(pod) ?? false
    }

    /// Opens a batch, or adds the pods to the open batch of their gang. With two batches, one part of the gang could be
    /// released while the other part fails.
    ///
    /// - Parameter waiting: The members of `pods` that must be nominated first.
    mutating func add(
        _ pods: [PodKey], of gang: PodGroupKey?, nominating waiting: [PodKey], cycle: UInt64, _ now: Instant
    ) {
        let known = gang.flatMap { self.batchByGang[$0] }
        guard known != nil || !waiting.isEmpty else { return }
        if known == nil { self.lastBatch += 1 }
        let id = known ?? self.lastBatch
        var batch = self.batches.removeValue(forKey: id) ?? Batch(gang: gang, openedMillis: now)
        batch.cycle = cycle
        self.undigested.append(id)
        batch.pods.formUnion(pods)
        batch.waiting.formUnion(waiting)
        self.batches[id] = batch
        for pod in pods { self.batchByPod[pod] = id }
        if let gang { self.batchByGang[gang] = id }
    }

    /// When a pod's release is retried, adds the pod to its gang's open batch. Does nothing if there is no such batch.
    mutating func join(_ pod: PodKey, of gang: PodGroupKey, isNominated: Bool) {
        guard self.batchByPod[pod] == nil, let id = self.batchByGang[gang] else { return }
        self.batches[id]?.pods.insert(pod)
        if isNominated { self.batches[id]?.waiting.insert(pod) }
        self.batchByPod[pod] = id
    }

    /// Stores the snapshot's digest, which is calculated only after a cycle has decided something.
    mutating func noteDigest(_ digest: String, of cycle: UInt64) {
        for id in exchange(&self.undigested, with: []) where self.batches[id]?.cycle == cycle {
            self.batches[id]?.snapshotDigest = digest
        }
    }

    /// - Parameter ready: The earliest time at which the pod's batch may be released.
    mutating func noteNominated(_ pod: PodKey, readyMillis ready: Instant, isWatched: Bool) {
        self.change(pod) { batch in
            batch.waiting.remove(pod)
            batch.readyMillis = max(batch.readyMillis, ready)
            batch.awaitsBindings = true
        }
        if isWatched, let id = self.batchByPod[pod], self.batches[id]?.gang == nil { self.nominatedSingles.append(pod) }
    }

    /// Holds back the pod's batch, because it is no longer certain that the pod can be released as decided.
    mutating func noteDoubt(_ pod: PodKey) { self.change(pod) { $0.waiting.insert(pod) } }

    /// Removes the pod from its batch. The remaining pods are released without it if their gang keeps its minimum.
    mutating func remove(_ pod: PodKey) {
        self.change(pod) { batch in
            batch.pods.remove(pod)
            batch.waiting.remove(pod)
        }
        self.batchByPod[pod] = nil
    }

    /// Notes that a scheduler bound a pod that Berth did not place.
    mutating func noteForeignBinding(ofPodCreatedAt created: Instant, _ now: Instant) {
        if !self.batches.isEmpty { self.foreignBindings.append((now, created)) }
    }

    /// Delays batches while kube-scheduler may still have bindings to write. kube-scheduler chooses nodes faster than
    /// its rate limit lets it bind. As long as it binds pods that are older than a batch, it may have assigned the
    /// batch's capacity to more such pods before it saw the nominations.
    private mutating func awaitBindings(_ configuration: ControlLoopConfiguration, _ now: Instant) {
        self.foreignBindings.removeAll { $0.atMillis + configuration.nominationMillis <= now }
        guard let oldest = self.foreignBindings.map(\.podCreatedMillis).min() else { return }
        for (id, batch) in self.batches
        where batch.awaitsBindings && oldest <= batch.openedMillis
            && now < batch.openedMillis + configuration.longestNominationMillis
        {
            self.batches[id]?.readyMillis = max(batch.readyMillis, now + configuration.nominationMillis)
        }
    }

    /// The single pods whose nominations the watch has shown since the last call. They may not need to wait. A gang always
    /// does: the watches of nodes and claims may lag behind, and a gang that starts in part costs more.
    mutating func takeNominatedSingles() -> [PodKey] { exchange(&self.nominatedSingles, with: []) }

    /// Makes the pod's batch due as soon as its nomination is seen, because no other binding to its node can arrive.
    mutating func endWait(of pod: PodKey, _ now: Instant) {
        self.change(pod) { batch in
            batch.readyMillis = now
            batch.awaitsBindings = false
        }
    }

    /// Closes and returns the batches that are due, the oldest first.
    mutating func takeDue(_ configuration: ControlLoopConfiguration, _ now: Instant) -> [Batch] {
        guard let deadline = self.deadlineMillis, deadline <= now else { return [] }
        self.awaitBindings(configuration, now)
        let due = self.batches.filter { $0.value.dueMillis.map { $0 <= now } ?? false }
        for (id, batch) in due {
            self.batches[id] = nil
            if let gang = batch.gang { self.batchByGang[gang] = nil }
            for pod in batch.pods { self.batchByPod[pod] = nil }
        }
        self.deadlineMillis = self.batches.values.compactMap(\.dueMillis).min()
        return due.sorted { $0.key < $1.key }.map(\.value)
    }

    private mutating func change(_ pod: PodKey, _ change: (inout Batch) -> Void) {
        guard let id = self.batchByPod[pod], var batch = self.batches.removeValue(forKey: id) else { return }
        change(&batch)
        guard !batch.pods.isEmpty else {
            if let gang = batch.gang { self.batchByGang[gang] = nil }
            return
        }
        self.batches[id] = batch
        guard let due = batch.dueMillis else { return }
        self.deadlineMillis = min(self.deadlineMillis ?? .max, due)
    }
}
