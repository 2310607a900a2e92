import ControlLoop
import KubernetesAPI
import KubernetesClient
import PlanReport
import SchedulingModel

/// The state of the controller's reports about health.
struct HealthReporting {
    fileprivate var events = RepeatFilter<ClusterEvent>()
    fileprivate var conditions = HealthConditions()
    /// The task that writes conditions; nil if none is running.
    fileprivate(set) var round: Task<Void, Never>?
    fileprivate var doubtedSignals = RepeatFilter<String>()
    fileprivate var isInOutage: Bool = false
}

extension Controller {
    /// Shows what is broken in the metrics and the log. The leader also writes events and conditions.
    func reportHealth(_ report: PlanReport) {
        self.metrics.showHealth(report)
        if self.buysNodes { self.reportOutage() }
        let doubted = report.doubtedSignals
        for signal in self.health.doubtedSignals.due(doubted.keys.sorted(), atMillis: self.nowMillis) {
            self.journal.log(
                .warning, "many nodes report one fault; the agent may be broken, so the nodes stay open",
                [("signal", signal), ("nodes", String(doubted[signal]?.count ?? 0))])
        }
        guard self.loop.isLeader else {
            return (self.health.events, self.health.conditions) = (RepeatFilter(), HealthConditions())
        }
        self.reportNotices()
        self.reporting.events += self.health.events.due(
            HealthEvents.all(in: report, self.cache), atMillis: self.nowMillis)
        self.writeHealthConditions()
    }

    private func reportOutage() {
        let count = self.loop.nodeCountKeptInOutage
        self.metrics.set(.keptInOutage, to: Double(count))
        if count > 0, !self.health.isInOutage {
            self.journal.log(
                .warning, "many nodes are down at once, so their machines are not deleted", [("nodes", "\(count)")])
        }
        self.health.isInOutage = count > 0
    }

    private func writeHealthConditions() {
        guard self.health.round == nil, self.loop.isLeader, !self.isStopping, let report = self.report else { return }
        let due = self.health.conditions.due(report, flagged: self.observer.falseConditions, self.cache)
        guard !due.isEmpty else { return }
        self.health.round = Task {
            for condition in due { await self.inTurn(.tidying) { await self.write(condition) } }
            // The pause limits the writes for a flapping node, and the retries.
            try? await Task.sleep(for: .seconds(1))
            self.health.round = nil
            self.writeHealthConditions()
        }
    }

    private func write(_ condition: HealthCondition) async {
        let path = ResourcePath.pod(condition.key.pod.namespace, condition.key.pod.name).subresource("status")
        let patch = condition.patch(since: Timestamp.wholeSeconds(Timestamp.now()))
        do throws(KubernetesError) {
            try await self.client.fenced(by: self.election.fence).patch(path, .strategic, patch)
            self.metrics.add(.actions, ["tell", "success"])
        } catch {
            let isFinal = [403, 404, 422].contains(error.status?.code)
            if !isFinal { self.health.conditions.forget(condition) }
            self.metrics.add(.actions, ["tell", isFinal ? "rejected" : "unavailable"])
        }
    }
}

extension Metrics {
    fileprivate func showHealth(_ report: PlanReport) {
        var nodes: [[String]: Double] = [:]
        for (_, health) in report.unhealthyNodes {
            nodes[[health.state.rawValue, health.report?.signal ?? ""], default: 0] += 1
        }
        self.replace(.unhealthyNodes, by: nodes)
        let doubted = report.doubtedSignals.map { ([$0.key], Double($0.value.count)) }
        self.replace(.doubtedNodes, by: Dictionary(doubted) { $1 })
        let gangs = report.impairedGangs.map {
            (["\($0.gang)", $0.state.rawValue, "\($0.worst.node)"], Double($0.heldDevices))
        }
        self.replace(.impairedGangs, by: Dictionary(gangs) { $1 })
        let idle = report.idleHolders.map { ([$0.pod.namespace, $0.stall.cause.name], Double($0.deviceCount)) }
        self.replace(.idleHeldGPUs, by: Dictionary(idle, uniquingKeysWith: +))
    }
}

extension Metrics.Family {
    static let unhealthyNodes = Self(
        "berth_unhealthy_nodes", .gauge, labels: ["state", "signal"],
        "Accelerator nodes that are not healthy, by state and by their most serious signal")
    static let doubtedNodes = Self(
        "berth_doubted_fault_nodes", .gauge, labels: ["signal"],
        "Nodes with a fault that so many nodes report that Berth doubts the agent")
    static let impairedGangs = Self(
        "berth_impaired_gang_gpus", .gauge, labels: ["gang", "reason", "faulty_node"],
        "GPUs that the working members of a gang hold, for each gang that a broken node affects")
    static let idleHeldGPUs = Self(
        "berth_idle_held_gpus", .gauge, labels: ["workload_namespace", "cause"],
        "GPUs that pods hold without doing work, by the pods' namespace and by cause")
}
