import CommandIO
import FoundationEssentials
import ServingAdvisor

/// The advice as one HTML page without scripts, other files or requests.
struct AdvicePage {
    let report: AdviceReport

    var html: String {
        var body = "<h1>\(Self.escaped(self.title))</h1>"
        if let advice = self.report.advice {
            body += Self.paragraphs(self.report.trafficLines(advice.traffic))
            body += Self.paragraphs(Array(self.report.recommendations(advice).dropFirst()))
            body += self.charts(advice) + Self.table(advice)
        }
        // The full text output follows below the summary.
        body += "<details><summary>Everything, as text</summary><pre>\(Self.escaped(self.report.wide))</pre></details>"
        return """
            <!doctype html>
            <html lang="en">
            <head>
            <meta charset="utf-8">
            <meta name="viewport" content="width=device-width">
            <title>berth advise</title>
            <style>\(Self.style)</style>
            </head>
            <body>
            \(body)
            </body>
            </html>

            """
    }

    private var title: String {
        self.report.advice.map(self.report.recommendation) ?? "Training on \(self.report.training.place)"
    }

    private static func paragraphs(_ lines: [String]) -> String { lines.map { "<p>\(self.escaped($0))</p>" }.joined() }

    /// Escapes text from files and clusters, so that it is not interpreted as HTML.
    static func escaped(_ text: String) -> String {
        text.replacing("&", with: "&amp;").replacing("<", with: "&lt;").replacing(">", with: "&gt;")
            .replacing("\"", with: "&quot;")
    }

    // MARK: Charts

    private func charts(_ advice: Advice) -> String {
        let options = Self.drawn(advice)
        let start = advice.traffic.startSeconds
        let end = start + Int64(advice.traffic.durationSeconds)
        let hours = Double(advice.traffic.durationSeconds) / 3600
        let chart = { (title: String, lines: [TimeChart.Line]) in
            TimeChart(title: title, lines: lines, startSeconds: start, endSeconds: end).svg
        }
        let names = options.enumerated().map { index, option in
            "<li class=\"c\(index)\">\(Self.escaped(option.name))</li>"
        }
        return chart("Requests a second", [.init(name: "load", style: "load", values: advice.traffic.history)])
            + "<ul class=\"legend\">\(names.joined())</ul>"
            + chart(
                "Replicas or instances",
                options.enumerated().map { index, option in
                    .init(name: option.name, style: "c\(index)", values: option.figures?.history?.instances ?? [])
                })
            + chart(
                "Dollars an hour",
                options.enumerated().map { index, option in
                    let shares = option.figures?.history?.costShares ?? []
                    let perPoint = (option.figures?.dollarsPerMonth ?? 0) / 730 * hours
                    let length = hours / Double(max(1, shares.count))
                    return .init(name: option.name, style: "c\(index)", values: shares.map { $0 * perPoint / length })
                })
    }

    /// The options to draw: the recommended one, and the cheapest of each other kind.
    static func drawn(_ advice: Advice) -> [ServingOption] {
        let cheapest = { (belongs: (ServingOption.Kind) -> Bool) in
            advice.options.filter { $0.figures != nil && belongs($0.kind) }
                .min { ($0.figures?.dollarsPerMonth ?? 0) < ($1.figures?.dollarsPerMonth ?? 0) }
        }
        let others = [
            cheapest { $0 != .serverless && $0 != .both }, cheapest { $0 == .serverless }, cheapest { $0 == .both },
        ]
        var options = [advice.chosen].compactMap(\.self)
        for case let option? in others
        where !options.contains(where: { $0.name == option.name || $0.kind == option.kind }) {
            options.append(option)
        }
        return options
    }

    // MARK: Table

    private static func table(_ advice: Advice) -> String {
        let header = ["Option", "$ a month", "$ a million requests", "p50", "p99", "Cold starts", "GPU use"]
        let possible = advice.options.filter { $0.figures != nil }
        let rows = (possible + advice.options.filter { $0.figures == nil }).map { option -> String in
            let cells: [String]
            switch option.outcome {
            case .cannotRun(let refusal):
                return "<tr class=\"no\"><th>\(self.escaped(option.name))</th><td colspan=\"6\">"
                    + "not possible: \(self.escaped(AdviceReport.text(refusal)))</td></tr>"
            case .runs(let figures):
                cells = [
                    NumberText.number(figures.dollarsPerMonth, 2), NumberText.number(figures.dollarsPerMillion, 2),
                    NumberText.seconds(figures.latency.quantile(0.5)),
                    NumberText.seconds(figures.latency.quantile(0.99)),
                    NumberText.percent(figures.latency.coldShare), figures.gpuUse.map(NumberText.percent) ?? "-",
                ]
            }
            let mark = option.name == advice.chosen?.name ? " class=\"best\"" : ""
            return "<tr\(mark)><th>\(self.escaped(option.name))</th>\(cells.map { "<td>\($0)</td>" }.joined())</tr>"
        }
        return
            "<div class=\"wide\"><table><tr>\(header.map { "<th>\($0)</th>" }.joined())</tr>\(rows.joined())</table></div>"
    }

    private static let style = """
        :root{color-scheme:light dark;--ink:#12161c;--quiet:#4d5663;--line:#dde2e8;--page:#fff;--c0:#1f4fd1;--c1:#a84a00;--c2:#4d5663}
        @media(prefers-color-scheme:dark){:root{--ink:#eef1f5;--quiet:#a5afbd;--line:#2a303a;--page:#0f1217;--c0:#7fb0ff;--c1:#ffb454;--c2:#a5afbd}}
        body{font:15px/1.5 Inter,system-ui,sans-serif;color:var(--ink);background:var(--page);max-width:60rem;margin:2rem auto;padding:0 1rem}
        h1{font-size:1.4rem;line-height:1.3}p{margin:.2rem 0;color:var(--quiet)}svg{display:block;width:100%;height:auto;margin:1rem 0}
        svg text{font-size:12px;fill:var(--quiet)}svg .title{font-weight:600;fill:var(--ink)}svg .grid{stroke:var(--line)}
        svg path{fill:none;stroke-width:1.5}.load{stroke:var(--ink)}path.c0{stroke:var(--c0);stroke-width:2.5}
        path.c1{stroke:var(--c1);stroke-dasharray:6 3}path.c2{stroke:var(--c2);stroke-dasharray:2 3}path.c3{stroke:var(--ink);stroke-dasharray:8 2 2 2}
        .legend{display:flex;flex-wrap:wrap;gap:0 1.5rem;list-style:none;padding:0;margin:1rem 0 0}.legend li::before{content:"";display:inline-block;width:1.6rem;vertical-align:middle;margin-right:.4rem;border-top:3px solid var(--c0)}
        .legend .c1::before{border-top:2px dashed var(--c1)}.legend .c2::before{border-top:2px dotted var(--c2)}.legend .c3::before{border-top:2px dashed var(--ink)}
        .wide{overflow-x:auto}table{border-collapse:collapse;width:100%;font-variant-numeric:tabular-nums}th,td{padding:.35rem .6rem;border-bottom:1px solid var(--line);text-align:right}
        td{white-space:nowrap}th:first-child,.no td{text-align:left}.no{color:var(--quiet)}td+td,tr:not(:first-child) th{font-weight:400}tr.best th,tr.best td{font-weight:700}summary{margin:1.5rem 0 .5rem;cursor:pointer}pre{overflow-x:auto;font-size:13px}
        @media(max-width:600px){svg text{font-size:22px}}
        """
}
