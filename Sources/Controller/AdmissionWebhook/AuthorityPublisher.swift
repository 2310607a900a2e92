import FoundationEssentials
import KubernetesAPI
import KubernetesClient
import Services

/// Keeps this process's certificate authority in the `caBundle` of Berth's webhooks.
///
/// Each replica creates its own authority when it starts, and adds it to those of the others. So no key leaves a
/// process, and Berth needs no Secret. The oldest entries are dropped; a replica that still runs adds its own again
/// just before that.
struct AuthorityPublisher: Service {
    /// PEM text.
    let authority: [UInt8]
    let client: KubernetesClient
    /// Called when publishing fails, but not again for the same cause.
    let onProblem: @Sendable (String) -> Void

    static let bundleLimit = 16
    /// An upgrade of the chart may add a webhook, or replace the whole object, at any time.
    private static let interval = Duration.seconds(2)
    private static let path = ResourcePath(
        apiVersion: "admissionregistration.k8s.io/v1", plural: "mutatingwebhookconfigurations",
        name: AdmissionWebhook.name)

    func run() async throws {
        var lastProblem: String?
        repeat {
            do throws(KubernetesError) {
                try await self.publish()
                lastProblem = nil
            } catch {
                // After a conflict with another replica, the next round succeeds.
                guard error.status?.code != 409, !Task.isCancelled else { continue }
                if lastProblem != "\(error)" { self.onProblem("\(error)") }
                lastProblem = "\(error)"
            }
        } while (try? await Task.sleep(for: Self.interval)) != nil
    }

    /// Writes only if a webhook lacks the authority, or will soon.
    func publish() async throws(KubernetesError) {
        let object = JSONTree(try await self.client.get(Self.path).root)
        let changed = (object["webhooks"]?.elements ?? []).compactMap { webhook -> JSONTree? in
            guard let bundle = self.adding(to: webhook[path: ["clientConfig", "caBundle"]]?.string ?? "") else {
                return nil
            }
            return ["name": webhook["name"] ?? .null, "clientConfig": ["caBundle": .string(bundle)]]
        }
        guard !changed.isEmpty else { return }
        let version = object[path: ["metadata", "resourceVersion"]] ?? .null
        try await self.client.patch(
            Self.path, .strategic, ["metadata": ["resourceVersion": version], "webhooks": .array(changed)])
    }

    /// - Parameter bundle: PEM text in Base64, oldest certificate first.
    /// - Returns: Nil if the bundle has the authority, and is not about to drop it.
    private func adding(to bundle: String) -> String? {
        let own = Self.certificates(in: self.authority)
        let known = Self.certificates(in: Data(base64Encoded: bundle).map(Array.init) ?? [])
        guard !own.allSatisfy(known.suffix(Self.bundleLimit - 2).contains) else { return nil }
        return Data((known.filter { !own.contains($0) } + own).suffix(Self.bundleLimit).joined().utf8)
            .base64EncodedString()
    }

    /// The complete PEM blocks of the text.
    private static func certificates(in text: [UInt8]) -> [String] {
        var blocks: [String] = []
        var block = ""
        for line in String(decoding: text, as: UTF8.self).split(whereSeparator: \.isNewline) {
            block = (line.hasPrefix("-----BEGIN") ? "" : block) + line + "\n"
            if line.hasPrefix("-----END") { blocks.append(exchange(&block, with: "")) }
        }
        return blocks
    }
}
