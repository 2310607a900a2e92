package import CommandIO
import Inspection
import KubernetesAPI
import KubernetesClient
import Primitives
import SchedulingModel

/// Runs `berth drain`: marks nodes, and says when they will be empty. Repeating it is safe.
///
/// It also writes the taint for other schedulers, because a controller that buys no nodes may not change any.
package struct DrainRun: Sendable {
    package enum Change: Sendable {
        /// - Parameter seconds: Since 1970; nil for as soon as the nodes are free.
        case drain(bySeconds: Int64?)
        case undo
    }

    private let names: [String]
    private let selector: String?
    private let change: Change
    private let isDryRun: Bool
    private let atSeconds: Int64
    /// Called with a description at the start of each step.
    package var progress: @Sendable (String) -> Void = { _ in }

    /// How often the patch of a node is tried while other components change it.
    private static let attemptLimit: Int = 5

    package init(names: [String], selector: String?, _ change: Change, isDryRun: Bool, atSeconds: Int64) {
        self.names = names.map { $0.hasPrefix("node/") ? String($0.dropFirst(5)) : $0 }
        self.selector = selector
        self.change = change
        self.isDryRun = isDryRun
        self.atSeconds = atSeconds
    }

    package func respond(kubeconfig: String?, context: String?) async -> CommandResponse {
        await .fromCluster(kubeconfig: kubeconfig, context: context, self.respond(from:))
    }

    /// Changes nothing unless all nodes exist. A failed change does not stop the others.
    func respond(from client: KubernetesClient) async throws(KubernetesError) -> CommandResponse {
        if self.names.isEmpty, self.selector == nil { return try await self.present(from: client) }
        let listed: Set<String>
        do throws(KubernetesError) {
            listed = Set(
                try await client.list(.nodes, ListSelection(labelSelector: self.selector)).objects.map(\.key.name))
        } catch {
            guard error.status?.code == 400, let selector = self.selector else { throw error }
            return .failed(.badInput, ["error: the API server refuses the selector \(selector): \(error)"])
        }
        let nodes: [String] = (self.selector == nil ? Set(self.names) : listed).sorted()
        if let missing = nodes.first(where: { !listed.contains($0) }) {
            return .failed(.badInput, ["error: found no node \(missing), so nothing was changed"])
        }
        if nodes.isEmpty { return .failed(.badInput, ["error: no node matches \(self.selector ?? "")"]) }
        var (changed, warnings, errors): ([String], [String], [String]) = ([], [], [])
        for node in nodes {
            do throws(KubernetesError) {
                if !self.isDryRun, let time = try await self.write(on: node, client) {
                    warnings.append("warning: node \(node) was to be empty by \(time); this drain replaces that time")
                }
                changed.append(node)
            } catch { errors.append("error: node \(node) was not changed: \(error)") }
        }
        var response: CommandResponse = await self.outcome(for: changed, client)
        response.standardError += SafeText.lines(warnings + errors)
        response.status = errors.isEmpty ? .success : .unavailable
        return response
    }

    /// The forecast for the nodes that are drained now.
    private func present(from client: KubernetesClient) async throws(KubernetesError) -> CommandResponse {
        var request: PlanRun.Request = PlanRun.Request(atSeconds: self.atSeconds)
        request.drain = ([], NodeDeparture.whenFree)
        return try await LivePlan(run: PlanRun(request: request, progress: self.progress)).respond(from: client)
    }

    private func outcome(for nodes: [String], _ client: KubernetesClient) async -> CommandResponse {
        let note: String = self.isDryRun ? "A dry run: nothing was changed.\n" : ""
        guard case .drain(let seconds) = self.change, !nodes.isEmpty else {
            let lines: [String] = nodes.map {
                "node \($0) \(self.isDryRun ? "would no longer be" : "is no longer") drained"
            }
            return CommandResponse(standardOutput: note + SafeText.lines(lines), status: .success)
        }
        var request: PlanRun.Request = PlanRun.Request(atSeconds: self.atSeconds)
        request.drain = (nodes.map { NodeName($0) }, seconds ?? NodeDeparture.whenFree)
        var response: CommandResponse
        do throws(KubernetesError) {
            response = try await LivePlan(run: PlanRun(request: request, progress: self.progress)).respond(from: client)
        } catch {
            response = .failed(
                .unavailable, ["warning: there is no forecast, because the cluster cannot be read: \(error)"])
        }
        if response.standardOutput.isEmpty, !self.isDryRun {
            response.standardOutput = SafeText.lines(nodes.map { "node \($0) is drained" })
        }
        response.standardOutput = note + response.standardOutput
        return response
    }

    /// The patch replaces all taints, so it fails if the node has changed since it was read.
    ///
    /// - Returns: The time of an earlier drain, if this drain has replaced it.
    private func write(
        on name: String, _ client: KubernetesClient, attempt: Int = 1
    ) async throws(KubernetesError) -> String? {
        let node: JSONTree = JSONTree(try await client.get(.node(name)).root)
        var taints: [JSONTree] =
            node["spec"]?["taints"]?.elements.filter { $0["key"]?.string != Taint.drainedKey } ?? []
        var value: JSONTree = .null
        if case .drain(let seconds) = self.change {
            let taint: Taint = .drained(bySeconds: seconds ?? NodeDeparture.whenFree, atSeconds: self.atSeconds)
            taints.append(["key": .string(taint.key), "effect": .string(taint.effect.rawValue)])
            value = .string(seconds.map { UTCCalendar.text(secondsSince1970: $0) } ?? "true")
        }
        let metadata: JSONTree = [
            "resourceVersion": node["metadata"]?["resourceVersion"] ?? .null,
            "annotations": .object([.init(NodeDeparture.drainKey, value)]),
        ]
        do throws(KubernetesError) {
            try await client.patch(.node(name), .merge, ["metadata": metadata, "spec": ["taints": .array(taints)]])
        } catch {
            guard error.status?.code == 409, attempt < Self.attemptLimit else { throw error }
            return try await self.write(on: name, client, attempt: attempt + 1)
        }
        guard let old = node["metadata"]?["annotations"]?[NodeDeparture.drainKey]?.string, let new = value.string else {
            return nil
        }
        return old != new && old.first?.isNumber == true ? old : nil
    }
}
