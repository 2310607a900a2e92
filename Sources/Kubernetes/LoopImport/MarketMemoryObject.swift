package import ControlLoop
package import KubernetesAPI
import Primitives
import SchedulingModel

/// Converts the `MarketMemory` to and from its API object, a ConfigMap beside the launch claims. Each line is one spot
/// offering: pool, machine type, zone, hours, machine hours, shortages and sold-out answers.
package enum MarketMemoryObject {
    package static let name = "berth-spot-markets"
    /// Distinguishes the object from other ConfigMaps.
    package static let label = "berth.dev/spot-markets"

    package static func data(of memory: MarketMemory) -> JSONTree {
        let lines = memory.evidence.map { id, evidence in
            let numbers = [evidence.hours, evidence.machineHours, evidence.shortages, evidence.soldOutAnswers]
            let words =
                [id.pool, id.key.instanceType, id.key.zone] + numbers.map { String(($0 * 1000).rounded() / 1000) }
            return words.joined(separator: "\t") + "\n"
        }
        return [
            "time": .string(UTCCalendar.text(secondsSince1970: memory.seconds)),
            "offerings": .string(lines.sorted().joined()),
        ]
    }

    package static func isMemory(_ object: ManifestObject) -> Bool {
        object.kind == "ConfigMap" && object.value["metadata"]?["labels"]?[Self.label]?.string == "true"
    }

    /// The memory among the objects, faded to this time. Nil if there are several, because the controller's cannot be told
    /// from others.
    package static func memory(among objects: [ManifestObject], atSeconds now: Int64) -> MarketMemory? {
        guard case let found = objects.filter(Self.isMemory), found.count == 1 else { return nil }
        var memory = Self.memory(found[0].value)
        memory.advance(toSeconds: now)
        return memory
    }

    /// Unreadable lines are skipped.
    package static func memory(_ object: JSONValue) -> MarketMemory {
        guard let seconds = object["data"]?["time"]?.string.flatMap(RFC3339.seconds) else { return MarketMemory() }
        var evidence: [NodeOffering.ID: MarketEvidence] = [:]
        for line in (object["data"]?["offerings"]?.string ?? "").split(whereSeparator: \.isNewline) {
            let words = line.split(separator: "\t", omittingEmptySubsequences: false).map(String.init)
            let numbers = words.dropFirst(3).compactMap(Double.init).filter((0...1e9).contains)
            guard words.count == 7, numbers.count == 4 else { continue }
            let key = OfferingKey(instanceType: words[1], zone: words[2], capacityType: .spot)
            evidence[NodeOffering.ID(pool: words[0], key: key)] = MarketEvidence(
                hours: numbers[0], machineHours: numbers[1], shortages: numbers[2], soldOutAnswers: numbers[3])
        }
        return MarketMemory(evidence, atSeconds: seconds)
    }
}
