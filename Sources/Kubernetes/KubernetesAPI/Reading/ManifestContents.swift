/// The objects and findings of one file.
public struct ManifestContents: Sendable {
    /// The maximum number of findings kept per file. Further findings are only counted, to limit memory.
    static let maximumFindings = 10_000

    /// In the order of the file. Items of lists are separate objects.
    public private(set) var objects: [ManifestObject] = []
    /// Findings about unreadable parts.
    public private(set) var findings: [Finding] = []
    private var suppressedCount = 0

    public init() {}

    /// The position in `objects` of each object from a watch.
    private var watched: [WatchedKey: Int] = [:]
    /// Positions in `objects` of objects that a later watch event deleted or replaced.
    private var outdated: Set<Int> = []

    private struct WatchedKey: Hashable {
        let kind: String
        let group: String
        let key: ManifestObject.Key
    }

    mutating func append(_ object: ManifestObject) { self.objects.append(object) }

    /// Applies a watch event. Only the last event of each object counts.
    mutating func change(_ object: ManifestObject, isDeleted: Bool) {
        let key = WatchedKey(kind: object.kind, group: object.group, key: object.key)
        if let before = self.watched.removeValue(forKey: key) { self.outdated.insert(before) }
        guard !isDeleted else { return }
        self.watched[key] = self.objects.count
        self.objects.append(object)
    }

    mutating func append(_ finding: Finding) {
        if self.findings.count < Self.maximumFindings {
            self.findings.append(finding)
        } else {
            self.suppressedCount += 1
        }
    }

    mutating func refuse(_ origin: ManifestOrigin, field: String? = nil, found: String, expected: String) {
        self.append(Finding(.error, origin: origin, field: field, found: found, expected: expected))
    }

    /// Removes outdated objects, and reports how many findings were left out.
    mutating func finish(file: String) {
        if !self.outdated.isEmpty {
            self.objects = self.objects.indices.filter { !self.outdated.contains($0) }.map { self.objects[$0] }
            (self.watched, self.outdated) = ([:], [])
        }
        guard self.suppressedCount > 0 else { return }
        let found = "\(self.suppressedCount) more problems in this file"
        self.findings.append(Finding(.error, origin: ManifestOrigin(file: file), found: found, expected: "none"))
        self.suppressedCount = 0
    }
}
