import FoundationEssentials
import HTTPServing
import PlanReport
import SchedulingModel

extension ControllerPages {
    /// The paths for the kubelet and Prometheus, which refuse no client. `/metrics` leaves out series instead.
    private static let openPaths: Set<String> = ["/healthz", "/livez", "/readyz", "/metrics"]

    /// The answer for a client that may not read everything; nil for a client that may.
    func guardedAnswer(_ request: ServedRequest) async -> ServedAnswer? {
        guard let access = self.access, request.method == "GET", !Self.openPaths.contains(request.path) else {
            return nil
        }
        let question = Self.question(in: request)
        let queued = Self.namespace(ofQueue: request)
        switch await access.verdict(on: request, about: queued ?? question?.namespace) {
        case .everything: return nil
        case .refused(let answer): return answer
        case .namespace where queued != nil: return await self.queue(request, isConfined: true)
        case .namespace(let namespace): return await self.explain(question?.name ?? "", in: namespace, isConfined: true)
        }
    }

    /// What a request for an explanation is about; nil for other requests, and if it names no namespace.
    private static func question(in request: ServedRequest) -> (name: String, namespace: String)? {
        let prefix = "/explain/"
        guard let target = URLComponents(string: request.target), target.path.hasPrefix(prefix) else { return nil }
        let name = String(target.path.dropFirst(prefix.count))
        let namespace =
            target.queryItems?.first { $0.name == "namespace" }?.value
            ?? name.firstIndex(of: "/").map { String(name[..<$0]) }
        return namespace.flatMap { $0.isEmpty ? nil : (name, $0) }
    }
}

extension PlanReport.Subject {
    var namespace: String {
        switch self {
        case .pod(let key), .service(let key): key.namespace
        case .group(let key): key.namespace
        }
    }
}
