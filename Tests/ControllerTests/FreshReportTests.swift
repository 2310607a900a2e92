import ControlLoop
import PlanReport
import SchedulingModel
import TestSupport
import Testing

@testable import Controller

@Suite("A reader of the report")
struct FreshReportTests {
    @Test(
        "gets the analysis that was put off, if work waits and the usual pause is over",
        arguments: [(true, true), (true, false), (false, true)])
    func putOff(hasWaitingWork: Bool, isPauseOver: Bool) async throws {
        let controller = Cluster().controller()
        let waiting = ObservedPod(state: .gpu("waits", count: 8), uid: "w", version: 1, mechanism: .binding)
        await controller.apply(
            .observed(ObservedCluster(nodes: [.gpu("cpu", count: 0)], pods: hasWaitingWork ? [waiting] : [])))
        try await eventually("the first analysis ends") { await !controller.analysisJob.isStarted }
        let pod = PodState.gpu("web", count: 0, on: "cpu")
        let job = await controller.putOffAnalysis(after: pod, isPauseOver: isPauseOver)
        #expect(job.routinePause?.isCancelled == false)

        await controller.refreshReport()
        let isRefreshed = hasWaitingWork && isPauseOver
        #expect(job.routinePause?.isCancelled == isRefreshed)
        // On a busy machine the reader's wait may end first.
        if isRefreshed { await job.task?.value }
        #expect(await controller.report?.snapshot.pods.contains { $0.key == pod.key } == isRefreshed)
        await controller.endAnalyses()
    }
}

extension Controller {
    fileprivate func putOffAnalysis(after pod: PodState, isPauseOver: Bool) -> BackgroundJob {
        self.analysisJob = BackgroundJob()
        self.analysisJob.routinePace.took(.seconds(1), until: .now + .seconds(600))
        if !isPauseOver { self.analysisJob.pace = self.analysisJob.routinePace }
        self.apply(.podChanged(ObservedPod(state: pod, uid: "u", version: 1, mechanism: .binding)))
        return self.analysisJob
    }

    fileprivate func endAnalyses() async {
        self.isStopping = true
        await self.endBackgroundWork()
    }
}
