package import CommandIO
import FoundationEssentials
import KubernetesAPI
import TraceReplay

/// Reads and writes the files of a replay.
package enum TraceFile {
    /// The largest unpacked size of a gzipped trace, in bytes. Traces are small, so a larger file is not a trace.
    private static let largestSize = 256 << 20

    /// The text of a plain or gzipped file.
    package static func text(at path: String) throws(InputError) -> String {
        let bytes = try InputFile.bytes(readingFrom: path)
        let plain = GzipReader.isGzip(bytes) ? try GzipReader.unpack(bytes, file: path, limit: Self.largestSize) : bytes
        do throws(InputText.Problem) {
            return try InputText.decode(plain)
        } catch {
            throw InputError(path: path, found: error.found, expected: error.expected)
        }
    }

    static func json(_ text: String, of path: String) throws(InputError) -> JSONValue {
        do throws(JSONSyntaxError) {
            return try JSONDocument.parse(String(text.unicodeScalars.drop { $0 == "\u{FEFF}" })).root
        } catch {
            let place = error.offset.map { "at byte \($0) " } ?? ""
            throw InputError(path: path, found: place + error.found, expected: error.expected)
        }
    }

    /// The beginning of a value, for an error message.
    static func text(of value: JSONValue?) -> String {
        value.map { String(decoding: $0.text.prefix(80), as: UTF8.self) } ?? "missing"
    }

    /// Refuses a path that is an input or cannot be written, so that a wrong one does not cost a whole replay.
    static func checkOutput(_ path: String, inputs: [String]) throws(InputError) {
        func resolved(_ path: String) -> String { URL(filePath: path).absoluteURL.resolvingSymlinksInPath().path }
        guard !inputs.map(resolved).contains(resolved(path)) else {
            throw InputError(path: path, found: "an input file", expected: "another file for the output")
        }
        if !FileManager.default.isWritableFile(atPath: path) { try Self.write([], to: path) }
    }

    package static func write(_ bytes: some Sequence<UInt8>, to path: String) throws(InputError) {
        do {
            try Data(bytes).write(to: URL(filePath: path))
        } catch {
            throw InputError(path: path, found: "that writing fails", expected: "a writable file in an existing folder")
        }
    }

    /// Tells bad input from faults of Berth.
    package static func response(to error: any Error) -> CommandResponse {
        error is InputError || error is TraceError
            ? .failed(.badInput, ["error: \(error)"])
            : .failed(.internalError, ["internal error, please report it: \(error)"])
    }
}

extension InputError {
    static func noAccelerators(in configurationFile: String) -> InputError {
        InputError(
            path: configurationFile, found: "no pool that offers accelerators",
            expected: "a pool with a known machine type, a zone and a price")
    }
}
