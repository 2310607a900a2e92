import CommandIO
import FoundationEssentials

/// Draws lines over time as SVG.
struct TimeChart {
    struct Line {
        var name: String
        /// The CSS class of the line.
        var style: String
        /// Values at equal distances.
        var values: [Double]
    }

    let title: String
    let lines: [Line]
    let startSeconds: Int64
    let endSeconds: Int64

    private static let (width, height, left, top, bottom) = (960.0, 200.0, 84.0, 32.0, 26.0)

    var svg: String {
        let most = Self.rounded(self.lines.flatMap(\.values).max() ?? 0)
        let x = { (share: Double) in Self.left + share * (Self.width - Self.left) }
        let y = { (value: Double) in
            Self.height - Self.bottom - value / most * (Self.height - Self.top - Self.bottom)
        }
        var parts = ["<text class=\"title\" x=\"0\" y=\"18\">\(self.title)</text>"]
        for value in [0, most / 2, most] {
            parts.append(
                "<line class=\"grid\" x1=\"\(Self.left)\" x2=\"\(Self.width)\" y1=\"\(y(value))\" y2=\"\(y(value))\"/>")
            parts.append(
                "<text x=\"\(Self.left - 8)\" y=\"\(y(value) + 4)\" text-anchor=\"end\">\(NumberText.number(value, 3))</text>"
            )
        }
        for (seconds, label) in self.times {
            let share = Double(seconds - self.startSeconds) / Double(max(1, self.endSeconds - self.startSeconds))
            parts.append("<text x=\"\(Self.short(x(share)))\" y=\"\(Self.height - 4)\">\(label)</text>")
        }
        for line in self.lines.reversed() where !line.values.isEmpty {
            let points = line.values.enumerated().map { index, value in
                "\(Self.short(x((Double(index) + 0.5) / Double(line.values.count)))) \(Self.short(y(value)))"
            }
            parts.append(
                "<path class=\"\(line.style)\" d=\"M\(points.joined(separator: "L"))\"><title>\(AdvicePage.escaped(line.name))</title></path>"
            )
        }
        return "<svg viewBox=\"0 0 \(Self.width) \(Self.height)\" role=\"img\" aria-label=\"\(self.title) over time\">"
            + parts.joined() + "</svg>"
    }

    /// At most eight time labels, at whole hours or days in UTC.
    private var times: [(seconds: Int64, label: String)] {
        let length = self.endSeconds - self.startSeconds
        let steps: [Int64] = [60, 300, 900, 3600, 10_800, 21_600, 86_400, 172_800, 604_800, 2_592_000]
        let step = steps.first { length / $0 < 8 } ?? length
        let first = (self.startSeconds + step - 1) / step * step
        return stride(from: first, to: self.endSeconds - length / 20, by: Int(max(1, step))).map { seconds in
            // The text has the form `2026-03-02T12:00:00Z`.
            let text = Date(timeIntervalSince1970: Double(seconds)).formatted(.iso8601)
            let time = text.dropFirst(11).prefix(5)
            return (seconds, step >= 86_400 || time == "00:00" ? String(text.prefix(10)) : String(time))
        }
    }

    /// Rounds up to 1, 2, 5 or 10 times a power of ten.
    static func rounded(_ value: Double) -> Double {
        guard value > 0, value.isFinite else { return 1 }
        var power = 1.0
        while power * 10 <= value { power *= 10 }
        while power > value { power /= 10 }
        return [1, 2, 5, 10].map { $0 * power }.first { $0 >= value } ?? value
    }

    private static func short(_ value: Double) -> String { String((value * 10).rounded() / 10) }
}
