import CPageFiles

/// Creates an HTML page with the plan. It needs no other files, and only sends requests to its own server.
public enum PlanPage {
    /// - Parameter document: The page's data as JSON. Text in it is never interpreted as HTML.
    public static func html(document: String) -> String { Self.html(document: document, linksComparison: false) }

    package static func html(document: String, linksComparison: Bool, isDryRun: Bool = false) -> String {
        let link = #"<a href="compare" title="The bill and the waits, with and without Berth">Compare</a>"#
        let parts = [
            "page.css": String(cString: berth_page_style()),
            "script": String(cString: berth_page_script()),
            "document": Self.escaped(document),
            "mode": isDryRun
                ? #"<p id="dry-run"><b>Dry run.</b> Berth gives no pod a node, and gated pods stay gated.</p>"# : "",
            "links": linksComparison ? link : "",
        ]
        return Self.fill(String(cString: berth_page_html()), with: parts)
    }

    /// The page that compares a history with Berth's replay.
    package static func comparison(document: String) -> String {
        let parts = [
            "page.css": String(cString: berth_comparison_style()),
            "script": String(cString: berth_comparison_script()),
            "document": Self.escaped(document),
        ]
        return Self.fill(String(cString: berth_comparison_html()), with: parts)
    }

    private static func fill(_ template: String, with parts: [String: String]) -> String {
        var rest = template[...]
        var page = ""
        while let start = rest.firstRange(of: "{{"), let end = rest[start.upperBound...].firstRange(of: "}}") {
            page += rest[..<start.lowerBound]
            page += parts[String(rest[start.upperBound..<end.lowerBound])] ?? ""
            rest = rest[end.upperBound...]
        }
        return page + rest
    }

    /// Escapes `<`, so that the JSON cannot end its HTML element. In JSON, `<` occurs only in strings, where `\u003c`
    /// means the same.
    private static func escaped(_ document: String) -> String {
        var bytes: [UInt8] = []
        bytes.reserveCapacity(document.utf8.count)
        for byte in document.utf8 {
            if byte == UInt8(ascii: "<") { bytes += Array(#"\u003c"#.utf8) } else { bytes.append(byte) }
        }
        return String(decoding: bytes, as: UTF8.self)
    }
}
