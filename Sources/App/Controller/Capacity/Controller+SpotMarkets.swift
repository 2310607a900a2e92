import ClusterImport
import ControlLoop
import KubernetesAPI
import KubernetesClient
import LoopImport

/// Reads and writes the ConfigMap with what the loop has learned about spot markets.
extension Controller {
    func perform(market call: StoreCall<MarketMemory>?) {
        guard let call, self.buysNodes, !self.isStopping else { return }
        self.spending.marketCall = Task {
            let result = await self.result(ofMarket: call)
            guard !self.isStopping else { return }
            self.loop.receive(market: result, atMillis: self.nowMillis)
            self.apply(.tick)
        }
    }

    private func result(ofMarket call: StoreCall<MarketMemory>) async -> StoreResult<MarketMemory> {
        let stored = RecordObject(
            namespace: self.options.leaseNamespace, name: MarketMemoryObject.name, label: MarketMemoryObject.label)
        do throws(KubernetesError) {
            let object = try await stored.read(with: self.client)
            guard case .write(let memory) = call else {
                return .read(object.map { MarketMemoryObject.memory($0.value) } ?? MarketMemory())
            }
            let client = self.client.fenced(by: self.election.fence)
            try await stored.write(MarketMemoryObject.data(of: memory), replacing: object, with: client)
            return .written
        } catch {
            if exchange(&self.spending.marketProblem, with: "\(error)") != "\(error)" {
                self.journal.log(
                    .warning, "what Berth learns about spot markets cannot be stored; a restart loses it",
                    [("configMap", "\(stored.namespace)/\(stored.name)"), ("error", "\(error)")])
            }
            return .failed
        }
    }
}
