extension Unicode.Scalar {
    var isDigit: Bool { ("0"..."9").contains(self) }
    var isHexDigit: Bool { self.properties.isASCIIHexDigit }
    /// Whether it is an ASCII letter, a digit or an underscore.
    var isInWord: Bool { self.isDigit || self == "_" || self.isASCII && self.properties.isAlphabetic }
    var isSpace: Bool { " \t\n\u{0c}\r".unicodeScalars.contains(self) }
}
