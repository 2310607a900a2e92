public import HTTPTransport
import Synchronization

/// A transport to the fake API server that injects the faults a test adds one by one. `RuledFaultTransport` derives
/// faults from rules and a seed instead.
public final class FaultyTransport: HTTPTransport {
    public enum Fault: Sendable {
        case answer(Int, headers: HTTPHeaders = [:], body: String = "{}")
        case lost(HTTPTransportError)
        /// The request takes effect, but its response is lost.
        case lostReply
        /// There is no response until the caller gives up.
        case hang
        /// The response is delayed by this time.
        case slow(Duration)
    }

    public let server: InProcessTransport
    private let faults = Mutex<[(method: String, path: String, fault: Fault)]>([])
    private let isCutOff = Mutex(false)
    private let log = Mutex<[String]>([])

    public init(_ server: InProcessTransport) { self.server = server }

    /// Applies this fault to the next matching request.
    public func add(_ fault: Fault, to method: String, _ path: String) {
        self.faults.withLock { $0.append((method, path, fault)) }
    }

    /// The number of faults that no request has triggered yet.
    public var pendingFaults: Int { self.faults.withLock { $0.count } }

    /// Removes the faults that no request has triggered yet.
    public func clearFaults() { self.faults.withLock { $0 = [] } }

    /// Blocks all requests, or allows them again.
    public func cutOff(_ isCutOff: Bool) { self.isCutOff.withLock { $0 = isCutOff } }

    /// The method and target of every request, in order.
    public var requests: [String] { self.log.withLock { $0 } }

    public func send(_ request: HTTPRequest) async throws(HTTPTransportError) -> HTTPResponse {
        self.log.withLock { $0.append("\(request.method) \(request.target)") }
        if self.isCutOff.withLock({ $0 }) { throw HTTPTransportError(.connectFailed) }
        let fault = self.faults.withLock { faults -> Fault? in
            let index = faults.firstIndex { $0.method == request.method && request.target.contains($0.path) }
            return index.map { faults.remove(at: $0).fault }
        }
        switch fault {
        case nil: return try await self.server.send(request)
        case .answer(let status, let headers, let body):
            return HTTPResponse(status: status, headers: headers, body: HTTPBody(whole: Array(body.utf8)))
        case .lost(let error): throw error
        case .lostReply:
            _ = try await self.server.send(request)
            throw HTTPTransportError(.connectionLost)
        case .hang:
            while !Task.isCancelled { try? await Task.sleep(for: .seconds(3600)) }
            throw HTTPTransportError(.cancelled)
        case .slow(let wait):
            // The wait also continues if the caller is cancelled, because the request has already been sent.
            await Task.detached { try? await Task.sleep(for: wait) }.value
            return try await self.server.send(request)
        }
    }
}
