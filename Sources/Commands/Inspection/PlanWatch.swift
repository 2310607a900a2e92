import ClusterImport
import CommandIO
import Controller
import KubernetesAPI
import KubernetesClient

/// `berth plan --watch`: prints the plan of a running cluster whenever it changes. It only reads.
struct PlanWatch {
    let run: PlanRun
    /// Whether to clear the terminal before each plan.
    var clearsScreen = false
    var interval = Duration.seconds(1)

    /// Runs until the task is cancelled or the output is closed.
    func follow(
        _ client: KubernetesClient, settings: BerthConfiguration, print: @escaping @Sendable (String) -> Bool
    ) async throws(KubernetesError) {
        var options = ControllerOptions()
        options.isDryRun = true
        // Print the controller's warnings and errors. Otherwise a failing list request would leave the terminal empty
        // without an explanation.
        let journal = Journal { if !$0.contains(#""level":"info""#) { Terminal.writeLog($0) } }
        let controller = Controller(client, configuration: settings, options: options, journal: journal)
        let printing = Task {
            var last = ""
            while !Task.isCancelled {
                await controller.refreshReport()
                if let report = await controller.report {
                    let text = self.run.text(of: report)
                    if text != last, !print(self.clearsScreen ? "\u{1B}[H\u{1B}[2J" + text : text) { return }
                    last = text
                }
                try? await Task.sleep(for: self.interval)
            }
        }
        let watching = Task { () -> KubernetesError? in
            defer { printing.cancel() }
            do throws(KubernetesError) { try await controller.run() } catch { return error }
            return nil
        }
        await withTaskCancellationHandler {
            await printing.value
        } onCancel: {
            printing.cancel()
        }
        watching.cancel()
        if let error = await watching.value { throw error }
    }
}
