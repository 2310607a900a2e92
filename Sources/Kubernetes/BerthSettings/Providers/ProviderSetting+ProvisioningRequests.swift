public import KubernetesAPI

extension ProviderSetting {
    /// Settings for buying nodes through cluster-autoscaler's ProvisioningRequests, for one of its node groups.
    public struct ProvisioningRequests: Hashable, Sendable {
        public enum Class: String, Hashable, Sendable, CaseIterable {
            /// For AKS, and for every cluster-autoscaler with `--enable-provisioning-requests`.
            case atomic = "best-effort-atomic-scale-up.autoscaling.x-k8s.io"
            /// For GKE node pools with flex-start.
            case queued = "queued-provisioning.gke.io"
        }

        public var provisioningClass: Class
        /// The namespace of the requests and their pod templates.
        public var namespace: String
        /// Labels that distinguish the node group from other groups with the same machines. Berth adds the instance
        /// type and zone labels to this selector.
        public var nodeSelector: [String: String] = [:]
        /// How long a launch may take, including the wait for capacity and the start of its nodes. The default is
        /// 15 minutes, or seven days for GKE's queue, which exists to wait until scarce machines are free.
        public var waitSeconds: Int64
        /// How long the nodes may run before GKE removes them; nil for GKE's default of seven days.
        public var maxRunSeconds: Int64?

        public init(provisioningClass: Class, namespace: String) {
            self.provisioningClass = provisioningClass
            self.namespace = namespace
            self.waitSeconds = provisioningClass == .queued ? Self.weekSeconds : 900
        }

        private static let weekSeconds: Int64 = 604_800
    }
}

extension ProviderSetting.ProvisioningRequests: ObjectReadable {
    public init?(reading fields: ObjectReader) {
        fields.refuseFields(besides: ["class", "namespace", "nodeSelector", "waitSeconds", "maxRunSeconds"])
        guard let provisioningClass = fields.requiredChoice("class", as: Class.self),
            let namespace = fields.requiredString("namespace")
        else { return nil }
        self.init(provisioningClass: provisioningClass, namespace: namespace)
        self.nodeSelector = fields.stringMap("nodeSelector")
        self.waitSeconds = fields.integer("waitSeconds", in: 60...Self.weekSeconds) ?? self.waitSeconds
        self.maxRunSeconds = fields.integer("maxRunSeconds", in: 600...Self.weekSeconds)
        if self.maxRunSeconds != nil, provisioningClass != .queued {
            fields.report("maxRunSeconds", expected: "no value, because only \(Class.queued.rawValue) supports it")
        }
    }
}
