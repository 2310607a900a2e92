import SchedulingModel

/// The stored form of what a pod's stop costs, and of what protects the pod from a move.
struct StoredStop: Codable, Hashable, Sendable {
    private static let kinds: [StopCost.Kind: String] = [
        .serves: "serves", .resumes: "resumes", .repeats: "repeats", .ends: "ends",
    ]

    var kind: String
    var checkpointSeconds: Int32?
    var relaunchCheckpointSeconds: Int32?
    var hasLocalData: Bool
    var hasConsent: Bool
    var refusesDisruption: Bool
    var isProtected: Bool
    /// The service of a replica.
    var service: String?
    var isSafeToEvict: Bool?

    /// Nil if the pod was not imported, and so states nothing.
    init?(_ pod: PodState) {
        let cost = pod.stopCost
        guard cost.cause != .unstated else { return nil }
        self.kind = Self.kinds[cost.kind] ?? ""
        self.checkpointSeconds = cost.checkpointSeconds.map { Int32(clamping: $0) }
        self.relaunchCheckpointSeconds = cost.relaunchCheckpointSeconds
        (self.hasLocalData, self.hasConsent) = (cost.hasLocalData, cost.hasConsent)
        (self.refusesDisruption, self.isProtected) = (pod.refusesDisruption, pod.isProtected)
        (self.service, self.isSafeToEvict) = (pod.replica?.service.name, pod.replica?.isSafeToEvict)
    }

    private var cause: StopCost.Cause {
        switch Self.kinds.first(where: { $0.value == self.kind })?.key ?? .ends {
        case .serves: .replica
        case .resumes: self.checkpointSeconds.map { .checkpoints(seconds: max(1, $0)) } ?? .safeToEvict
        case .repeats: .noCheckpoints
        case .ends: .noRetries
        }
    }

    func apply(to pod: inout PodState) {
        var cost = StopCost(self.cause)
        (cost.hasLocalData, cost.hasConsent) = (self.hasLocalData, self.hasConsent)
        cost.relaunchCheckpointSeconds = self.relaunchCheckpointSeconds
        pod.stopCost = cost
        pod.refusesDisruption = self.refusesDisruption
        pod.isProtected = self.isProtected
        guard let service else { return }
        let key = ServiceKey(namespace: pod.key.namespace, name: service)
        pod.replica = Replica(service: key, isReady: false, isSafeToEvict: self.isSafeToEvict ?? false)
        pod.controllerName = service
    }
}
