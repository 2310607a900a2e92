import KubernetesAPI

/// Times as stored in objects: in UTC, with six decimal places or none. Nil if the text is invalid.
enum ObjectTime {
    static func seconds(_ text: String) -> String? { RFC3339.seconds(text).map(FakeAPIServer.timestamp) }

    /// For leases and events. Only times with exactly six decimal places are valid.
    static func microseconds(_ text: String) -> String? {
        guard let point = text.firstIndex(of: "."), let seconds = Self.seconds(text) else { return nil }
        let digits = text[point...].dropFirst().prefix { $0.isNumber }
        return digits.count == 6 ? "\(seconds.dropLast()).\(digits)Z" : nil
    }
}
