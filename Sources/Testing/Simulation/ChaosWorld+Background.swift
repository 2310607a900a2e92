import ControlLoop
import SchedulingCycle
import SchedulingModel

/// Runs the analyses of the replicas. Their results are delayed, overtaken by later ones, or lost.
extension ChaosWorld {
    /// Passes an analysis to a loop, and keeps its contents out of the trace.
    struct AnalysisResult: CustomStringConvertible {
        let deliver: (inout ControlLoop) -> Void

        var description: String { "analysis" }
    }

    mutating func startAnalysis(of index: Int) {
        let time = self.now + self.replicas[index].clockOffset
        guard !self.replicas[index].isAnalyzing,
            let analysis = self.replicas[index].loop.takeAnalysisRequest(atMillis: time)?.run()
        else { return }
        self.replicas[index].isAnalyzing = true
        let result = AnalysisResult { $0.receive(analysis) }
        let generation = self.replicas[index].generation
        var end = self.now + Int64(self.generator.int(in: 1...40))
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

    mutating func receive(_ result: AnalysisResult, by index: Int, _ generation: Int) {
        guard self.replicas[index].isAlive, self.replicas[index].generation == generation else { return }
        result.deliver(&self.replicas[index].loop)
        self.apply(.tick, to: index)
    }

    mutating func endAnalysis(of index: Int, _ generation: Int) {
        guard self.replicas[index].isAlive, self.replicas[index].generation == generation else { return }
        self.replicas[index].isAnalyzing = false
        self.startAnalysis(of: index)
    }
}
