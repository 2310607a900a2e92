public import SchedulingModel

/// The devices that one pod holds or would get.
struct HeldDevices: Sendable {
    /// The pool in the device table if the pod has one request, otherwise -1.
    var pool: Int32 = -1
    var devices = DeviceSet()
    /// For a pod with several requests, or with devices that the API reports. Sorted by resource and index.
    var assignments: [DeviceAssignment] = []
    /// Devices held through claims.
    var claimed: [ClaimedDevice] = []

    static let none = HeldDevices()

    var isEmpty: Bool { self.pool < 0 && self.assignments.isEmpty }
}

extension SolverState {
    /// The devices a pod holds or is assumed to hold, sorted by resource and index.
    public func devices(of pod: Int) -> [DeviceAssignment] { self.assignments(self.held(by: pod), of: pod) }

    /// The devices that a pod holds.
    func held(by pod: Int) -> HeldDevices {
        var held = self.occupancy.places.held(by: pod, in: self.snapshot.pods)
        held.claimed = self.claimedDevices(of: pod)
        return held
    }

    /// The held devices as a list of assignments.
    func assignments(_ held: HeldDevices, of pod: Int) -> [DeviceAssignment] {
        guard held.pool >= 0, let request = self.snapshot.pods[pod].deviceRequests.first else {
            return held.assignments
        }
        let ledger = DeviceLedger(pool: self.occupancy.devices.kind(of: Int(held.pool)), loads: [], budget: nil)
        var assignments: [DeviceAssignment] = ledger.assignments(request, at: held.devices.indices)
        guard self.snapshot.pods[pod].node != nil else { return assignments }
        // The API does not report which devices a running pod got.
        for index in assignments.indices { assignments[index].isAssumed = true }
        return assignments
    }
}
