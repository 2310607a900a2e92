/// A Kubernetes object that is parsed but not decoded yet.
public struct ManifestObject: Sendable {
    /// For example `v1` or `batch/v1`. Items of a typed list, such as a PodList, get the list's `apiVersion`.
    public let apiVersion: String
    public let kind: String
    /// Always a JSON object.
    public let value: JSONValue
    public let origin: ManifestOrigin
    /// `metadata.resourceVersion`; empty if the object is not from a server.
    public var resourceVersion: String

    /// - Parameter resourceVersion: Nil if it is in `value`.
    public init(
        apiVersion: String, kind: String, value: JSONValue, origin: ManifestOrigin, resourceVersion: String? = nil
    ) {
        self.apiVersion = apiVersion
        self.kind = kind
        self.value = value
        self.origin = origin
        self.resourceVersion = resourceVersion ?? value["metadata"]?["resourceVersion"]?.string ?? ""
    }

    /// The part of `apiVersion` before the slash; empty for the core group.
    public var group: String {
        guard let slash = self.apiVersion.utf8.firstIndex(of: UInt8(ascii: "/")) else { return "" }
        return String(self.apiVersion[..<slash])
    }

    /// The part of `apiVersion` after the slash.
    public var version: String {
        guard let slash = self.apiVersion.utf8.firstIndex(of: UInt8(ascii: "/")) else { return self.apiVersion }
        return String(self.apiVersion[self.apiVersion.utf8.index(after: slash)...])
    }

    /// For example `Pod ml/trainer-0` or `Node gpu-a1`. Missing metadata is left out.
    public var title: String {
        let metadata = self.value["metadata"]
        let name = metadata?["name"]?.string ?? metadata?["generateName"]?.string ?? "without a name"
        guard let namespace = metadata?["namespace"]?.string else { return "\(self.kind) \(name)" }
        return "\(self.kind) \(namespace)/\(name)"
    }

    /// Decodes the object as `type`.
    ///
    /// - Parameters:
    ///   - findings: Gets one finding for each unusable field.
    ///   - takingText: Whether `"3"` is accepted as a number and `"true"` as a boolean, which is common in
    ///     configuration files.
    /// - Returns: Nil if a required field is missing or invalid. `findings` then names the field.
    public func read<Object: ObjectReadable>(
        _ type: Object.Type, into findings: inout [Finding], takingText: Bool = false
    ) -> Object? {
        let session = ReadingSession(object: self, takesText: takingText)
        defer { findings += session.finish() }
        return Object(reading: ObjectReader(value: self.value, session: session))
    }
}

extension ManifestObject {
    /// `resourceVersion` as a number; 0 if it is not one. In practice, all API servers use numbers.
    package var revision: UInt64 { UInt64(self.resourceVersion) ?? 0 }
}
