import SchedulingModel

/// Terminates EC2 machines independently of each other.
///
/// TerminateInstances terminates no machine at all if one ID is not found. One machine with termination protection
/// blocks the termination of all requested machines in its zone. In both cases the list is split in half and each half
/// is retried, until only the machines that cause the error are left.
struct EC2Termination: Sendable {
    /// The maximum number of machines in one call. EC2 accepts up to 1000.
    private static let callLimit = 500
    /// The maximum number of values in one filter.
    private static let filterLimit = 150

    let client: AWSServiceClient

    /// The machines that a call could not terminate.
    private struct Rest {
        /// Machines that EC2 does not find. They may still exist, because the EC2 API is eventually consistent.
        var missing: [MachineID] = []
        var protected: [MachineID] = []
    }

    /// - Parameter areNew: Whether the machines were launched a moment ago. A new machine that EC2 does not find is
    ///   assumed to exist.
    /// - Throws: `transient` if a machine that was not found may still run, `denied` for machines with termination
    ///   protection. All other machines have been terminated.
    /// - Complexity: One call; O(g log n) calls if g of n machines cannot be terminated.
    func terminate(_ machines: [MachineID], areNew: Bool) async throws(NodePoolError) {
        var rest = Rest()
        let sorted = machines.sorted()
        for start in stride(from: 0, to: sorted.count, by: Self.callLimit) {
            try await self.terminate(sorted[start..<min(start + Self.callLimit, sorted.count)], &rest)
        }
        let running = areNew ? rest.missing : try await self.running(rest.missing)
        guard running.isEmpty else {
            throw NodePoolError(.transient, "EC2 does not list \(Self.names(running)) yet; they may still be running")
        }
        guard rest.protected.isEmpty else {
            throw NodePoolError(.denied, "termination protection is enabled for \(Self.names(rest.protected))")
        }
    }

    private func terminate(_ machines: ArraySlice<MachineID>, _ rest: inout Rest) async throws(NodePoolError) {
        let ids = machines.enumerated().map { (key: "InstanceId.\($0.offset + 1)", value: $0.element.rawValue) }
        do throws(AWSError) {
            _ = try await self.client.send(Self.query("TerminateInstances", ids))
        } catch {
            let isMissing = error.code == "InvalidInstanceID.NotFound"
            guard isMissing || error.code == "OperationNotPermitted" else { throw error.poolError }
            guard machines.count > 1 else {
                if isMissing { rest.missing += machines } else { rest.protected += machines }
                return
            }
            let middle = machines.startIndex + machines.count / 2
            try await self.terminate(machines[..<middle], &rest)
            try await self.terminate(machines[middle...], &rest)
        }
    }

    /// The machines that EC2 still lists as running, starting or stopped.
    private func running(_ machines: [MachineID]) async throws(NodePoolError) -> [MachineID] {
        var found: [MachineID] = []
        for start in stride(from: 0, to: machines.count, by: Self.filterLimit) {
            // A filter ignores machines that no longer exist, while an explicit ID would cause an error.
            var parameters: [(key: String, value: String)] = [
                ("Filter.1.Name", "instance-state-name"), ("Filter.1.Value.1", "pending"),
                ("Filter.1.Value.2", "running"), ("Filter.1.Value.3", "stopping"), ("Filter.1.Value.4", "stopped"),
                ("Filter.2.Name", "instance-id"),
            ]
            for (index, machine) in machines[start..<min(start + Self.filterLimit, machines.count)].enumerated() {
                parameters.append(("Filter.2.Value.\(index + 1)", machine.rawValue))
            }
            let query = Self.query("DescribeInstances", parameters)
            do throws(AWSError) {
                let instances = try await self.client.send(query).list("reservationSet")
                    .flatMap { $0.list("instancesSet") }
                found += instances.compactMap { $0.text("instanceId").map { MachineID($0) } }
            } catch { throw error.poolError }
        }
        return found
    }

    private static func query(_ action: String, _ parameters: [(key: String, value: String)]) -> AWSQuery {
        AWSQuery(action, version: "2016-11-15", parameters)
    }

    private static func names(_ machines: [MachineID]) -> String { machines.map(\.rawValue).joined(separator: ", ") }
}
