import HTTPTransport
public import KubernetesAPI

/// Restricts a collection to some of its objects.
public struct ListSelection: Sendable, Hashable {
    public var labelSelector: String?
    public var fieldSelector: String?

    public init(labelSelector: String? = nil, fieldSelector: String? = nil) {
        self.labelSelector = labelSelector
        self.fieldSelector = fieldSelector
    }

    func add(to query: inout Query) {
        query.add("labelSelector", self.labelSelector)
        query.add("fieldSelector", self.fieldSelector)
    }
}

/// All selected objects of a collection at one resource version.
public struct ResourceList: Sendable {
    /// The version to watch from.
    public var resourceVersion: String
    public var objects: [ManifestObject]

    public init(resourceVersion: String, objects: [ManifestObject]) {
        self.resourceVersion = resourceVersion
        self.objects = objects
    }
}

extension KubernetesClient {
    /// How often a list may start again because its resource version expired before the last page was read.
    private static let restartLimit = 3
    /// The memory of a page is reused for the next one, up to this size in bytes. Allocating new memory takes as long
    /// as reading the page.
    private static let keptPageLength = 32 << 20

    /// All objects at one version, read page by page. If the version expires during the list (410), the list starts
    /// again.
    ///
    /// - Parameter progress: Called after each page with the number of objects so far.
    public func list(
        _ path: ResourcePath, _ selection: ListSelection = ListSelection(),
        progress: @Sendable (Int) -> Void = { _ in }
    ) async throws(KubernetesError) -> ResourceList {
        var restarts = 0
        while true {
            do throws(KubernetesError) {
                return try await self.listOnce(path, selection, at: nil, progress)
            } catch {
                guard error.status?.isExpired ?? false, restarts < Self.restartLimit else { throw error }
                restarts += 1
            }
        }
    }

    /// All objects at a known earlier version.
    ///
    /// - Throws: `refused` with 410 if the server no longer has that version.
    public func list(
        _ path: ResourcePath, _ selection: ListSelection = ListSelection(), at version: String
    ) async throws(KubernetesError) -> ResourceList {
        try await self.listOnce(path, selection, at: version) { _ in }
    }

    private func listOnce(
        _ path: ResourcePath, _ selection: ListSelection, at version: String?, _ progress: @Sendable (Int) -> Void
    ) async throws(KubernetesError) -> ResourceList {
        var list = ResourceList(resourceVersion: "", objects: [])
        var token: String?
        var memory = AnswerMemory(keptLength: Self.keptPageLength)
        repeat {
            var query = Query()
            selection.add(to: &query)
            query.add("limit", String(self.options.pageSize))
            query.add("continue", token)
            // The continue token already contains the resource version. The API server refuses a request that has both.
            if token == nil, let version {
                query.add("resourceVersion", version)
                query.add("resourceVersionMatch", "Exact")
            }
            let request = HTTPRequest(
                method: "GET", target: path.target + query.text, limits: HTTPTimeLimits(total: self.options.callLimit))
            let page = try await self.answer(to: request, in: &memory)
            let contents = ManifestReader.objects(of: page, file: path.target)
            guard contents.findings.isEmpty, let metadata = page.root["metadata"] else {
                let what = contents.findings.first.map { "\($0)" } ?? "no metadata"
                throw .unreadable("list of \(path): \(what)")
            }
            list.objects += contents.objects.map { $0.trimmed(sharing: self.shared) }
            list.resourceVersion = metadata["resourceVersion"]?.string ?? ""
            token = metadata["continue"]?.string.flatMap { $0.isEmpty ? nil : $0 }
            progress(list.objects.count)
        } while token != nil
        return list
    }
}
