import SchedulingModel

/// Measures how long work is held before a scheduler may place it: as a suspended job, or behind another project's gate.
struct Suspensions: Sendable {
    /// A pod that comes later than this after its job was resumed is a retry or a further completion.
    private static let creationSeconds: Int64 = 60

    /// By the job's namespace and name.
    private var suspendedSince: [PodKey: Int64] = [:]
    private var resumed: [PodKey: (atSeconds: Int64, afterSeconds: Int64)] = [:]
    /// By the pod's UID.
    private var gatedSince: [String: Int64] = [:]

    mutating func note(_ job: PodKey, isSuspended: Bool, atSeconds now: Int64) {
        if isSuspended {
            self.suspendedSince[job] = self.suspendedSince[job] ?? now
        } else if let since = self.suspendedSince.removeValue(forKey: job) {
            self.resumed[job] = (now, now - since)
        }
    }

    mutating func noteGated(_ uid: String, atSeconds now: Int64) { self.gatedSince[uid] = self.gatedSince[uid] ?? now }

    mutating func forget(_ uid: String) { self.gatedSince[uid] = nil }

    /// Drops the jobs whose pods can no longer come.
    mutating func trim(atSeconds now: Int64) {
        self.resumed = self.resumed.filter { $0.value.atSeconds + Self.creationSeconds >= now }
    }

    /// The time for which a pod that is submitted now was held; nil if it was not.
    mutating func takeSeconds(of pod: PodState, uid: String, atSeconds now: Int64) -> Int64? {
        let created = self.gatedSince.removeValue(forKey: uid) ?? now
        var seconds = now - created
        if let job = pod.controllerName.map({ PodKey(namespace: pod.key.namespace, name: $0) }) {
            // The watch of jobs may lag behind that of pods.
            if let since = self.suspendedSince[job] {
                seconds += max(0, created - since)
            } else if let (at, after) = self.resumed[job], created <= at + Self.creationSeconds {
                seconds += after
            }
        }
        return seconds > 0 ? seconds : nil
    }
}
