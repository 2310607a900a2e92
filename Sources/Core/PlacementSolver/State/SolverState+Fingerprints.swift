import SchedulingModel

extension SolverState {
    /// A hash of the node's free amounts and device loads.
    ///
    /// Different nodes can have the same hash by chance. With 100,000 different nodes, the probability is about one in
    /// a few billion. One of the two nodes then gets the other's rejection reason.
    mutating func fingerprint(of node: Int) -> UInt64 {
        var mixed: UInt64 = self.deviceFingerprint(of: node)
        for place in node * self.cluster.rowCount..<(node + 1) * self.cluster.rowCount {
            mixed.mix(self.occupancy.free[place])
        }
        return mixed
    }

    /// Like `fingerprint`, but only with the free amounts that are too small for the shape. Far more nodes share it.
    mutating func fingerprint(of node: Int, lackingFor shape: Int) -> UInt64 {
        var mixed: UInt64 = self.deviceFingerprint(of: node)
        for request in self.classes.shapes[shape].requests {
            mixed.mix(min(request.amount, self.occupancy.free[node * self.cluster.rowCount + request.row]))
        }
        return mixed
    }

    /// A hash of the node's size and device loads. It is recomputed only after the node has changed.
    mutating func deviceFingerprint(of node: Int) -> UInt64 {
        // A device that several nodes reach may be taken without a change to the other nodes, so the cached value
        // cannot be used.
        if self.claims.hasRemoteDevices { return self.computedDeviceFingerprint(of: node) }
        let known = self.occupancy.indexes.deviceFingerprintByNode[node]
        if known != 0 { return known }
        let fingerprint = self.computedDeviceFingerprint(of: node)
        self.occupancy.keepDeviceFingerprint(fingerprint, of: node)
        return fingerprint
    }

    func computedDeviceFingerprint(of node: Int) -> UInt64 {
        var mixed: UInt64 = 0x9E37_79B9_7F4A_7C15
        func mix(_ word: Int64) { mixed.mix(word) }
        for place in node * self.cluster.rowCount..<(node + 1) * self.cluster.rowCount {
            mix(self.cluster.allocatable[place])
        }
        for pool in self.occupancy.devices.pools(of: node) {
            mix(Int64(self.occupancy.devices.kindByPool[pool]))
            for client in self.occupancy.devices.budget(of: pool)?.clients ?? [] {
                mix(client.size)
                mix(Int64(client.device ?? -1) << 1 | (client.hasStarted ? 1 : 0))
            }
            for device in self.occupancy.devices.devices(of: pool) {
                let load = self.occupancy.devices.loads[device]
                mix(load.memoryMiB)
                mix(Int64(load.thousandths) << 32 ^ Int64(load.clientCount) << 8 ^ Int64(load.wholeCount))
            }
        }
        // Equal free amounts do not say on which NUMA nodes they are.
        if self.snapshot.nodes[node].numa != nil { mix(Int64(node)) }
        self.claims.mix(node, into: mix)
        return max(1, mixed)
    }
}

extension UInt64 {
    fileprivate mutating func mix(_ word: Int64) {
        self = (self ^ UInt64(bitPattern: word)) &* 0xBF58_476D_1CE4_E5B9
        self ^= self >> 29
    }
}
