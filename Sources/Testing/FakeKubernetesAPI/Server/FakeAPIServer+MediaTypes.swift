import HTTPTransport
import KubernetesAPI

extension FakeAPIServer {
    static let bodies = ["application/json", "application/yaml", "application/vnd.kubernetes.protobuf"]

    /// Chooses the format of the response. Refuses formats that a real server does not support with 406 or 415, and
    /// formats that only this server does not support with 501.
    mutating func negotiate(_ request: HTTPRequest, _ kind: ResourceKind) throws(APIFailure) -> MediaNegotiation {
        let known = kind.isCustom ? Array(Self.bodies.dropLast()) : Self.bodies
        let choices = MediaNegotiation.choices(request.headers["Accept"])
        guard let choice = choices.first(where: { self.isWritten($0, kind) }) else {
            guard kind.isCustom || choices.isEmpty else {
                throw .notCopied("\(kind.plural) in any of the forms that were asked for")
            }
            // A real API server returns no `details` if the media type is known and only one of its parameters is
            // unknown.
            let types = MediaNegotiation.clauses(request.headers["Accept"] ?? "").map(\.type)
            throw .notAcceptable(
                known.joined(separator: ", "), details: types.contains(where: Self.bodies.contains) ? nil : [:])
        }
        self.answerEncoding = choice.encoding
        try Self.checkBody(request, known)
        return choice
    }

    /// Whether the server can encode the kind in the requested format. Protobuf is not available for custom kinds, or
    /// for whole CustomResourceDefinitions.
    private func isWritten(_ choice: MediaNegotiation, _ kind: ResourceKind) -> Bool {
        guard choice.encoding == .protobuf else { return true }
        return !kind.isCustom && (choice.form != .whole || kind != .definitions)
    }

    private static func checkBody(_ request: HTTPRequest, _ known: [String]) throws(APIFailure) {
        guard ["POST", "PUT", "DELETE"].contains(request.method), !request.body.isEmpty else { return }
        let types = MediaNegotiation.clauses(request.headers["Content-Type"] ?? "").map(\.type)
        guard types.allSatisfy(known.contains) else {
            throw APIFailure(
                code: 415, reason: "UnsupportedMediaType",
                message: "the body of the request was in an unknown format - accepted media types include: "
                    + known.joined(separator: ", "))
        }
        guard types.contains("application/vnd.kubernetes.protobuf") else { return }
        guard request.body.starts(with: KubernetesProtobuf.prefix) else {
            throw .badRequest("provided data does not appear to be a protobuf message, expected prefix [107 56 115 0]")
        }
    }

    /// Converts an object or a list to the requested format.
    func formed(_ whole: JSONTree, _ target: RequestTarget, _ form: ObjectMediaForm) -> JSONTree {
        switch form {
        case .whole: whole
        case .metadataOnly(let version, _): Self.metadataOnly(whole, version)
        case .table(let version): self.table(whole, target, version)
        }
    }

    /// Reduces an object or a list to its metadata.
    private static func metadataOnly(_ whole: JSONTree, _ version: String) -> JSONTree {
        let apiVersion = JSONTree.string("meta.k8s.io/\(version)")
        guard case .array(let items)? = whole["items"] else {
            var part: JSONTree = ["kind": "PartialObjectMetadata", "apiVersion": apiVersion]
            part["metadata"] = whole["metadata"]
            return part
        }
        var list: JSONTree = ["kind": "PartialObjectMetadataList", "apiVersion": apiVersion]
        list["metadata"] = whole["metadata"]
        // `items` is null for an empty list, as in a real API server.
        list["items"] = items.isEmpty ? .null : .array(items.map { Self.metadataOnly($0, version) })
        return list
    }
}
