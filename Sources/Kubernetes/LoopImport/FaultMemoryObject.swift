package import ControlLoop
package import KubernetesAPI
import Primitives
import SchedulingModel

/// Converts the `FaultMemory` to and from its API object, a ConfigMap beside the leader election Lease. Each line is
/// one fault: machine, signal, start, and end or `-`.
package enum FaultMemoryObject {
    /// Distinguishes the object from other ConfigMaps.
    package static let label = "berth.dev/fault-memory"

    package static func name(lease: String) -> String { "\(lease)-faults" }

    package static func data(of memory: FaultMemory) -> JSONTree {
        let lines = memory.faultsByMachine.sorted { $0.key < $1.key }.flatMap { machine, faults in
            faults.map { fault in
                let end = fault.endSeconds.map(UTCCalendar.text) ?? "-"
                return "\(machine) \(fault.signal) \(UTCCalendar.text(secondsSince1970: fault.startSeconds)) \(end)\n"
            }
        }
        return ["faults": .string(lines.joined())]
    }

    package static func isMemory(_ object: ManifestObject) -> Bool {
        object.kind == "ConfigMap" && object.value["metadata"]?["labels"]?[Self.label]?.string == "true"
    }

    /// Unreadable lines are skipped.
    package static func memory(_ object: JSONValue) -> FaultMemory {
        var faults: [MachineID: [MachineFault]] = [:]
        for line in (object["data"]?["faults"]?.string ?? "").split(whereSeparator: \.isNewline) {
            let words = line.split(separator: " ").map(String.init)
            guard words.count == 4, line.utf8.allSatisfy({ (0x20..<0x7F).contains($0) }),
                let start = RFC3339.seconds(words[2])
            else { continue }
            let end = RFC3339.seconds(words[3])
            guard end.map({ $0 >= start }) ?? (words[3] == "-") else { continue }
            faults[MachineID(words[0]), default: []].append(
                MachineFault(signal: words[1], startSeconds: start, endSeconds: end))
        }
        return FaultMemory(faults)
    }
}
