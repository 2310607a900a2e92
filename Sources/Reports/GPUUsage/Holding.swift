/// The GPUs that a running workload holds, and for how long it has not used them.
struct Holding {
    let gpuCount: Double
    /// The hours since any of the GPUs was busy or was given to the workload. Nil if that is unknown.
    let idleHours: Double?

    /// - Parameter devices: All that the workload's running pods have held. A device may have several entries.
    init(_ devices: [DeviceUsage]) {
        let all = Dictionary(grouping: devices, by: \.device).sorted { $0.key < $1.key }.map(\.value)
        let current = all.filter { $0.contains { $0.recent?.isCurrent == true } }
        self.gpuCount = (current.isEmpty ? all : current).reduce(0) { $0 + ($1.first?.share ?? 0) }
        self.idleHours = current.flatMap { entries in
            [entries.reduce(0) { $0 + $1.hours / $1.share }] + entries.compactMap(\.recent?.hoursSinceBusy)
        }.min()
    }
}
