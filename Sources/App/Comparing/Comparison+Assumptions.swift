import ClusterHistory
import CommandIO
import SchedulingModel

extension Comparison {
    /// What the replay had to assume for this history, as sentences.
    var assumptions: [String] {
        [
            "The same jobs arrive at the same times, and run as long on any node that they allow. "
                + "Berth places all of them, without delay.",
            "A wait begins when all of a job's pods exist without a scheduling gate, and ends when all have a node. "
                + "Quotas of Volcano or KAI, and disruption budgets, are not replayed.",
        ] + self.jobAssumptions.compactMap(\.self) + self.nodeAssumptions.compactMap(\.self)
    }

    private static func note(_ count: Int, _ subject: String, _ predicate: String) -> String? {
        count > 0 ? "\(subject) (\(NumberText.number(Double(count), 0))) \(predicate)." : nil
    }

    private var jobAssumptions: [String?] {
        let work = self.work
        let batch = work.jobs.filter { !work.isService($0) }
        let guess = self.usualRunSeconds.map {
            "run twice as long as they were seen to, and at least the median of \(Figure.duration(Double($0)))"
        }
        let brevity =
            "Most jobs ran for under five minutes, so the replay is optimistic: behind Berth's gate, a busy control "
            + "plane can take seconds to bind a pod, and its GPUs are idle meanwhile."
        return [
            self.usualRunSeconds ?? .max < 300 ? brevity : nil,
            Self.note(
                work.fixedPods.count { !work.templates[$0.shapeIndex].deviceRequests.isEmpty },
                "GPU pods that were already running", "keep their nodes and their ends"),
            Self.note(
                batch.count { $0.startSeconds == nil || $0.endSeconds == nil }, "Jobs that did not finish",
                (guess ?? "run to the end")
                    + ", but no longer than until their deletion. Waits count only to the end of the history"),
            Self.note(work.jobs.count - batch.count, "Services", "end when they really did, whenever they start"),
            Self.note(
                self.observed.schedule.jobs.count(where: \.hasStartedInPart), "Gangs that started in part",
                "did no work until they were whole, unless their members also ended one by one"),
            Self.note(
                work.jobs.count(where: \.isAddition), "Successors and additions above a gang's minimum",
                "count as jobs of their own. The gang's required domain is then a rule about other pods"),
            Self.note(
                work.jobs.count(where: work.hasOtherRules),
                "Jobs with rules about other pods, host ports, local volumes, claims or subgroups",
                "are placed without these rules, but start no earlier than they really did"),
            Self.note(
                work.jobs.count(where: work.wasHeldBack), "Jobs that waited although their nodes had room",
                "start no earlier than they really did, because a quota may have held them"),
            Self.note(
                self.evictedCount, "Jobs that Berth evicts",
                "wait again, and lose the time of capacity.lostWorkHours and capacity.restartHours"),
            Self.note(work.impossibleJobCount, "Jobs whose pods fit no node, even an empty one", "are left out"),
            Self.note(work.claimingPodCount, "Pods that get their devices through ResourceClaims", "are left out"),
        ]
    }

    private var nodeAssumptions: [String?] {
        let (nodes, gaps) = (self.work.nodes, self.history.gaps)
        let records = self.work.history.nodes
        let first = Set(records.filter { $0.startSeconds == self.history.startSeconds }.map(\.name))
        let steady = first.intersection(records.filter { $0.endSeconds == nil }.map(\.name))
            .subtracting(records.filter(\.isClosed).map(\.name))
        let unpricedCount = nodes.count { $0.dollarsPerHour == nil }
        let gapSeconds = gaps.reduce(0) { $0 + $1.endSeconds - $1.startSeconds }
        return [
            "Berth buys and removes no nodes. A node is in use while it has a GPU pod, so fewer node-hours save money "
                + "only if empty nodes are removed.",
            Self.note(
                nodes.count - steady.count, "Nodes that came, went or were closed",
                "take new pods only when they really could, and keep their pods until these end"),
            unpricedCount < nodes.count
                ? "Prices are those of your pools, or else a cloud's list prices for the machine or its GPUs." : nil,
            Self.note(unpricedCount, "Nodes without a known machine type or GPU model", "have no price"),
            Self.note(
                gaps.count, "Times without a running dry run",
                "are skipped, \(Figure.duration(Double(gapSeconds))) in all. Waits and runs across them are shorter on both sides"
            ),
            "Differences of up to 5 %, or of a second or two for each job, count as none.",
        ]
    }
}
