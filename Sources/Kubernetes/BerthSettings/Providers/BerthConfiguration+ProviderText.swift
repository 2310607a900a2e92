import KubernetesAPI
import SchedulingModel

extension BerthConfiguration {
    /// The text of a `berth.yaml` with which the pool's machines can be listed and deleted. Empty if it has no provider.
    package func providerText(of pool: PoolSettings) -> String {
        guard let provider = pool.provider else { return "" }
        func list(_ texts: [String]) -> JSONTree {
            // Only a node group takes its offering from these lists.
            let needsAll: Bool = if case .nodeClaims = provider { false } else { true }
            return .array(texts.prefix(needsAll ? texts.count : 1).map(JSONTree.string))
        }
        let entry: JSONTree = [
            "name": .string(pool.name), "instanceTypes": list(pool.instanceTypes), "zones": list(pool.zones),
            "capacityTypes": list(pool.capacityTypes.map(\.rawValue)), "maxNodes": .integer(0),
            "provider": provider.json,
        ]
        var file: JSONTree = ["apiVersion": .string(Self.apiVersion), "kind": .string(Self.kind), "pools": [entry]]
        if provider.isAWS, let aws = self.aws {
            file["aws"] = .texts(["clusterName": aws.clusterName, "region": aws.region])
        }
        return file.text
    }
}

extension ProviderSetting {
    /// Without the settings that only a launch needs, as far as they are optional.
    fileprivate var json: JSONTree {
        switch self {
        case .ec2Fleet(let template, let subnets):
            ["ec2Fleet": ["launchTemplateID": .string(template), "subnets": .texts(subnets)]]
        case .autoScalingGroups(let groups): ["autoScalingGroups": Self.json(groups)]
        case .eksNodegroups(let cluster, let groups):
            ["eksNodegroups": ["cluster": .string(cluster), "groups": Self.json(groups)]]
        case .clusterAPI(let cluster):
            [
                "clusterAPI": [
                    "namespace": .string(cluster.namespace), "kind": .string(cluster.kind.rawValue),
                    "groups": Self.json(cluster.groups),
                ]
            ]
        case .nodeClaims(let claims):
            [
                "nodeClaims": [
                    "nodeClass": .texts([
                        "group": claims.nodeClass.group, "kind": claims.nodeClass.kind, "name": claims.nodeClass.name,
                    ]),
                    "nodePool": claims.nodePool.map(JSONTree.string) ?? .null,
                ]
            ]
        case .provisioningRequests(let requests):
            [
                "provisioningRequests": [
                    "class": .string(requests.provisioningClass.rawValue), "namespace": .string(requests.namespace),
                    "nodeSelector": .texts(requests.nodeSelector),
                ]
            ]
        }
    }

    private static func json(_ groups: [MachineGroup]) -> JSONTree {
        .array(
            groups.map {
                .texts([
                    "name": $0.name, "instanceType": $0.instanceType, "zone": $0.zone,
                    "capacityType": $0.capacityType?.rawValue,
                ])
            })
    }
}

extension JSONTree {
    /// An object with the fields that have a value, sorted.
    fileprivate static func texts(_ fields: [String: String?]) -> JSONTree {
        .object(fields.compactMapValues(\.self).sorted { $0.key < $1.key }.map { .init($0.key, .string($0.value)) })
    }
}
