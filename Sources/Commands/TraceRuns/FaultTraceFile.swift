import CommandIO
import KubernetesAPI
import TraceReplay

extension FaultTrace {
    private static let longestDays = 36_500.0

    /// Reads a JSON array of objects with `node_id`, `event_time` in days, and `event_type`.
    init(readingFrom path: String) throws(InputError) {
        let text = try TraceFile.text(at: path)
        let root = try TraceFile.json(String(text.trimmingPrefix("\u{feff}")), of: path)
        var events: [Event] = []
        for value in root.elements {
            func error(_ field: String, _ expected: String) -> InputError {
                InputError(
                    path: path, found: "[\(events.count)].\(field) \(TraceFile.text(of: value[field]))",
                    expected: expected)
            }
            guard let server = value["node_id"]?.string ?? value["node_id"]?.integer.map({ String($0) }) else {
                throw error("node_id", "the name of a server")
            }
            guard let days = value["event_time"]?.number, (0...Self.longestDays).contains(days) else {
                throw error("event_time", "days from 0 to \(Int(Self.longestDays))")
            }
            guard let type = value["event_type"]?.string?.lowercased(), ["fault_start", "fault_end"].contains(type)
            else { throw error("event_type", "fault_start or fault_end") }
            events.append(Event(server: server, seconds: Int64(days * 86_400), isStart: type == "fault_start"))
        }
        guard events.contains(where: \.isStart) else {
            throw InputError(path: path, found: "no fault", expected: "an array of events such as fault_start")
        }
        self.init(events)
    }
}
