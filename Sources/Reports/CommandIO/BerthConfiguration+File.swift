package import BerthSettings
import KubernetesAPI

extension BerthConfiguration {
    /// Reads `berth.yaml`, or gives the defaults if there is no path.
    ///
    /// - Parameter report: Gets a line for each warning and error.
    /// - Throws: The first error, because a default in place of the intended setting might evict pods or buy nodes.
    package static func read(
        at path: String?, forController: Bool = false, report: (String) -> Void
    ) throws(InputError) -> BerthConfiguration {
        guard let path else { return BerthConfiguration() }
        let file = try InputFile(readingFrom: path)
        let read = BerthConfiguration.read(file.bytes, file: file.name, forController: forController)
        for finding in read.findings { report("\(finding.severity.rawValue): \(finding)\n") }
        if let first = read.findings.first(where: { $0.severity == .error }) {
            let place = first.field.map { "\($0): " } ?? ""
            throw InputError(path: path, found: place + first.found, expected: first.expected)
        }
        return read.configuration
    }
}
