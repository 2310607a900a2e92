import ArgumentParser
import FakeKubernetesAPI
import FoundationEssentials
import HTTPServing
import HTTPTransport
import KubernetesAPI

enum FakeObjects {
    /// - Parameter spec: `COUNTxNAME:GPUS`.
    static func nodes(_ spec: String) throws -> [JSONTree] {
        let parts = spec.split(separator: ":")
        let head = parts.first?.split(separator: "x", maxSplits: 1).map(String.init) ?? []
        guard parts.count == 2, head.count == 2, let count = Int(head[0]), let gpus = Int(parts[1]), count > 0 else {
            throw ValidationError("--nodes: found \(spec), expected COUNTxNAME:GPUS")
        }
        return (0..<count).map { Self.node("\(head[1])-\($0)", index: $0, gpus: gpus) }
    }

    private static func node(_ name: String, index: Int, gpus: Int) -> JSONTree {
        let amounts: JSONTree = [
            "cpu": "96", "memory": "1000Gi", "pods": "110", "nvidia.com/gpu": .string("\(gpus)"),
        ]
        let labels: JSONTree = [
            "kubernetes.io/hostname": .string(name), "kubernetes.io/os": "linux", "kubernetes.io/arch": "amd64",
            "nvidia.com/gpu.product": "NVIDIA-H100-80GB-HBM3", "topology.kubernetes.io/zone": "zone-a",
            "rack": .string("r\(index / 4)"),
        ]
        let now = JSONTree.string(Date.now.formatted(.iso8601))
        let ready: JSONTree = [
            "type": "Ready", "status": "True", "reason": "KubeletReady", "message": "kubelet is posting ready status",
            "lastHeartbeatTime": now, "lastTransitionTime": now,
        ]
        return [
            "apiVersion": "v1", "kind": "Node", "metadata": ["name": .string(name), "labels": labels],
            "status": [
                "capacity": amounts, "allocatable": amounts, "conditions": [ready],
                "addresses": [
                    ["type": "InternalIP", "address": .string("10.0.\(index / 250).\(index % 250 + 1)")],
                    ["type": "Hostname", "address": .string(name)],
                ],
                "nodeInfo": [
                    "kubeletVersion": "v1.36.2", "osImage": "simulated", "kernelVersion": "simulated",
                    "containerRuntimeVersion": "simulated://1", "operatingSystem": "linux", "architecture": "amd64",
                ],
            ],
        ]
    }

    /// Reads objects from a JSON or YAML file.
    static func load(_ path: String) throws -> [JSONTree] {
        guard let data = try? Data(contentsOf: URL(filePath: path)) else {
            throw ValidationError("--load: \(path) cannot be read")
        }
        let contents = ManifestReader.read(Array(data), file: path)
        if let finding = contents.findings.first { throw ValidationError("--load: \(finding)") }
        return contents.objects.map { object in
            var tree = JSONTree(object.value)
            tree["apiVersion"] = .string(object.apiVersion)
            tree["kind"] = .string(object.kind)
            return tree
        }
    }

    /// Reads fault rules from a JSON or YAML file.
    static func faults(_ path: String) throws -> FaultRules {
        guard let data = try? Data(contentsOf: URL(filePath: path)) else {
            throw ValidationError("--faults: \(path) cannot be read")
        }
        let json = JSONTree(parsing: String(decoding: Array(data), as: UTF8.self))
        guard let tree = json ?? JSONTree(yaml: Array(data)) else {
            throw ValidationError("--faults: \(path) is neither JSON nor YAML")
        }
        do { return try FaultRules(tree) } catch { throw ValidationError("--faults: \(path): \(error)") }
    }

    /// An administrator's credentials for access over TLS.
    struct Access: Sendable {
        /// PEM text.
        var authority: [UInt8]
        var client: CertificateAuthority.Identity
    }

    /// - Parameter access: Nil if the server uses plain HTTP without authentication.
    static func writeKubeconfig(to path: String, address: String, _ access: Access?) {
        func encoded(_ bytes: [UInt8]) -> String { Data(bytes).base64EncodedString() }
        let authority = access.map { ", certificate-authority-data: \(encoded($0.authority))" } ?? ""
        let user =
            access.map {
                "client-certificate-data: \(encoded($0.client.certificate)), client-key-data: \(encoded($0.client.key))"
            } ?? ""
        let text = """
            apiVersion: v1
            kind: Config
            current-context: fake
            clusters:
            - name: fake
              cluster: {server: "\(address)"\(authority)}
            users:
            - name: fake
              user: {\(user)}
            contexts:
            - name: fake
              context: {cluster: fake, user: fake, namespace: default}

            """
        try? Data(text.utf8).write(to: URL(filePath: path), options: .atomic)
    }
}
