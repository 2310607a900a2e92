import FoundationEssentials
import HTTPServing
import KubernetesAPI
package import KubernetesClient
package import Services

/// The mutating admission webhook that adds Berth's scheduling gate to new pods, for clusters without
/// MutatingAdmissionPolicy.
///
/// It gates every pod that it is asked about. The API server selects these pods, with the same conditions as in the
/// admission policy. The webhook keeps no state, and never refuses a pod.
package struct AdmissionWebhook: Sendable {
    /// The name of the MutatingWebhookConfiguration, and of the Service through which the API server calls.
    static let name = "berth"

    private let gate: String

    package init(gate: String) { self.gate = gate }

    /// The server, with a new certificate, and the service that makes the API server trust this certificate.
    ///
    /// - Parameters:
    ///   - namespace: The namespace of the Service.
    ///   - onProblem: Called with the cause if the certificate cannot be published.
    package func services(
        host: String, port: Int, namespace: String, client: KubernetesClient,
        onReady: @escaping @Sendable (Int) -> Void = { _ in }, onProblem: @escaping @Sendable (String) -> Void
    ) throws -> [any Service] {
        let authority = try CertificateAuthority()
        let identity = try authority.server(hostName: "\(Self.name).\(namespace).svc")
        var configuration = HTTPServerConfiguration(
            host: host, port: port, tls: .init(certificateChain: identity.certificate, key: identity.key))
        // The API server accepts no pod above 3 MiB.
        configuration.bodyLimit = 4 << 20
        return [
            HTTPServer(configuration, onReady: onReady) { self.answer($0) },
            AuthorityPublisher(authority: authority.certificatePEM, client: client, onProblem: onProblem),
        ]
    }

    func answer(_ served: ServedRequest) -> ServedAnswer {
        guard served.method == "POST" else { return .text("only POST is supported\n", status: 405) }
        guard let review = served.body.withUnsafeBytes({ try? JSONDocument(parsing: $0) }),
            let request = review.root["request"], let uid = request["uid"]?.string
        else { return .text("the body is no AdmissionReview with a request.uid\n", status: 400) }
        var response: JSONTree = ["uid": .string(uid), "allowed": .boolean(true)]
        if let patch = self.patch(for: request) {
            response["patchType"] = "JSONPatch"
            response["patch"] = .string(Data(patch.bytes).base64EncodedString())
        }
        let answer: JSONTree = ["apiVersion": "admission.k8s.io/v1", "kind": "AdmissionReview", "response": response]
        var reply = ServedAnswer.json(answer.bytes)
        // An open connection would lead to this replica even after the Service has dropped it. The API server does not
        // repeat a call that the replica's exit cuts off, so that pod would pass without the gate.
        reply.headers.append((name: "Connection", value: "close"))
        return reply
    }

    /// Nil if the pod has the gate, or if the API server would refuse it with the gate.
    private func patch(for request: JSONValue) -> JSONTree? {
        guard request["operation"]?.string == "CREATE", request["kind"]?["kind"]?.string == "Pod",
            let spec = request["object"]?["spec"], (spec["nodeName"]?.string ?? "").isEmpty
        else { return nil }
        let gates = spec["schedulingGates"].map { JSONTree($0).elements } ?? []
        guard !gates.contains(where: { $0["name"]?.string == self.gate }) else { return nil }
        return [
            ["op": "add", "path": "/spec/schedulingGates", "value": .array(gates + [["name": .string(self.gate)]])]
        ]
    }
}
