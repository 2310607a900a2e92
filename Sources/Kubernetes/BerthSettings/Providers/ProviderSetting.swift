import KubernetesAPI
public import SchedulingModel

/// How the machines of a pool are bought.
public enum ProviderSetting: Hashable, Sendable {
    /// EC2 instant fleets: one launch template, and one subnet per zone.
    case ec2Fleet(launchTemplateID: String, subnets: [String: String])
    case autoScalingGroups([MachineGroup])
    case eksNodegroups(cluster: String, [MachineGroup])
    case clusterAPI(ClusterAPIGroups)
    case nodeClaims(NodeClaims)
    case provisioningRequests(ProvisioningRequests)

    /// Scalable objects of Cluster API: one kind, in one namespace.
    public struct ClusterAPIGroups: Hashable, Sendable {
        public enum Kind: String, Hashable, Sendable, CaseIterable {
            case machineDeployment = "MachineDeployment"
            case machinePool = "MachinePool"
        }

        public var namespace: String
        public var kind: Kind
        public var groups: [MachineGroup]

        public init(namespace: String, kind: Kind = .machineDeployment, groups: [MachineGroup]) {
            self.namespace = namespace
            self.kind = kind
            self.groups = groups
        }
    }

    /// A group of identical machines whose size another controller maintains, such as an Auto Scaling group.
    public struct MachineGroup: Hashable, Sendable {
        public var name: String
        /// May be nil if the pool allows only one value. The same applies to `zone` and `capacityType`.
        public var instanceType: String?
        public var zone: String?
        public var capacityType: CapacityType?

        public init(
            name: String, instanceType: String? = nil, zone: String? = nil, capacityType: CapacityType? = nil
        ) {
            self.name = name
            self.instanceType = instanceType
            self.zone = zone
            self.capacityType = capacityType
        }

        public func gives(_ offering: OfferingKey) -> Bool {
            self.instanceType ?? offering.instanceType == offering.instanceType
                && self.zone ?? offering.zone == offering.zone
                && self.capacityType ?? offering.capacityType == offering.capacityType
        }
    }

    /// Whether the provider's machine groups replace lost machines automatically.
    public var replacesLostMachines: Bool {
        switch self {
        case .autoScalingGroups, .eksNodegroups, .clusterAPI: true
        case .ec2Fleet, .nodeClaims, .provisioningRequests: false
        }
    }

    /// Whether the provider calls AWS and therefore needs the settings under `aws`.
    public var isAWS: Bool {
        switch self {
        case .ec2Fleet, .autoScalingGroups, .eksNodegroups: true
        case .clusterAPI, .nodeClaims, .provisioningRequests: false
        }
    }

    /// The age at which the provider ends a machine; nil for none. GKE's default is seven days.
    package var nodeLifeSeconds: Int64? {
        switch self {
        case .nodeClaims(let claims): DurationText.wholeSeconds(claims.expireAfter)
        case .provisioningRequests(let requests):
            requests.provisioningClass == .queued ? requests.maxRunSeconds ?? 604_800 : nil
        case .ec2Fleet, .autoScalingGroups, .eksNodegroups, .clusterAPI: nil
        }
    }

    /// Taints that all nodes bought this way have.
    package var taints: [Taint] {
        if case .provisioningRequests(let requests) = self, requests.provisioningClass == .queued {
            [.queued]
        } else {
            []
        }
    }
}

extension Taint {
    /// GKE's taint on nodes of a ProvisioningRequest: only the request's own pods may use them.
    public static let queued = Taint(key: "cloud.google.com/gke-queued", value: "true", effect: .noSchedule)
}

/// Settings that all AWS pools share.
public struct AWSSettings: Hashable, Sendable {
    /// Marks this cluster's machines. Has to be unique among the clusters of the AWS account and region.
    public var clusterName: String
    /// Nil: the region from the environment.
    public var region: String?
    /// The SQS queue to which EventBridge sends spot interruption warnings; nil for none.
    public var noticeQueueURL: String?

    public init(clusterName: String, region: String? = nil, noticeQueueURL: String? = nil) {
        self.clusterName = clusterName
        self.region = region
        self.noticeQueueURL = noticeQueueURL
    }
}

extension ProviderSetting.ProvisioningRequests {
    /// GKE's node label with the name of the request that the node was created for.
    package static let nodeLabel = "autoscaling.gke.io/provisioning-request"
}
