import ClusterReading
import ControlLoop
import KubernetesAPI
import KubernetesClient
import SchedulingModel

/// Writes the condition `berth.dev/Stoppable`. Without it, a pod keeps the protections of one that started before the guarantees.
extension Controller {
    /// Repeats the write until it succeeds, the pod is gone, or this replica no longer leads.
    func record(_ terms: StartTerms, of pod: PodTarget) {
        guard terms != .unrecorded else { return }
        self.startCall { controller in
            var pause: Duration = .seconds(1)
            while await controller.inTurn(.placement, about: pod.key, { await controller.write(terms, of: pod) })
                == false
            {
                try? await Task.sleep(for: pause)
                pause = min(pause * 2, .seconds(8))
            }
        }
    }

    /// - Returns: False if the write must be repeated.
    private func write(_ terms: StartTerms, of pod: PodTarget) async -> Bool {
        let condition: JSONTree = [
            "type": .string(ManifestObject.stoppableCondition), "status": terms == .stoppable ? "True" : "False",
            "reason": .string(terms.rawValue), "message": .string(terms.message),
            "lastTransitionTime": .string(Timestamp.wholeSeconds(Timestamp.now())),
        ]
        do throws(KubernetesError) {
            try await self.client.fenced(by: self.election.fence).patch(
                ResourcePath.pod(pod.key.namespace, pod.key.name).subresource("status"), .strategic,
                ["metadata": ["uid": .string(pod.uid)], "status": ["conditions": [condition]]])
            return true
        } catch {
            guard error.status?.code != 404, self.loop.isLeader, self.loop.pod(pod.key)?.uid == pod.uid else {
                return true
            }
            self.journal.log(
                .warning, "event or condition not written", [("object", "\(pod.key)"), ("error", "\(error)")])
            return error.status?.isFinal == true
        }
    }
}

extension StartTerms {
    fileprivate var message: String {
        switch self {
        case .stoppable: "Berth may stop this pod whenever it runs above its namespace's guarantee"
        case .brief: "Berth lets this pod finish, because its job ends within an hour"
        case .protected, .unrecorded: "Berth could not stop this pod when it started"
        }
    }
}
