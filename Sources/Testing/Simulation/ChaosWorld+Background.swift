import ControlLoop
import SchedulingCycle
import SchedulingModel

/// Runs the slow work of the replicas. Its results are delayed, overtaken by later ones, or lost.
extension ChaosWorld {
    enum Job: CaseIterable {
        case analysis
        case fillPlan
    }

    /// Passes a result to a loop.
    struct JobResult: CustomStringConvertible {
        let job: Job
        let deliver: (inout ControlLoop) -> Void

        var description: String { "\(self.job)" }
    }

    mutating func startJobs(of index: Int) {
        for job in Job.allCases where !self.replicas[index].runningJobs.contains(job) {
            guard let result = self.result(of: job, index) else { continue }
            self.replicas[index].runningJobs.insert(job)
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
            self.queue.schedule(.endJob(index, generation: generation, job), atMillis: end + 1)
        }
    }

    /// Nil if the loop does not want the work.
    private mutating func result(of job: Job, _ index: Int) -> JobResult? {
        switch job {
        case .analysis:
            let time = self.now + self.replicas[index].clockOffset
            guard let analysis = self.replicas[index].loop.takeAnalysisRequest(atMillis: time)?.run() else {
                return nil
            }
            return JobResult(job: job) { $0.receive(analysis) }
        case .fillPlan:
            guard let plan = self.replicas[index].loop.takeFillRequest()?.run() else { return nil }
            return JobResult(job: job) { $0.receive(plan) }
        }
    }

    mutating func receive(_ result: JobResult, by index: Int, _ generation: Int) {
        guard self.replicas[index].isAlive, self.replicas[index].generation == generation else { return }
        result.deliver(&self.replicas[index].loop)
        self.apply(.tick, to: index)
    }

    mutating func end(_ job: Job, of index: Int, _ generation: Int) {
        guard self.replicas[index].isAlive, self.replicas[index].generation == generation else { return }
        self.replicas[index].runningJobs.remove(job)
        self.startJobs(of: index)
    }
}
