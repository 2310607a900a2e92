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
                + "Time that a job was suspended or gated, as by Kueue, stays the same. Quotas of Volcano or KAI, and disruption budgets, are not replayed.",
        ] + self.jobAssumptions.compactMap(\.self) + self.buyingAssumptions.compactMap(\.self)
            + self.nodeAssumptions.compactMap(\.self)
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
        let ruled = work.jobs.filter(work.hasUnrecordedRules)
        let boughtCount = ruled.count { $0.pods.contains(where: work.hasReplacedNode) }
        let brevity =
            "Most jobs ran for under five minutes, so the replay is optimistic: behind Berth's gate, a busy control "
            + "plane can take seconds to bind a pod, and its GPUs are idle meanwhile."
        return [
            self.usualRunSeconds ?? .max < 300 ? brevity : nil,
            Self.note(
                work.fixedPods.count { !work.templates[$0.shapeIndex].deviceRequests.isEmpty },
                "GPU pods that were already running", "keep their nodes and their ends"),
            Self.note(
                work.jobs.count(where: work.wasRunning), "Jobs that were already running on nodes that could leave",
                "get new machines, as at their next start, and end when they really did"),
            Self.note(
                work.jobs.count { work.templates[$0.pods[0].shapeIndex].stopCost.cause == .unstated },
                "Jobs whose stop cost this older history lacks",
                "are assumed to resume from checkpoints, so they may be moved and run on spot"),
            Self.note(
                work.history.pods.count {
                    let pod = work.templates[$0.shapeIndex]
                    return pod.runTime.isService && !pod.deviceRequests.isEmpty && pod.stopCost.cause == .unstated
                }, "Replicas whose preferences this older history lacks",
                "may prefer separate nodes. Packing them would then gain less"),
            Self.note(
                batch.count { $0.startSeconds == nil || $0.endSeconds == nil && !work.wasRunning($0) },
                "Jobs that did not finish",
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
                ruled.count - boughtCount,
                "Jobs with rules about other pods, host ports, local volumes, claims or subgroups",
                "wait for their real nodes. With a required rule, they start no earlier than they really did"),
            Self.note(
                boughtCount, "Jobs with rules about other pods, host ports or local volumes on nodes that could leave",
                "get the same machine type and zone, and share a machine only with pods from their real node"),
            Self.note(
                work.jobs.count(where: work.wasHeldBack), "Jobs that waited although their nodes had room",
                "start no earlier than they really did, because a quota may have held them"),
            Self.note(
                self.evictedCount, "Jobs that Berth evicts",
                "wait again, and repeat their work since the last checkpoint. If they state none, they repeat all of it, or "
                    + "a part if they are known to resume"),
            Self.note(work.impossibleJobCount, "Jobs whose pods fit no node, even an empty one", "are left out"),
            Self.note(work.claimingPodCount, "Pods that get their devices through ResourceClaims", "are left out"),
        ]
    }

    private var buyingAssumptions: [String?] {
        let scaling = self.work.autoscaling
        let kept = Self.note(
            scaling.keptCount, "Nodes that could leave, but have no price or a pod that no pool can run,",
            "are paid for as they really were")
        guard scaling.buys else {
            return ["Berth buys and removes no nodes. A node is in use while it has a GPU pod.", kept]
        }
        let source =
            scaling.arePoolsInferred
            ? "the same machine types and zones, without limits, because no pools are configured"
            : "your pools, without their capacity reservations"
        let boot = Figure.duration(Double(scaling.pools.map(\.bootSeconds).max() ?? 0))
        return [
            Self.note(scaling.replaced.count, "Nodes that could leave", "are replaced by purchases from \(source)"),
            kept,
            Self.note(
                self.work.nodes.count - scaling.replaced.count - scaling.keptCount, "Nodes that stay",
                "cost the same on all bills"),
            "Berth's machines are paid for from their launch, and boot in \(boot). Other nodes count only from when they "
                + "had GPUs. Machines on demand never sell out.",
            Self.note(
                self.work.displacedPodCount, "Pods without GPUs on the replaced nodes", "are assumed to fit elsewhere"),
            self.paceAssumption,
        ]
    }

    private var paceAssumption: String? {
        guard case let pause = self.berth.secondsBetweenPurchases, pause > 1 else { return nil }
        return
            "To save time, the replay decides what to buy and remove only every \(Figure.duration(Double(pause))) at its "
            + "largest size. So its waits are too long, and its bill is less exact."
    }

    private var nodeAssumptions: [String?] {
        let (nodes, gaps, replaced) = (self.work.nodes, self.history.gaps, self.work.autoscaling.replaced)
        let records = self.work.history.nodes
        let first = Set(nodes.filter { !$0.hasCome }.map(\.name))
        let steady = first.intersection(records.filter { $0.endSeconds == nil }.map(\.name))
            .subtracting(records.filter(\.isClosed).map(\.name))
        let unpricedCount = nodes.count { $0.dollarsPerHour == nil }
        let gapSeconds = gaps.reduce(0) { $0 + $1.endSeconds - $1.startSeconds }
        return [
            Self.note(
                nodes.count - steady.union(replaced).count, "Nodes that came, went or were closed",
                "take new pods only when they really could, and keep their pods until these end"),
            unpricedCount < nodes.count
                ? "Prices are those of your pools, or else a cloud's list prices for the machine or its GPUs." : nil,
            Self.note(unpricedCount, "Nodes without a known machine type or GPU model", "have no price"),
            Self.note(
                gaps.count, "Times without a running controller",
                "are skipped, \(Figure.duration(Double(gapSeconds))) in all. Waits and runs across them are shorter on both sides"
            ),
            "Differences of up to 5 %, or of a second or two for each job, count as none.",
        ]
    }
}
