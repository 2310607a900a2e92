package import KubernetesAPI
package import PlanReport
import Primitives

/// The ConfigMap beside the Lease that every user may read: the free GPUs, and whether Berth is paused.
package struct FreeGPUsObject: Sendable {
    package let free: FreeGPUs
    package let isPaused: Bool
    package let atSeconds: Int64

    /// The leader writes the object at least this often, so that a reader can tell an outdated one.
    package static let renewalSeconds: Int64 = 300

    package static func name(lease: String) -> String { "\(lease)-gpus" }

    var data: JSONTree {
        [
            "time": .string(UTCCalendar.text(secondsSince1970: self.atSeconds)),
            "models": .string(self.free.value.text(lineDepth: 1)), "paused": .string("\(self.isPaused)"),
        ]
    }

    /// Nil if the object is unreadable.
    package static func read(_ object: JSONValue) -> FreeGPUsObject? {
        guard let time = object["data"]?["time"]?.string.flatMap(RFC3339.seconds),
            let models = object["data"]?["models"]?.string.flatMap(JSONTree.init(parsing:))
        else { return nil }
        return FreeGPUsObject(
            free: FreeGPUs(models.elements.compactMap(Self.model)),
            isPaused: object["data"]?["paused"]?.string == "true", atSeconds: time)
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
