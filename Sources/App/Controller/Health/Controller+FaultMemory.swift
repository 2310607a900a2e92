import ClusterImport
import ControlLoop
import KubernetesAPI
import KubernetesClient

/// Reads and writes the ConfigMap with the loop's memory of faults.
extension Controller {
    func perform(_ call: StoreCall<FaultMemory>?) {
        guard let call, !self.isStopping else { return }
        self.health.storeCall = Task {
            let result = await self.result(of: call)
            guard !self.isStopping else { return }
            self.loop.receive(result, atMillis: self.nowMillis)
            self.apply(.tick)
        }
    }

    private func result(of call: StoreCall<FaultMemory>) async -> StoreResult<FaultMemory> {
        let (namespace, name) = (self.options.leaseNamespace, FaultMemoryObject.name(lease: self.options.leaseName))
        let path = ResourcePath(apiVersion: "v1", plural: "configmaps", namespace: namespace, name: name)
        do throws(KubernetesError) {
            guard case .write(let memory) = call else {
                return .read(FaultMemoryObject.memory(try await self.client.get(path).root))
            }
            let object = FaultMemoryObject.json(memory, name: name, namespace: namespace)
            try await self.client.fenced(by: self.election.fence).patch(path, .apply, object, isForced: true)
            return .written
        } catch {
            if call == .read, error.status?.code == 404 { return .read(FaultMemory()) }
            if exchange(&self.health.storeProblem, with: "\(error)") != "\(error)" {
                self.journal.log(
                    .warning, "the memory of faults cannot be \(call == .read ? "read" : "stored"); a restart loses it",
                    [("configMap", "\(namespace)/\(name)"), ("error", "\(error)")])
            }
            return .failed
        }
    }
}
