package import ControlLoop
package import KubernetesAPI
import SchedulingModel

/// Converts the `HoldMemory` to and from its API object, a ConfigMap beside the leader election Lease. Its entries
/// `successors`, `restarts`, `losses` and `moves` are JSON arrays.
package enum HoldMemoryObject {
    package static func name(lease: String) -> String { "\(lease)-holds" }

    package static func data(of memory: HoldMemory) -> JSONTree {
        let restarts = memory.restarts.sorted { $0.key < $1.key }.map { gang, restart -> JSONTree in
            var json: JSONTree = ["namespace": .string(gang.namespace), "gang": .string(gang.name)]
            json["since"] = .integer(restart.waitingSinceSeconds)
            json["until"] = .integer(restart.endSeconds)
            json["ownerUID"] = restart.owner.map(JSONTree.string)
            return json
        }
        return [
            "successors": .string(JSONTree.array(memory.successors.map(Self.json(of:))).text),
            "restarts": .string(JSONTree.array(restarts).text),
            "losses": .string(memory.history.storedLosses.text), "moves": .string(memory.history.storedMoves.text),
        ]
    }

    static func isMemory(_ object: ManifestObject) -> Bool {
        object.kind == "ConfigMap" && object.key.name.hasSuffix(Self.name(lease: ""))
            && object.value["data"]?["successors"] != nil
    }

    /// Unreadable entries are skipped.
    package static func memory(_ object: JSONValue) -> HoldMemory {
        func entries(_ key: String) -> [JSONTree] {
            object["data"]?[key]?.string.flatMap(JSONTree.init(parsing:))?.elements ?? []
        }
        var memory = HoldMemory()
        memory.successors = entries("successors").compactMap(Self.successor)
        memory.history = WorkHistory(losses: entries("losses"), moves: entries("moves"))
        for json in entries("restarts") {
            guard let namespace = json["namespace"]?.string, let gang = json["gang"]?.string,
                let since = json["since"]?.integer, since >= 0, let end = json["until"]?.integer
            else { continue }
            var restart = HoldMemory.Restart(waitingSinceSeconds: since, endSeconds: end)
            restart.owner = json["ownerUID"]?.string
            memory.restarts[PodGroupKey(namespace: namespace, name: gang)] = restart
        }
        return memory
    }

    // MARK: Successors

    private static func json(of successor: HoldMemory.Successor) -> JSONTree {
        var json = successor.standIn.workload.json
        json["cause"] = .string(successor.standIn.cause.rawValue)
        json["node"] = .string(successor.node.rawValue)
        json["until"] = .integer(successor.endSeconds)
        json["priority"] = .integer(Int64(successor.priority))
        json["mayPreempt"] = .boolean(successor.mayPreempt)
        json["owner"] = successor.owner.map(JSONTree.string)
        json["ownerUID"] = successor.ownerUID.map(JSONTree.string)
        json["pod"] = successor.movedPod.map(JSONTree.string)
        json["from"] = successor.oldNode.map { .string($0.rawValue) }
        json["awaits"] = successor.awaitedCount.map { .integer(Int64($0)) }
        json["requests"] = .object(successor.requests.entries.map { .init($0.name.rawValue, .integer($0.amount)) })
        json["devices"] = .array(successor.deviceRequests.map(Self.json(ofDevices:)))
        return json
    }

    private static func successor(_ json: JSONTree) -> HoldMemory.Successor? {
        guard let workload = StandIn.Workload(json),
            let cause = json["cause"]?.string.flatMap(Reservation.Cause.init),
            [.moved, .lostMember, .requeued].contains(cause),
            let node = json["node"]?.string, let end = json["until"]?.integer
        else { return nil }
        var successor = HoldMemory.Successor(
            StandIn(for: workload, because: cause), on: NodeName(node), endSeconds: end)
        successor.priority = Int32(clamping: json["priority"]?.integer ?? 0)
        successor.mayPreempt = json["mayPreempt"] == .boolean(true)
        (successor.owner, successor.ownerUID) = (json["owner"]?.string, json["ownerUID"]?.string)
        (successor.movedPod, successor.oldNode) = (json["pod"]?.string, json["from"]?.string.map { NodeName($0) })
        successor.awaitedCount = json["awaits"]?.integer.map { Int(max(1, $0)) }
        for member in json["requests"]?.members ?? [] {
            successor.requests[ResourceName(member.key)] = max(0, member.value.integer ?? 0)
        }
        successor.deviceRequests = json["devices"]?.elements.compactMap(Self.devices) ?? []
        return successor
    }

    // MARK: Devices

    private static let kinds: [String: DeviceRequest.Kind] = ["whole": .whole, "slot": .slot, "fraction": .fraction]

    private static func json(ofDevices request: DeviceRequest) -> JSONTree {
        var json: JSONTree = ["resource": .string(request.resource.rawValue), "count": .integer(Int64(request.count))]
        json["kind"] = Self.kinds.first { $0.value == request.kind }.map { .string($0.key) }
        if case .mig(let profile) = request.kind { json["mig"] = .string(profile) }
        json["memoryMiB"] = request.memoryMiBPerDevice.map(JSONTree.integer)
        json["thousandths"] = request.thousandthsPerDevice.map { .integer(Int64($0)) }
        return json
    }

    private static func devices(_ json: JSONTree) -> DeviceRequest? {
        func number(_ key: String, atMost limit: Int64) -> Int64? {
            json[key]?.integer.flatMap { (1...limit).contains($0) ? $0 : nil }
        }
        let kind = json["mig"]?.string.map(DeviceRequest.Kind.mig) ?? Self.kinds[json["kind"]?.string ?? ""]
        guard let kind, let resource = json["resource"]?.string, let count = number("count", atMost: 1 << 16)
        else { return nil }
        return DeviceRequest(
            resource: ResourceName(resource), kind: kind, count: Int(count),
            memoryMiBPerDevice: number("memoryMiB", atMost: 1 << 32),
            thousandthsPerDevice: number("thousandths", atMost: 1000).map { Int($0) })
    }
}
