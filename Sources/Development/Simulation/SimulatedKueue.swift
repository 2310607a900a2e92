import ControlLoop
import SchedulingModel

/// A Kueue with Berth's admission check and without a limit of quota.
///
/// It copies these behaviours of Kueue 0.19:
/// - A job has no pods until its request is provisioned.
/// - After a failure the job is suspended, and the next request has a new name.
/// - A preempted job, and a job whose request was deleted, ask again under the same name.
struct SimulatedKueue {
    struct Job {
        var attempt = 1
        var isAdmitted = false
        /// The request that the job has, or last had.
        var request: (key: CapacityRequest.Key, uid: String)?
        /// Failures after the last fault. Kueue gives up after a few, so that the world comes to rest.
        var lateFailureCount = 0
    }

    /// A request, and the gang of its stand-ins.
    struct Request {
        var value: CapacityRequest
        var group: PodGroup
        /// The position of its workload.
        var job: Int
    }

    /// By the position of the workload.
    var jobs: [Int: Job] = [:]
    private(set) var requests: [CapacityRequest.Key: Request] = [:]
    /// The request that each pod names, by the pod's UID.
    private(set) var uses: [String: (key: CapacityRequest.Key, uid: String)] = [:]
    private var deletedCount: Int = 0

    func request(of job: Int) -> CapacityRequest? { self.jobs[job]?.request.flatMap { self.requests[$0.key]?.value } }

    mutating func ask(for workload: SimulatedWorkload, at index: Int, lacksTemplate: Bool) -> CapacityRequest.Key {
        let key = CapacityRequest.Key(namespace: "ml", name: "\(workload.name).\(self.jobs[index]?.attempt ?? 1)")
        var request = CapacityRequest(key: key, uid: "q\(self.requests.count + self.deletedCount)")
        var gang = workload
        (gang.name, gang.minMember) = (key.name, workload.podCount)
        let group = gang.podGroup ?? PodGroup(key: PodGroupKey(namespace: "ml", name: key.name), minMember: 1)
        if lacksTemplate {
            (request.problem, request.lacksTemplate) = ("the PodTemplate does not exist", true)
        } else {
            request.standIns = (0..<workload.podCount).map { number in
                var pod = workload.pod(number)
                (pod.key, pod.group) = (CapacityRequest.standIn(number, of: key), group.key)
                return .init(pod, podSet: "main")
            }
        }
        self.requests[key] = Request(value: request, group: group, job: index)
        self.jobs[index]?.request = (key, request.uid)
        return key
    }

    /// - Returns: The key of the request, if the job had one.
    mutating func deleteRequest(of job: Int) -> CapacityRequest.Key? {
        guard let request = self.request(of: job) else { return nil }
        self.requests[request.key] = nil
        self.deletedCount += 1
        return request.key
    }

    /// - Returns: The request's job, if the write has taken effect.
    mutating func perform(_ write: StatusWrite) -> Int? {
        guard let stored = self.requests[write.key], stored.value.uid == write.uid,
            stored.value.status == write.replaced
        else { return nil }
        self.requests[write.key]?.value.status = write.status
        return stored.job
    }

    mutating func annotate(_ pod: ObservedPod?, of job: Int) {
        if let pod { self.uses[pod.uid] = self.jobs[job]?.request }
    }
}

extension SimulatedReplica {
    /// What one process knows of Kueue's requests.
    struct RequestView {
        var watched: [CapacityRequest.Key: SimulatedKueue.Request] = [:]
        /// Keeps the events of the watch in order.
        var lastDeliveryMillis: Int64 = 0
        /// The last analysis whose requests have been explained.
        var notedCycle: UInt64?
    }
}
