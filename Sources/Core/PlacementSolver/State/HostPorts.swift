import SchedulingModel

/// The host ports that pods use on each node. Unused ports have no entry.
struct HostPorts: Sendable, Equatable {
    /// The number of pods that use each port. The number can exceed 1, because pods that are already bound may
    /// conflict.
    private(set) var countsByNode = NodeTable<[HostPort: Int]>(empty: [:])

    /// The first of these ports that another pod uses or that the node reserves.
    func conflict(of ports: [HostPort], on node: Int, reserved: [HostPort]) -> HostPort? {
        let taken = self.countsByNode[node]
        if taken.isEmpty, reserved.isEmpty { return nil }
        return ports.first { port in
            taken.keys.contains(where: port.conflicts) || reserved.contains(where: port.conflicts)
        }
    }

    mutating func take(_ ports: [HostPort], on node: Int) {
        for port in ports { self.countsByNode[node][port, default: 0] += 1 }
    }

    /// Undoes `take`.
    mutating func release(_ ports: [HostPort], on node: Int) {
        for port in ports {
            guard let count = self.countsByNode[node][port] else { continue }
            self.countsByNode[node][port] = count > 1 ? count - 1 : nil
        }
    }

    mutating func apply(_ shift: IndexShift) { self.countsByNode.apply(shift) }

    mutating func clear(_ node: Int) {
        if !self.countsByNode[node].isEmpty { self.countsByNode[node] = [:] }
    }
}
