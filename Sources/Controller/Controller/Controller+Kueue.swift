import ClusterImport
import ClusterReading
import ControlLoop
import KubernetesAPI
import KubernetesClient
import KueueAdmission
import SchedulingModel

/// The workloads that wait in Kueue. They are read again only after one of Kueue's objects or a namespace has changed.
struct QueuedWork {
    fileprivate var revision: UInt64 = 0
    fileprivate var known: (revision: UInt64, answers: [AdmissionAnswer]) = (0, [])
}

/// Watches and answers the ProvisioningRequests of Berth's class. The loop decides what the answers are.
extension Controller {
    private static let requestPlural = "provisioningrequests"

    var requestPath: ResourcePath? { self.paths.first { $0.plural == Self.requestPlural } }

    /// The requests and their templates, if one of Kueue's ProvisioningRequestConfigs names Berth's class.
    func requestPaths(among served: PlanningResources) async -> [ResourcePath] {
        let versions = ["v1", "v1beta1"].map { "autoscaling.x-k8s.io/\($0)" }
        guard !self.options.isDryRun, let version = versions.first(where: served.versions.contains),
            let configs = served.paths.first(where: { $0.plural == "provisioningrequestconfigs" }),
            (try? await self.client.list(configs))?.objects.contains(where: ProvisioningClass.isNamed) == true
        else { return [] }
        return [
            ResourcePath(apiVersion: "v1", plural: "podtemplates"),
            ResourcePath(apiVersion: version, plural: Self.requestPlural),
        ]
    }

    /// Passes on what the last import found about Kueue.
    func noteKueue(_ changes: ClusterCache.Changes) {
        self.loop.receive(self.observer.takeRequestChanges(), atMillis: self.nowMillis)
        guard self.paths.contains(where: { $0.apiVersion.hasPrefix(KueueCluster.group) }),
            [changes.objects, changes.removed].joined().contains(where: \.concernsQueues)
        else { return }
        self.queuedWork.revision += 1
        // The report of an analysis lists the workloads that wait in Kueue.
        self.loop.requestAnalysis()
        let isConfigured = changes.objects.contains { $0.kind == "ProvisioningRequestConfig" }
        if isConfigured, self.observer.answersRequests, self.requestPath == nil { self.discoveryPause?.cancel() }
    }

    func queuedWorkloads() async -> [AdmissionAnswer] {
        let (revision, cache, paths) = (self.queuedWork.revision, self.cache, self.paths)
        guard self.queuedWork.known.revision != revision else { return self.queuedWork.known.answers }
        let answers = await self.analysisThread.run { cache.queuedWorkloads(in: paths) }
        self.queuedWork.known = (revision, answers)
        return answers
    }

    func perform(_ writes: [StatusWrite]) {
        for write in writes { self.startCall { await $0.perform(write) } }
    }

    private func perform(_ write: StatusWrite) async {
        let finish: (isolated Controller) -> Void = { controller in
            controller.loop.finish(write, atMillis: controller.nowMillis)
            controller.sleepUntilDeadline()
        }
        guard let requests = self.requestPath else { return finish(self) }
        let subject = UnwatchedWrites.Subject(
            collection: requests, key: ManifestObject.Key(namespace: write.key.namespace, name: write.key.name))
        await self.inTurn(.placement) { await self.perform(write, on: subject) }
        self.whenWatched(subject, finish)
    }

    private func perform(_ write: StatusWrite, on subject: UnwatchedWrites.Subject) async {
        let (requests, key) = (subject.collection, subject.key)
        guard let object = self.cache.object(requests, key), object.uid == write.uid,
            ProvisioningClass.status(of: object) == write.replaced
        else { return }
        var path = requests
        (path.namespace, path.name, path.subresource) = (key.namespace, key.name, "status")
        let patch = ProvisioningClass.patch(write.status, of: object, at: Timestamp.wholeSeconds(Timestamp.now()))
        let request = ("request", "\(write.key)")
        do throws(KubernetesError) {
            let written = try await self.client.fenced(by: self.election.fence).patch(path, .merge, patch)
            self.writes.note(written, of: subject)
        } catch {
            self.metrics.add(.actions, ["provision", ActionPerformer.result(of: error).title])
            if ![404, 409].contains(error.status?.code) {
                self.journal.log(.warning, "provisioning request not answered", [request, ("error", "\(error)")])
            }
            return
        }
        self.metrics.add(.actions, ["provision", ActionResult.succeeded.title])
        if write.status.reason != write.replaced.reason || write.status.phase != write.replaced.phase {
            self.journal.log(
                .info, "provisioning request answered",
                [request, ("phase", "\(write.status.phase)"), ("reason", write.status.reason)])
        }
    }
}

extension ClusterCache {
    /// The workloads that wait in Kueue's queues. Slow for a long backlog.
    fileprivate func queuedWorkloads(in paths: [ResourcePath]) -> [AdmissionAnswer] {
        let own = paths.filter { $0.apiVersion.hasPrefix(KueueCluster.group + "/") }.flatMap(self.objects)
        guard !own.isEmpty else { return [] }
        return KueueCluster.waitingWorkloads(
            among: own + self.objects(ResourcePath(apiVersion: "v1", plural: "namespaces")))
    }
}

extension ManifestObject {
    fileprivate var concernsQueues: Bool { self.kind == "Namespace" || self.apiVersion.hasPrefix(KueueCluster.group) }
}
