import ControlLoop
import PlanReport

/// Decides when a dry run estimates the gain of packing again. An estimate plans all running GPU pods several times.
struct PackingSchedule {
    var pace = WorkPace.packingEstimate
    /// Asks for an analysis at the end of the pause, because the cluster may be quiet by then. Nil unless the published
    /// estimate is older than its report.
    var refresh: Task<Void, Never>?
}

extension Controller {
    /// A new estimate for the report or, during a pause, the last one.
    func packing(of report: PlanReport) async -> PackingGain? {
        let refresh = self.packingSchedule.refresh.take()
        refresh?.cancel()
        if let start = self.packingSchedule.pace.nextStart, start > .now {
            self.packingSchedule.refresh = Task { [weak self] in
                do { try await Task.sleep(until: start) } catch { return }
                await self?.analyzeAgain()
            }
            return self.report?.packing
        }
        let (settings, earlier) = (self.observer.reportSettings, refresh == nil ? self.report : nil)
        let (packing, time) = await self.analysisThread.run {
            let watch = Stopwatch()
            var report = report
            report.estimatePacking(settings, after: earlier)
            return (report.packing, watch.cpuTime)
        }
        self.packingSchedule.pace.took(time, until: .now)
        return packing
    }

    private func analyzeAgain() {
        self.loop.requestAnalysis()
        self.startBackgroundWork()
    }
}
