import COpenSSL

/// SHA-256 and its message authentication code, from OpenSSL.
package enum SHA256Digest {
    package static func hash(_ bytes: [UInt8]) -> [UInt8] {
        var digest = [UInt8](repeating: 0, count: Int(SHA256_DIGEST_LENGTH))
        COpenSSL.SHA256(bytes, bytes.count, &digest)
        return digest
    }

    package static func authenticationCode(_ bytes: [UInt8], key: [UInt8]) -> [UInt8] {
        var digest = [UInt8](repeating: 0, count: Int(SHA256_DIGEST_LENGTH))
        var length = UInt32(0)
        HMAC(EVP_sha256(), key, Int32(key.count), bytes, bytes.count, &digest, &length)
        return digest
    }

    /// Lower-case hexadecimal.
    package static func hex(_ bytes: [UInt8]) -> String {
        let digits: [UInt8] = Array("0123456789abcdef".utf8)
        let text: [UInt8] = (0..<2 * bytes.count).map { index in
            let byte: UInt8 = bytes[index / 2]
            return digits[Int(index.isMultiple(of: 2) ? byte >> 4 : byte & 15)]
        }
        return String(decoding: text, as: UTF8.self)
    }
}
