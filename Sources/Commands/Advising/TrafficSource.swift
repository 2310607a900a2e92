package import BerthSettings
import CommandIO
import PrometheusClient
package import ServingAdvisor

/// The source of the traffic for `berth advise`.
package enum TrafficSource {
    case file(String, TrafficOptions = TrafficOptions())
    /// The function takes the settings in `berth.yaml`, and returns those to use.
    case prometheus(
        (PrometheusSettings?) -> PrometheusSettings?, PrometheusTraffic.Subject, days: Int, endSeconds: Int64)

    /// - Parameter configured: The Prometheus settings in `berth.yaml`.
    func load(configured: PrometheusSettings?, progress: @escaping (String) -> Void) async throws -> LoadedTraffic {
        switch self {
        case .file(let path, let options):
            return try TrafficFile.load(path, options: options, progress: progress)
        case .prometheus(let resolve, let subject, let days, let end):
            guard let settings = resolve(configured) else {
                throw CommandFailure(
                    .usage, "found no address of Prometheus, expected --prometheus URL or prometheus in berth.yaml")
            }
            do {
                return try await PrometheusTraffic(
                    client: try settings.client(), server: settings.url, subject: subject, days: days, endSeconds: end,
                    progress: progress
                ).load()
            } catch let error as PrometheusError {
                throw CommandFailure(.unavailable, error.message(from: settings.url))
            }
        }
    }
}

/// An error that ends the command, with its message and exit code.
struct CommandFailure: Error {
    let status: ExitStatus
    let message: String

    init(_ status: ExitStatus, _ message: String) {
        self.status = status
        self.message = message
    }
}
