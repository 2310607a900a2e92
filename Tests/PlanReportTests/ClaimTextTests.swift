import SchedulingModel
import Testing

@testable import PlanReport

@Suite("Sentences about claimed devices")
struct ClaimTextTests {
    private static func sentence(
        _ cause: DeviceShortage.Cause, requested: Int? = 4, matching: Int = 8, free: Int = 2,
        conditions: [String] = []
    ) -> String {
        let selection = DeviceSelection(deviceClass: "gpu.nvidia.com", conditions: conditions)
        return ReasonText.sentence(
            for: DeviceShortage(
                cause, claim: "gpus", request: "gpu", selection: selection, requested: requested, matching: matching,
                free: free))
    }

    @Test("give the number of matching, free and requested devices")
    func counts() {
        #expect(
            Self.sentence(.taken)
                == "too few free devices for claim gpus: 8 devices match class gpu.nvidia.com, 2 are free; requested 4")
        #expect(
            Self.sentence(.taken, requested: nil, matching: 1, free: 0)
                == "too few free devices for claim gpus: 1 device matches class gpu.nvidia.com, it is in use; requested all"
        )
        #expect(
            Self.sentence(.noMatch, matching: 0, conditions: ["device.driver == 'x'"])
                == "claim gpus: no device matches class gpu.nvidia.com and `device.driver == 'x'`; requested 4")
    }

    @Test("name the taint, attribute or driver that causes the problem")
    func causes() {
        let taint = Taint(key: "gpu.nvidia.com/xid", value: "79", effect: .noSchedule)
        #expect(Self.sentence(.tainted(taint)).hasSuffix("does not tolerate taint gpu.nvidia.com/xid=79:NoSchedule"))
        #expect(Self.sentence(.constraint(attribute: "pcieRoot")).hasSuffix("the constraint on pcieRoot; requested 4"))
        #expect(Self.sentence(.incompletePool(driver: "gpu.nvidia.com")).contains("driver gpu.nvidia.com"))
    }
}
