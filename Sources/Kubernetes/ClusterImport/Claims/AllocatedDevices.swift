import KubernetesAPI
import SchedulingModel

/// Translates a claim's allocation to positions in a node's device inventory. Devices that the node no longer has are
/// skipped.
extension DeviceAllocation {
    /// The only node on which the allocated devices can be used; nil if they can be used on several nodes.
    var onlyNode: NodeName? { self.nodes.flatMap { NodeSelector($0).onlyNode } }

    /// - Parameter claim: The claim's position in the pod's list of claims.
    func devices(
        in inventory: DeviceInventory, on node: NodeName, of spec: ResourceClaimSpec, claim: Int
    ) -> [ClaimedDevice] {
        self.results.compactMap { result in
            guard let position = result.position(among: inventory.devices, on: node) else { return nil }
            let (request, alternative) = spec.place(of: result.request)
            let device = inventory.devices[position]
            return ClaimedDevice(
                claim: claim, request: request, alternative: alternative, device: position,
                amounts: device.servesSeveralClaims && !result.hasAdminAccess ? result.amounts(of: device) : [],
                hasAdminAccess: result.hasAdminAccess)
        }.sorted { ($0.request, $0.device) < ($1.request, $1.device) }
    }
}

extension DeviceAllocation.Result {
    func position(among devices: [ClaimableDevice], on node: NodeName) -> Int? {
        let pool = self.pool == node.rawValue ? nil : self.pool
        return devices.firstIndex {
            $0.name == self.device && $0.driver == self.driver && $0.pool == pool
        }
    }

    fileprivate func amounts(of device: ClaimableDevice) -> [Int64] {
        device.capacities.map { self.consumedCapacity[$0.name]?.thousandths(rounding: .up) ?? 0 }
    }
}

extension ResourceClaimSpec {
    /// Splits `request` or `request/alternative` into positions in the claim's spec.
    fileprivate func place(of name: String) -> (request: Int, alternative: Int) {
        let parts = name.split(separator: "/", maxSplits: 1).map(String.init)
        guard let first = parts.first, let request = self.requests.firstIndex(where: { $0.name == first }) else {
            return (0, 0)
        }
        let alternative = parts.count > 1 ? self.requests[request].alternatives.firstIndex { $0.name == parts[1] } : nil
        return (request, alternative ?? 0)
    }
}
