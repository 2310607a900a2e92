import ControlLoop
import SchedulingCycle
import SchedulingModel

/// Runs the analyses of the replicas at the loop's own pace. Their results are delayed, overtaken by later ones, or lost.
extension ChaosWorld {
    /// Passes an analysis to a loop, and keeps its details out of the trace.
    struct AnalysisResult: CustomStringConvertible {
        let deliver: (inout ControlLoop) -> Void

        var description: String { "analysis" }
    }

    mutating func startAnalysis(of index: Int) {
        let time = self.now + self.replicas[index].clockOffset
        guard !self.replicas[index].isAnalyzing, let start = self.replicas[index].loop.nextAnalysisMillis else {
            return
        }
        guard start <= time else { return self.pause(index, untilMillis: start - self.replicas[index].clockOffset) }
        guard let analysis = self.replicas[index].loop.takeAnalysisRequest(atMillis: time)?.run() else { return }
        self.replicas[index].isAnalyzing = true
        let result = AnalysisResult { $0.receive(analysis) }
        let generation = self.replicas[index].generation
        var end = self.now + Int64(self.generator.int(in: 1...max(40, self.analysisMillis)))
        var arrival: Int64? = end
        switch self.isHealing ? -1 : self.generator.int(in: 0...19) {
        case 0, 1:
            self.count("slow work delayed")
            end += Int64(self.generator.int(in: 200...3000))
            arrival = end
        case 2:
            self.count("slow work overtaken")
            arrival = end + Int64(self.generator.int(in: 1...1000))
        case 3:
            self.count("slow work lost")
            arrival = nil
        default: break
        }
        if let arrival { self.queue.schedule(.receive(index, generation: generation, result), atMillis: arrival) }
        self.queue.schedule(.endAnalysis(index, generation: generation), atMillis: end + 1)
    }

    private mutating func pause(_ index: Int, untilMillis end: Int64) {
        guard exchange(&self.replicas[index].pauseEndMillis, with: end) != end else { return }
        self.queue.schedule(.endPause(index), atMillis: end)
    }

    mutating func receive(_ result: AnalysisResult, by index: Int, _ generation: Int) {
        guard self.replicas[index].isAlive, self.replicas[index].generation == generation else { return }
        let before: String? = self.options.keepsTrace ? self.replicas[index].loop.published?.waitsBrief : nil
        result.deliver(&self.replicas[index].loop)
        self.apply(.tick, to: index)
        if self.options.keepsTrace, let waits = self.replicas[index].loop.published?.waitsBrief, waits != before {
            self.note("replica \(index) finds \(waits)")
        }
    }

    mutating func endAnalysis(of index: Int, _ generation: Int) {
        guard self.replicas[index].isAlive, self.replicas[index].generation == generation else { return }
        self.replicas[index].isAnalyzing = false
        self.replicas[index].loop.noteAnalysis(
            took: .milliseconds(self.analysisMillis), untilMillis: self.now + self.replicas[index].clockOffset)
        self.explain(for: index)
        self.startAnalysis(of: index)
    }

    /// The result arrives while the next analyses run.
    private mutating func explain(for index: Int) {
        let (offset, end): (Int64, Int64) = (self.replicas[index].clockOffset, self.now + 1000)
        guard self.replicas[index].loop.nextExplanationMillis ?? .max <= self.now + offset,
            let reasons = self.replicas[index].loop.takeExplanationRequest()?.run()
        else { return }
        let result: AnalysisResult = AnalysisResult {
            $0.receive(reasons, took: .milliseconds(100), untilMillis: end + offset)
        }
        self.queue.schedule(.receive(index, generation: self.replicas[index].generation, result), atMillis: end)
    }
}

extension PublishedPlan {
    /// For traces: what the pods wait for, and what is reserved.
    fileprivate var waitsBrief: String {
        let waits: [String: [PendingPod]] = Dictionary(grouping: self.plan.pending) { pending in
            self.newNodes[pending.pod].map { "a new \($0)" } ?? pending.reason.rawValue
        }
        let parts: [String] =
            waits.map { "\($0.value.map(\.pod.name).sorted().joined(separator: " ")): \($0.key)" }.sorted()
            + self.plan.reservations.map { "\($0.name) reserves \($0.nodes) for \($0.cause)" }
        return parts.isEmpty ? "no waiting pod" : parts.joined(separator: "; ")
    }
}
