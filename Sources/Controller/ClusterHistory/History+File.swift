package import CommandIO
import FoundationEssentials

extension History {
    private struct Header: Decodable {
        let format: String?
    }

    /// Reads and checks the JSON that `bytes()` has written.
    package init(bytes: [UInt8], path: String) throws(InputError) {
        func refusal(_ found: String) -> InputError {
            InputError(path: path, found: found, expected: "a history, as the controller serves at /history")
        }
        let data = Data(bytes)
        guard let header = try? JSONDecoder().decode(Header.self, from: data) else {
            throw refusal("text that is cut off, joined from several files, or no JSON")
        }
        guard header.format == Self.currentFormat else {
            throw refusal(header.format.map { "the format \($0.prefix(40))" } ?? "other JSON")
        }
        do { self = try JSONDecoder().decode(Self.self, from: data) } catch { throw refusal(Self.cause(of: error)) }
        if let flaw = self.flaw { throw refusal(flaw) }
    }

    package func bytes() throws -> [UInt8] {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        return Array(try encoder.encode(self))
    }

    private static func cause(of error: any Error) -> String {
        func text(_ path: [any CodingKey]) -> String {
            path.map { $0.intValue.map(String.init) ?? $0.stringValue }.joined(separator: ".")
        }
        return switch error as? DecodingError {
        case .keyNotFound(let key, let context): "no \(text(context.codingPath + [key]))"
        case .typeMismatch(_, let context), .valueNotFound(_, let context): "an invalid \(text(context.codingPath))"
        default: "an invalid value"
        }
    }

    /// The first thing that no recorder writes, and that a replay could not handle.
    private var flaw: String? {
        func ascend(_ times: [Int64?]) -> Bool {
            let known = [1] + times.compactMap(\.self) + [self.endSeconds, 1 << 36]
            return zip(known, known.dropFirst()).allSatisfy { $0 <= $1 }
        }
        guard ascend([self.startSeconds] + self.gaps.flatMap { [$0.startSeconds, $0.endSeconds] }),
            self.endSeconds - self.startSeconds <= Limits().seconds
        else { return "a start, gaps and an end that are not in order within a week" }
        guard (self.earlier ?? []).count <= 1, self.dryRun?.earlier == nil else {
            return "more than one earlier history"
        }
        if let flaw = self.dryRun?.flaw { return "\(flaw) of earlier.0" }
        var ends: [String: Int64] = [:]
        for (index, node) in self.nodes.enumerated() {
            let earlierEnd = ends.updateValue(node.endSeconds ?? .max, forKey: node.name)
            guard ascend([earlierEnd, node.startSeconds, node.endSeconds]), node.dollarsPerHour ?? 0 >= 0,
                Set(node.facts.devices.map(\.resource)).count == node.facts.devices.count
            else { return "invalid times, devices or an invalid price in nodes.\(index)" }
        }
        let runs = self.pods.compactMap { pod in pod.boundSeconds.map { "\(pod.uid) \($0) \(pod.endSeconds ?? 0)" } }
        guard Set(runs).count == runs.count else { return "the same pod twice" }
        return self.pods.firstIndex { pod in
            !ascend([pod.submitSeconds, pod.boundSeconds, pod.endSeconds])
                || !(0...1 << 36).contains(pod.suspendedSeconds ?? 0)
                || !self.shapes.indices.contains(pod.shapeIndex) || (pod.node == nil) != (pod.boundSeconds == nil)
        }.map { "invalid times or an unknown shape in pods.\($0)" }
    }
}
