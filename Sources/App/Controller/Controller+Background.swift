import ControlLoop
import SchedulingCycle

/// The state of one kind of slow work: at most one piece runs at a time, with pauses in between.
struct BackgroundJob {
    enum Kind: String {
        case analysis
        case fillPlan = "fill_plan"
    }

    var pace = WorkPace.background
    /// Whether a piece of work runs, or waits for the end of a pause.
    var isStarted = false
}

/// Runs the slow work that the loop asks for, and passes the results back. Placements go on meanwhile.
extension Controller {
    func startBackgroundWork() {
        if self.loop.wantsAnalysis { self.start(.analysis) }
        if self.loop.wantsFillPlan { self.start(.fillPlan) }
    }

    private func start(_ kind: BackgroundJob.Kind) {
        var job = self.jobs[kind] ?? BackgroundJob()
        guard !job.isStarted, !self.isStopping else { return }
        job.isStarted = true
        self.jobs[kind] = job
        Task { [pace = job.pace] in
            await pace.wait()
            guard !self.isStopping else { return }
            let time = await ContinuousClock().measure {
                switch kind {
                case .analysis: await self.analyze()
                case .fillPlan: await self.planFill()
                }
            }
            self.metrics.observe(.backgroundWork, [kind.rawValue], time.inSeconds)
            self.jobs[kind]?.pace.took(time, until: .now)
            self.jobs[kind]?.isStarted = false
            self.startBackgroundWork()
        }
    }

    private func planFill() async {
        guard let request = self.loop.takeFillRequest() else { return }
        let result = await self.fillThread.run { request.run() }
        self.loop.receive(result)
    }

    private func analyze() async {
        guard let request = self.loop.takeAnalysisRequest(atMillis: self.nowMillis) else { return }
        let analysis = await self.analysisThread.run { [request = consume request] in request.run() }
        guard !self.isStopping else { return }
        let before = self.loop.published?.cycle
        self.loop.receive(analysis)
        self.apply(.tick)
        guard let published = self.loop.published, published.cycle != before else { return }
        await self.note(published)
        self.reportStatus()
    }
}
