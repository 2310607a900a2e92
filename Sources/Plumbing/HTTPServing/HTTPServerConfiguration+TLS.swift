import CMicroHTTPD

/// What libmicrohttpd leaves to its caller: to say why certificates are unusable, and to verify clients.
extension HTTPServerConfiguration.TLS {
    /// Why the certificates or the key cannot be used; nil if they can.
    var problem: String? {
        var credentials: gnutls_certificate_credentials_t?
        guard gnutls_certificate_allocate_credentials(&credentials) == 0 else { return "TLS is not available" }
        defer { gnutls_certificate_free_credentials(credentials) }
        let status = Self.withDatum(self.certificateChain) { chain in
            Self.withDatum(self.key) {
                gnutls_certificate_set_x509_key_mem(credentials, chain, $0, GNUTLS_X509_FMT_PEM)
            }
        }
        if status < 0 {
            return "the TLS certificate and key cannot be used: \(String(cString: gnutls_strerror(status)))"
        }
        guard let authorities = self.clientAuthorities else { return nil }
        let count = Self.withDatum(authorities) {
            gnutls_certificate_set_x509_trust_mem(credentials, $0, GNUTLS_X509_FMT_PEM)
        }
        return count > 0 ? nil : "the client authorities contain no certificate in PEM format"
    }

    /// Makes the session's handshake fail for a client that is not admitted. Call it before the handshake.
    func verifyClients(of session: gnutls_session_t) {
        guard self.clientAuthorities != nil else { return }
        gnutls_certificate_server_set_request(
            session, self.admitsAnonymousClients ? GNUTLS_CERT_REQUEST : GNUTLS_CERT_REQUIRE)
        gnutls_session_set_verify_function(session) { session in
            var count: UInt32 = 0
            // GnuTLS itself refuses a missing certificate if one is required.
            guard gnutls_certificate_get_peers(session, &count) != nil else { return 0 }
            var purpose = Array(GNUTLS_KP_TLS_WWW_CLIENT.utf8) + [0]
            var problems: UInt32 = 0
            let status = purpose.withUnsafeMutableBufferPointer { purpose in
                var demand = gnutls_typed_vdata_st(type: GNUTLS_DT_KEY_PURPOSE_OID, data: purpose.baseAddress, size: 0)
                return gnutls_certificate_verify_peers(session, &demand, 1, &problems)
            }
            return status == 0 && problems == 0 ? 0 : GNUTLS_E_CERTIFICATE_ERROR
        }
    }

    /// The verified certificate of the session's client in DER format; nil without one.
    func clientCertificate(of session: gnutls_session_t) -> [UInt8]? {
        var count: UInt32 = 0
        guard self.clientAuthorities != nil, let chain = gnutls_certificate_get_peers(session, &count), count > 0
        else { return nil }
        return Array(UnsafeBufferPointer(start: chain.pointee.data, count: Int(chain.pointee.size)))
    }

    private static func withDatum(_ bytes: [UInt8], _ body: (UnsafePointer<gnutls_datum_t>) -> Int32) -> Int32 {
        var bytes = bytes
        return bytes.withUnsafeMutableBufferPointer { bytes in
            withUnsafePointer(to: gnutls_datum_t(data: bytes.baseAddress, size: UInt32(clamping: bytes.count)), body)
        }
    }
}
