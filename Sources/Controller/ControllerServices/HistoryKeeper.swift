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

/// Keeps the history within its limits. It saves the history to a folder or the cluster each minute and at shutdown.
final class HistoryKeeper: Service, Sendable {
    private let recorder: Mutex<HistoryRecorder>
    private let path: String?
    private let lock: FolderLock?
    private let stored: StoredHistory?
    private let hasLostHistory: Bool
    private let hasFailedToSave = Atomic(false)
    private let newestUse = Mutex<PastUse?>(nil)
    private let journal: Journal
    private let thread = Background("history")

    /// Continues the folder's history. A file that is not valid is renamed, and a new history begins.
    ///
    /// - Parameter places: False for a dry run.
    init(
        folder: String?, stored: StoredHistory? = nil, places: Bool = false, settings: BerthConfiguration,
        journal: Journal
    ) async throws(InputError) {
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
        self.stored = stored
        self.journal = journal
    }

    private static var now: Int64 { Int64(Date().timeIntervalSince1970) }

    private var recorded: History? { self.recorder.withLock { $0.history(atSeconds: Self.now) } }

    /// What this replica has recorded, after what others have stored. Nil until the cluster has been listed.
    var history: History? {
        var history: History? = self.recorded.map { self.stored?.known?.followed(by: $0) ?? $0 }
        history?.warning = self.warning.map { "\($0); see the controller's log" }
        return history
    }

    private var warning: String? {
        if self.hasFailedToSave.load(ordering: .relaxed) { return "the history cannot be saved, so a restart loses it" }
        let isLost: Bool = self.hasLostHistory || self.stored?.hasReplacedInvalid == true
        return isLost ? "the saved history was invalid, so a new one has begun" : nil
    }

    func take(_ events: [Event]) { self.recorder.withLock { $0.take(events, atSeconds: Self.now) } }

    func take(suspensions: [PodKey: Bool]) {
        self.recorder.withLock { $0.take(suspensions: suspensions, atSeconds: Self.now) }
    }

    /// Reads what others have stored. In a rollout, this replica's predecessor saves last after this one has started.
    func refresh() async { await self.stored?.refresh() }

    /// The content of the history's file.
    func bytes() async -> [UInt8]? {
        await self.refresh()
        return await self.thread.run { try? self.history?.bytes() }
    }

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
        await self.refresh()
        repeat {
            // A large history is saved less often, because etcd keeps each whole version for minutes.
            try? await Task.sleep(for: .seconds(60) * (self.stored?.partCount ?? 1))
            await self.save()
        } while !Task.isCancelled
        self.lock?.release()
    }

    private func save() async {
        guard let history = await self.thread.run({ self.recorded }) else { return }
        let isInFolder: Bool = await self.thread.run { self.saveToFolder(history) }
        let isInCluster: Bool = await self.saveToCluster(history)
        self.hasFailedToSave.store(!(isInFolder && isInCluster), ordering: .relaxed)
    }

    /// False if it has failed.
    private func saveToFolder(_ history: History) -> Bool {
        guard let path = self.path else { return true }
        do {
            try Data(history.bytes()).write(to: URL(filePath: path), options: .atomic)
            return true
        } catch {
            let cause = ((error as? CocoaError)?.underlying as? POSIXError).map {
                String(cString: strerror($0.code.rawValue))
            }
            self.journal.log(.warning, "cannot save the history", [("path", path), ("error", cause ?? "\(error)")])
            return false
        }
    }

    /// False if it has failed. Cancellation leaves it ten more seconds, so that it also works at shutdown.
    private func saveToCluster(_ history: History) async -> Bool {
        guard let stored = self.stored else { return true }
        let saving: Task<Void, any Error> = Task { try await stored.save { $0?.followed(by: history) ?? history } }
        let result: Result<Void, any Error> = await withTaskCancellationHandler {
            await saving.result
        } onCancel: {
            Task {
                try? await Task.sleep(for: .seconds(10))
                saving.cancel()
            }
        }
        guard case .failure(let error) = result else { return true }
        self.journal.log(
            .warning, "cannot save the history", [("configMap", StoredHistory.name), ("error", "\(error)")])
        return false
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
