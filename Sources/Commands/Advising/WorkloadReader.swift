package import CommandIO
import KubernetesAPI
package import ServingAdvisor

/// Reads the description of a service from a YAML file, a manifest and options.
package struct WorkloadReader {
    package var workload = Workload()
    private(set) var training: [WeeklyTraining] = []
    /// The values that were read from Kubernetes objects, one entry for each object.
    private(set) var sources: [ValueSource] = []

    package init() {}

    /// Keys whose values are not numbers.
    private static let others = ["machine", "customDrivers", "singleTenant", "training"]

    mutating func read(_ file: InputFile) throws(InputError) {
        guard let tree = JSONTree(yaml: file.bytes), case .object = tree else {
            throw InputError(path: file.name, found: "no YAML mapping", expected: "keys such as secondsPerRequest: 0.1")
        }
        guard tree["kind"] == nil else { return try self.readManifest(file) }
        for member in tree.members {
            let text = Self.text(member.value)
            if let value = Workload.Value(rawValue: member.key) {
                try self.set(value, to: text, from: file.name)
                continue
            }
            switch (member.key, member.value) {
            case ("machine", .string(let name)): self.workload.machine = name
            case ("customDrivers", .boolean(let flag)): self.workload.needsCustomDrivers = flag
            case ("singleTenant", .boolean(let flag)): self.workload.isSingleTenant = flag
            case ("training", .array(let jobs)):
                for job in jobs { self.training.append(try WeeklyTraining(reading: job, from: file.name)) }
            case ("training", .object): self.training.append(try WeeklyTraining(reading: member.value, from: file.name))
            default: throw Self.unknown(member.key, text, in: file.name)
            }
        }
    }

    private static func unknown(_ key: String, _ text: String, in file: String) -> InputError {
        let expected: String
        switch key {
        case "machine": expected = "a machine type"
        case "training": expected = "a list of jobs, each with gpus and hoursPerWeek"
        case "customDrivers", "singleTenant": expected = "true or false"
        default:
            expected = "one of \((Workload.Value.allCases.map(\.rawValue) + Self.others).joined(separator: ", "))"
        }
        return InputError(path: file, found: "\(key): \(text)", expected: expected)
    }

    // MARK: Manifests

    private mutating func readManifest(_ file: InputFile) throws(InputError) {
        let objects = ManifestReader.read(file.bytes, file: file.name).objects
        let services = ServiceManifest.services(in: objects)
        guard services.count == 1 else {
            let found = services.isEmpty ? objects.prefix(3).map(\.title) : services.map(\.title)
            throw InputError(
                path: file.name, found: found.joined(separator: ", "),
                expected: "one Deployment, StatefulSet, InferenceService or Knative Service")
        }
        self.take(ServiceManifest(services[0], besides: objects))
    }

    mutating func take(_ manifest: ServiceManifest) {
        for (value, amount) in manifest.values where value.range.contains(amount) { self.workload[value] = amount }
        if let machine = manifest.machine { self.workload.machine = machine }
        if manifest.needsCustomDrivers { self.workload.needsCustomDrivers = true }
        self.sources.append(ValueSource(title: manifest.title, values: manifest.values))
    }

    // MARK: Values

    package mutating func set(_ value: Workload.Value, to text: String, from path: String) throws(InputError) {
        guard let number = Self.number(text, for: value), value.range.contains(number) else {
            let range = "\(value.range.lowerBound) to \(value.range.upperBound)"
            let unit = [.memory, .gpuMemory].contains(value) ? ", in MiB or with a unit such as 2Gi" : ""
            throw InputError(path: path, found: "\(value.rawValue) \(text)", expected: "a number from \(range)\(unit)")
        }
        self.workload[value] = number
    }

    /// A quantity in Kubernetes' format. Memory without a unit is in MiB.
    static func number(_ text: String, for value: Workload.Value) -> Double? {
        let units: [(String, Double)] =
            switch value {
            case .memory, .gpuMemory:
                [
                    ("Ti", 1_048_576), ("Gi", 1024), ("Mi", 1), ("G", 1e9 / 1_048_576), ("M", 1e6 / 1_048_576),
                    ("GiB", 1024), ("MiB", 1), ("GB", 1e9 / 1_048_576), ("MB", 1e6 / 1_048_576),
                ]
            case .cpu: [("m", 0.001)]
            case .secondsPerRequest, .secondsPerToken, .startSeconds, .latencySeconds: [("ms", 0.001), ("s", 1)]
            default: []
            }
        for (unit, factor) in units where text.hasSuffix(unit) {
            return Double(text.dropLast(unit.count)).map { $0 * factor }
        }
        return Double(text)
    }

    static func text(_ tree: JSONTree) -> String {
        switch tree {
        case .integer(let number): "\(number)"
        case .number(let number): "\(number)"
        case .string(let text): text
        case .boolean(let flag): "\(flag)"
        case .null: "nothing"
        case .array: "a list"
        case .object: "a mapping"
        }
    }
}

/// Workload values that the user did not give, with the name of the object, file or metrics they were read from.
struct ValueSource {
    var title: String
    var values: [(value: Workload.Value, amount: Double)]
}
