import ControlLoop
import KubernetesAPI
import KubernetesClient
import LoopImport

/// The calls for the loop's records, by the name of the ConfigMap.
struct RecordCalls {
    fileprivate(set) var tasks: [String: Task<Void, Never>] = [:]
    fileprivate var readVersions: [String: String] = [:]
    /// The last problem that was logged.
    fileprivate var problems: [String: String] = [:]
}

/// Reads and writes the ConfigMaps with the loop's records.
extension Controller {
    func perform(_ calls: [RecordCall]) {
        for call in calls where !self.isStopping {
            // A controller that buys nothing has no right to this record.
            if case .market = call, !self.buysNodes { continue }
            let (object, title) = self.object(of: call)
            self.records.tasks[object.name] = Task {
                let result = await self.inTurn(.placement) { await self.result(of: call, on: object, title: title) }
                guard let result, !self.isStopping else { return }
                self.loop.receive(result, atMillis: self.nowMillis)
                if let spent = self.loop.spentThisMonthMicroUSD {
                    self.metrics.set(.spentThisMonth, to: Double(spent) / 1e6)
                }
                self.apply(.tick)
            }
        }
    }

    private func object(of call: RecordCall) -> (object: RecordObject, title: String) {
        func object(_ name: String, _ label: String?, _ access: RecordObject.Access) -> RecordObject {
            RecordObject(namespace: self.options.leaseNamespace, name: name, label: label, access: access)
        }
        let lease = self.options.leaseName
        switch call {
        case .faults:
            return (
                object(FaultMemoryObject.name(lease: lease), FaultMemoryObject.label, .apply), "the memory of faults"
            )
        case .holds:
            return (
                object(HoldMemoryObject.name(lease: lease), nil, .apply), "the capacity that is reserved for successors"
            )
        case .market:
            return (
                object(MarketMemoryObject.name, MarketMemoryObject.label, .replace),
                "what Berth learns about spot markets"
            )
        case .spending:
            return (object(MonthlySpending.name, MonthlySpending.label, .replaceAsRead), "the month's spending")
        }
    }

    private func result(of call: RecordCall, on object: RecordObject, title: String) async -> RecordResult {
        let data = Self.data(writtenBy: call)
        do throws(KubernetesError) {
            if let data {
                let client = self.client.fenced(by: self.election.fence)
                try await object.write(data, replacing: self.records.readVersions[object.name], with: client)
                return call.success
            }
            let stored = try await object.read(with: self.client)
            self.records.readVersions[object.name] = stored?.version
            return self.result(ofReading: stored?.value, for: call)
        } catch {
            if self.records.problems.updateValue("\(error)", forKey: object.name) != "\(error)" {
                self.journal.log(
                    .warning, "\(title) cannot be \(data == nil ? "read" : "stored"); a restart loses it",
                    [("configMap", "\(object.namespace)/\(object.name)"), ("error", "\(error)")])
            }
            return call.failure
        }
    }

    /// Nil for a read.
    private static func data(writtenBy call: RecordCall) -> JSONTree? {
        switch call {
        case .faults(.write(let memory)): FaultMemoryObject.data(of: memory)
        case .holds(.write(let memory)): HoldMemoryObject.data(of: memory)
        case .market(.write(let memory)): MarketMemoryObject.data(of: memory)
        case .spending(.write(let record)): record?.data
        case .faults(.read), .holds(.read), .market(.read), .spending(.read): nil
        }
    }

    /// - Parameter object: Nil if it does not exist.
    private func result(ofReading object: JSONValue?, for call: RecordCall) -> RecordResult {
        switch call {
        case .faults: return .faults(.read(object.map(FaultMemoryObject.memory) ?? FaultMemory()))
        case .holds: return .holds(.read(object.map(HoldMemoryObject.memory) ?? HoldMemory()))
        case .market: return .market(.read(object.map { MarketMemoryObject.memory($0) } ?? MarketMemory()))
        case .spending:
            let now = (self.loop.configuration.epochMillis + self.nowMillis) / 1000
            guard let object else { return .spending(.read(MonthlySpending(atSeconds: now))) }
            let record = MonthlySpending(object)
            if record == nil {
                self.journal.log(
                    .warning, "nothing is bought: the month's record is unreadable; correct or delete it",
                    [("configMap", "\(self.options.leaseNamespace)/\(MonthlySpending.name)")])
            }
            return .spending(.read(record))
        }
    }
}

extension RecordCall {
    /// The result of a write that has succeeded.
    fileprivate var success: RecordResult {
        switch self {
        case .faults: .faults(.written)
        case .holds: .holds(.written)
        case .market: .market(.written)
        case .spending: .spending(.written)
        }
    }
}
