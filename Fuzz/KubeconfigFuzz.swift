// Scripts/test/fuzz.sh builds this file together with the modules that it imports, all with fuzzing instrumentation.
import KubernetesAPI

@testable import KubernetesClient

/// Parses the input as a kubeconfig, and reads everything from it that needs no file and no command.
@_cdecl("LLVMFuzzerTestOneInput")
public func fuzzKubeconfig(_ start: UnsafePointer<UInt8>?, _ count: Int) -> Int32 {
    let text = String(decoding: UnsafeBufferPointer(start: start, count: count), as: UTF8.self)
    guard let config = try? Kubeconfig(text, path: "/folder/config") else { return 0 }
    for name in [nil, "here", "a"] as [String?] {
        guard let context = try? config.context(name) else { continue }
        blackHole(context.namespace)
        for entry in [context.cluster, context.user].compactMap(\.self) { read(entry, cluster: context.cluster) }
    }
    return 0
}

private func read(_ entry: KubeconfigEntry, cluster: KubeconfigEntry) {
    for key in ["server", "tls-server-name", "proxy-url", "token", "username", "password"] {
        blackHole(entry.text(key))
    }
    for key in ["certificate-authority", "client-certificate", "client-key", "tokenFile"] {
        if let path = entry.path(key) { precondition(path.hasPrefix("/"), "\(path) is relative") }
        // Without inline data, the client would read a file.
        if entry.text("\(key)-data") != nil { blackHole(try? entry.material(key)) }
    }
    blackHole(entry.boolean("insecure-skip-tls-verify"))
    if let exec = entry.value["exec"] {
        blackHole(
            try? ExecPlugin(exec, folder: entry.folder, cluster: cluster, environment: [:], patience: PluginPatience()))
    }
}

/// Prevents the optimiser from removing computations whose results are not used.
@inline(never)
private func blackHole<Value>(_: Value) {}
