import ClusterImport
import FoundationEssentials
import KubernetesAPI
import KubernetesClient
import SchedulingModel

/// Finds names in the cluster for the shell's command-line completion.
package struct ClusterNames {
    package enum Kind: String, Sendable {
        case namespaces
        /// Pods and gangs.
        case workloads
        case contexts
    }

    /// How long to wait for the cluster. Users would not wait longer for a completion.
    private let patience: Duration

    /// The words that were typed so far.
    let words: [String]

    package init(words: [String], patience: Duration = .seconds(5)) {
        self.words = words
        self.patience = patience
    }

    /// Returns nothing if the cluster does not respond, because an error message would appear in the middle of the
    /// command line. Names with characters that a shell could interpret are left out.
    package func names(of kind: Kind, prefix: String) async -> [String] {
        await withTaskGroup(of: [String].self) { group in
            group.addTask { (try? await self.find(kind, prefix: prefix)) ?? [] }
            group.addTask {
                try? await Task.sleep(for: self.patience)
                return []
            }
            defer { group.cancelAll() }
            return (await group.next() ?? []).filter { Self.isPlain($0, kind) }
        }
    }

    /// Whether the name means only itself to a shell. Any user who can create a pod can choose a gang's name, and bash
    /// expands the offered names, including commands in them.
    private static func isPlain(_ name: String, _ kind: Kind) -> Bool {
        // Contexts are often named `user@cluster`, or by an ARN.
        let marks = kind == .contexts ? "-._/:@+" : "-._/"
        return !name.hasPrefix("-")
            && name.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || marks.contains($0)) }
    }

    private func find(_ kind: Kind, prefix: String) async throws -> [String] {
        let file = self.value(of: "--kubeconfig")
        if kind == .contexts {
            let paths = file.map { [$0] } ?? Kubeconfig.defaultPaths(environment: ProcessInfo.processInfo.environment)
            return try Kubeconfig(readingFrom: paths).contextNames
        }
        var plugin = PluginPatience()
        (plugin.limit, plugin.report) = (self.patience, { _ in })
        let access = try ClusterAccess.find(kubeconfig: file, context: self.value(of: "--context"), patience: plugin)
        let client = try access.client()
        if kind == .namespaces {
            return try await client.list(ResourcePath(apiVersion: "v1", plural: "namespaces")).objects.map(\.key.name)
        }
        // `ml/` requests names in the namespace `ml`.
        let typed = prefix.firstIndex(of: "/").map { String(prefix[..<$0]) }
        let namespace = typed ?? self.value(of: "--namespace", "-n") ?? access.namespace
        let pods = try await client.list(ResourcePath(apiVersion: "v1", plural: "pods", namespace: namespace)).objects
        let names = Self.workloads(among: pods)
        return typed == nil ? names : names.map { "\(namespace)/\($0)" }
    }

    static func workloads(among pods: [ManifestObject]) -> [String] {
        let snapshot = Self.snapshot(of: pods)
        return Set(snapshot.groups.map(\.key.name) + snapshot.pods.map(\.key.name)).sorted()
    }

    /// The pods without their nodes, and the gangs that their labels and annotations declare.
    static func snapshot(of pods: [ManifestObject]) -> ClusterSnapshot {
        // Removes `nodeName`: the importer skips pods on unknown nodes, and listing the nodes would take too long.
        let unbound = pods.flatMap { pod in
            var tree = JSONTree(pod.value)
            (tree["apiVersion"], tree["kind"]) = ("v1", "Pod")
            var spec = tree["spec"]
            spec?["nodeName"] = nil
            tree["spec"] = spec
            return ManifestReader.read(tree.text, file: pod.title).objects
        }
        return ClusterImporter(configuration: BerthConfiguration()).importCluster(unbound, listed: nil).snapshot
    }

    /// The word after an option, or the text after its `=`.
    private func value(of options: String...) -> String? {
        for (position, word) in self.words.enumerated() {
            if options.contains(word), position + 1 < self.words.count { return self.words[position + 1] }
            for option in options where word.hasPrefix("\(option)=") { return String(word.dropFirst(option.count + 1)) }
        }
        return nil
    }
}
