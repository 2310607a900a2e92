import Testing

@Suite("Which health signals close a node")
struct HealthReasonTests {
    private static func isClosed(by condition: String, signals: String = "") -> Bool {
        let node = SmallPlan.machine("nvidia.com/gpu: 8", status: "conditions: [{\(condition)}]")
        let pod = SmallPlan.consumer("p", "nvidia.com/gpu: 1")
        return SmallPlan([node, pod], configuration: "health: {signals: [\(signals)]}").placed.isEmpty
    }

    @Test(
        "a fault closes a node; a slow GPU or an agent without its connection does not",
        arguments: [
            ("type: AcceleratedHardwareReady, status: 'False', reason: DCGMError", false),
            ("type: AcceleratedHardwareReady, status: 'False', reason: NvidiaXID79Error", true),
            ("type: GpuDcgmConnectivityFailure, status: 'True'", false),
            ("type: GPUClockThrottling, status: 'True'", false),
            ("type: FilesystemCorruptionProblem, status: 'True'", true),
            ("type: InfiniBandStateCheck, status: 'True'", true), ("type: AMDGPUXgmi, status: 'True'", true),
            ("type: AMDGPUXgmi, status: 'False'", false), ("type: AMDGPUHealthy, status: 'True'", false),
            ("type: AMDGPUDriverReady, status: 'True'", false), ("type: AMDGPUUnhealthy, status: 'True'", true),
            ("type: AMDGPUNotReady, status: 'True'", true),
        ])
    func builtIn(condition: String, closes: Bool) {
        #expect(Self.isClosed(by: condition) == closes)
    }

    @Test("a configured signal applies only to its reasons", arguments: [("NvidiaXID13Error", false), ("Other", true)])
    func configured(reason: String, closes: Bool) {
        let signal = "{condition: AcceleratedHardwareReady, reasons: ['NvidiaXID*'], effect: avoid}"
        let condition = "type: AcceleratedHardwareReady, status: 'False', reason: \(reason)"
        #expect(Self.isClosed(by: condition, signals: signal) == closes)
    }
}
