import ClusterReading
import KubernetesClient

extension Controller {
    /// Watches a collection until the task is cancelled.
    func follow(_ path: ResourcePath) async {
        var reflector = Reflector(self.client, path, checkInterval: self.options.selfCheckInterval)
        if path == .pods || path == .nodes { reflector.onWatching = { await self.noteWatch(of: path, isOpen: $0) } }
        let watch = Task { [reflector] in await reflector.run { await self.receive($0, of: path) } }
        self.watchTasks[path] = watch
        await withTaskCancellationHandler {
            await watch.value
        } onCancel: {
            watch.cancel()
        }
    }

    /// Waits until the next search for kinds is due.
    ///
    /// - Returns: False if the task is cancelled.
    func pauseDiscovery() async -> Bool {
        let pause = Task { [interval = self.options.discoveryInterval] in _ = try? await Task.sleep(for: interval) }
        self.discoveryPause = pause
        await withTaskCancellationHandler {
            await pause.value
        } onCancel: {
            pause.cancel()
        }
        return !Task.isCancelled
    }

    /// Finds kinds that have been installed since the last call, for example with an operator, and adds them to the
    /// cache. If the watched version of a kind is no longer served, the cache keeps its objects until the new version
    /// is listed.
    func installedKinds() async -> [ResourcePath] {
        guard let served = try? await PlanningResources(servedBy: self.client) else { return [] }
        let wanted = await served.paths + self.requestPaths(among: served)
        // If another version of a kind is already watched, it has the same objects.
        let known = Dictionary(self.paths.map { ($0.groupResource, $0) }) { first, _ in first }
        let new = wanted.filter { path in
            guard let old = known[path.groupResource] else { return true }
            return old != path && (self.unserved.contains(old) || !served.versions.contains(old.apiVersion))
        }
        guard !new.isEmpty else { return [] }
        for path in new {
            guard let old = known[path.groupResource] else {
                self.cache.add(path)
                continue
            }
            self.watchTasks.removeValue(forKey: old)?.cancel()
            self.paths.removeAll { $0 == old }
            self.cache.move(old, to: path)
        }
        self.paths += new
        self.journal.log(.info, "watching", [("resources", new.map(\.plural).joined(separator: ","))])
        return new
    }
}

extension ResourcePath {
    /// The plural name with the API group, for example `podgroups.scheduling.x-k8s.io`.
    fileprivate var groupResource: String {
        let group = self.apiVersion.split(separator: "/").dropLast().first.map { ".\($0)" } ?? ""
        return self.plural + group
    }
}
