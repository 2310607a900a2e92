import FoundationEssentials
import Testing

@testable import CommandIO
@testable import Inspection

/// kube-scheduler's rules about claimed devices. Node `a` has devices of the driver `gpu.example.com`; pods `p` and `q`
/// claim some.
@Suite("Claims, as kube-scheduler judges them")
struct DeviceRuleTests {
    // MARK: Objects

    /// - Parameter devices: The fields of each device apart from its name, which is `d0`, `d1`, …
    private static func node(_ devices: [String]) -> String {
        let list = devices.enumerated().map { "{name: d\($0.offset)\($0.element.isEmpty ? "" : ", \($0.element)")}" }
        return """
            {apiVersion: v1, kind: Node, metadata: {name: a}, status: {allocatable: {cpu: 64, memory: 512Gi, pods: 110}}}
            ---
            {apiVersion: resource.k8s.io/v1, kind: ResourceSlice, metadata: {name: s}, spec: {driver: gpu.example.com, nodeName: a,
             pool: {name: a, generation: 1, resourceSliceCount: 1}, devices: [\(list.joined(separator: ", "))]}}
            ---
            {apiVersion: resource.k8s.io/v1, kind: DeviceClass, metadata: {name: gpu},
             spec: {selectors: [{cel: {expression: "device.driver == 'gpu.example.com'"}}]}}
            """
    }

    private static func plain(_ count: Int) -> String { self.node(Array(repeating: "", count: count)) }

    private static func pod(_ name: String = "p", _ requests: String..., constraints: String = "") -> String {
        """
        {apiVersion: resource.k8s.io/v1, kind: ResourceClaim, metadata: {name: \(name), namespace: ml},
         spec: {devices: {requests: [\(requests.joined(separator: ", "))], constraints: [\(constraints)]}}}
        ---
        {apiVersion: v1, kind: Pod, metadata: {name: \(name), namespace: ml, uid: u},
         spec: {containers: [{name: c}], resourceClaims: [{name: own, resourceClaimName: \(name)}]}}
        """
    }

    private static func exactly(_ rest: String = "", name: String = "r") -> String {
        "{name: \(name), exactly: {deviceClassName: gpu\(rest.isEmpty ? "" : ", \(rest)")}}"
    }

    private static func first(_ alternatives: String...) -> String {
        let list = alternatives.enumerated().map { "{name: a\($0.offset), deviceClassName: gpu\($0.element)}" }
        return "{name: r, firstAvailable: [\(list.joined(separator: ", "))]}"
    }

    private static func taintRule(
        _ selector: String, effect: String = "NoSchedule", version: String = "v1beta2"
    ) -> String {
        """
        {apiVersion: resource.k8s.io/\(version), kind: DeviceTaintRule, metadata: {name: broken},
         spec: {deviceSelector: \(selector), taint: {key: example.com/broken, effect: \(effect)}}}
        """
    }

    /// A selector that fails on devices without the attribute.
    private static let size = "selectors: [{cel: {expression: \"device.attributes['gpu.example.com'].size == 8\"}}]"
    private static let sized = "attributes: {size: {int: 8}}"

    // MARK: Rules

    private static let capacities = [
        RuleRow(
            name: "a capacity has the name that its driver gives it, without a domain",
            objects: [
                node(["capacity: {memory: {value: 8Gi}}"]),
                pod("p", exactly("capacity: {requests: {gpu.example.com/memory: 1Gi}}")),
                pod("q", exactly("capacity: {requests: {memory: 1Gi}}")),
            ], expected: ["q on d0", "p: NoMatchingDevices"]),
        RuleRow(
            name: "or with one",
            objects: [
                node(["capacity: {gpu.example.com/memory: {value: 8Gi}}"]),
                pod("p", exactly("capacity: {requests: {gpu.example.com/memory: 1Gi}}")),
                pod("q", exactly("capacity: {requests: {memory: 1Gi}}")),
            ], expected: ["p on d0", "q: NoMatchingDevices"]),
    ]

    private static let failures = [
        RuleRow(
            name: "an alternative that is not needed cannot fail",
            objects: [plain(1), pod("p", first("", ", \(size)"))], expected: ["p on d0"]),
        RuleRow(
            name: "it fails once the first one is taken",
            objects: [plain(2), pod("p", first(", count: 3", ", \(size)"))], expected: ["p: DeviceSelectorFailed"]),
        RuleRow(
            name: "all devices as an alternative that is not needed may break a constraint",
            objects: [
                node([sized, "attributes: {size: {int: 4}}"]),
                pod("p", first("", ", allocationMode: All"), constraints: "{matchAttribute: gpu.example.com/size}"),
            ], expected: ["p on d0"]),
        RuleRow(
            name: "all devices may not break it if they are needed",
            objects: [
                node([sized, "attributes: {size: {int: 4}}"]),
                pod("p", exactly("allocationMode: All"), constraints: "{matchAttribute: gpu.example.com/size}"),
            ], expected: ["p: DeviceConstraintUnsatisfied"]),
        RuleRow(
            name: "all devices as an alternative are read in any case",
            objects: [plain(1), pod("p", first("", ", allocationMode: All, \(size)"))],
            expected: ["p: DeviceSelectorFailed"]),
        RuleRow(
            name: "devices behind the first that will do are not read",
            objects: [node([sized, ""]), pod("p", exactly(size))], expected: ["p on d0"]),
        RuleRow(
            name: "they are read if the next request cannot be served",
            objects: [node([sized, ""]), pod("p", exactly(size), exactly("count: 3", name: "s"))],
            expected: ["p: DeviceSelectorFailed"]),
        RuleRow(
            name: "a claim holds 32 devices, however many requests it has",
            objects: [plain(40), pod("p", exactly("count: 17"), exactly("count: 16", name: "s"))],
            expected: ["p: TooManyDevices"]),
    ]

    private static let template = """
        {apiVersion: resource.k8s.io/v1, kind: ResourceClaimTemplate, metadata: {name: t, namespace: ml},
         spec: {spec: {devices: {requests: [\(exactly())]}}}}
        """

    private static let laterChances = [
        RuleRow(
            name: "a device is no longer read once it is taken",
            objects: [node(["", sized]), pod("p", exactly(size)), pod("q", exactly())],
            expected: ["p on d1", "q on d0"]),
        RuleRow(
            name: "pods keep their order if the CPU suffices only for some",
            objects: [plain(4).replacing("cpu: 64", with: "cpu: 3"), template]
                + [("a", 2), ("b", 1), ("c", 1), ("d", 1)].map { name, cores in
                    """
                    {apiVersion: v1, kind: Pod, metadata: {name: \(name), namespace: ml}, spec: {containers: [{name: c,
                     resources: {requests: {cpu: \(cores)}}}], resourceClaims: [{name: own, resourceClaimTemplateName: t}]}}
                    """
                }, expected: ["a on d0", "b on d1", "c: InsufficientCPU", "d: InsufficientCPU"]),
    ]

    /// A device for several claims, and what pod `holder` has of it.
    private static func shared(holding amount: String) -> String {
        """
        \(node(["allowMultipleAllocations: true, capacity: {memory: {value: 8Gi}}"]))
        ---
        {apiVersion: resource.k8s.io/v1, kind: ResourceClaim, metadata: {name: held, namespace: ml}, spec: {devices: {requests: [\(exactly())]}},
         status: {reservedFor: [{resource: pods, name: holder, uid: h}], allocation: {devices: {results: [{request: r, driver: gpu.example.com,
         pool: a, device: d0, shareID: s, consumedCapacity: {memory: \(amount)}}]}}}}
        ---
        {apiVersion: v1, kind: Pod, metadata: {name: holder, namespace: ml, uid: h}, spec: {nodeName: a, containers: [{name: c}],
         resourceClaims: [{name: own, resourceClaimName: held}]}, status: {phase: Running}}
        """
    }

    private static let shares = [
        RuleRow(
            name: "admin access to a shared device needs its capacity, though it takes none",
            objects: [
                shared(holding: "6Gi"), pod("p", exactly("adminAccess: true")),
                pod("q", exactly("adminAccess: true, capacity: {requests: {memory: 2Gi}}")),
            ], expected: ["q on d0", "p: InsufficientDeviceCapacity"]),
        RuleRow(
            name: "two requests may want too much of one device",
            objects: [
                node(["allowMultipleAllocations: true, capacity: {memory: {value: 8Gi}}"]),
                pod(
                    "p", exactly("capacity: {requests: {memory: 5Gi}}"),
                    exactly("capacity: {requests: {memory: 4Gi}}", name: "s")),
            ], expected: ["p: InsufficientDeviceCapacity"]),
    ]

    /// Node `b` with device `e0`, closed for new pods.
    private static let closedNode = """
        {apiVersion: v1, kind: Node, metadata: {name: b}, spec: {unschedulable: true}, status: {allocatable: {cpu: 64, memory: 512Gi, pods: 110}}}
        ---
        {apiVersion: resource.k8s.io/v1, kind: ResourceSlice, metadata: {name: t}, spec: {driver: gpu.example.com, nodeName: b,
         pool: {name: b, generation: 1, resourceSliceCount: 1}, devices: [{name: e0}]}}
        """

    /// Pod `p` with a claim that has device `e0` of node `b`.
    private static func allocated(reservedFor users: String) -> String {
        let allocation = """
            {devices: {results: [{request: r, driver: gpu.example.com, pool: b, device: e0}]},
             nodeSelector: {nodeSelectorTerms: [{matchFields: [{key: metadata.name, operator: In, values: [b]}]}]}}
            """
        return pod("p", exactly()).replacing(
            "constraints: []}}}",
            with: "constraints: []}}, status: {reservedFor: [\(users)], allocation: \(allocation)}}")
    }

    private static let elsewhere = [
        RuleRow(
            name: "a claim that nobody uses is deallocated if its pod fits nowhere with it",
            objects: [plain(1), closedNode, allocated(reservedFor: "")], expected: ["p on d0"]),
        RuleRow(
            name: "one that others use is not",
            objects: [plain(1), closedNode, allocated(reservedFor: "{resource: pods, name: other, uid: o}")],
            expected: ["p: ClaimAllocatedElsewhere"]),
        RuleRow(
            name: "free devices on a closed node are the reason, not those that are taken elsewhere",
            objects: [plain(1), closedNode, pod("p", exactly()), pod("q", exactly())],
            expected: ["p on d0", "q: NodeUnschedulable"]),
        RuleRow(
            name: "a cluster with classes and without ResourceSlices has no devices",
            objects: [
                """
                {apiVersion: v1, kind: Node, metadata: {name: a}, status: {allocatable: {cpu: 64, memory: 512Gi, pods: 110}}}
                ---
                {apiVersion: resource.k8s.io/v1, kind: DeviceClass, metadata: {name: gpu}, spec: {}}
                """, pod("p", exactly()),
            ], expected: ["p: NoMatchingDevices"]),
    ]

    private static let taints = [
        RuleRow(
            name: "a DeviceTaintRule keeps claims from the device that it names",
            objects: [plain(2), taintRule("{device: d0}"), pod("p", exactly()), pod("q", exactly())],
            expected: ["p on d1", "q: InsufficientDevices"]),
        RuleRow(
            name: "from all devices of a pool",
            objects: [plain(2), taintRule("{driver: gpu.example.com, pool: a}"), pod("p", exactly())],
            expected: ["p: UntoleratedDeviceTaint"]),
        RuleRow(
            name: "from those of a class that match a condition, as older versions have it",
            objects: [
                node([sized, ""]),
                taintRule(
                    "{deviceClassName: gpu, selectors: [{cel: {expression: \"'size' in device.attributes['gpu.example.com']\"}}]}",
                    version: "v1alpha3"),
                pod("p", exactly()),
            ], expected: ["p on d1"]),
        RuleRow(
            name: "from none of another driver, without a selector, or with no effect",
            objects: [
                plain(1), taintRule("{driver: other.example.com}"),
                taintRule("null").replacing("name: broken", with: "name: b"),
                taintRule("{}", effect: "None").replacing("name: broken", with: "name: c"), pod("p", exactly()),
            ], expected: ["p on d0"]),
        RuleRow(
            name: "not from claims that tolerate it",
            objects: [
                plain(1), taintRule("{}"),
                pod("p", exactly("tolerations: [{key: example.com/broken, operator: Exists}]")),
            ], expected: ["p on d0"]),
    ]

    /// Pods `p` and `q` of one PodGroup, each with a claim from the same template.
    private static func group(_ claims: String) -> String {
        let pods = ["p", "q"].map { name in
            """
            {apiVersion: v1, kind: Pod, metadata: {name: \(name), namespace: ml}, spec: {schedulingGroup: {podGroupName: g},
             containers: [{name: c}], resourceClaims: [{name: ours, resourceClaimTemplateName: t}]}}
            """
        }
        return """
            {apiVersion: scheduling.k8s.io/v1alpha3, kind: PodGroup, metadata: {name: g, namespace: ml},
             spec: {schedulingPolicy: {gang: {minCount: 2}}, resourceClaims: [\(claims)]}}
            ---
            \(template)
            ---
            \(pods.joined(separator: "\n---\n"))
            """
    }

    private static let groups = [
        RuleRow(
            name: "pods of a PodGroup share its claim",
            objects: [plain(1), group("{name: ours, resourceClaimTemplateName: t}")],
            expected: ["p on d0", "q on d0"]),
        RuleRow(
            name: "if the claim's node is too small for them, the reason is what it lacks",
            objects: [
                plain(1), closedNode.replacing("unschedulable: true", with: ""),
                group("{name: ours, resourceClaimTemplateName: t}")
                    .replacing("{name: c}", with: "{name: c, resources: {requests: {cpu: 40}}}"),
            ], expected: ["p: InsufficientCPU", "q: InsufficientCPU"]),
        RuleRow(
            name: "a claim that the PodGroup does not have is each pod's own",
            objects: [plain(2), group("{name: ours, resourceClaimTemplateName: other}")],
            expected: ["p on d0", "q on d1"]),
    ]

    private static let numa = [0, 0, 1].map { "attributes: {numa: {int: \($0)}}" }

    private static let choices = [
        RuleRow(
            name: "matchAttribute takes devices with one value",
            objects: [
                node(numa.reversed()),
                pod("p", exactly("count: 2"), constraints: "{matchAttribute: gpu.example.com/numa}"),
            ], expected: ["p on d1 d2"]),
        RuleRow(
            name: "distinctAttribute needs as many values as devices",
            objects: [
                node(numa), pod("p", exactly("count: 3"), constraints: "{distinctAttribute: gpu.example.com/numa}"),
            ], expected: ["p: DeviceConstraintUnsatisfied"]),
        RuleRow(
            name: "allocationMode All takes every device of the node",
            objects: [plain(3), pod("p", exactly("allocationMode: All"))], expected: ["p on d0 d1 d2"]),
        RuleRow(
            name: "partitions of one card share its counters",
            objects: [
                node(
                    Array(
                        repeating: "consumesCounters: [{counterSet: card, counters: {memory: {value: 6Gi}}}]", count: 2)
                )
                .replacing("resourceSliceCount: 1", with: "resourceSliceCount: 2"),
                slice("sharedCounters: [{name: card, counters: {memory: {value: 8Gi}}}]", sliceCount: 2),
                pod("p", exactly()), pod("q", exactly()),
            ], expected: ["p on d0", "q: InsufficientDeviceCounters"]),
    ]

    /// A second ResourceSlice of the pool of node `a`.
    private static func slice(_ content: String, generation: Int = 1, sliceCount: Int = 1) -> String {
        """
        {apiVersion: resource.k8s.io/v1, kind: ResourceSlice, metadata: {name: t}, spec: {driver: gpu.example.com, nodeName: a,
         pool: {name: a, generation: \(generation), resourceSliceCount: \(sliceCount)}, \(content)}}
        """
    }

    private static let pools = [
        RuleRow(
            name: "only the newest generation of a pool counts",
            objects: [
                plain(2), slice("devices: [{name: new}]", generation: 2), pod("p", exactly()), pod("q", exactly()),
            ],
            expected: ["p on new", "q: InsufficientDevices"]),
        RuleRow(
            name: "a pool that lacks a slice gives no devices",
            objects: [plain(1).replacing("resourceSliceCount: 1", with: "resourceSliceCount: 2"), pod("p", exactly())],
            expected: ["p: IncompleteDevicePool"]),
        RuleRow(
            name: "a device for all nodes is given out once",
            objects: [
                plain(1).replacing("nodeName: a", with: "allNodes: true"), pod("p", exactly()), pod("q", exactly()),
            ],
            expected: ["p on d0", "q: InsufficientDevices"]),
    ]

    private static let references = [
        RuleRow(
            name: "a pod waits for a claim that does not exist",
            objects: [
                plain(1), pod("p", exactly()).replacing("resourceClaimName: p", with: "resourceClaimName: lost"),
            ],
            expected: ["p: ClaimMissing"]),
        RuleRow(
            name: "for a class that does not exist",
            objects: [plain(1), pod("p", "{name: r, exactly: {deviceClassName: lost}}")],
            expected: ["p: DeviceClassMissing"]),
        RuleRow(
            name: "and for a claim that is being deleted",
            objects: [
                plain(1),
                pod("p", exactly()).replacing(
                    "namespace: ml}", with: "namespace: ml, deletionTimestamp: '2025-01-01T00:00:00Z'}"),
            ], expected: ["p: ClaimBeingDeleted"]),
    ]

    @Test(
        "each claim gets what kube-scheduler would give it",
        arguments: capacities + failures + laterChances + shares + elsewhere + taints + groups + choices + pools
            + references)
    func verdict(_ row: RuleRow) throws {
        let (plan, warnings) = try row.plan(as: Plan.self)
        let placed = plan.placements.map { placement in
            "\(placement.pod) on \((placement.claimedDevices ?? []).map(\.device).joined(separator: " "))"
        }
        #expect(placed + plan.pending.map { "\($0.pod): \($0.reason)" } == row.expected, "\(warnings)")
    }

    @Test("the member of a gang that needs a certain device chooses first, whatever its name")
    func selectiveMember() throws {
        let gang = "uid: u, annotations: {berth.dev/pod-group: g, berth.dev/min-member: '2'}"
        let pods = [Self.pod("p", Self.exactly()), Self.pod("q", Self.exactly(Self.size))].map {
            $0.replacing("uid: u", with: gang)
        }
        try self.verdict(
            RuleRow(
                name: "", objects: [Self.node([Self.sized, "attributes: {size: {int: 4}}"])] + pods,
                expected: ["p on d1", "q on d0"]))
    }

    private func table(_ objects: String...) -> CommandResponse {
        Manifest.plan(objects.joined(separator: "\n---\n"), PlanRun.Request())
    }

    @Test("an export without the claims of running pods is incomplete")
    func missingClaims() {
        let running = Self.pod("p", Self.exactly()).replacing(
            "resourceClaimName: p}]}", with: "resourceClaimName: lost}], nodeName: a}")
        let response = self.table(Self.plain(1), running)
        #expect(response.status == .incompleteInput)
        #expect(response.standardOutput.contains("lacks ResourceClaims of Pod ml/p"))
    }

    @Test("GPUs that a DeviceClass serves under a resource name count once")
    func bridged() {
        let node = Self.plain(4).replacing(
            "spec: {selectors", with: "spec: {extendedResourceName: nvidia.com/gpu, selectors")
        #expect(
            self.table(node, Manifest.pod("p", gpus: "2"), Manifest.pod("q", gpus: "8")).standardOutput.contains(
                "2.0 of 10.0 requested"))
    }

    @Test(
        "an empty group of Cluster API is bought for claims if it names their driver",
        arguments: ["gpu.example.com", "gpu.other.com"])
    func namedDriver(driver: String) throws {
        let annotations = ["cpu: '32'", "memory: 128G", "gpu-count: '4'", "dra-driver: \(driver)"].map {
            "capacity.cluster-autoscaler.kubernetes.io/\($0)"
        }.joined(separator: ", ")
        let group =
            "{apiVersion: cluster.x-k8s.io/v1beta1, kind: MachineDeployment, "
            + "metadata: {name: four-gpus, namespace: ml, annotations: {\(annotations)}}, spec: {replicas: 0}}"
        let pod = Self.pod(
            "p", Self.exactly("count: 2"), constraints: "{matchAttribute: resource.kubernetes.io/pcieRoot}")
        let plan = try RuleRow(name: "", objects: [Self.plain(1), group, pod], expected: []).plan(as: BoughtNodes.self)
            .plan
        #expect(plan.lines == (driver == "gpu.example.com" ? ["1 four-gpus"] : []))
    }

    private struct Plan: Decodable {
        struct Placement: Decodable {
            struct Device: Decodable { var device: String }
            var pod: String
            var claimedDevices: [Device]?
        }
        struct Pending: Decodable { var pod: String, reason: String }
        var placements: [Placement]
        var pending: [Pending]
    }

    @Test("a pod that Berth binds and that requests GPUs of a DRA driver by name is asked to claim them")
    func bridgedForUs() {
        let node = Self.plain(4).replacing(
            "spec: {selectors", with: "spec: {extendedResourceName: nvidia.com/gpu, selectors")
        let pod = Manifest.pod("p", gpus: "2", more: #""schedulerName":"berth","#)
        #expect(
            self.table(node.replacing("gpu.example.com", with: "gpu.nvidia.com"), pod).standardOutput.contains(
                "use a ResourceClaim"))
        #expect(!self.table(node, pod).standardOutput.contains("use a ResourceClaim"), "another maker's driver")
    }
}
