import Testing

@testable import PlanReport
@testable import SchedulingModel

@Suite("The shape of a reason")
struct ReasonShapeTests {
    /// A pending pod whose objects all have this name.
    private struct World {
        let name: String
        var taint: Taint { Taint(key: self.name, value: self.name, effect: .noSchedule) }

        private func shortage(_ cause: DeviceShortage.Cause, matching: Int = 8) -> RejectionReason {
            let selector = "device.attributes['gpu.nvidia.com'].productName == '\(self.name)'"
            return .devicesUnavailable(
                DeviceShortage(
                    cause, claim: "gpus", request: self.name,
                    selection: DeviceSelection(deviceClass: "gpu.nvidia.com", conditions: [selector, selector]),
                    requested: 4, matching: matching, free: 2))
        }

        private func lack(_ resource: ResourceName) -> RejectionReason {
            .insufficient(resource: resource, requested: 4000, free: 1000, allocatable: 8000)
        }

        /// The words that name the cause, and the rejection on the best node if the reason has one.
        func example(of code: ReasonCode) -> (cause: String, rejection: RejectionReason?) {
            switch code {
            case .nodeUnschedulable: ("cordoned", .untoleratedTaint(.unschedulable))
            case .nodeNotReady: ("not ready", nil)
            case .nodeUnhealthy: ("unhealthy", .nodeUnhealthy(report: self.name))
            case .untoleratedTaint: ("taint", .untoleratedTaint(self.taint))
            case .nodeAffinityMismatch: ("matches nodeSelector", .nodeAffinityMismatch)
            case .hostPortConflict: ("host port", nil)
            case .insufficientGPUs: ("insufficient nvidia.com/gpu", self.lack(.nvidiaGPU))
            case .insufficientCPU: ("insufficient cpu", self.lack(.cpu))
            case .insufficientMemory: ("insufficient memory", self.lack(.memory))
            case .insufficientResource:
                ("insufficient example.com", self.lack(ResourceName("example.com/\(self.name)")))
            case .tooManyPods: ("too many pods", self.lack(.pods))
            case .insufficientGPUMemory:
                (
                    "insufficient GPU memory",
                    .insufficientDeviceMemory(resource: .nvidiaGPU, requestedMiB: 9, bestFreeMiB: 1, deviceMiB: 10)
                )
            case .unsuitableGPUs: ("unsuitable", .unsuitableDevices(resource: .nvidiaGPU, requested: 2, suitable: 1))
            case .volumeUnavailable: ("volume claim", .volumeUnavailable(claim: self.name, why: "it is not bound"))
            case .volumeNodeAffinityMismatch: ("reach its volumes", .volumeNodeAffinityMismatch)
            case .volumeInUse: ("too few free volumes", .noFreeVolume(storageClass: self.name))
            case .tooManyVolumes:
                ("too many volumes", .tooManyVolumes(driver: self.name, requested: 2, free: 1, limit: 9))
            case .missingNodeFeature: ("needs feature", .missingNodeFeature(self.name))
            case .topologySpreadViolated: ("topology spread", .topologySpreadViolated(topologyKey: self.name))
            case .podAffinityUnsatisfied: ("pod affinity", .podAffinityUnsatisfied(topologyKey: self.name))
            case .podAntiAffinityViolated:
                ("anti-affinity", .podAntiAffinityViolated(topologyKey: self.name, byExisting: true))
            case .insufficientDevices: ("too few free devices", self.shortage(.taken))
            case .noMatchingDevices: ("no device matches", self.shortage(.noMatch, matching: 0))
            case .deviceConstraintUnsatisfied: ("constraint", self.shortage(.constraint(attribute: self.name)))
            case .insufficientDeviceCounters: ("too few free devices", self.shortage(.counters))
            case .insufficientDeviceCapacity: ("device capacity", self.shortage(.capacity))
            case .untoleratedDeviceTaint: ("device taint", self.shortage(.tainted(self.taint)))
            case .incompleteDevicePool: ("incomplete", self.shortage(.incompletePool(driver: self.name)))
            case .deviceSelectorFailed: ("ends with an error", self.shortage(.selectorFailed(self.name)))
            case .deviceSelectorUndecided: ("cannot evaluate", self.shortage(.undecided(self.name)))
            case .tooManyDevices: ("too many devices", self.shortage(.tooMany))
            case .claimMissing: ("missing", .claimUnavailable(claim: "gpus", problem: .missing))
            case .claimBeingDeleted: ("being deleted", .claimUnavailable(claim: "gpus", problem: .beingDeleted))
            case .deviceClassMissing: ("missing", .claimUnavailable(claim: "gpus", problem: .missingClass(self.name)))
            case .claimAllocatedElsewhere: ("claims has devices", .claimAllocatedElsewhere(claim: self.name))
            case .topologyDomainTooSmall: ("no single", nil)
            case .domainOccupied: ("exclusively", nil)
            case .tooFewMembers: ("fewer members", nil)
            case .groupInvalid, .invalidRequest, .pinnedNodeUnavailable: ("not valid", nil)
            case .siblingsUnplaced: ("other members", nil)
            case .nodesReserved: ("reserved", nil)
            case .aboveGuarantee: ("guarantee", nil)
            case .noNodes: ("no nodes", nil)
            case .searchLimitReached: ("reached its limit", nil)
            case .placementRefused: ("refused", nil)
            case .startTimedOut: ("did not start", nil)
            case .kubeletRefused: ("kubelet refused", .kubeletRefused(quote: self.name, untilSeconds: 0))
            case .numaMisaligned:
                (
                    "policy restricted",
                    .numaMisaligned(
                        NUMAConflict(
                            policy: "restricted", resource: .nvidiaGPU, requested: 4, free: [3, 3], fitsEmptyNode: true)
                    )
                )
            }
        }

        func report(_ code: ReasonCode, detail: String? = nil) -> PlanReport {
            let key = PodKey(namespace: "ml", name: "p")
            let stuck = PodKey(namespace: "ml", name: self.name)
            let node = NodeState(name: NodeName(self.name), allocatable: ResourceAmounts([.cpu: 8000]))
            var pod = PodState(key: key)
            pod.constraints.nodeSelector = [self.name: self.name]
            let evidence = Evidence(
                nodesByReason: [code: 1], bestNode: node.name,
                bestNodeReasons: [self.example(of: code).rejection].compactMap(\.self), detail: detail)
            return PlanReport(
                plan: Plan(pending: [
                    PendingPod(pod: key, reason: code, evidence: evidence),
                    PendingPod(pod: stuck, reason: .pinnedNodeUnavailable),
                ]),
                snapshot: ClusterSnapshot(
                    nodes: [node], pods: [pod, PodState(key: stuck, schedulingPhase: .bound(node.name))]))
        }
    }

    @Test("it begins with its cause, and fits two lines with its code", arguments: ReasonCode.allCases, [5, 63, 253])
    func everyReason(code: ReasonCode, nameLength: Int) {
        let world = World(name: String(repeating: "n", count: nameLength))
        let report = world.report(code)
        let message = report.message(for: report.plan.pending[0])
        #expect(message.prefix(60).contains(world.example(of: code).cause), "\(message)")
        #expect("\(code.rawValue): \(message)".count <= 240, "\(message)")
    }

    @Test("a long text is cut between words in the plan, and whole in the explanation")
    func longDetail() {
        let detail = String(repeating: "some words ", count: 40) + "end"
        let report = World(name: "n").report(.invalidRequest, detail: detail)
        for text in [report.table(), report.rows(), report.sentence(for: report.plan.pending[0])] {
            #expect(text.contains("some words … (see berth explain)") && !text.contains(detail))
        }
        #expect(report.explanation(of: .pod(report.plan.pending[0].pod)).contains(detail))
    }

    @Test("a long text loses whole clauses")
    func longClauses() {
        let text = ReasonText.shortened("cause" + String(repeating: "; node n reports a fault of some kind", count: 9))
        #expect(text.hasSuffix("of some kind … (see berth explain)"), "\(text)")
    }

    @Test("long selectors lose their beginning before anything else is cut")
    func longSelector() {
        let report = World(name: "H100").report(.insufficientDeviceCapacity)
        #expect(ReasonText.shortened("a `\(String(repeating: "x", count: 300)) == 'H100'` b").hasSuffix("== 'H100'` b"))
        #expect(report.message(for: report.plan.pending[0]).contains("productName == 'H100'`"))
    }
}
