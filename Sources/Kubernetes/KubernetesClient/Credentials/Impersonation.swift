public import HTTPTransport
import KubernetesAPI

/// The user that the API server is asked to impersonate, as set by `as` and related fields of a kubeconfig. The client
/// then has that user's permissions.
public struct Impersonation: Sendable, Equatable {
    public var user: String
    public var uid: String?
    public var groups: [String]
    /// Every key with its values, in kubeconfig order.
    public var extra: [(key: String, values: [String])]

    public init(
        user: String, uid: String? = nil, groups: [String] = [], extra: [(key: String, values: [String])] = []
    ) {
        self.user = user
        self.uid = uid
        self.groups = groups
        self.extra = extra
    }

    public static func == (lhs: Self, rhs: Self) -> Bool { lhs.headers == rhs.headers }

    /// The headers added to every request.
    public var headers: HTTPHeaders {
        var headers: HTTPHeaders = ["Impersonate-User": self.user]
        if let uid = self.uid { headers.add("Impersonate-Uid", uid) }
        for group in self.groups { headers.add("Impersonate-Group", group) }
        for (key, values) in self.extra {
            for value in values { headers.add("Impersonate-Extra-" + Self.escaped(key), value) }
        }
        return headers
    }

    /// Percent-encodes characters that are not allowed in a header name, and the percent sign, as client-go does.
    private static func escaped(_ key: String) -> String {
        let digits = Array("0123456789ABCDEF")
        return key.utf8.reduce(into: "") { text, byte in
            if Self.isPlain(byte) {
                text.unicodeScalars.append(Unicode.Scalar(byte))
            } else {
                text += "%\(digits[Int(byte >> 4)])\(digits[Int(byte & 15)])"
            }
        }
    }

    private static func isPlain(_ byte: UInt8) -> Bool {
        switch byte {
        case UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
            UInt8(ascii: "a")...UInt8(ascii: "z"):
            true
        default: "!#$&'*+-.^_`|~".utf8.contains(byte)
        }
    }
}

extension Impersonation {
    /// - Returns: Nil if the kubeconfig's user impersonates no one.
    /// - Throws: `credentials` if a group, UID or extra value is given without a user. If these fields were ignored,
    ///   the client would have all permissions of the authenticated user.
    init?(_ user: KubeconfigEntry) throws(KubernetesError) {
        let groups = user.value["as-groups"]?.elements.compactMap(\.string) ?? []
        var extra: [(key: String, values: [String])] = []
        if case .object(let members) = user.value["as-user-extra"] {
            extra = members.map { ($0.key, $0.value.elements.compactMap(\.string)) }
        }
        let uid = user.text("as-uid")
        guard let name = user.text("as") else {
            guard groups.isEmpty, extra.isEmpty, uid == nil else {
                throw .credentials("found as-groups, as-uid or as-user-extra without `as` in the kubeconfig")
            }
            return nil
        }
        self.init(user: name, uid: uid, groups: groups, extra: extra)
    }
}
