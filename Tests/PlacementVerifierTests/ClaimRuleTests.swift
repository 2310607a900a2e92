import PlacementVerifier
import SchedulingModel
import TestSupport
import Testing

@Suite("Verifier: devices that pods claim")
struct ClaimRuleTests {
    /// The violations reported if the pod `new` gets these devices of node `a`.
    private static func kinds(
        _ devices: [Int], of inventory: DeviceInventory = .gpus(4), besides others: [PodState] = [],
        _ change: (inout DeviceClaim) -> Void = { _ in }
    ) -> [Violation.Kind] {
        var pod = PodState.claiming("new", 2)
        change(&pod.constraints.deviceClaims[0])
        let snapshot = ClusterSnapshot(nodes: [.claimable("a", inventory)], pods: others + [pod])
        var assignment = Assignment(pod: pod.key, node: NodeName("a"))
        assignment.claimedDevices = devices.map { ClaimedDevice(claim: 0, request: 0, device: $0) }
        return PlacementVerifier(snapshot: snapshot).violations(of: [assignment]).map(\.kind)
    }

    @Test("as many free devices as claimed are accepted")
    func accepts() { #expect(Self.kinds([1, 3]) == []) }

    @Test("too few, too many, duplicate and missing devices are refused")
    func counts() {
        let unserved = Violation.Kind.claimUnserved("gpu", request: "gpu")
        #expect(Self.kinds([]) == [unserved])
        #expect(Self.kinds([0]) == [unserved])
        #expect(Self.kinds([0, 1, 2]) == [unserved])
        #expect(Self.kinds([1, 1]).contains(.claimedDeviceOccupied("gpu-1")))
        #expect(Self.kinds([0, 4]) == [.claimUnserved("gpu", request: nil)])
    }

    @Test("a device that another pod or an unused claim holds is refused")
    func occupied() {
        let holder = PodState.claiming("old", 1, on: "a", holding: [1])
        #expect(Self.kinds([0, 1], besides: [holder]) == [.claimedDeviceOccupied("gpu-1")])
        #expect(Self.kinds([0, 2], besides: [holder]) == [])
    }

    @Test("a device that does not match, or has a taint that the claim does not tolerate, is refused")
    func unsuitable() {
        var devices = DeviceInventory.gpus(4).devices
        devices[2].taints = [Taint(key: "sick", effect: .noSchedule)]
        let inventory = DeviceInventory(devices: devices, selections: [.gpu: SelectedDevices(matching: [0, 1, 2])])
        #expect(Self.kinds([0, 3], of: inventory) == [.unsuitableDevice("gpu", device: "gpu-3")])
        #expect(Self.kinds([0, 2], of: inventory) == [.unsuitableDevice("gpu", device: "gpu-2")])
        let tolerant = Self.kinds([0, 2], of: inventory) {
            $0.requests[0].alternatives[0].tolerations = [Toleration(key: "sick")]
        }
        #expect(tolerant == [])
    }

    @Test("attributes that have to be equal, or different, are checked")
    func constraints() {
        let root = "resource.kubernetes.io/pcieRoot"
        let broken = Violation.Kind.deviceConstraintBroken("gpu", attribute: root)
        #expect(Self.kinds([0, 1]) { $0.constraints = [.init(attribute: root, rule: .equal)] } == [])
        #expect(Self.kinds([1, 2]) { $0.constraints = [.init(attribute: root, rule: .equal)] } == [broken])
        #expect(Self.kinds([0, 1]) { $0.constraints = [.init(attribute: root, rule: .distinct)] } == [broken])
        #expect(Self.kinds([1, 2]) { $0.constraints = [.init(attribute: "serial", rule: .equal)] }.count == 1)
    }

    @Test("partitions that exceed their device together are refused")
    func counters() {
        let parts = [3, 2, 1].enumerated().map { index, amount in
            var device = ClaimableDevice(driver: "gpu.nvidia.com", name: "part-\(index)")
            device.draws = [.init(counter: 0, amount: Int64(amount))]
            return device
        }
        let inventory = DeviceInventory(
            devices: parts, counters: [SharedCounter(name: "slices", amount: 4)],
            selections: [.gpu: SelectedDevices(matching: [0, 1, 2])])
        #expect(Self.kinds([0, 2], of: inventory) == [])
        #expect(Self.kinds([0, 1], of: inventory).contains(.deviceCounterExceeded("part-1", counter: "slices")))
    }

    @Test("a claim that has devices gives the next pod the same ones")
    func shared() {
        var holder = PodState.claiming("old", 2, on: "a", holding: [1, 2])
        holder.constraints.deviceClaims[0].sharedName = "ml/ours"
        #expect(Self.kinds([1, 2], besides: [holder]) { $0.sharedName = "ml/ours" } == [])
        #expect(
            Self.kinds([0, 3], besides: [holder]) { $0.sharedName = "ml/ours" } == [.claimAllocatedElsewhere("gpu")])
    }

    @Test("a queued pod may join a claim that has lost a device, but a preemptor may not", arguments: [1, 2])
    func reservedJoins(device: Int) {
        var pods: [PodState] = [.claiming("old", 2, on: "a", holding: [1]), .claiming("new", 2, priority: 10)]
        for index in pods.indices { pods[index].constraints.deviceClaims[0].sharedName = "ml/ours" }
        var place = Assignment(pod: pods[1].key, node: NodeName("a"))
        place.claimedDevices = [ClaimedDevice(claim: 0, request: 0, device: device)]
        let verifier = PlacementVerifier(snapshot: ClusterSnapshot(nodes: [.claimable("a", .gpus(4))], pods: pods))
        var plan = Plan()
        plan.reservations = [Reservation(group: nil, cause: .longWait, places: [place], awaitedPods: [pods[0].key])]
        #expect(verifier.violations(ofReservationsIn: plan, atSeconds: 0).isEmpty == (device == 1))
        plan.reservations = [Reservation(group: nil, cause: .preemption, places: [place], awaitedPods: [pods[0].key])]
        plan.reservations[0].disruptions = [Disruption(kind: .pod, group: nil, pods: [pods[0].key], priority: 0)]
        #expect(verifier.violations(in: plan).contains { $0.kind == .claimUnserved("gpu", request: "gpu") })
    }
}
