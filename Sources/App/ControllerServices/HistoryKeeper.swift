import ClusterHistory
import ClusterImport
import CommandIO
import ControlLoop
import Controller
import FoundationEssentials
import PlanReport
import SchedulingModel
import Services
import Synchronization

#if canImport(Glibc)
import Glibc
#elseif canImport(Musl)
import Musl
#elseif canImport(Darwin)
import Darwin
#endif

/// Keeps the history within its limits. With a folder, it also saves the history each minute and at shutdown.
final class HistoryKeeper: Service, Sendable {
    private let recorder: Mutex<HistoryRecorder>
    private let path: String?
    private let lock: FolderLock?
    private let hasLostHistory: Bool
    private let hasFailedToSave = Atomic(false)
    private let newestUse = Mutex<PastUse?>(nil)
    private let journal: Journal
    private let thread = Background("history")

    /// Continues the folder's history. A file that is not valid is renamed, and a new history begins.
    ///
    /// - Parameter places: False for a dry run.
    init(folder: String?, places: Bool = false, settings: BerthConfiguration, journal: Journal) async throws(InputError)
    {
        let path = folder.map { "\($0)/history.json" }
        self.lock = if let folder { try await Self.prepare(folder) } else { nil }
        let hadFile = path.map { FileManager.default.fileExists(atPath: $0) } ?? false
        let earlier = try path.flatMap { path throws(InputError) in try Self.read(path, journal) }
        let prices = NodePrices(NodePoolBuilder(configuration: settings, topology: Topology()).pools().pools)
        self.recorder = Mutex(
            HistoryRecorder(continuing: earlier, places: places, queue: settings.queue) { node in
                prices.dollarsPerHour(of: node) ?? prices.priceOfCards(of: node)
            })
        self.hasLostHistory = hadFile && earlier == nil
        self.path = path
        self.journal = journal
    }

    private static var now: Int64 { Int64(Date().timeIntervalSince1970) }

    /// Nil until the cluster has been listed.
    var history: History? {
        var history = self.recorder.withLock { $0.history(atSeconds: Self.now) }
        history?.warning = self.warning.map { "\($0); see the controller's log" }
        return history
    }

    private var warning: String? {
        if self.hasFailedToSave.load(ordering: .relaxed) { return "the history cannot be saved, so a restart loses it" }
        return self.hasLostHistory ? "the saved history was invalid, so a new one has begun" : nil
    }

    func take(_ events: [Event]) { self.recorder.withLock { $0.take(events, atSeconds: Self.now) } }

    func take(suspensions: [PodKey: Bool]) {
        self.recorder.withLock { $0.take(suspensions: suspensions, atSeconds: Self.now) }
    }

    /// The content of the history's file.
    func bytes() async -> [UInt8]? { await self.thread.run { try? self.history?.bytes() } }

    /// At most a minute old, and newer while the history is short. Nil until the cluster has been listed.
    func use() async -> PastUse? {
        if let known = self.newestUse.withLock({ $0 }) {
            let freshSeconds: Int64 = min(60, Int64(known.span.count) / 10)
            if Self.now - known.span.upperBound <= freshSeconds { return known }
        }
        let use: PastUse? = await self.thread.run { self.history?.use() }
        self.newestUse.withLock { $0 = use }
        return use
    }

    func run() async {
        repeat {
            try? await Task.sleep(for: .seconds(60))
            await self.thread.run { self.save() }
        } while !Task.isCancelled
        self.lock?.release()
    }

    private func save() {
        guard var history = self.history, let path = self.path else { return }
        history.warning = nil
        do {
            try Data(history.bytes()).write(to: URL(filePath: path), options: .atomic)
            self.hasFailedToSave.store(false, ordering: .relaxed)
        } catch {
            self.hasFailedToSave.store(true, ordering: .relaxed)
            let cause = ((error as? CocoaError)?.underlying as? POSIXError).map {
                String(cString: strerror($0.code.rawValue))
            }
            self.journal.log(.warning, "cannot save the history", [("path", path), ("error", cause ?? "\(error)")])
        }
    }

    private static func prepare(_ folder: String) async throws(InputError) -> FolderLock {
        try? FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
        guard !folder.isEmpty, FileManager.default.isWritableFile(atPath: folder + "/.") else {
            throw InputError(path: folder, found: "no folder that Berth may write to", expected: "one for the history")
        }
        guard let lock = await FolderLock(folder) else {
            throw InputError(path: folder, found: "a folder that another controller uses", expected: "one for each")
        }
        return lock
    }

    private static func read(_ path: String, _ journal: Journal) throws(InputError) -> History? {
        guard FileManager.default.fileExists(atPath: path) else { return nil }
        let bytes = try InputFile.bytes(readingFrom: path)
        do throws(InputError) {
            return try History(bytes: bytes, path: path)
        } catch {
            let aside = "\(path).invalid-\(Self.now)"
            guard (try? FileManager.default.moveItem(atPath: path, toPath: aside)) != nil else { throw error }
            journal.log(.warning, "invalid history; a new one begins", [("error", "\(error)"), ("keptAs", aside)])
            return nil
        }
    }
}
