import CommandIO
import KubernetesAPI

/// Converts `cluster_job_log` of Microsoft's Philly traces, which is JSON, to a table of jobs.
///
/// A job runs from the start of its first attempt to the end of its last, with the GPUs of the last.
enum PhillyLog {
    /// Nil if the text is not a JSON array of objects. Line *n* + 1 of the table has the *n*th job.
    static func table(_ text: String, of path: String) throws(InputError) -> String? {
        guard text.lazy.filter({ !$0.isWhitespace && $0 != "\u{feff}" }).starts(with: "[{") else { return nil }
        var table = CSVText.line(["jobid", "user", "vc", "submitted_time", "start_time", "end_time", "gpus"])
        for job in try TraceFile.json(String(text.drop { $0 != "[" }), of: path).elements {
            guard let attempts = job["attempts"].map({ Array($0.elements) }) else {
                throw InputError(
                    path: path, found: "JSON without attempts", expected: "a table, or Philly's cluster_job_log")
            }
            let gpus = attempts.last?["detail"]?.elements.map { $0["gpus"].map { Array($0.elements).count } ?? 0 }
            let cells =
                ["jobid", "user", "vc", "submitted_time"].map { job[$0] }
                + [attempts.first?["start_time"], attempts.last?["end_time"]]
            table += CSVText.line(cells.map { $0?.string ?? "" } + [String(gpus?.reduce(0, +) ?? 0)])
        }
        return table
    }
}
