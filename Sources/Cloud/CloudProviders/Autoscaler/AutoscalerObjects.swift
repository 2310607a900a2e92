import BerthSettings
import KubernetesAPI
import KubernetesClient
import SchedulingModel

/// A node that cluster-autoscaler manages, reduced to the fields that launches need.
struct AutoscaledNode {
    let name: String
    let providerID: String?
    let labels: [String: String]
    var isProtected: Bool
    /// Whether the node is being deleted, or cluster-autoscaler has tainted it for deletion.
    let isLeaving: Bool
    let creationSeconds: Int64?

    var id: MachineID { self.providerID.flatMap(MachineID.init(providerID:)) ?? MachineID(self.name) }

    init(_ object: ManifestObject) {
        let (metadata, spec) = (object.value["metadata"], object.value["spec"])
        self.name = object.key.name
        self.creationSeconds = metadata?["creationTimestamp"]?.string.flatMap(RFC3339.seconds)
        self.providerID = spec?["providerID"]?.string
        var labels: [String: String] = [:]
        if let found = metadata?["labels"], found.isObject {
            for (key, value) in found.members { labels[key] = value.string ?? "" }
        }
        self.labels = labels
        self.isProtected = metadata?["annotations"]?[DisruptionOwner.annotation]?.string == "true"
        let taints = spec?["taints"].map { Array($0.elements) } ?? []
        self.isLeaving =
            metadata?["deletionTimestamp"] != nil
            || taints.contains { $0["key"]?.string == "ToBeDeletedByClusterAutoscaler" }
    }

    func has(_ labels: [String: String]) -> Bool { labels.allSatisfy { self.labels[$0.key] == $0.value } }
}

/// The API calls for ProvisioningRequests, their pod templates, and the resulting nodes.
struct AutoscalerObjects: Sendable {
    private static let group = "autoscaling.x-k8s.io"

    let client: KubernetesClient
    let setting: ProviderSetting.ProvisioningRequests

    private func requests(_ name: String? = nil) async throws(KubernetesError) -> ResourcePath {
        let group = try await self.client.send("GET", "/apis/\(Self.group)").root
        let version = group["preferredVersion"]?["groupVersion"]?.string ?? "\(Self.group)/v1"
        return ResourcePath(
            apiVersion: version, plural: "provisioningrequests", namespace: self.setting.namespace, name: name)
    }

    private func templates(_ name: String? = nil) -> ResourcePath {
        ResourcePath(apiVersion: "v1", plural: "podtemplates", namespace: self.setting.namespace, name: name)
    }

    // MARK: Requests

    func request(_ name: String) async throws(NodePoolError) -> ProvisioningRequestObject? {
        do throws(KubernetesError) {
            let object = try await self.client.get(try await self.requests(name)).root
            return ProvisioningRequestObject(object, self.setting.provisioningClass)
        } catch {
            if error.status?.code == 404 { return nil }
            throw NodePoolError(error)
        }
    }

    /// - Parameter pool: Nil for all requests in the namespace.
    func requests(of pool: String?) async throws(NodePoolError) -> [ProvisioningRequestObject] {
        do throws(KubernetesError) {
            let selection = ListSelection(labelSelector: pool.map { "\(LaunchLabels.pool)=\($0)" })
            return try await self.client.list(try await self.requests(), selection).objects
                .compactMap { ProvisioningRequestObject($0.value, self.setting.provisioningClass) }
        } catch {
            if error.status?.code == 404 { return [] }
            throw NodePoolError(error)
        }
    }

    /// Creates the pod template and then the request. A request whose template is missing fails permanently.
    func create(_ request: JSONTree, _ template: JSONTree) async throws(NodePoolError) {
        do throws(KubernetesError) {
            let path = try await self.requests()
            var request = request
            request["apiVersion"] = .string(path.apiVersion)
            for (object, path) in [(template, self.templates()), (request, path)] {
                do throws(KubernetesError) { try await self.client.create(object, in: path) } catch {
                    if error.status?.reason != "AlreadyExists" { throw error }
                }
            }
        } catch { throw NodePoolError(error) }
    }

    /// Deletes the request and its pod template. This cancels the nodes that are still pending and releases the
    /// capacity that the request has booked on existing nodes. No node is deleted.
    func delete(_ name: String) async throws(NodePoolError) {
        do throws(KubernetesError) {
            for path in [try await self.requests(name), self.templates(name)] {
                do throws(KubernetesError) { try await self.client.delete(path) } catch {
                    if error.status?.code != 404 { throw error }
                }
            }
        } catch { throw NodePoolError(error) }
    }

    /// The names of the nodes that existed before the request was created. They are read from the node affinity of the
    /// request's pod template, which excludes them.
    func nodesBefore(_ name: String) async throws(NodePoolError) -> Set<String> {
        do throws(KubernetesError) {
            let template = JSONTree(try await self.client.get(self.templates(name)).root)
            let affinity = ["template", "spec", "affinity", "nodeAffinity"]
            let terms = template[
                path: affinity + ["requiredDuringSchedulingIgnoredDuringExecution", "nodeSelectorTerms"]]
            let fields = terms?.elements.first?["matchFields"]?.elements ?? []
            return Set(fields.flatMap { $0["values"]?.elements ?? [] }.compactMap(\.string))
        } catch { throw NodePoolError(error) }
    }

    // MARK: Nodes

    func nodes(with labels: [String: String], named name: String? = nil) async throws(NodePoolError) -> [AutoscaledNode]
    {
        let selector = labels.sorted { $0.key < $1.key }.map { "\($0.key)=\($0.value)" }.joined(separator: ",")
        let selection: ListSelection = ListSelection(
            labelSelector: selector, fieldSelector: name.map { "metadata.name=\($0)" })
        do throws(KubernetesError) {
            return try await self.client.list(.nodes, selection).objects
                .map(AutoscaledNode.init).sorted { $0.name < $1.name }
        } catch { throw NodePoolError(error) }
    }

    /// Whether a pod runs on the node that neither belongs to the node nor was placed by Berth. cluster-autoscaler may
    /// have added the node for that pod.
    func runsOthersPods(_ node: AutoscaledNode) async throws(NodePoolError) -> Bool {
        do throws(KubernetesError) {
            let pods = try await self.client.list(
                ResourcePath(apiVersion: "v1", plural: "pods"),
                ListSelection(fieldSelector: "spec.nodeName=\(node.name)"))
            return pods.objects.contains { pod in
                let metadata = pod.value["metadata"]
                let owners = metadata?["ownerReferences"].map { $0.elements.compactMap { $0["kind"]?.string } } ?? []
                return !owners.contains("DaemonSet") && !owners.contains("Node")
                    && metadata?["annotations"]?["berth.dev/pinned-node"] == nil
                    && pod.value["spec"]?["schedulerName"]?.string != BerthConfiguration.bindingSchedulerName
            }
        } catch { throw NodePoolError(error) }
    }

    /// Labels the node with its launch and pool, and disables cluster-autoscaler's scale-down for it. Both changes are
    /// in one patch, so that the node never belongs to Berth without being protected from scale-down.
    func take(_ node: AutoscaledNode, for request: LaunchRequest) async throws(NodePoolError) {
        let labels = JSONTree.object([
            .init(LaunchLabels.launch, .string(request.clientToken)), .init(LaunchLabels.pool, .string(request.pool)),
        ])
        try await self.patch(node, ["metadata": ["labels": labels, "annotations": Self.protection("true")]])
    }

    /// Sets or removes the annotations that stop cluster-autoscaler from scaling the node down.
    func protect(_ node: AutoscaledNode, _ isProtected: Bool) async throws(NodePoolError) {
        guard node.isProtected != isProtected else { return }
        try await self.patch(node, ["metadata": ["annotations": Self.protection(isProtected ? "true" : .null)]])
    }

    private static func protection(_ value: JSONTree) -> JSONTree {
        .object([.init(DisruptionOwner.scaleDownDisabled, value), .init(DisruptionOwner.annotation, value)])
    }

    private func patch(_ node: AutoscaledNode, _ patch: JSONTree) async throws(NodePoolError) {
        do throws(KubernetesError) { try await self.client.patch(.node(node.name), .merge, patch) } catch {
            if error.status?.code != 404 { throw NodePoolError(error) }
        }
    }
}
