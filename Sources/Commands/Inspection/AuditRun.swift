import AuditLog
package import CommandIO
import KubernetesAPI
import PlanReport
import Primitives

/// Runs `berth audit`: reads log files and returns the text to print.
package struct AuditRun {
    /// A namespace, or `namespace/name`.
    var subject: String?
    var output = AuditFormat.table
    /// Called with a description at the start of each step.
    var progress: (String) -> Void = { _ in }

    package init(subject: String? = nil, output: AuditFormat = .table, progress: @escaping (String) -> Void = { _ in })
    {
        self.subject = subject
        self.output = output
        self.progress = progress
    }

    package func respond(toFilesAt paths: [String]) -> CommandResponse {
        var lines: [JSONTree] = []
        do throws(InputError) {
            for path in paths {
                for name in try InputFile.allPaths(at: path) {
                    self.progress("reading \(name)")
                    lines += try Self.lines(inFileAt: name)
                }
            }
        } catch {
            return .failed(.badInput, ["error: \(error)"])
        }
        return self.respond(to: lines, from: paths)
    }

    private static func lines(inFileAt path: String) throws(InputError) -> [JSONTree] {
        let bytes: [UInt8] = try InputFile(readingFrom: path).bytes
        do throws(InputText.Problem) {
            return try AuditLogReader.lines(in: bytes)
        } catch {
            throw InputError(path: path, found: error.found, expected: error.expected)
        }
    }

    func respond(to lines: [JSONTree], from paths: [String]) -> CommandResponse {
        guard !lines.isEmpty else {
            return .failed(
                .badInput,
                [
                    "error: \(paths.joined(separator: ", ")): found no audit line, expected the log of berth controller, "
                        + #"which has lines with "level":"audit""#
                ])
        }
        let trail = AuditTrail(lines)
        let runs = PodRun.all(in: trail).filter(self.isAskedFor)
        var response = CommandResponse(status: trail.isWhole ? .success : .incompleteInput)
        switch self.output {
        case .table: response.standardOutput = self.table(runs, trail)
        case .json: response.standardOutput = Self.json(runs, trail)
        case .jobs:
            let history = JobHistory(runs, in: trail)
            response.standardOutput = history.csv
            response.standardError = history.warnings
            if !trail.isWhole { response.standardError += "warning: lines of the log are missing or were changed\n" }
        }
        return response
    }

    /// Whether the run matches `subject`. A prefix match finds the pods of a Job or Deployment.
    private func isAskedFor(_ run: PodRun) -> Bool {
        guard let subject else { return true }
        guard let slash = subject.firstIndex(of: "/") else { return run.namespace == subject }
        let name = subject[subject.index(after: slash)...]
        return run.namespace == subject[..<slash]
            && (run.pod == name || run.pod.hasPrefix("\(name)-") || run.gang == subject)
    }

    // MARK: Text

    private func table(_ runs: [PodRun], _ trail: AuditTrail) -> String {
        var lines: [String] = []
        if runs.isEmpty {
            lines.append("No pod\(self.subject.map { " of \($0)" } ?? "") ran in the time of this log")
        } else {
            let replicas = Dictionary(trail.chains.map { ($0.name, $0.replica) }) { $1 }
            var columns = AlignedColumns()
            columns.add("POD", "NODE", "ZONE", "GPUS", "FROM", "TO", "NODE CHOSEN BY", "CHOSEN FOR", "ENDED FOR")
            for run in runs {
                let by = run.decidedBy.map { chain in
                    "berth" + ((replicas[chain] ?? nil).map { " (\($0))" } ?? "")
                        + (run.cycle.map { ", plan \($0)" } ?? "")
                }
                columns.add(
                    "\(run.namespace)/\(run.pod)", run.node, run.zone ?? "-", Self.ranges(run.devices),
                    run.startedBefore.map { "before " + Self.time($0) } ?? Self.time(run.start),
                    Self.time(run.end), by ?? (run.chosenFor == nil ? "another scheduler" : "berth"),
                    run.chosenFor ?? "", run.endedFor ?? "")
            }
            lines += columns.lines(indentation: 0)
        }
        lines += ["", Self.verdict(on: trail)] + trail.chains.filter { !$0.isWhole }.flatMap(Self.faults)
        lines += trail.chains.filter(\.hasOpenEnd).map {
            "  \($0.replica ?? $0.name): the end of its log cannot be verified; the controller is still running, it crashed, or the last lines were removed"
        }
        return SafeText.lines(lines)
    }

    /// A time without fractions of a second; `-` if the log does not contain it.
    private static func time(_ text: String?) -> String { text.map { String($0.prefix(19)) + "Z" } ?? "-" }

    /// The device indexes as ranges, for example `0-3,6`.
    private static func ranges(_ devices: [Int64]) -> String {
        guard !devices.isEmpty else { return "-" }
        var ranges: [ClosedRange<Int64>] = []
        for device in Set(devices).sorted() {
            if let last = ranges.last, last.upperBound + 1 == device {
                ranges[ranges.count - 1] = last.lowerBound...device
            } else {
                ranges.append(device...device)
            }
        }
        return ranges.map { $0.count == 1 ? "\($0.lowerBound)" : "\($0.lowerBound)-\($0.upperBound)" }
            .joined(separator: ",")
    }

    private static func verdict(on trail: AuditTrail) -> String {
        let count = trail.chains.reduce(0) { $0 + $1.lineCount }
        var text =
            trail.isWhole
            ? "Log: \(count) audit lines, none missing or changed"
            : "Log: \(count) audit lines; some are missing or were changed, so runs may be missing above"
        if trail.unchainedCount > 0 {
            text +=
                "; \(trail.unchainedCount) more cannot be checked, because an older release wrote them without numbers"
        }
        return text
    }

    private static func faults(of chain: AuditTrail.Chain) -> [String] {
        let writer = chain.replica ?? "the controller with chain \(chain.name)"
        return chain.missing.map { range in
            range.count == 1
                ? "  \(writer): line \(range.lowerBound) is missing"
                : "  \(writer): lines \(range.lowerBound) to \(range.upperBound) are missing"
        } + chain.changed.map { "  \(writer): line \($0) was changed after it was written" }
    }

    private static func json(_ runs: [PodRun], _ trail: AuditTrail) -> String {
        func text(_ value: String?) -> JSONTree { value.map { .string($0) } ?? .null }
        let value: JSONTree = [
            "runs": .array(
                runs.map { run in
                    [
                        "namespace": .string(run.namespace), "pod": .string(run.pod), "uid": .string(run.uid),
                        "gang": text(run.gang), "node": .string(run.node), "zone": text(run.zone),
                        "devices": .array(run.devices.map { .integer($0) }), "from": text(run.start),
                        "to": text(run.end), "chosenBy": text((run.decidedBy ?? run.chosenFor).map { _ in "berth" }),
                        "chosenFor": text(run.chosenFor),
                        "chain": text(run.decidedBy), "plan": run.cycle.map { .integer($0) } ?? .null,
                        "endedFor": text(run.endedFor),
                    ]
                }),
            "log": .array(
                trail.chains.map { chain in
                    [
                        "chain": .string(chain.name), "replica": text(chain.replica),
                        "lines": .integer(Int64(chain.lineCount)),
                        "missing": .array(
                            chain.missing.map { .array([.integer($0.lowerBound), .integer($0.upperBound)]) }),
                        "openEnd": .boolean(chain.hasOpenEnd),
                        "changed": .array(chain.changed.map { .integer($0) }),
                    ]
                }),
            "linesWithoutNumbers": .integer(Int64(trail.unchainedCount)),
        ]
        return value.text + "\n"
    }
}
