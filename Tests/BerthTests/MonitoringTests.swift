import Foundation
import Testing

/// Checks that the metrics named in the alert rules, the dashboard and the reference exist.
@Suite("Monitoring")
struct MonitoringTests {
    static let root = URL(filePath: #filePath).deletingLastPathComponent().deletingLastPathComponent()
        .deletingLastPathComponent()

    static func text(_ path: String) throws -> String {
        String(decoding: try Data(contentsOf: Self.root.appending(path: path)), as: UTF8.self)
    }

    /// Every name in the text that begins with `berth_`, without the suffixes of histograms.
    static func metrics(in text: String) -> Set<String> {
        Set(
            text.matches(of: /\bberth_[a-z_]+/).map { match in
                let name = String(match.output)
                let ending = ["_bucket", "_sum", "_count"].first(where: name.hasSuffix) ?? ""
                return String(name.dropLast(ending.count))
            })
    }

    /// The names of all metrics that the controller and the extender export.
    static func exported() throws -> Set<String> {
        let sources = Self.root.appending(path: "Sources")
        var names: Set<String> = []
        for module in ["Commands/Advising", "Controller"] {
            let folder = sources.appending(path: module)
            let files = FileManager.default.enumerator(at: folder, includingPropertiesForKeys: nil)
            for case let file as URL in files ?? .init() where file.pathExtension == "swift" {
                let text = String(decoding: try Data(contentsOf: file), as: UTF8.self)
                names.formUnion(text.matches(of: /["# ](berth_[a-z_]+)[" {\\]/).map { String($0.output.1) })
            }
        }
        return names
    }

    @Test("alerts and the dashboard use existing metrics only", arguments: ["alerts.yaml", "dashboard.json"])
    func used(file: String) throws {
        let used = Self.metrics(in: try Self.text("charts/berth/files/\(file)"))
        #expect(used.count > 5)
        #expect(used.subtracting(try Self.exported()) == [])
    }

    @Test(
        "the ServiceMonitor sends the token of an account that may get /metrics",
        arguments: ["charts/berth/templates", "manifests/components/service-monitor"])
    func token(folder: String) throws {
        let text: String = try Self.text("\(folder)/service-monitor.yaml")
        for line in [
            "credentials: {name: berth-metrics, key: token}", "kubernetes.io/service-account.name: berth-metrics",
            "nonResourceURLs: [/metrics]",
        ] {
            #expect(text.contains(line), "\(line)")
        }
    }

    @Test("the reference lists every metric, and says what to do about every alert")
    func documented() throws {
        let reference = try Self.text("docs/reference/metrics.md")
        #expect(try Self.exported().filter { !reference.contains("`\($0)`") } == [])
        let alerts = try Self.text("charts/berth/files/alerts.yaml").matches(of: /alert: (\w+)/).map(\.output.1)
        #expect(alerts.count > 5)
        #expect(alerts.filter { !reference.contains("| `\($0)` |") } == [])
    }
}
