import CommandIO
import PlanPage
import PlanReport
import SchedulingModel

/// Prints what was asked about a finished plan: the plan itself, the queue, or one pod, gang or node.
extension PlanRun {
    func response(with report: PlanReport) -> CommandResponse {
        if let drain = self.request.drain {
            return CommandResponse(standardOutput: report.drainText(of: drain.nodes), status: .success)
        }
        if self.request.listsQueue {
            let namespace = self.request.queueNamespace
            let isJSON = self.request.output == .json
            return CommandResponse(
                standardOutput: isJSON
                    ? report.queueJSON(in: namespace) : report.queueTable(in: namespace, style: self.request.style),
                status: .success)
        }
        let status =
            report.plan.pending.isEmpty && report.heldByKueueCount == 0 ? ExitStatus.success : .somethingPending
        if let node = self.request.explain.flatMap(report.nodeName) {
            return report.explanation(ofNode: node).map { CommandResponse(standardOutput: $0, status: status) }
                ?? .failed(.badInput, ["error: found no node \(node)"])
        }
        if let name = self.request.explain {
            let subjects = report.subjects(called: name, in: self.request.explainNamespace)
            let queued = report.explanation(
                ofQueued: name, in: self.request.explainNamespace, style: self.request.style)
            if let queued, subjects.isEmpty { return CommandResponse(standardOutput: queued, status: status) }
            if subjects.isEmpty, let text = report.explanation(ofUnplanned: name, in: self.request.explainNamespace) {
                return CommandResponse(standardOutput: text, status: .somethingPending)
            }
            guard subjects.count == 1 else {
                return .failed(.badInput, [self.unclear(name, subjects, in: report)])
            }
            let text = report.explanation(of: subjects[0], style: self.request.style)
            return CommandResponse(standardOutput: (queued.map { $0 + "\n" } ?? "") + text, status: status)
        }
        return CommandResponse(standardOutput: self.text(of: report), status: status)
    }

    /// - Parameter subjects: What the name may refer to; empty if nothing has this name.
    private func unclear(_ name: String, _ subjects: [PlanReport.Subject], in report: PlanReport) -> String {
        if subjects.isEmpty { return "error: " + report.notFound(name, in: self.request.explainNamespace) }
        let names = subjects.prefix(4).map(\.name).joined(separator: ", ") + (subjects.count > 4 ? ", …" : "")
        return "error: \(name) could mean \(names); name its namespace with -n"
    }

    /// The report in the requested format.
    func text(of report: PlanReport) -> String {
        switch self.request.output {
        case .table: report.table(style: self.request.style)
        case .wide: report.rows(style: self.request.style)
        case .json: report.json()
        case .yaml: report.yaml()
        case .name: report.names()
        case .html:
            PlanPage.html(
                document: report.pageDocument(title: self.request.title, atSeconds: self.request.atSeconds).text)
        }
    }
}
