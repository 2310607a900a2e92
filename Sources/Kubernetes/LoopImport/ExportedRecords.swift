package import ControlLoop
package import KubernetesAPI

/// The controller's records among the objects of a cluster or an export.
package struct ExportedRecords: Sendable {
    /// For `ControlLoop.receive`. A kind of record is left out if there are several, because the controller's cannot be
    /// told from others.
    package private(set) var results: [RecordResult] = []
    package private(set) var hasSpending: Bool = false

    package init(among objects: [ManifestObject], atSeconds now: Int64) {
        let records = objects.filter(Self.isRecord)
        func only(_ isOfKind: (ManifestObject) -> Bool) -> JSONValue? {
            records.count(where: isOfKind) == 1 ? records.first(where: isOfKind)?.value : nil
        }
        if let object = only(FaultMemoryObject.isMemory) {
            self.results.append(.faults(.read(FaultMemoryObject.memory(object))))
        }
        if let object = only(HoldMemoryObject.isMemory) {
            self.results.append(.holds(.read(HoldMemoryObject.memory(object))))
        }
        if let memory = MarketMemoryObject.memory(among: records, atSeconds: now) {
            self.results.append(.market(.read(memory)))
        }
        if let object = only(Self.isSpending) {
            self.results.append(.spending(.read(MonthlySpending(object))))
            self.hasSpending = true
        }
    }

    package static func isRecord(_ object: ManifestObject) -> Bool {
        object.kind == "ConfigMap"
            && (FaultMemoryObject.isMemory(object) || HoldMemoryObject.isMemory(object)
                || MarketMemoryObject.isMemory(object) || Self.isSpending(object))
    }

    private static func isSpending(_ object: ManifestObject) -> Bool {
        object.value["metadata"]?["labels"]?[MonthlySpending.label]?.string == "true"
    }
}
