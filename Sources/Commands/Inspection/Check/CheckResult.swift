import KubernetesClient
import PlanReport
import Primitives

/// What one check of `berth check` found.
struct CheckResult {
    struct Problem {
        /// An identifier for programs, such as `NoLeader`.
        let code: String
        let message: String
        let remedy: String

        init(_ code: String, _ message: String, remedy: String) {
            (self.code, self.message, self.remedy) = (code, message, remedy)
        }

        /// A check that could not be made is a problem too: exit code 0 must mean that all is known to work.
        init(notChecked error: KubernetesError) {
            let isForbidden = error.status?.code == 403
            self.init(
                "NotChecked", "not checked: \(error)",
                remedy: isForbidden ? "run berth check as a user who may do that" : "run berth check again")
        }
    }

    enum Outcome {
        /// With what was found.
        case passed(String)
        /// With at least one problem.
        case failed([Problem])
        /// What the user should know, although nothing is wrong with the installation.
        case noted([String])

        init(_ problems: [Problem], otherwise found: String) {
            self = problems.isEmpty ? .passed(found) : .failed(problems)
        }

        init(_ code: String, _ message: String, remedy: String) {
            self = .failed([Problem(code, message, remedy: remedy)])
        }
    }

    let name: String
    let outcome: Outcome

    var problems: [Problem] { if case .failed(let problems) = self.outcome { problems } else { [] } }
    fileprivate var notes: [String] { if case .noted(let notes) = self.outcome { notes } else { [] } }

    fileprivate var found: String? { if case .passed(let text) = self.outcome { text } else { nil } }
}

extension [CheckResult] {
    var problemCount: Int { self.reduce(0) { $0 + $1.problems.count } }

    var table: String {
        var columns = AlignedColumns()
        columns.add("CHECK", "RESULT", "DETAILS")
        for result in self {
            if let found = result.found { columns.add(result.name, "ok", found) }
            for note in result.notes { columns.add(result.name, "note", note) }
            for problem in result.problems {
                columns.add(result.name, "problem", problem.message)
                columns.add("", "", "fix: \(problem.remedy)")
            }
        }
        let verdict = self.problemCount == 0 ? "No problems." : "\(AmountText.count(self.problemCount, "problem"))."
        return SafeText.lines(columns.lines(indentation: 0) + ["", verdict])
    }

    var json: String {
        let checks = self.map { result in
            let problems = result.problems.map {
                ReportValue.object([
                    .init("code", .string($0.code)), .init("message", .string($0.message)),
                    .init("remedy", .string($0.remedy)),
                ])
            }
            return ReportValue.object([
                .init("name", .string(result.name)), .init("ok", .bool(problems.isEmpty)),
                .init("found", .optional(result.found)), .init("problems", .array(problems)),
                .init("notes", .strings(result.notes)),
            ])
        }
        return ReportValue.object([
            .init("apiVersion", .string("berth.dev/v1alpha1")), .init("kind", .string("Check")),
            .init("problemCount", .integer(self.problemCount)), .init("checks", .array(checks)),
        ]).text(lineDepth: 2) + "\n"
    }
}
