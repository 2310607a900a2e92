package import SchedulingModel

/// Names the pods and gangs that hold GPUs and do no work.
extension PlanReport {
    /// The reason of events and conditions about them.
    package static let idleReason = "IdleGPUs"

    /// The most holders that the reason of a pending pod names, and the most that the table lists.
    private static let namedHolderLimit = 2
    private static let listedHolderLimit = 10

    /// Who holds how many GPUs, and why they are idle.
    package static func message(for holder: IdleHolder) -> String {
        let place = holder.stall.cause == .launcherPending ? "" : " on \(holder.node)"
        let (who, culprit) =
            holder.gang.map { ("gang \($0)", "pod \(holder.pod.name)\(place)") } ?? ("pod \(holder.pod)\(place)", "it")
        return "\(who) holds \(Self.idleCount(holder)): \(culprit) \(holder.stall.cause.predicate)"
    }

    private static func idleCount(_ holder: IdleHolder) -> String { AmountText.count(holder.deviceCount, "idle GPU") }

    /// What the holder's owner can do.
    package static func remedy(for holder: IdleHolder) -> String {
        let describe = "kubectl describe pod -n \(holder.pod.namespace) \(holder.pod.name)"
        let workload = holder.gang == nil ? "its workload" : "the gang"
        return switch holder.stall.cause {
        case .notAdmitted, .starting, .cannotStart, .launcherPending:
            "see \(describe), and correct or delete \(workload)"
        case .initializing(let container), .initCrashLoop(let container), .crashLoop(let container):
            "see kubectl logs -n \(holder.pod.namespace) \(holder.pod.name) -c \(container), and correct or delete "
                + workload
        case .awaitsOwnPods: "run fewer drivers at once, or request no GPU for them"
        case .lacksMembers: "see why the gang's other pods are missing or pending, or delete the gang"
        case .finished:
            "delete the pod. As init containers with restartPolicy: Always, its sidecars would end with the work"
        case .jobEnded(let job), .jobFailed(let job): "delete \(job), or let it clean up its pods"
        }
    }

    /// The first idle holders on the nodes that a pending pod could use: those that a reason names, and one more. Empty
    /// if more GPUs would not help the pod.
    package func idleHolders(inTheWayOf pending: PendingPod) -> [IdleHolder] {
        guard !self.idleHolders.isEmpty, Self.isHelpedByFreeGPUs(pending.reason), let pod = self.pod(pending.pod),
            pod.usesDevices
        else { return [] }
        var found: [IdleHolder] = []
        for holder in self.idleHolders where found.count <= Self.namedHolderLimit {
            if holder.nodes.contains(where: { self.node($0).map(pod.couldUseDevices) ?? false }) {
                found.append(holder)
            }
        }
        return found
    }

    /// Names the idle holders in the pod's way; nil if there are none.
    func idleText(for pending: PendingPod) -> String? {
        let holders = self.idleHolders(inTheWayOf: pending)
        guard !holders.isEmpty else { return nil }
        let named = holders.prefix(Self.namedHolderLimit).map { holder in
            !self.audience.sees(holder.pod.namespace)
                ? "\(Audience.others(1, "workload")) holds \(Self.idleCount(holder)): "
                    + "a pod \(holder.stall.cause.anonymousPredicate)"
                : Self.message(for: holder)
        }
        return (named + (holders.count > named.count ? ["more GPUs are idle"] : [])).joined(separator: "; ")
    }

    static func isHelpedByFreeGPUs(_ reason: ReasonCode) -> Bool {
        ReasonText.shortages.contains(reason)
            || [.insufficientGPUMemory, .insufficientDeviceCapacity, .insufficientDeviceCounters].contains(reason)
    }

    /// The lines for `berth explain` about the holders that `isMeant` selects.
    func idleLines(_ style: TableStyle, where isMeant: (IdleHolder) -> Bool) -> [String] {
        self.idleHolders.filter(isMeant).flatMap {
            ["", style.warning(Self.idleReason), "  \(Self.message(for: $0))", "  Fix: \(Self.remedy(for: $0))"]
        }
    }

    /// Lines for the section on health.
    func idleTableLines(_ style: TableStyle) -> [String] {
        let hidden = self.idleHolders.count - Self.listedHolderLimit
        return self.idleHolders.prefix(Self.listedHolderLimit).flatMap {
            [
                "  \(style.warning(Self.idleReason)): \(Self.message(for: $0))",
                "      " + style.quiet("fix: ") + Self.remedy(for: $0),
            ]
        } + (hidden > 0 ? ["  and \(hidden) more; see -o json"] : [])
    }

    var idleHolderValues: [ReportValue] {
        self.idleHolders.map { holder in
            .object([
                .init("group", .optional(holder.gang?.description)), .init("pod", .string(holder.pod.description)),
                .init("node", .string(holder.node.rawValue)), .init("cause", .string(holder.stall.cause.name)),
                .init("gpus", .integer(holder.deviceCount)), .init("message", .string(Self.message(for: holder))),
                .init("fix", .string(Self.remedy(for: holder))),
            ])
        }
    }
}

extension Stall.Cause {
    /// The stable name in plans and metrics.
    package var name: String {
        switch self {
        case .notAdmitted, .starting, .initializing: "SlowStart"
        case .cannotStart: "CannotStart"
        case .initCrashLoop, .crashLoop: "CrashLoop"
        case .finished: "ContainerFinished"
        case .jobEnded, .jobFailed: "JobEnded"
        case .awaitsOwnPods: "AwaitsOwnPods"
        case .lacksMembers: "LacksMembers"
        case .launcherPending: "LauncherPending"
        }
    }

    /// The end of a sentence about the pod.
    fileprivate var predicate: String {
        switch self {
        case .initializing(let container): "has not finished its init container \(container)"
        case .initCrashLoop(let container): "is in a crash loop of its init container \(container)"
        case .crashLoop(let container): "is in a crash loop of its container \(container)"
        case .finished(let container): "keeps running although its container \(container) has ended"
        case .jobEnded(let job): "keeps running although \(job) has ended"
        case .jobFailed(let job): "keeps running although \(job) has failed"
        case .notAdmitted, .starting, .cannotStart, .awaitsOwnPods, .lacksMembers, .launcherPending:
            self.anonymousPredicate
        }
    }

    /// `predicate` without the names that the pod's owner chose.
    fileprivate var anonymousPredicate: String {
        switch self {
        case .notAdmitted, .starting: "is still creating its containers"
        case .initializing: "has not finished its init containers"
        case .cannotStart(let reason): "cannot start (\(reason))"
        case .initCrashLoop, .crashLoop: "is in a crash loop"
        case .finished: "keeps running although its work has ended"
        case .jobEnded, .jobFailed: "keeps running although its job has ended"
        case .awaitsOwnPods: "is a driver that waits for its own pods"
        case .lacksMembers: "has too few other members to work with"
        case .launcherPending: "is the launcher and has no node"
        }
    }
}
