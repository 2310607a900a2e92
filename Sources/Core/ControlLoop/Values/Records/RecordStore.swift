/// A call to the object that stores one record. See `RecordCall`.
package enum StoreCall<Memory: Hashable & Sendable>: Hashable, Sendable {
    case read
    case write(Memory)
}

package enum StoreResult<Memory: Hashable & Sendable>: Hashable, Sendable {
    /// The memory is empty if the object does not exist.
    case read(Memory)
    case written
    case failed
}

/// Decides when a memory is read and written. Every process reads it at its start. A new leader reads it again
/// before its first write, so that it overwrites nothing that it does not know.
struct RecordStore<Memory: Hashable & Sendable>: Sendable {
    private var isRead = false
    private var isBusy = false
    /// Whether the call in progress began before this process became the leader.
    private var isOutdated = false
    /// What the object holds, or will hold after the write in progress. Nil if unknown.
    private(set) var stored: Memory?
    private var hasChanges = false
    private var pauseEnd = Instant.min

    private static var pauseMillis: Int64 { 5000 }
    private static var retryMillis: Int64 { 60_000 }

    mutating func noteChange() { self.hasChanges = true }

    mutating func takeOver() { (self.isRead, self.isOutdated, self.pauseEnd) = (false, self.isBusy, .min) }

    /// Makes the next call a read, after a pause.
    mutating func readAgain(_ now: Instant) {
        (self.isRead, self.pauseEnd) = (false, max(self.pauseEnd, now + Self.pauseMillis))
    }

    /// When the next call is due; nil if none is needed, or one is in progress.
    func deadline(isLeader: Bool) -> Instant? {
        !self.isBusy && (!self.isRead || isLeader && self.hasChanges) ? self.pauseEnd : nil
    }

    /// - Precondition: The deadline has come.
    mutating func call(for memory: Memory) -> StoreCall<Memory>? {
        guard self.isRead else {
            self.isBusy = true
            return .read
        }
        self.hasChanges = false
        guard memory != self.stored else { return nil }
        (self.stored, self.isBusy) = (memory, true)
        return .write(memory)
    }

    mutating func finish(_ result: StoreResult<Memory>, _ now: Instant) {
        self.isBusy = false
        if exchange(&self.isOutdated, with: false) { return }
        switch result {
        case .read(let memory): (self.stored, self.isRead, self.hasChanges) = (memory, true, true)
        case .written: self.pauseEnd = now + Self.pauseMillis
        case .failed: (self.stored, self.hasChanges, self.pauseEnd) = (nil, true, now + Self.retryMillis)
        }
    }
}

/// What a process does with the stored records.
enum ReplicaRole: Sendable {
    /// It writes them.
    case leader
    /// It serves the extender beside the leader, so it reads them again and again.
    case follower
    case standby
}
