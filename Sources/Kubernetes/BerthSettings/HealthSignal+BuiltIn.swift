extension HealthSignal {
    /// The signals of the known agents. Berth trusts their verdicts, because vendors disagree about the error codes.
    static let builtIn: [HealthSignal] = [
        // The agents of EKS and NVSentinel have lost their connection to DCGM. The GPUs may be healthy.
        [
            HealthSignal(
                source: .condition, name: "AcceleratedHardwareReady", values: ["False"], effect: .avoid,
                reasons: ["DCGMError"])
        ],
        Self.conditions(.avoid, "GpuDcgmConnectivityFailure"),
        // The node monitoring agent of EKS, and AKS.
        Self.conditions(
            .fault, status: "False", "AcceleratedHardwareReady", "NetworkingReady", "KernelReady", "StorageReady",
            "ContainerRuntimeReady", "kubernetes.azure.com/NodeHealthy"),
        Self.conditions(
            .fault, "GPUMissing", "XIDErrors", "GPUXIDErrors", "NVLinkStatusInactive", "IBLinkFlapping",
            "UnhealthyNvidiaDevicePlugin", "FilesystemCorruptionProblem", "ContainerRuntimeProblem", "KubeletProblem"),
        Self.conditions(.avoid, "GPUClockThrottling"),
        // SageMaker HyperPod.
        Self.label(
            .repairing, "sagemaker.amazonaws.com/node-health-status", "UnschedulablePendingReboot",
            "UnschedulablePendingReplacement"),
        Self.label(.maintenance, "sagemaker.amazonaws.com/node-health-status", "Unschedulable"),
        // GKE.
        Self.conditions(.fault, "XidCriticalError"),
        Self.label(.maintenance, "cloud.google.com/active-node-maintenance"),
        Self.label(.avoid, "cloud.google.com/scheduled-maintenance-time"),
        // NVSentinel. It removes its label when the node is healthy again.
        Self.conditions(
            .fault, "Gpu*Watch", "SysLogsXIDError", "SysLogsSXIDError", "SysLogsGPUFallenOff", "InfiniBandStateCheck",
            "EthernetStateCheck", "SysLogsNICDriverError"),
        Self.label(.repairing, "dgxc.nvidia.com/nvsentinel-state"),
        // AMD's GPU operator. Administrators name its conditions, so some may report good health.
        Self.conditions(.fault, "AMDGPU*NotHealthy", "AMDGPU*NotReady"),
        Self.conditions(.ignore, "AMDGPU*Healthy", "AMDGPU*Ready"),
        Self.conditions(.fault, "AMDGPU*"),
        // node-problem-detector.
        Self.conditions(
            .fault, "KernelDeadlock", "ReadonlyFilesystem", "XfsShutdown", "CperHardwareErrorFatal",
            "ContainerRuntimeUnhealthy", "KubeletUnhealthy"),
        // The GPU operator cordons the node itself when the upgrade begins.
        Self.label(
            .avoid, "nvidia.com/gpu-driver-upgrade-state", "upgrade-required", "cordon-required",
            "wait-for-jobs-required", "pod-deletion-required", "drain-required", "pod-restart-required",
            "validation-required", "uncordon-required", "upgrade-failed"),
        // IBM Autopilot.
        Self.label(.fault, "autopilot.ibm.com/gpuhealth", "EVICT"),
        Self.label(.maintenance, "autopilot.ibm.com/gpuhealth", "TESTING"),
        Self.label(.avoid, "autopilot.ibm.com/gpuhealth", "WARN"),
        // Soperator.
        Self.conditions(.fault, "HardwareIssuesSuspected"),
        Self.conditions(.avoid, "NebiusMaintenanceScheduled"),
        // Kubernetes 1.37.
        Self.conditions(
            .maintenance, "MaintenanceInProgress", "DrainInProgress", "Drained", "GracefulNodeShutdownInProgress"),
        Self.conditions(.avoid, "MaintenancePlanned"),
    ].flatMap(\.self)

    private static func conditions(_ effect: Effect, status: String = "True", _ types: String...) -> [HealthSignal] {
        types.map { HealthSignal(source: .condition, name: $0, values: [status], effect: effect) }
    }

    private static func label(_ effect: Effect, _ key: String, _ values: String...) -> [HealthSignal] {
        [HealthSignal(source: .label, name: key, values: values, effect: effect)]
    }
}
