import ControlLoop
import SchedulingCycle

/// The state of one kind of slow work: at most one piece runs at a time, with pauses in between.
struct BackgroundJob {
    enum Kind: String {
        case analysis
        case fillPlan = "fill_plan"
    }

    var pace: WorkPace
    /// Whether a piece of work runs, or waits for the end of a pause.
    var isStarted = false
    var task: Task<Void, Never>?
    var pause: Task<Void, Never>?
    /// The longer pause of an analysis that nothing waits for.
    var routinePace = WorkPace.routineAnalysis
    var routinePause: Task<Void, Never>?
    /// Until when the work does not pause.
    var urgentUntil = ContinuousClock.now

    init(_ kind: Kind) { self.pace = kind == .analysis ? .analysis : .fillPlan }
}

/// Runs the slow work that the loop asks for, and passes the results back. Placements go on meanwhile.
extension Controller {
    func startBackgroundWork() {
        let (wantsAnalysis, isRoutine, wantsFillPlan): (Bool, Bool, Bool) = self.loop.read {
            ($0.wantsAnalysis, $0.isAnalysisRoutine, $0.wantsFillPlan)
        }
        if wantsAnalysis { self.start(.analysis) }
        if !isRoutine { self.jobs[.analysis]?.routinePause?.cancel() }
        if wantsFillPlan { self.start(.fillPlan) }
    }

    /// Lets the analyses run without pauses for a while, so that an interrupted node's replacement is bought in time.
    func hurryAnalyses() {
        self.jobs[.analysis, default: BackgroundJob(.analysis)].urgentUntil = .now + .seconds(15)
        self.jobs[.analysis]?.pause?.cancel()
        self.jobs[.analysis]?.routinePause?.cancel()
    }

    /// Waits for the work in progress. Call it only while the controller is stopping.
    func endBackgroundWork() async {
        for job in self.jobs.values {
            job.pause?.cancel()
            job.routinePause?.cancel()
            await job.task?.value
        }
        self.jobs = [:]
    }

    private func start(_ kind: BackgroundJob.Kind) {
        var job = self.jobs[kind] ?? BackgroundJob(kind)
        guard !job.isStarted, !self.isStopping else { return }
        job.isStarted = true
        job.pause = job.urgentUntil > .now ? nil : Task { [pace = job.pace] in await pace.wait() }
        job.routinePause =
            kind == .analysis && job.pause != nil ? Task { [pace = job.routinePace] in await pace.wait() } : nil
        self.jobs[kind] = job
        let pauses = [job.pause, job.routinePause]
        self.jobs[kind]?.task = Task {
            for pause in pauses { await pause?.value }
            guard !self.isStopping else { return }
            let thread = kind == .analysis ? self.analysisThread : self.fillThread
            let before = thread.cpuTime
            switch kind {
            case .analysis: await self.analyze()
            case .fillPlan: await self.planFill()
            }
            // CPU time, because waiting for a busy machine should not earn a pause too.
            let time = thread.cpuTime - before
            self.metrics.observe(.backgroundWork, [kind.rawValue], time.inSeconds)
            self.jobs[kind]?.pace.took(time, until: .now)
            self.jobs[kind]?.routinePace = .routineAnalysis
            self.jobs[kind]?.routinePace.took(time, until: .now)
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
