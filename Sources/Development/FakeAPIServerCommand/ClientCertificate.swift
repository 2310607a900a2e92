import COpenSSL

/// Reads the user from a client certificate.
enum ClientCertificate {
    /// - Parameter der: A certificate that has already been verified.
    /// - Returns: Nil if the certificate has no common name.
    static func user(of der: [UInt8]) -> (name: String, groups: [String])? {
        var position: UnsafePointer<UInt8>?
        let certificate = der.withUnsafeBufferPointer { bytes -> OpaquePointer? in
            position = bytes.baseAddress
            return d2i_X509(nil, &position, bytes.count)
        }
        guard let certificate else { return nil }
        defer { X509_free(certificate) }
        let subject = X509_get_subject_name(certificate)
        let names = Self.values(NID_commonName, subject)
        return names.last.map { ($0, Self.values(NID_organizationName, subject)) }
    }

    private static func values(_ id: Int32, _ name: OpaquePointer?) -> [String] {
        var found: [String] = []
        var index = X509_NAME_get_index_by_NID(name, id, -1)
        while index >= 0 {
            let data = X509_NAME_ENTRY_get_data(X509_NAME_get_entry(name, index))
            let bytes = UnsafeBufferPointer(start: ASN1_STRING_get0_data(data), count: Int(ASN1_STRING_length(data)))
            found.append(String(decoding: bytes, as: UTF8.self))
            index = X509_NAME_get_index_by_NID(name, id, index)
        }
        return found
    }
}
