package import ControlLoop
package import KubernetesAPI
package import SchedulingModel

/// The controller's records among the objects of a cluster or an export.
package struct ExportedRecords: Sendable {
    /// For `ControlLoop.receive`. A kind of record is left out if there are several, because the controller's cannot be
    /// told from others.
    package private(set) var results: [RecordResult] = []
    /// The owners that the holds wait for. A plan watches no owners, so it trusts the controller that they still run.
    package private(set) var owners: OwnerUpdate = OwnerUpdate()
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
            let memory: HoldMemory = HoldMemoryObject.memory(object)
            self.results.append(.holds(.read(memory)))
            for uid in memory.successors.compactMap(\.ownerUID) + memory.restarts.values.compactMap(\.owner) {
                self.owners.states[OwnerKey(namespace: "", name: uid)] = OwnerState(uid: uid, wantedPods: nil)
            }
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
