/// The GPUs and their cost over the time of a controller's history.
package struct PastUse: Sendable {
    package enum Measure: String, CaseIterable, Sendable {
        case gpus, usedGPUs, usdPerHour
        /// The part of `usdPerHour` that pays for the GPUs in use.
        case usedUSDPerHour
    }

    package struct Team: Hashable, Sendable {
        package var gpuHours = 0.0
        package var usd = 0.0
    }

    private static let stepLimit: Int64 = 120

    /// In seconds since 1970.
    package let span: Range<Int64>
    /// The time in which no controller recorded. It counts as if nothing had changed.
    private let gapSeconds: Int64
    private let stepSeconds: Int64
    /// By measure and step: the integral over the step's seconds.
    private var sums: [Measure: [Double]] = [:]
    package private(set) var teams: [String: Team] = [:]

    package init(span: Range<Int64>, gapSeconds: Int64) {
        self.span = span
        self.gapSeconds = gapSeconds
        self.stepSeconds = max(1, (Int64(span.count) + Self.stepLimit - 1) / Self.stepLimit)
        let stepCount = Int((Int64(span.count) + self.stepSeconds - 1) / self.stepSeconds)
        for measure in Measure.allCases { self.sums[measure] = Array(repeating: 0, count: stepCount) }
    }

    package mutating func addNode(gpus: Double, usdPerHour: Double, during time: Range<Int64>) {
        self.add(gpus, to: .gpus, during: time)
        self.add(usdPerHour, to: .usdPerHour, during: time)
    }

    package mutating func addPod(of team: String, gpus: Double, usdPerHour: Double, during time: Range<Int64>) {
        let hours = Double(time.clamped(to: self.span).count) / 3600
        guard hours > 0 else { return }
        self.add(gpus, to: .usedGPUs, during: time)
        self.add(usdPerHour, to: .usedUSDPerHour, during: time)
        self.teams[team, default: Team()].gpuHours += gpus * hours
        self.teams[team, default: Team()].usd += usdPerHour * hours
    }

    /// The integral over the whole time: GPU-hours or dollars.
    package func total(_ measure: Measure) -> Double { self.sums[measure, default: []].reduce(0, +) / 3600 }

    /// The mean in each step. The last step may be shorter.
    package func means(_ measure: Measure) -> [Double] {
        self.sums[measure, default: []].enumerated().map { $1 / Double(self.time(ofStep: $0).count) }
    }

    private func time(ofStep step: Int) -> Range<Int64> {
        let start: Int64 = self.span.lowerBound + Int64(step) * self.stepSeconds
        return start..<min(self.span.upperBound, start + self.stepSeconds)
    }

    private mutating func add(_ value: Double, to measure: Measure, during whole: Range<Int64>) {
        let time = whole.clamped(to: self.span)
        guard !time.isEmpty, var sums = self.sums.removeValue(forKey: measure) else { return }
        let first = Int((time.lowerBound - self.span.lowerBound) / self.stepSeconds)
        let last = Int((time.upperBound - 1 - self.span.lowerBound) / self.stepSeconds)
        for step in first...last {
            let part = time.clamped(to: self.time(ofStep: step))
            sums[step] += value * Double(part.upperBound - part.lowerBound)
        }
        self.sums[measure] = sums
    }

    var value: ReportValue {
        let frame: [ReportValue.Member] = [
            .init("start", .integer(self.span.lowerBound)), .init("end", .integer(self.span.upperBound)),
            .init("stepSeconds", .integer(self.stepSeconds)), .init("gapSeconds", .integer(self.gapSeconds)),
            .init("usd", .rounded(self.total(.usdPerHour))), .init("gpuHours", .rounded(self.total(.gpus))),
        ]
        let series: [ReportValue.Member] = Measure.allCases.map {
            ReportValue.Member($0.rawValue, .array(self.means($0).map(ReportValue.rounded)))
        }
        return .object(frame + series)
    }
}
