import FoundationEssentials

#if canImport(Glibc)
import Glibc
#elseif canImport(Musl)
import Musl
#elseif canImport(Darwin)
import Darwin
#endif

/// Finds the files with manifests in a folder and its subfolders, by their names or their first bytes.
///
/// Hidden files are left out. Archives are included, so that the reader can report that they have to be unpacked.
struct ManifestFolder {
    private(set) var files: [String] = []
    /// The real paths of visited folders, because a symbolic link may point to a parent folder.
    private var seen: Set<String> = []

    private static let endings = [".json", ".yaml", ".yml", ".jsonl", ".ndjson", ".tar", ".zip"]
    /// Name endings of backups and of documentation, which are left out.
    private static let leftOut = [".bak", ".orig", ".old", ".swp", "~", ".md", ".rst", ".adoc"]
    /// How many bytes are read to recognize a manifest whose name has no known ending.
    private static let headLength = 4096

    init(_ path: String) throws(InputError) { try self.add(path.hasSuffix("/") ? String(path.dropLast()) : path) }

    private mutating func add(_ folder: String) throws(InputError) {
        guard let names = try? FileManager.default.contentsOfDirectory(atPath: folder) else {
            throw InputError(path: folder, found: "a folder that cannot be listed", expected: "a readable folder")
        }
        guard self.seen.insert(Self.realPath(of: folder)).inserted else { return }
        for name in names where !name.hasPrefix(".") {
            let path = "\(folder)/\(name)"
            var isFolder = false
            guard FileManager.default.fileExists(atPath: path, isDirectory: &isFolder) else { continue }
            if isFolder {
                try self.add(path)
            } else if Self.isManifest(name.lowercased(), path) {
                self.files.append(path)
            }
        }
    }

    private static func realPath(of path: String) -> String {
        guard let real = realpath(path, nil) else { return path }
        defer { free(real) }
        return String(cString: real)
    }

    private static func isManifest(_ name: String, _ path: String) -> Bool {
        let plain = name.hasSuffix(".gz") ? String(name.dropLast(3)) : name
        if plain.hasPrefix("#") || self.leftOut.contains(where: plain.hasSuffix) { return false }
        // The ending may be in the middle of the name, because `split` and browsers append a suffix.
        if self.endings.contains(where: { plain.hasSuffix($0) || plain.contains("\($0).") }) { return true }
        return self.beginsAsManifest(path)
    }

    private static func beginsAsManifest(_ path: String) -> Bool {
        guard let head = InputFile.head(of: path, count: Self.headLength) else { return false }
        // PowerShell writes UTF-16, with two bytes per letter.
        let text = String(decoding: head.filter { $0 != 0 }, as: UTF8.self)
        let isJSON = text.first { !$0.isWhitespace && $0 != "\u{FEFF}" }.map { "{[".contains($0) } ?? false
        return isJSON
            ? text.contains("\"apiVersion\"")
            : text.split(whereSeparator: \.isNewline).contains { $0.hasPrefix("apiVersion:") }
    }
}
