import ControlLoop
import KubernetesAPI
import SchedulingModel

/// One element of the array `work` in a launch claim, such as
/// `{"machines": 2, "pods": [{"namespace": "ml", "gang": "train", "thousandths": 8000, "count": 1}]}`.
/// An entry for a free node has its name as `node`.
extension PlannedWork {
    var json: JSONTree {
        let pods: [JSONTree] = self.podCounts.sorted { $0.key < $1.key }.map { kind, count in
            var json: JSONTree = kind.workload.json
            json["thousandths"] = .integer(Int64(kind.thousandths))
            json["count"] = .integer(Int64(count))
            if kind.shape != 0 { json["shape"] = .integer(Int64(kind.shape)) }
            return json
        }
        var json: JSONTree = ["machines": .integer(Int64(self.machineCount)), "pods": .array(pods)]
        json["node"] = self.freeNode.map { .string($0.rawValue) }
        return json
    }

    /// Nil for a damaged entry, whose machines are then free for any work.
    init?(_ json: JSONTree) {
        func amount(_ value: JSONTree?) -> Int? { value?.integer.flatMap(UInt32.init(exactly:)).map(Int.init) }
        var counts: [Kind: Int] = [:]
        for pods in json["pods"]?.elements ?? [] {
            guard let workload = StandIn.Workload(pods), let size = amount(pods["thousandths"]),
                let count = amount(pods["count"])
            else { return nil }
            counts[Kind(workload, thousandths: size, shape: UInt32(amount(pods["shape"]) ?? 0))] = count
        }
        guard !counts.isEmpty, let machineCount = amount(json["machines"]) else { return nil }
        self.init(counts, machineCount: machineCount, freeNode: json["node"]?.string.map { NodeName($0) })
    }
}
