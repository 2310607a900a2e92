import ControlLoop
import SchedulingCycle

/// The tasks of the analyses. At most one analysis runs at a time, and the loop says when the next may begin.
struct BackgroundJob {
    /// The analysis that runs.
    var task: Task<Void, Never>?
    /// The wait for the next one.
    var pause: (endMillis: Int64, task: Task<Void, Never>)?
    /// What the readers of the report wait for. It ends with the analysis, or after `longestReaderWait`.
    var readerWait: Task<Void, Never>?
    var longestReaderWait: Duration = .seconds(2)

    /// The explanation of a large backlog, with the pause before it.
    var explanation: Task<Void, Never>?

    /// Whether an analysis runs, or waits for the end of a pause.
    var isStarted: Bool { self.task != nil || self.pause != nil }
}

/// Runs the slow work that the loop asks for, and passes the results back. Placements go on meanwhile.
extension Controller {
    func startBackgroundWork() {
        guard self.analysisJob.task == nil, !self.isStopping else { return }
        let start: Int64? = self.loop.read { $0.nextAnalysisMillis }
        guard start != self.analysisJob.pause?.endMillis else { return }
        self.analysisJob.pause.take()?.task.cancel()
        guard let start else { return }
        let now: Int64 = self.nowMillis
        guard start > now else { return self.startAnalysis() }
        let wait: Task<Void, Never> = Task {
            try? await Task.sleep(for: .milliseconds(start - now))
            guard !Task.isCancelled else { return }
            self.analysisJob.pause = nil
            self.startBackgroundWork()
        }
        self.analysisJob.pause = (start, wait)
    }

    /// Brings `report` up to date for a reader while work waits.
    package func refreshReport() async {
        if self.analysisJob.isStarted, self.analysisJob.readerWait == nil,
            self.loop.hastenAnalysisForReader(atMillis: self.nowMillis)
        {
            let longest: Duration = self.analysisJob.longestReaderWait
            self.analysisJob.readerWait = Task { try? await Task.sleep(for: longest) }
            self.startBackgroundWork()
        }
        await self.analysisJob.readerWait?.value
    }

    /// Waits for the work in progress. Call it only while the controller is stopping.
    func endBackgroundWork() async {
        self.analysisJob.pause?.task.cancel()
        self.analysisJob.explanation?.cancel()
        await self.analysisJob.task?.value
        self.analysisJob = BackgroundJob()
    }

    private func startAnalysis() {
        self.analysisJob.task = Task {
            guard !self.isStopping else { return }
            let before = self.analysisThread.cpuTime
            await self.analyze()
            // CPU time, because waiting for a busy machine should not earn a pause too.
            let time = self.analysisThread.cpuTime - before
            self.metrics.observe(
                .backgroundWork, [self.loop.analysisScope == .whole ? "analysis" : "purchases"], time.inSeconds)
            self.loop.noteAnalysis(took: time, untilMillis: self.nowMillis)
            self.analysisJob.task = nil
            self.analysisJob.readerWait.take()?.cancel()
            self.startBackgroundWork()
            self.startExplanation()
        }
    }

    private func startExplanation() {
        guard self.analysisJob.explanation == nil, !self.isStopping,
            let start = self.loop.read({ $0.nextExplanationMillis })
        else { return }
        let wait: Int64 = max(start, self.nowMillis) - self.nowMillis
        self.analysisJob.explanation = Task {
            try? await Task.sleep(for: .milliseconds(wait))
            if !Task.isCancelled { await self.explain() }
            guard !Task.isCancelled else { return }
            self.analysisJob.explanation = nil
            self.startBackgroundWork()
            self.startExplanation()
        }
    }

    private func explain() async {
        guard let request = self.loop.takeExplanationRequest() else { return }
        let before: Duration = self.explanationThread.cpuTime
        let reasons: KnownReasons = await self.explanationThread.run { [request = consume request] in request.run() }
        guard !Task.isCancelled else { return }
        let time: Duration = self.explanationThread.cpuTime - before
        self.metrics.observe(.backgroundWork, ["explanation"], time.inSeconds)
        self.loop.receive(reasons, took: time, untilMillis: self.nowMillis)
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
