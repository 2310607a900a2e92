/// How a Job handles failed pods: how many it replaces, and which failures it does not count.
public struct JobFailurePolicy: Hashable, Sendable {
    /// One rule of `podFailurePolicy`. The first rule that matches a failed pod applies.
    public struct Rule: Hashable, Sendable {
        public enum Action: String, Hashable, Sendable, CaseIterable {
            case count = "Count"
            case failIndex = "FailIndex"
            case failJob = "FailJob"
            case ignore = "Ignore"
        }

        public enum Pattern: Hashable, Sendable {
            /// A container has ended with one of these exit codes. If `isNegated`: with an exit code other than these
            /// and 0.
            case exitCodes([Int64], isNegated: Bool)
            /// The pod has one of these conditions.
            case conditions([Condition])
        }

        public struct Condition: Hashable, Sendable {
            public var type: String
            public var status: String
        }

        public var action: Action
        public var pattern: Pattern
    }

    /// The API's default, unless each index has its own limit.
    public static let defaultBackoffLimit = 6

    /// The number of failed pods that are replaced. After one more failure the Job fails.
    public var backoffLimit: Int
    /// The limit for each index of an indexed Job, if failures are counted by index.
    public var backoffLimitPerIndex: Int?
    public var rules: [Rule]
    /// The controller that runs the Job; nil for Kubernetes' own Job controller.
    public var managedBy: String?

    /// - Parameter fields: The Job's `spec`.
    init(reading fields: ObjectReader) {
        self.backoffLimitPerIndex = fields.count("backoffLimitPerIndex")
        let byDefault = self.backoffLimitPerIndex == nil ? Self.defaultBackoffLimit : Int(Int32.max)
        self.backoffLimit = fields.count("backoffLimit") ?? byDefault
        self.rules = fields.object("podFailurePolicy")?.objects("rules").compactMap(Rule.init(reading:)) ?? []
        let manager = fields.string("managedBy") ?? ""
        self.managedBy = manager.isEmpty || manager == "kubernetes.io/job-controller" ? nil : manager
    }
}

extension JobFailurePolicy.Rule {
    fileprivate init?(reading fields: ObjectReader) {
        guard let action = fields.choice("action", as: Action.self) else { return nil }
        self.action = action
        if let codes = fields.object("onExitCodes") {
            let values = codes.field("values").map { $0.elements.compactMap(\.integer) } ?? []
            self.pattern = .exitCodes(values, isNegated: codes.string("operator") == "NotIn")
        } else {
            self.pattern = .conditions(
                fields.objects("onPodConditions").map {
                    Condition(type: $0.string("type") ?? "", status: $0.string("status") ?? "True")
                })
        }
    }
}

/// What a JobSet does after one of its Jobs has failed.
public struct JobSetFailurePolicy: Hashable, Sendable, ObjectReadable {
    public struct Rule: Hashable, Sendable {
        public var action: String
        /// Empty means any reason.
        public var jobFailureReasons: [String]
        /// The replicated jobs that the rule applies to; empty means all.
        public var replicatedJobs: [String]
    }

    /// How many times all Jobs are recreated before the JobSet fails.
    public var maxRestarts: Int
    /// The first matching rule applies. If none matches, all Jobs are recreated.
    public var rules: [Rule]

    public init?(reading fields: ObjectReader) {
        self.maxRestarts = fields.count("maxRestarts") ?? 0
        self.rules = fields.objects("rules").map { rule in
            Rule(
                action: rule.string("action") ?? "", jobFailureReasons: rule.strings("onJobFailureReasons"),
                replicatedJobs: rule.strings("targetReplicatedJobs"))
        }
    }
}
