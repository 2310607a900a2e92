import AuditLog
import CommandIO

extension JobHistory {
    /// The list that `berth simulate jobs` reads. Each namespace is a user, and times begin with the first submission.
    var csv: String {
        let origin = self.jobs.first?.submitSeconds ?? 0
        let rows = self.jobs.map { job in
            let numbers = [job.submitSeconds - origin, job.endSeconds - job.startSeconds, job.gpus]
            return [job.name, "", job.namespace] + numbers.map { String($0) } + [job.hasEnded ? "" : "running"]
        }
        return ([["job", "team", "user", "submit_s", "duration_s", "gpus", "status"]] + rows).map(CSVText.line).joined()
    }

    /// What the list leaves out or cuts short, as lines for standard error.
    var warnings: String {
        let counts = [
            (self.jobs.count { !$0.hasEnded }, "jobs that still ran at the end of the log are listed as ending there"),
            (self.unknownCount, "pods are left out, because an older release did not record their GPUs"),
        ]
        return counts.filter { $0.0 > 0 }.map { "warning: \($0.1): \($0.0)\n" }.joined()
    }
}
