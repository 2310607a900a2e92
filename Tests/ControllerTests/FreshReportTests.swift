import ControlLoop
import PlanReport
import SchedulingModel
import TestSupport
import Testing

@testable import Controller

@Suite("A reader of the report")
struct FreshReportTests {
    @Test("waits for the analysis that was put off, unless the usual pause lasts", arguments: [true, false])
    func putOff(isPauseOver: Bool) async throws {
        let controller = Cluster().controller()
        let waiting = ObservedPod(state: .gpu("waits", count: 8), uid: "w", version: 1, mechanism: .binding)
        await controller.apply(.observed(ObservedCluster(nodes: [.gpu("cpu", count: 0)], pods: [waiting])))
        try await eventually("the first analysis ends") { await !controller.analysisJob.isStarted }
        let pod = PodState.gpu("web", count: 0, on: "cpu")
        #expect(await controller.readsPod(pod, isPauseOver: isPauseOver) == isPauseOver)
        await controller.endAnalyses()
    }
}

extension Controller {
    /// Whether a reader sees a pod that has arrived during the long pause.
    fileprivate func readsPod(_ pod: PodState, isPauseOver: Bool) async -> Bool {
        self.analysisJob.longestReaderWait = .seconds(60)
        self.loop.noteAnalysis(took: .milliseconds(300), untilMillis: self.nowMillis + (isPauseOver ? -1500 : 600_000))
        self.apply(.podChanged(ObservedPod(state: pod, uid: "u", version: 1, mechanism: .binding)))
        #expect(self.analysisJob.pause != nil)
        await self.refreshReport()
        return self.report?.snapshot.pods.contains { $0.key == pod.key } == true
    }

    fileprivate func endAnalyses() async {
        self.isStopping = true
        await self.endBackgroundWork()
    }
}
