import SchedulingModel

/// All sets of devices that a pod's claims could get on a node, by count alone. The verifier decides which of them are
/// valid.
enum ClaimChoices {
    static func all(for pod: Int, on node: Int, in snapshot: ClusterSnapshot) -> [[ClaimedDevice]] {
        let claims = snapshot.pods[pod].constraints.deviceClaims
        guard !claims.isEmpty else { return [[]] }
        guard let inventory = snapshot.nodes[node].claimableDevices else { return [] }
        var choices: [[ClaimedDevice]] = [[]]
        for (claim, state) in claims.enumerated() {
            for (request, wanted) in state.requests.enumerated() {
                let sets = wanted.alternatives.enumerated().flatMap { alternative, wish in
                    Self.sets(for: wish, inventory).map { devices in
                        devices.map { device in
                            ClaimedDevice(
                                claim: claim, request: request, alternative: alternative, device: device,
                                amounts: Self.amounts(wish, inventory.devices[device]),
                                hasAdminAccess: wish.hasAdminAccess)
                        }
                    }
                }
                choices = choices.flatMap { begun in sets.map { begun + $0 } }
            }
        }
        return choices
    }

    private static func amounts(_ wish: DeviceClaim.Alternative, _ device: ClaimableDevice) -> [Int64] {
        device.servesSeveralClaims && !wish.hasAdminAccess ? device.amounts(for: wish.capacities) ?? [] : []
    }

    private static func sets(for wish: DeviceClaim.Alternative, _ inventory: DeviceInventory) -> [[Int]] {
        let matching = (inventory.selections[wish.selection]?.matching ?? [])
            .filter { inventory.devices[$0].amounts(for: wish.capacities) != nil }
        guard let count = wish.count else {
            // A request for all devices skips shared devices that are full, so try every subset of the shared ones.
            let shared = matching.filter { inventory.devices[$0].servesSeveralClaims }
            let others = matching.filter { !shared.contains($0) }
            return (0...shared.count).flatMap { Self.subsets(of: shared[...], size: $0) }.map { (others + $0).sorted() }
                .filter { !$0.isEmpty }
        }
        return Self.subsets(of: matching[...], size: count)
    }

    private static func subsets(of devices: ArraySlice<Int>, size: Int) -> [[Int]] {
        if size == 0 { return [[]] }
        guard let first = devices.first, devices.count >= size else { return [] }
        return Self.subsets(of: devices.dropFirst(), size: size - 1).map { [first] + $0 }
            + Self.subsets(of: devices.dropFirst(), size: size)
    }
}
