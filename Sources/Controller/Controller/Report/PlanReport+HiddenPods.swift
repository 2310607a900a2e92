import CapacityPlanner
package import ClusterImport
package import ControlLoop
package import KubernetesAPI
import LoopImport
package import PlanReport
import Primitives
package import SchedulingModel

extension PlanReport {
    /// Tells the pods that another autoscaler does not see whether it is asked for their nodes.
    ///
    /// - Parameters:
    ///   - statuses: What the leader has decided; nil to predict it.
    ///   - object: Finds a pod's API object.
    package mutating func noteHiddenPods(
        from autoscaler: OtherAutoscaler?, _ configuration: BerthConfiguration,
        statuses: [PodKey: PlaceholderStatus]? = nil,
        object: (ManifestObject.Key) -> ManifestObject?
    ) {
        guard let autoscaler, !self.isPaused || statuses != nil else { return }
        let all: [PodKey: PlaceholderStatus] = statuses ?? self.expectedStatuses(autoscaler, configuration, object)
        for (status, pods) in Dictionary(grouping: all.sorted { $0.key < $1.key }, by: \.value).sorted(by: {
            $0.value[0].key < $1.value[0].key
        }) {
            let text: String = status.text(autoscaler, suggestsPools: !configuration.buysNodes)
            for pod in pods { self.hiddenPods[pod.key] = text }
            if status == .asked { self.podsWithPlaceholders = Set(pods.map(\.key)) }
            self.warnings.append(
                PlanWarning(
                    code: status == .asked ? "AutoscalerAsked" : "HiddenFromAutoscaler", message: text,
                    objects: pods.prefix(8).map { "Pod \($0.key)" }))
        }
    }

    private func hasNoPool(for pod: PodKey) -> Bool {
        self.newNodes[pod] == nil && self.startingNodes[pod] == nil
            && self.purchases?.unserved(pod)?.reason ?? .noOfferingFits == .noOfferingFits
    }

    /// For the pods that no pool suits, and that keep their gate.
    private func expectedStatuses(
        _ autoscaler: OtherAutoscaler, _ configuration: BerthConfiguration,
        _ object: (ManifestObject.Key) -> ManifestObject?
    ) -> [PodKey: PlaceholderStatus] {
        var statuses: [PodKey: PlaceholderStatus] = [:]
        for pending in self.plan.pending where pending.reason.isForLackOfNodes {
            guard !configuration.buysNodes || self.hasNoPool(for: pending.pod),
                let index = self.snapshot.podIndex(of: pending.pod), case let pod = self.snapshot.pods[index],
                autoscaler.mayServe(pod)
            else { continue }
            let isSingle: Bool = pod.group.map { self.snapshot.group($0)?.isLonePod == true } ?? true
            let needsGate: Bool = !isSingle || pod.asksForShare
            guard needsGate || !configuration.capacity.leavesPodsToAutoscaler else { continue }
            // A pod that does not exist yet gets the gate if it needs one.
            let known: ManifestObject? = object(ManifestObject.Key(namespace: pod.key.namespace, name: pod.key.name))
            guard
                known.map({ ObservedPodReader.gates(of: $0.value).contains(configuration.placementGate) }) ?? needsGate
            else { continue }
            statuses[pod.key] =
                autoscaler.obstacle(toPlaceholdersFor: [pod], configuration).map(PlaceholderStatus.withheld) ?? .asked
        }
        return statuses
    }
}

extension OtherAutoscaler {
    /// Why a controller with these settings creates no placeholders for the pods; nil if it may.
    package func obstacle(toPlaceholdersFor pods: [PodState], _ configuration: BerthConfiguration) -> String? {
        guard configuration.capacity.leavesPodsToAutoscaler else { return "capacity.leavePodsToAutoscaler is false" }
        return self.obstacle(toPlaceholdersFor: pods, limitsSpending: configuration.limitsSpending)
    }
}

extension BerthConfiguration {
    /// Whether there is a limit in dollars on all pools.
    var limitsSpending: Bool { self.capacity.maxPerHourMicroUSD != nil || self.capacity.maxPerMonthMicroUSD != nil }
}

extension PlaceholderStatus {
    func text(_ autoscaler: OtherAutoscaler, suggestsPools: Bool = false) -> String {
        switch self {
        case .asked: "Berth's controller asks \(autoscaler.name) for the nodes, with placeholder pods"
        case .givenUp(let end):
            "\(autoscaler.name) did not add enough suitable nodes, so Berth has given them up, and asks again at "
                + "\(UTCCalendar.text(secondsSince1970: end)); check the limits of the node pool and the cloud's quota"
        case .withheld(let cause):
            "\(autoscaler.name) is not asked to buy for these pods, because \(cause)"
                + (suggestsPools ? "; \(autoscaler.remedy)" : "")
        }
    }
}
