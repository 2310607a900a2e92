import Foundation
import KubernetesAPI
import KubernetesClient

/// Watch events recorded from real autoscalers, in order.
struct Recording {
    struct Event {
        var seconds: Double
        var type: String
        var step: String
        var object: JSONTree

        var kind: String { self.object["kind"]?.string ?? "" }
        var name: String { self.object[path: ["metadata", "name"]]?.string ?? "" }
        var isTerminating: Bool { self.object[path: ["metadata", "deletionTimestamp"]] != nil }
    }

    static let folder = URL(filePath: #filePath).deletingLastPathComponent()
        .appending(path: "../Fixtures/buying").standardized

    var events: [Event]

    init(events: [Event]) { self.events = events }

    /// - Parameter step: Part of the comment in the file that names the step to load; nil for the whole file.
    init(_ name: String, step: String? = nil) throws {
        let text = try String(contentsOf: Self.folder.appending(path: "\(name).jsonl"), encoding: .utf8)
        self.events = text.split(separator: "\n").compactMap { line in
            guard let tree = JSONTree(parsing: String(line)), let object = tree["object"] else { return nil }
            let time = tree["t"].flatMap { value -> Double? in
                switch value {
                case .number(let number): number
                case .integer(let number): Double(number)
                default: nil
                }
            }
            return Event(
                seconds: time ?? 0, type: tree["type"]?.string ?? "", step: tree["step"]?.string ?? "", object: object)
        }
        if let step { self.events.removeAll { !$0.step.contains(step) } }
    }
}
