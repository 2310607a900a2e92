import Testing

private typealias Plan = SmallPlan

@Suite("Features of recent Kubernetes and Kueue")
struct RecentKubernetesTests {
    @Test("a Kueue pod group that an annotation names starts whole", arguments: [(2, 0), (3, 3)])
    func podGroup(gpus: Int, placed: Int) {
        let group = "annotations: {kueue.x-k8s.io/pod-group-name: g, kueue.x-k8s.io/pod-group-total-count: '3'}"
        let pods = (0..<3).map { Plan.consumer("p\($0)", "nvidia.com/gpu: 1", metadata: group) }
        let plan = Plan([Plan.node("a", gpus: gpus)] + pods)
        #expect(plan.placed.count == placed && plan.pending.count == 3 - placed)
    }

    @Test(
        "a pod that is resized as a whole counts with what it may hold",
        arguments: [(20, 50, "", false), (20, 20, "", true), (50, 20, "Deferred", false), (50, 20, "Infeasible", true)])
    func resize(requested: Int, held: Int, reason: String, fits: Bool) {
        let running = """
            {apiVersion: v1, kind: Pod, metadata: {name: old, uid: old},
             spec: {nodeName: a, resources: {requests: {memory: \(requested)Gi}}, \(Plan.containers(gpus: 1))},
             status: {resources: {requests: {memory: \(held)Gi}},
              conditions: [{type: PodResizePending, status: 'True', reason: '\(reason)'}]}}
            """
        let plan = Plan([Plan.machine("nvidia.com/gpu: 8"), running, Plan.consumer("new", "memory: 32Gi")])
        #expect(plan.pending == (fits ? [] : ["new"]))
    }

    @Test(
        "from 1.37 the pods of a PodGroup need its priority",
        arguments: [("v1beta1", 0, false), ("v1beta1", 7, true), ("v1alpha2", 0, true)])
    func groupPriority(version: String, priority: Int, starts: Bool) {
        let group = Plan.object(
            "scheduling.k8s.io/\(version)/PodGroup", "g", "priority: 7, schedulingPolicy: {gang: {minCount: 1}}")
        let pod = Plan.pod("p", on: nil, gpus: 1, spec: "priority: \(priority), schedulingGroup: {podGroupName: g},")
        let plan = Plan([Plan.node("a"), group, pod])
        #expect(plan.placed.isEmpty != starts && plan.table.contains("as in PodGroup g") != starts, "\(plan.table)")
    }

    @Test(
        "a CSI driver may keep its pods off nodes that lack it",
        arguments: [(true, "", false), (true, "{name: fs, nodeID: a}", true), (false, "", true), (true, nil, true)]
            as [(Bool, String?, Bool)])
    func missingDriver(isRequired: Bool, drivers: String?, starts: Bool) {
        let objects = [
            Plan.node("a"), drivers.map { Plan.object("storage.k8s.io/v1/CSINode", "a", "drivers: [\($0)]") },
            Plan.object("storage.k8s.io/v1/CSIDriver", "fs", "preventPodSchedulingIfMissing: \(isRequired)"),
            Plan.object("v1/PersistentVolume", "v", "csi: {driver: fs, volumeHandle: h}"),
            Plan.object("v1/PersistentVolumeClaim", "c", "volumeName: v"),
            Plan.pod("p", on: nil, gpus: 1, spec: "volumes: [{name: v, persistentVolumeClaim: {claimName: c}}],"),
        ]
        let plan = Plan(objects.compactMap(\.self))
        #expect(plan.placed.isEmpty != starts && plan.table.contains("fs does not run") != starts, "\(plan.table)")
    }

    @Test(
        "a planned node declares the features of the cluster's nodes",
        arguments: [("RestartAllContainersOnContainerExits", 1), ("", 0)])
    func declaredFeatures(feature: String, purchases: Int) {
        let rules = "restartPolicyRules: [{action: RestartAllContainers, exitCodes: {operator: In, values: [1]}}]"
        let pod = Plan.consumer("new", "nvidia.com/gpu: 1").replacing(
            "image: x", with: "image: x, restartPolicy: Never, \(rules)")
        let plan = Plan(
            [Plan.machine("", status: "declaredFeatures: [\(feature)]"), pod],
            configuration: "pools: [{name: gpu, instanceTypes: [g5.48xlarge], zones: [us-east-1a]}]")
        #expect(plan.purchaseCount == purchases, "\(plan.table)")
    }
}
