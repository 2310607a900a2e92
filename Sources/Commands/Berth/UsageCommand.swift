import ArgumentParser
import CommandIO
import FoundationEssentials
import Inspection

/// `berth usage`: prints the measured GPU utilization of a cluster.
struct UsageCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "usage",
        abstract:
            "Shows each team's dollars and evictions, GPU utilization, and which workloads hold idle GPUs.",
        discussion: """
            Reads the metrics of Berth and dcgm-exporter from Prometheus, and nodes and pods from the cluster. Changes nothing.

              berth usage --prometheus http://127.0.0.1:9090
              berth usage --config berth.yaml --hours 168 -o json
              berth usage --config berth.yaml --month last -o csv

            Exit codes: 0 done, 64 usage, 65 bad input, 69 Prometheus or the cluster cannot be read.
            """)

    @OptionGroup var prometheus: PrometheusOptions

    @Option(help: "Number of hours to look back. Default: 24.")
    var hours: Int?

    @Option(help: "A calendar month in UTC: 2026-12, last or this.")
    var month: String?

    @Option(help: "Read only the series with this label, as LABEL=VALUE. May be repeated.")
    var selector: [String] = []

    @Option(name: .customLong("config"), help: "A berth.yaml with Prometheus' address, pools and prices.")
    var configurationFile: String?

    @Option(
        name: [.customShort("f"), .customLong("filename")], parsing: .upToNextOption,
        help: "Nodes and pods from files, folders or - for standard input, in place of the running cluster.")
    var files: [String] = []

    @Option(help: "The kubeconfig, in place of $KUBECONFIG and ~/.kube/config.")
    var kubeconfig: String?

    @Option(help: "The kubeconfig's context, in place of its current one.")
    var context: String?

    @Option(name: .shortAndLong, help: "What to print.")
    var output: UsageFormat = .table

    func validate() throws {
        _ = try self.period()
        _ = try self.labels()
    }

    private func period() throws -> UsagePeriod {
        let now: Int64 = Int64(Date().timeIntervalSince1970)
        guard let month else {
            let hours: Int = self.hours ?? 24
            guard (1...8760).contains(hours) else {
                throw ValidationError("--hours: found \(hours), expected 1 to 8760")
            }
            return UsagePeriod(hours: hours, until: now)
        }
        guard self.hours == nil else { throw ValidationError("--month cannot be combined with --hours") }
        guard let period = UsagePeriod(month: month, atSeconds: now) else {
            throw ValidationError("--month: found \(month), expected last, this, or a month that has begun, as 2026-12")
        }
        return period
    }

    private func labels() throws -> [String: String] {
        try self.selector.reduce(into: [:]) { labels, text in
            let parts = text.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
            guard parts.count == 2, !parts[0].isEmpty else {
                throw ValidationError("--selector: found \(text), expected LABEL=VALUE")
            }
            labels[String(parts[0])] = String(parts[1])
        }
    }

    func run() async throws {
        var run = UsageRun(
            prometheus: self.prometheus.settings(besides:), period: try self.period(),
            configurationFile: self.configurationFile,
            files: self.files, kubeconfig: self.kubeconfig, context: self.context, output: self.output)
        run.selector = try self.labels()
        throw Terminal.write(
            await ProgressLine.showing { progress in
                run.progress = progress
                return await run.respond()
            })
    }
}

extension UsageFormat: ExpressibleByArgument {}
