import BerthSettings
import KubernetesAPI
import KubernetesClient
import SchedulingModel

/// The API calls for NodeClaims and their node class.
struct KarpenterObjects: Sendable {
    static let claims = ResourcePath(apiVersion: "karpenter.sh/v1", plural: "nodeclaims")

    let client: KubernetesClient

    func claims(_ label: String, _ value: String) async throws(NodePoolError) -> [MachineClaim] {
        do throws(KubernetesError) {
            let list = try await self.client.list(Self.claims, ListSelection(labelSelector: "\(label)=\(value)"))
            return list.objects.compactMap { MachineClaim($0.value) }.sorted { $0.name < $1.name }
        } catch { throw NodePoolError(error) }
    }

    /// Creates a NodeClaim. `AlreadyExists` is not an error: an earlier call created the claim, and the response was
    /// lost.
    func create(_ claim: JSONTree) async throws(NodePoolError) {
        do throws(KubernetesError) { try await self.client.create(claim, in: Self.claims) } catch {
            if error.status?.reason != "AlreadyExists" { throw NodePoolError(error) }
        }
    }

    /// Deletes a NodeClaim, unless it is gone or was replaced by another claim with the same name.
    func delete(_ claim: MachineClaim.Reference) async throws(NodePoolError) {
        var path = Self.claims
        path.name = claim.name
        do throws(KubernetesError) {
            try await self.client.delete(path, preconditions: ["uid": .string(claim.uid)])
        } catch {
            if ![404, 409].contains(error.status?.code) { throw NodePoolError(error) }
        }
    }

    /// Why the node class cannot launch machines; nil if no problem is known.
    ///
    /// Without this check, a NodeClaim whose node class belongs to a Karpenter provider that is not installed would
    /// stay pending forever, without any message.
    func refusal(of nodeClass: ProviderSetting.NodeClaims.NodeClass) async throws(NodePoolError) -> String? {
        let title = "\(nodeClass.kind) \(nodeClass.name) of \(nodeClass.group)"
        do throws(KubernetesError) {
            let group = try await self.client.send("GET", "/apis/\(nodeClass.group)").root
            guard let version = group["preferredVersion"]?["groupVersion"]?.string else { return nil }
            let resources = try await self.client.send("GET", "/apis/\(version)").root["resources"]
            let plural = resources.map { Array($0.elements) }?.first {
                $0["kind"]?.string == nodeClass.kind && $0["name"]?.string?.contains("/") == false
            }?["name"]?.string
            guard let plural else { return "\(title): the cluster does not serve this kind" }
            let path = ResourcePath(apiVersion: version, plural: plural, name: nodeClass.name)
            let conditions = try await self.client.get(path).root["status"]?["conditions"].map { Array($0.elements) }
            let ready = conditions?.first { $0["type"]?.string == "Ready" }
            guard ready?["status"]?.string == "False" else { return nil }
            return "\(title) is not ready: \(ready?["message"]?.string ?? "")"
        } catch {
            switch error.status?.code {
            case 404: return "\(title) does not exist"
            case 403: return nil
            default: throw NodePoolError(error)
            }
        }
    }

    /// Nil if the NodePool does not exist or is being deleted.
    func nodePool(_ name: String) async throws(NodePoolError) -> ManifestObject? {
        do throws(KubernetesError) {
            let path = ResourcePath(apiVersion: "karpenter.sh/v1", plural: "nodepools")
            return try await self.client.list(path, ListSelection(fieldSelector: "metadata.name=\(name)")).objects
                .first { $0.value["metadata"]?["deletionTimestamp"] == nil }
        } catch { throw NodePoolError(error) }
    }

    func limits(of nodePool: ManifestObject) async throws(NodePoolError) -> NodePoolLimits {
        guard nodePool.value["spec"]?["limits"]?.isObject == true else {
            return NodePoolLimits(nodePool.value, claims: [])
        }
        return NodePoolLimits(
            nodePool.value,
            claims: try await self.claims(MachineClaim.nodePool, nodePool.key.name).filter { !$0.isTerminating })
    }

    /// Karpenter's last warning event about a deleted claim. The claim itself never shows why it was deleted.
    func lastWarning(about claim: String) async -> String? {
        let events = ResourcePath(apiVersion: "v1", plural: "events", namespace: "default")
        let selection = ListSelection(
            fieldSelector: "involvedObject.kind=NodeClaim,involvedObject.name=\(claim),type=Warning")
        guard let list = try? await self.client.list(events, selection), let event = list.objects.last?.value else {
            return nil
        }
        let message: Substring = (event["message"]?.string ?? "").trimmingPrefix("NodeClaim \(claim) event: ")
        return "\(event["reason"]?.string ?? ""): \(message)"
    }
}
