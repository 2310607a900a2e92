import ClusterImport
import ControlLoop
import KubernetesAPI
import KubernetesClient
import LoopImport

/// The calls for the memories that every installation stores, by the name of the ConfigMap.
struct MemoryCalls {
    fileprivate(set) var tasks: [String: Task<Void, Never>] = [:]
    /// The last problem that was logged.
    fileprivate var problems: [String: String] = [:]
}

/// Reads and writes the ConfigMaps with the loop's memories of faults and of holds.
extension Controller {
    private struct Format<Memory: Sendable>: Sendable {
        let title: String
        let name: String
        let empty: Memory
        let read: @Sendable (JSONValue) -> Memory
        let write: @Sendable (Memory, _ name: String, _ namespace: String) -> JSONTree
    }

    func perform(_ call: StoreCall<FaultMemory>?) {
        guard let call else { return }
        let format = Format(
            title: "the memory of faults", name: FaultMemoryObject.name(lease: self.options.leaseName),
            empty: FaultMemory(), read: FaultMemoryObject.memory, write: FaultMemoryObject.json)
        self.perform(call, format) { $0.receive($1, atMillis: $2) }
    }

    func perform(holds call: StoreCall<HoldMemory>?) {
        guard let call else { return }
        let format = Format(
            title: "the capacity that is reserved for successors",
            name: HoldMemoryObject.name(lease: self.options.leaseName), empty: HoldMemory(),
            read: HoldMemoryObject.memory, write: HoldMemoryObject.json)
        self.perform(call, format) { $0.receive(holds: $1, atMillis: $2) }
    }

    private func perform<Memory>(
        _ call: StoreCall<Memory>, _ format: Format<Memory>,
        answer: @escaping @Sendable (inout ControlLoop, StoreResult<Memory>, _ millis: Int64) -> Void
    ) {
        guard !self.isStopping else { return }
        self.memories.tasks[format.name] = Task {
            let result = await self.result(of: call, format)
            guard !self.isStopping else { return }
            answer(&self.loop, result, self.nowMillis)
            self.apply(.tick)
        }
    }

    private func result<Memory>(of call: StoreCall<Memory>, _ format: Format<Memory>) async -> StoreResult<Memory> {
        let (namespace, name) = (self.options.leaseNamespace, format.name)
        let path = ResourcePath(apiVersion: "v1", plural: "configmaps", namespace: namespace, name: name)
        do throws(KubernetesError) {
            guard case .write(let memory) = call else {
                return .read(format.read(try await self.client.get(path).root))
            }
            let object = format.write(memory, name, namespace)
            try await self.client.fenced(by: self.election.fence).patch(path, .apply, object, isForced: true)
            return .written
        } catch {
            if call == .read, error.status?.code == 404 { return .read(format.empty) }
            if self.memories.problems.updateValue("\(error)", forKey: name) != "\(error)" {
                self.journal.log(
                    .warning, "\(format.title) cannot be \(call == .read ? "read" : "stored"); a restart loses it",
                    [("configMap", "\(namespace)/\(name)"), ("error", "\(error)")])
            }
            return .failed
        }
    }
}
