import FoundationEssentials

#if canImport(Glibc)
import Glibc
#elseif canImport(Musl)
import Musl
#elseif canImport(Darwin)
import Darwin
#endif

/// The content of one input file, with its name for messages.
package struct InputFile: Sendable {
    package let name: String
    package let bytes: [UInt8]

    package init(name: String, bytes: [UInt8]) { (self.name, self.bytes) = (name, bytes) }
}

/// Why a path could not be read.
package struct InputError: Error, Hashable, CustomStringConvertible {
    package let path: String
    package let found: String
    package let expected: String

    package init(path: String, found: String, expected: String) {
        self.path = path
        self.found = found
        self.expected = expected
    }

    package var description: String { "\(self.path): found \(self.found), expected \(self.expected)" }
}

extension InputFile {
    /// The largest input file, 2 GiB, which is also the manifest reader's limit. It holds a dump of 100,000 pods.
    package static let maximumByteCount = 2 << 30

    /// The file at `path`, or all manifests in a folder and its subfolders, sorted by path.
    package static func paths(at path: String) throws(InputError) -> [String] {
        guard path != "-" else { return [path] }
        var isFolder = false
        guard FileManager.default.fileExists(atPath: path, isDirectory: &isFolder) else {
            // As in kubectl, several files may be separated by commas.
            let parts = path.split(separator: ",").map(String.init)
            guard parts.count > 1 else {
                throw InputError(path: path, found: "no such file or folder", expected: "a file, a folder or -")
            }
            var paths: [String] = []
            for part in parts { paths += try Self.paths(at: part) }
            return paths
        }
        guard isFolder else { return [path] }
        let manifests = try ManifestFolder(path).files
        guard !manifests.isEmpty else {
            throw InputError(
                path: path, found: "a folder without manifests",
                expected: "files that end in .json, .yaml or .yml, or that begin like manifests")
        }
        return manifests.sorted()
    }

    /// As `paths(at:)`, but for logs: all files in a folder, whatever their names.
    package static func allPaths(at path: String) throws(InputError) -> [String] {
        var isFolder = false
        guard FileManager.default.fileExists(atPath: path, isDirectory: &isFolder), isFolder else { return [path] }
        let names = (try? FileManager.default.subpathsOfDirectory(atPath: path)) ?? []
        let files = names.filter { name in
            var isFolder = false
            return FileManager.default.fileExists(atPath: "\(path)/\(name)", isDirectory: &isFolder) && !isFolder
        }
        guard !files.isEmpty else {
            throw InputError(path: path, found: "a folder without files", expected: "log files")
        }
        return files.sorted().map { "\(path)/\($0)" }
    }

    /// Reads a file or a pipe; standard input for `-`. Gzip data is unpacked, whatever the file's name.
    package init(readingFrom path: String) throws(InputError) {
        var bytes = try Self.bytes(readingFrom: path)
        if GzipReader.isGzip(bytes) {
            bytes = try GzipReader.unpack(bytes, file: path, limit: Self.maximumByteCount)
        }
        self.init(name: path, bytes: bytes)
    }

    /// All bytes of a file or a pipe; standard input for `-`.
    package static func bytes(readingFrom path: String) throws(InputError) -> [UInt8] {
        let descriptor = path == "-" ? STDIN_FILENO : open(path, O_RDONLY | O_CLOEXEC)
        guard descriptor >= 0 else {
            throw InputError(path: path, found: Self.lastError(), expected: "a readable file")
        }
        defer { if descriptor != STDIN_FILENO { close(descriptor) } }
        return try Self.readToEnd(descriptor, path: path)
    }

    /// The first bytes of a file. Nil if it is not a regular file, is empty or cannot be read.
    static func head(of path: String, count: Int) -> [UInt8]? {
        let descriptor = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK)
        guard descriptor >= 0 else { return nil }
        defer { close(descriptor) }
        var information = stat()
        guard fstat(descriptor, &information) == 0, information.st_mode & S_IFMT == S_IFREG else { return nil }
        var bytes = [UInt8](repeating: 0, count: count)
        let length = bytes.withUnsafeMutableBytes { read(descriptor, $0.baseAddress, $0.count) }
        return length > 0 ? Array(bytes[..<length]) : nil
    }

    private static func readToEnd(_ descriptor: Int32, path: String) throws(InputError) -> [UInt8] {
        var bytes: [UInt8] = []
        let tooLarge = InputError(path: path, found: "more than 2 GiB", expected: "a smaller file: split the dump")
        var information = stat()
        if fstat(descriptor, &information) == 0, information.st_size > 0 {
            guard information.st_size <= self.maximumByteCount else { throw tooLarge }
            bytes.reserveCapacity(Int(information.st_size) + 1)
        }
        var chunk = [UInt8](repeating: 0, count: 1 << 18)
        while true {
            let count = chunk.withUnsafeMutableBytes { read(descriptor, $0.baseAddress, $0.count) }
            if count == 0 { return bytes }
            if count < 0 {
                if errno == EINTR { continue }
                throw InputError(path: path, found: self.lastError(), expected: "a readable file")
            }
            guard bytes.count + count <= self.maximumByteCount else { throw tooLarge }
            bytes.append(contentsOf: chunk[..<count])
        }
    }

    private static func lastError() -> String { String(cString: strerror(errno)) }
}
