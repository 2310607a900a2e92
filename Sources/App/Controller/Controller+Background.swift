import ControlLoop
import SchedulingCycle

/// The state of the analyses: at most one runs at a time, with pauses in between.
struct BackgroundJob {
    var pace = WorkPace.analysis
    /// Whether a piece of work runs, or waits for the end of a pause.
    var isStarted = false
    var task: Task<Void, Never>?
    var pause: Task<Void, Never>?
    /// The longer pause of an analysis that nothing waits for.
    var routinePace = WorkPace.routineAnalysis
    var routinePause: Task<Void, Never>?
    /// What the readers of the report wait for. It ends with the analysis, or after `longestReaderWait`.
    var readerWait: Task<Void, Never>?
    /// Until when the work does not pause.
    var urgentUntil = ContinuousClock.now

    static let longestReaderWait: Duration = .seconds(2)

    /// Whether an analysis runs, or waits only because it is routine.
    var isDue: Bool { self.isStarted && (self.pace.nextStart.map { $0 <= .now } ?? true) }
}

/// Runs the slow work that the loop asks for, and passes the results back. Placements go on meanwhile.
extension Controller {
    func startBackgroundWork() {
        let (wantsAnalysis, isRoutine, isPurchaseDue): (Bool, Bool, Bool) = self.loop.read {
            ($0.wantsAnalysis, $0.isAnalysisRoutine, $0.isPurchaseDue)
        }
        if wantsAnalysis { self.startAnalysis() }
        if !isRoutine || isPurchaseDue { self.analysisJob.routinePause?.cancel() }
        if isPurchaseDue { self.analysisJob.pause?.cancel() }
    }

    /// Lets the analyses run without pauses for a while, so that an interrupted node's replacement is bought in time.
    func hurryAnalyses() {
        self.analysisJob.urgentUntil = .now + .seconds(15)
        self.analysisJob.pause?.cancel()
        self.analysisJob.routinePause?.cancel()
    }

    /// Brings `report` up to date for a reader while work waits. It ends a routine pause, but never the usual one.
    package func refreshReport() async {
        if self.analysisJob.isDue, self.analysisJob.readerWait == nil, self.loop.read({ $0.hasWaitingWork }) {
            self.analysisJob.routinePause?.cancel()
            self.analysisJob.readerWait = Task { try? await Task.sleep(for: BackgroundJob.longestReaderWait) }
        }
        await self.analysisJob.readerWait?.value
    }

    /// Waits for the work in progress. Call it only while the controller is stopping.
    func endBackgroundWork() async {
        self.analysisJob.pause?.cancel()
        self.analysisJob.routinePause?.cancel()
        await self.analysisJob.task?.value
        self.analysisJob = BackgroundJob()
    }

    private func startAnalysis() {
        var job = self.analysisJob
        guard !job.isStarted, !self.isStopping else { return }
        job.isStarted = true
        job.pause = job.urgentUntil > .now ? nil : Task { [pace = job.pace] in await pace.wait() }
        job.routinePause = job.pause != nil ? Task { [pace = job.routinePace] in await pace.wait() } : nil
        self.analysisJob = job
        let pauses = [job.pause, job.routinePause]
        self.analysisJob.task = Task {
            for pause in pauses { await pause?.value }
            guard !self.isStopping else { return }
            let before = self.analysisThread.cpuTime
            await self.analyze()
            // CPU time, because waiting for a busy machine should not earn a pause too.
            let time = self.analysisThread.cpuTime - before
            self.metrics.observe(.backgroundWork, ["analysis"], time.inSeconds)
            self.analysisJob.pace.took(time, until: .now)
            self.analysisJob.routinePace = .routineAnalysis
            self.analysisJob.routinePace.took(time, until: .now)
            self.analysisJob.isStarted = false
            self.analysisJob.readerWait.take()?.cancel()
            self.startBackgroundWork()
        }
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
