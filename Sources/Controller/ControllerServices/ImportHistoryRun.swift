import ClusterHistory
package import CommandIO
import FoundationEssentials
import KubernetesClient

/// Runs `berth import-history`: puts a folder's history before the stored one. A second run changes nothing.
package struct ImportHistoryRun {
    private let folder: String
    private let namespace: String

    package init(folder: String, namespace: String) { (self.folder, self.namespace) = (folder, namespace) }

    package func run(kubeconfig: String?, context: String?) async throws -> CommandResponse {
        let access: ClusterAccess = try ClusterAccess.find(kubeconfig: kubeconfig, context: context)
        return try await self.run(into: StoredHistory(access, namespace: self.namespace))
    }

    func run(into stored: StoredHistory) async throws -> CommandResponse {
        guard FileManager.default.isReadableFile(atPath: self.folder + "/.") else {
            throw InputError(path: self.folder, found: "no folder that Berth may read", expected: "that of the history")
        }
        // The folder's controller saves its last minute at shutdown, and a rollout may keep it running for long.
        var lock: FolderLock? = await FolderLock(self.folder)
        while lock == nil {
            try Task.checkCancellation()
            Terminal.writeError("berth: waiting for the controller that uses \(self.folder) to stop\n")
            lock = await FolderLock(self.folder)
        }
        defer { lock?.release() }
        let path: String = "\(self.folder)/history.json"
        guard FileManager.default.fileExists(atPath: path) else {
            return CommandResponse(standardOutput: "The folder has no history.\n", standardError: "", status: .success)
        }
        let history: History = try History(bytes: InputFile.bytes(readingFrom: path), path: path)
        try await stored.save { $0.map { history.followed(by: $0) } ?? history }
        return CommandResponse(
            standardOutput: "The history is in the cluster. Berth no longer needs the folder.\n", standardError: "",
            status: .success)
    }
}
