import Foundation
import Testing

/// The `berth` executable next to the test bundle, if it was built.
enum BuiltProgram {
    static let path: String? = {
        guard let tests = try? FileManager.default.destinationOfSymbolicLink(atPath: "/proc/self/exe") else {
            return nil
        }
        let path = URL(filePath: tests).deletingLastPathComponent().appending(path: "berth").path
        return FileManager.default.isExecutableFile(atPath: path) ? path : nil
    }()

    struct Ending {
        var status: Int32
        var output: String
        var errors: String
    }

    /// Runs a shell command in which `$berth` is the executable and `$dump` the checked-in dump.
    static func shell(_ line: String) throws -> Ending {
        let process = Process()
        process.executableURL = URL(filePath: "/bin/sh")
        process.arguments = ["-c", line]
        process.environment = ["berth": Self.path ?? "", "dump": DumpTests.dump, "PATH": "/usr/bin:/bin"]
        let (output, errors) = (Pipe(), Pipe())
        process.standardOutput = output
        process.standardError = errors
        try process.run()
        let text = output.fileHandleForReading.readDataToEndOfFile()
        let messages = errors.fileHandleForReading.readDataToEndOfFile()
        process.waitUntilExit()
        return Ending(
            status: process.terminationStatus, output: String(decoding: text, as: UTF8.self),
            errors: String(decoding: messages, as: UTF8.self))
    }
}

@Suite("the berth executable", .enabled(if: BuiltProgram.path != nil, "berth is not built beside the tests"))
struct ExecutableTests {
    @Test(
        "ends with the documented code",
        arguments: [
            ("$berth plan -f $dump -o json", Int32(3)),
            ("$berth plan -f $dump --namespace ml -o json", 0),
            ("$berth plan -f - < $dump", 3),
            ("HOME=/nowhere KUBECONFIG= $berth plan", 69),
            ("$berth plan -f $dump --context x", 64),
            ("$berth plan -f $dump --no-such-option", 64),
            ("$berth plan -f $dump -o json --explain ml/x", 64),
            ("$berth plan -f no-such-file", 65),
            ("echo '{' | $berth plan -f -", 65),
            ("echo 'preemption: maybe' | $berth controller --config /dev/stdin", 65),
            ("$berth --version", 0),
            ("test $($berth version) = $($berth --version)", 0),
            ("$berth plan $dump", 3),
            ("$berth plan $dump --context x", 64),
            ("$berth queue $dump", 0),
            ("$berth explain gang ml/llm-13b -f $dump", 3),
            ("$berth explain llm-13b $dump", 64),
        ])
    func status(line: String, expected: Int32) throws {
        #expect(try BuiltProgram.shell(line).status == expected)
    }

    @Test("a reader that closes the pipe early causes no error and no message")
    func closedPipe() throws {
        let ending = try BuiltProgram.shell("{ $berth plan -f $dump -o json; echo code $? >&2; } | head -c 1")
        #expect(ending.output == "{")
        // Progress lines may be printed before this on a slow machine.
        #expect(ending.errors.hasSuffix("code 3\n"))
        #expect(!ending.errors.contains("could not"))
    }

    @Test("a full disk is reported and ends with 70")
    func fullDisk() throws {
        let ending = try BuiltProgram.shell("$berth plan -f $dump > /dev/full")
        #expect(ending.status == 70)
        #expect(ending.errors.hasSuffix("berth: standard output could not be written\n"))
    }

    @Test("without -f and without a kubeconfig, the message names the places that were searched")
    func withoutFiles() throws {
        let ending = try BuiltProgram.shell("HOME=/nowhere KUBECONFIG= $berth plan")
        #expect(
            ending.errors
                == "error: the cluster cannot be read: no credentials: found no kubeconfig at /nowhere/.kube/config\n")
    }

    @Test(
        "a token in a URL is not printed",
        arguments: [
            "$berth plan -f 'https://127.0.0.1:9/a.yaml?token=SECRET'",
            "$berth usage --prometheus 'http://127.0.0.1:9?token=SECRET'",
            "$berth usage --prometheus me:SECRET@127.0.0.1:9",
            "$berth explain a --controller ftp://me:SECRET@127.0.0.1:9",
            "$berth plan --at https://SECRET@127.0.0.1:9",
        ])
    func urlSecrets(line: String) throws {
        let ending = try BuiltProgram.shell(line)
        #expect(ending.status != 0 && !ending.errors.isEmpty && !(ending.output + ending.errors).contains("SECRET"))
    }

    @Test("the libraries' exit handlers do not run, because other threads may still use the libraries")
    func noExitHandlers() throws {
        let ending = try BuiltProgram.shell("LD_DEBUG=files $berth --version 2>&1 | grep -o 'calling [a-z]*' | sort -u")
        #expect(ending.output.contains("calling init") && !ending.output.contains("calling fini"))
    }

    @Test("berth explain plans for the time of --at")
    func explainAt() throws {
        let refused = """
            {apiVersion: v1, kind: Pod, metadata: {name: p}, spec: {nodeName: a, \(SmallPlan.containers(gpus: 1))},
              status: {phase: Failed, reason: OutOfcpu, startTime: "2020-01-01T00:00:00Z"}}
            """
        let input = "\(SmallPlan.node("a"))\n---\n\(refused)"
        let ending = try BuiltProgram.shell("echo '\(input)' | $berth explain node/a -f - --at 2020-01-01T00:00:10Z")
        #expect(ending.output.contains("until 2020-01-01T00:01:00Z"), "\(ending.output)\(ending.errors)")
    }

    @Test("a table in a pipe has no colours")
    func noColour() throws {
        #expect(try !BuiltProgram.shell("$berth plan -f $dump").output.contains("\u{1B}"))
    }
}
