import ClusterImport
import ControlLoop
import Foundation
import KubernetesAPI
import SchedulingCycle
import SchedulingModel
import Testing

@testable import Controller

/// Shows the loop what real operators have done. Its calls succeed, but change no object.
struct OperatorRecording: LoopWorld {
    var loop: ControlLoop
    var events: [Event] = []
    var records = RecordsInMemory()
    private(set) var nowMillis: Int64
    private(set) var placed: Set<PodKey> = []
    private(set) var nominated: Set<PodKey> = []
    private(set) var evicted: Set<PodKey> = []
    private(set) var notified: Set<PodKey> = []
    private let observer = ClusterObserver(configuration: BerthConfiguration())
    private var rest: ArraySlice<(millis: Int64, isGone: Bool, object: ManifestObject)> = []

    /// Begins to lead at this second of the recording.
    init(
        _ name: String, at second: Int64, guarantee: Int? = nil, gatesLauncher: Bool = false, leads: Bool = true,
        nominates: Bool = false
    ) throws {
        for line in try Self.lines(of: name) {
            var event = try #require(JSONTree(parsing: String(line)))
            if gatesLauncher, event[path: ["object", "kind"]] == "Pod", line.contains(#"job-role":"launcher"#) {
                event[path: ["object", "spec", "schedulerName"]] = "berth"
            }
            let seconds = try #require(Double(line.drop { !$0.isNumber }.prefix { $0 != "," }))
            for object in ManifestReader.read(event["object"]?.text ?? "", file: name).objects {
                self.rest.append((Int64(seconds * 1000), event["type"] == "DELETED", object.trimmed()))
            }
        }
        let first = try #require(self.rest.first { $0.object.kind == "Pod" })
        let created = try #require(
            first.object.value["metadata"]?["creationTimestamp"]?.string.flatMap(RFC3339.seconds))
        var configuration = ControlLoopConfiguration.controllerDefaults
        (configuration.epochMillis, configuration.nominatesReleases) = (created * 1000 - first.millis, nominates)
        configuration.planner.queue.guarantees["\(name)-others"] = guarantee
        (self.loop, self.nowMillis) = (ControlLoop(configuration: configuration), second * 1000)
        var present: [String: ManifestObject] = [:]
        while self.rest.first?.millis ?? .max < self.nowMillis, let event = self.rest.popFirst() {
            present[event.object.uid] = event.isGone ? nil : event.object
        }
        // Not every recording has the node of launchers and heads.
        if !present.values.contains(where: { $0.key.name == "cpu" }) {
            let node =
                "{apiVersion: v1, kind: Node, metadata: {name: cpu}, status: {allocatable: {cpu: 96, memory: 1Ti, pods: 110}}}"
            present["cpu"] = ManifestReader.read(node, file: name).objects.first
        }
        let all = ClusterCache.Changes(objects: Array(present.values))
        self.events = self.observer.observe(all) + (leads ? [.leadershipGained] : [])
        self.loop.receive(self.observer.ownerChanges(all).update, atMillis: self.nowMillis)
        self.settle()
    }

    private static func lines(of name: String) throws -> [Substring] {
        let (process, pipe) = (Process(), Pipe())
        let file = URL(filePath: #filePath).deletingLastPathComponent().appending(
            path: "../Fixtures/operators/\(name).jsonl.gz")
        (process.executableURL, process.arguments) = (URL(filePath: "/usr/bin/env"), ["gzip", "-dc", file.path])
        process.standardOutput = pipe
        try process.run()
        return String(decoding: pipe.fileHandleForReading.readDataToEndOfFile(), as: UTF8.self).split(separator: "\n")
    }

    /// Leaves out what the recorded Berth has done to waiting pods, and its evictions.
    mutating func play(until second: Int64) {
        while self.rest.first?.millis ?? .max < second * 1000, let (millis, isGone, object) = self.rest.popFirst() {
            self.pass(untilMillis: millis)
            let pod =
                object.kind == "Pod"
                ? self.loop.pod(PodKey(namespace: object.key.namespace, name: object.key.name)) : nil
            if pod?.uid == object.uid,
                pod?.state.node == nil || JSONTree(object.value).text.contains("EvictionByEvictionAPI")
            {
                continue
            }
            let changes = ClusterCache.Changes(objects: isGone ? [] : [object], removed: isGone ? [object] : [])
            self.events = self.observer.observe(changes)
            let owners = self.observer.ownerChanges(changes)
            self.loop.receive(owners.update, atMillis: self.nowMillis)
            self.settle()
        }
        self.pass(untilMillis: second * 1000)
    }

    mutating func pass(untilMillis end: Int64) {
        while let next = self.loop.nextDeadlineMillis, next <= end {
            self.nowMillis = next
            self.settle()
        }
        self.nowMillis = max(end, self.nowMillis)
    }

    mutating func perform(_ action: Action) {
        switch action.kind {
        case .bind, .release: self.placed.insert(action.target.key)
        case .evict: self.evicted.insert(action.target.key)
        case .nominate where self.loop.configuration.nominatesReleases: self.nominated.insert(action.target.key)
        case .nominate, .read: return
        }
        self.events.append(.finished(action.id, .succeeded))
    }

    mutating func perform(_ action: PoolAction) {
        if case .mark(let pod, _) = action.kind { self.notified.insert(pod.key) }
    }

    /// The stop costs of the job's pods with GPUs.
    var costs: [StopCost] {
        self.loop.podUIDs.keys.filter { $0.name.hasPrefix("job") }.compactMap { self.loop.pod($0)?.state }
            .filter(\.usesDevices).map(\.stopCost)
    }
}
