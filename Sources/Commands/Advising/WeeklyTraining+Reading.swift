import CommandIO
import KubernetesAPI
import ServingAdvisor

extension WeeklyTraining {
    /// Reads an entry of `training` in a workload file.
    init(reading tree: JSONTree, from file: String) throws(InputError) {
        let number = { (key: String, range: ClosedRange<Double>) throws(InputError) -> Double? in
            guard let value = tree[key] else { return nil }
            let text = WorkloadReader.text(value)
            let unit = key == "gpuMemory" ? Workload.Value.gpuMemory : .secondsPerRequest
            guard let number = WorkloadReader.number(text, for: unit), range.contains(number) else {
                throw InputError(
                    path: file, found: "training \(key): \(text)",
                    expected: "a number from \(range.lowerBound) to \(range.upperBound)")
            }
            return number
        }
        let known = ["name", "gpus", "hoursPerWeek", "gpuMemory", "machine", "checkpoints", "checkpointMinutes"]
        if let other = tree.members.first(where: { !known.contains($0.key) }) {
            throw InputError(
                path: file, found: "training \(other.key)", expected: "one of \(known.joined(separator: ", "))")
        }
        guard let gpus = try number("gpus", 1...100_000), let hours = try number("hoursPerWeek", 0.01...168) else {
            throw InputError(path: file, found: "training without gpus or hoursPerWeek", expected: "both")
        }
        self.init(gpuCount: Int(gpus.rounded(.up)), hoursPerWeek: hours)
        if let name = tree["name"]?.string { self.name = name }
        self.machine = tree["machine"]?.string
        self.gpuMemoryMiB = try number("gpuMemory", 1...1e7)
        let minutes = try number("checkpointMinutes", 0.1...10_080)
        switch tree["checkpoints"] {
        case .boolean(true)?, nil: self.checkpointHours = (minutes ?? Self.assumedCheckpointMinutes) / 60
        case .boolean(false)?: self.checkpointHours = nil
        case let other?:
            throw InputError(
                path: file, found: "training checkpoints: \(WorkloadReader.text(other))", expected: "true or false")
        }
    }

    private static let assumedCheckpointMinutes = 30.0
}
