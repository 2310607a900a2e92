import CCurl
import Synchronization

#if canImport(Glibc)
import Glibc
#elseif canImport(Musl)
import Musl
#elseif canImport(Darwin)
import Darwin
#endif

/// The thread that owns libcurl's multi handle, with its command queue.
///
/// `@unchecked Sendable` is safe for these reasons: `multi` is set before the thread starts. The thread frees `multi`
/// when it ends, while it holds the inbox's lock and sets `isClosed`. Other threads only call `curl_multi_wakeup` on
/// `multi`, which is thread-safe, under the same lock. Only the thread uses `exchanges` and `handles`.
final class CurlLoop: @unchecked Sendable {
    enum Command {
        case start(CurlTransfer)
        case unpause(CurlTransfer)
        case cancel(CurlTransfer)
        /// Ends the requests that have no total time limit, such as watches, unless they use these settings.
        case endStreams(exceptWith: CurlTLS)
        case shutDown
    }

    private struct Inbox {
        var commands: [Command] = []
        var isClosed = false
    }

    private let multi: UnsafeMutableRawPointer
    private let inbox = Mutex(Inbox())
    private var exchanges: [UnsafeMutableRawPointer: CurlExchange] = [:]
    private var handles: [ObjectIdentifier: UnsafeMutableRawPointer] = [:]

    private static let isInitialised = curl_global_init(Int(CURL_GLOBAL_DEFAULT)) == CURLE_OK

    private init(multi: UnsafeMutableRawPointer) { self.multi = multi }

    static func start() throws(HTTPTransportError) -> CurlLoop {
        guard self.isInitialised, let multi = curl_multi_init() else {
            throw HTTPTransportError(.connectFailed, "libcurl cannot be initialised")
        }
        _ = ccurl_multi_set_long(multi, CURLMOPT_PIPELINING, Int(CURLPIPE_MULTIPLEX))
        _ = ccurl_multi_set_long(multi, CURLMOPT_MAXCONNECTS, 64)
        let loop = CurlLoop(multi: multi)
        let context = Unmanaged.passRetained(loop)
        var thread = pthread_t()
        let code = pthread_create(
            &thread, nil,
            { context in
                guard let context else { return nil }
                Unmanaged<CurlLoop>.fromOpaque(context).takeRetainedValue().run()
                return nil
            }, context.toOpaque())
        guard code == 0 else {
            context.release()
            curl_multi_cleanup(multi)
            throw HTTPTransportError(.connectFailed, "no thread: error \(code)")
        }
        pthread_detach(thread)
        return loop
    }

    func post(_ command: Command) {
        let isOpen = self.inbox.withLock { inbox in
            guard !inbox.isClosed else { return false }
            inbox.commands.append(command)
            if inbox.commands.count == 1 { curl_multi_wakeup(self.multi) }
            return true
        }
        if !isOpen, case .start(let transfer) = command {
            transfer.finished(.failure(HTTPTransportError(.closed)))
        }
    }

    // MARK: The thread

    private func run() {
        while self.takeCommands() {
            var running: Int32 = 0
            curl_multi_perform(self.multi, &running)
            self.reap()
            let wait = self.endOverdue()
            curl_multi_poll(self.multi, nil, 0, wait, nil)
        }
        for handle in Array(self.exchanges.keys) { self.end(handle, .failure(HTTPTransportError(.closed))) }
        let left = self.inbox.withLock { inbox in
            inbox.isClosed = true
            curl_multi_cleanup(self.multi)
            defer { inbox.commands = [] }
            return inbox.commands
        }
        for case .start(let transfer) in left { transfer.finished(.failure(HTTPTransportError(.closed))) }
    }

    /// - Returns: False if the loop must end.
    private func takeCommands() -> Bool {
        let commands = self.inbox.withLock { inbox in
            defer { inbox.commands = [] }
            return inbox.commands
        }
        var isOpen = true
        for command in commands {
            switch command {
            case .start(let transfer): if isOpen { self.start(transfer) } else { self.refuse(transfer) }
            case .unpause(let transfer):
                guard let handle = self.handles[ObjectIdentifier(transfer)] else { continue }
                self.exchanges[handle]?.lastActivity = .now
                curl_easy_pause(handle, CURLPAUSE_CONT)
            case .cancel(let transfer):
                guard let handle = self.handles[ObjectIdentifier(transfer)] else { continue }
                self.end(handle, .failure(HTTPTransportError(.cancelled)))
            case .endStreams(let tls):
                for (handle, exchange) in self.exchanges
                where exchange.transfer.request.limits.total == nil && exchange.transfer.configuration.tls != tls {
                    self.end(handle, .failure(HTTPTransportError(.connectionLost, "the certificates were renewed")))
                }
            case .shutDown: isOpen = false
            }
        }
        return isOpen
    }

    private func refuse(_ transfer: CurlTransfer) { transfer.finished(.failure(HTTPTransportError(.closed))) }

    /// Starts a transfer, unless it was already cancelled.
    private func start(_ transfer: CurlTransfer) {
        guard !transfer.isEnded else { return }
        do throws(HTTPTransportError) {
            let exchange = try CurlExchange(transfer)
            exchange.onGoAway = { [weak self] connection, lastStream in
                guard let self else { return }
                for other in self.exchanges.values { other.noteGoAway(on: connection, lastStream: lastStream) }
            }
            self.exchanges[exchange.handle] = exchange
            self.handles[ObjectIdentifier(transfer)] = exchange.handle
            guard curl_multi_add_handle(self.multi, exchange.handle) == CURLM_OK else {
                return self.end(
                    exchange.handle, .failure(HTTPTransportError(.connectFailed, "libcurl is out of memory")))
            }
        } catch {
            transfer.finished(.failure(error))
        }
    }

    private func reap() {
        var left: Int32 = 0
        while let message = curl_multi_info_read(self.multi, &left) {
            var code = CURLE_OK
            guard let handle = ccurl_finished(message, &code) else { continue }
            if code != CURLE_OK, self.exchanges[handle]?.takeRestart() ?? false {
                curl_multi_remove_handle(self.multi, handle)
                if curl_multi_add_handle(self.multi, handle) == CURLM_OK { continue }
            }
            self.end(handle, self.exchanges[handle]?.result(code) ?? .success(()))
        }
    }

    private func end(_ handle: UnsafeMutableRawPointer, _ result: Result<Void, HTTPTransportError>) {
        curl_multi_remove_handle(self.multi, handle)
        guard let exchange = self.exchanges.removeValue(forKey: handle) else { return }
        self.handles[ObjectIdentifier(exchange.transfer)] = nil
        exchange.transfer.finished(result)
    }

    /// Ends exchanges that have exceeded a time limit.
    /// - Returns: The time in milliseconds until the next time limit may expire.
    private func endOverdue() -> Int32 {
        let now = ContinuousClock.now
        var nearest = Duration.seconds(60)
        for exchange in Array(self.exchanges.values) where self.exchanges[exchange.handle] === exchange {
            guard let deadline = exchange.deadline else { continue }
            if deadline <= now { self.timeOut(exchange) } else { nearest = min(nearest, deadline - now) }
        }
        return Int32(clamping: CurlExchange.milliseconds(nearest) + 1)
    }

    /// Ends an exchange that has exceeded its time limit, and closes its connection. All other exchanges on that
    /// connection end too. If the connection received data within the last second, it is not dead, so only this
    /// exchange ends.
    ///
    /// Over HTTP/2, libcurl's own timeout would end only the stream, and later requests would reuse a connection that
    /// may be dead.
    private func timeOut(_ exchange: CurlExchange) {
        var stuck = self.exchanges.values.filter { $0 !== exchange && $0.isStuck(with: exchange) }
        let now = ContinuousClock.now
        let isAlive = (stuck + [exchange]).contains { $0.lastByte.map { now - $0 < .seconds(1) } ?? false }
        if exchange.connection != nil, isAlive {
            stuck = []
        } else {
            for exchange in stuck + [exchange] { exchange.forbidReuse() }
        }
        let code: HTTPTransportError.Code = exchange.connection == nil ? .connectFailed : .connectionLost
        for other in stuck {
            self.end(other.handle, .failure(HTTPTransportError(code, "closed after the timeout of another request")))
        }
        let waited = ContinuousClock.now - exchange.began
        let error =
            exchange.connection == nil
            ? HTTPTransportError(.connectFailed, "no connection after \(waited)")
            : HTTPTransportError(.timedOut, "no complete response after \(waited)")
        self.end(exchange.handle, .failure(error))
    }
}
