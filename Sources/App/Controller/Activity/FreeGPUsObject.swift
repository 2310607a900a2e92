package import KubernetesAPI
package import PlanReport
import Primitives

/// Converts `FreeGPUs` to and from a ConfigMap beside the Lease, which every user may read.
package enum FreeGPUsObject {
    /// The leader writes the object at least this often, so that a reader can tell an outdated one.
    package static let renewalSeconds: Int64 = 300

    package static func name(lease: String) -> String { "\(lease)-gpus" }

    package static func data(of free: FreeGPUs, atSeconds now: Int64) -> JSONTree {
        ["time": .string(UTCCalendar.text(secondsSince1970: now)), "models": .string(free.value.text(lineDepth: 1))]
    }

    /// Nil if the object is unreadable.
    package static func read(_ object: JSONValue) -> (free: FreeGPUs, atSeconds: Int64)? {
        guard let time = object["data"]?["time"]?.string.flatMap(RFC3339.seconds),
            let models = object["data"]?["models"]?.string.flatMap(JSONTree.init(parsing:))
        else { return nil }
        return (FreeGPUs(models.elements.compactMap(Self.model)), time)
    }

    private static func model(_ json: JSONTree) -> FreeGPUs.Model? {
        func count(_ key: String) -> Int { Int(clamping: json[key]?.integer ?? 0) }
        guard let name = json["model"]?.string else { return nil }
        var model: FreeGPUs.Model = FreeGPUs.Model(name: name)
        (model.count, model.freeCount, model.reservedCount) = (count("gpus"), count("free"), count("reserved"))
        (model.unavailableCount, model.largestFreeCount) = (count("unavailable"), count("mostFreeOnOneNode"))
        return model
    }
}
