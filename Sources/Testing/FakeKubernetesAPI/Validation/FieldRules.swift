import KubernetesAPI

/// Validates single fields by their type, wherever that type occurs in an object.
///
/// Each line of the table contains a type and the rules for its fields. `!` marks a required field, `*` a field that is
/// validated even if it is empty. Then follow either `=` and the allowed values, or the name of a `NameRule`, or one of
/// these words:
///
/// - `port`, `portOrName`, `mode` (of a file), `id` (of a user or group), `natural`, `positive`, `percent` (1 to 100);
/// - `steps` (a path without `..`), `descending` (a relative path without `..`), `local` (a relative path that does not
///   start with two dots), `absolute` (a path that is not relative);
/// - `countOrPercent`, `countOrShare` (at most 100 %), `lifetime` (of a token, in seconds).
///
/// Each value of a list is validated. `#` adds the position of the value to the path in errors.
enum FieldRules {
    private static let table = """
        apps/v1.DeploymentSpec minReadySeconds:natural revisionHistoryLimit:natural progressDeadlineSeconds:natural
        apps/v1.RollingUpdateDaemonSet maxUnavailable:countOrShare maxSurge:countOrShare
        apps/v1.RollingUpdateDeployment maxUnavailable:countOrShare maxSurge:countOrPercent
        autoscaling/v2.CrossVersionObjectReference kind:! name:!
        batch/v1.CronJobSpec schedule:! concurrencyPolicy:*=Allow|Forbid|Replace startingDeadlineSeconds:natural
        batch/v1.CronJobSpec successfulJobsHistoryLimit:natural failedJobsHistoryLimit:natural
        batch/v1.JobSpec parallelism:natural completions:natural activeDeadlineSeconds:natural backoffLimit:natural
        batch/v1.JobSpec ttlSecondsAfterFinished:natural completionMode:=Indexed|NonIndexed
        batch/v1.JobSpec podReplacementPolicy:=Failed|TerminatingOrFailed
        discovery.k8s.io/v1.EndpointSlice addressType:!=FQDN|IPv4|IPv6
        networking.k8s.io/v1.HTTPIngressPath pathType:!=Exact|ImplementationSpecific|Prefix path:absolute
        networking.k8s.io/v1.IngressRule host:wildcard
        networking.k8s.io/v1.NetworkPolicySpec policyTypes:#=Egress|Ingress
        node.k8s.io/v1.RuntimeClass handler:!label
        rbac.authorization.k8s.io/v1.Subject kind:*=Group|ServiceAccount|User name:!
        resource.k8s.io/v1.Device name:!label
        resource.k8s.io/v1.DeviceRequest name:!label
        resource.k8s.io/v1.DeviceSubRequest name:!label deviceClassName:! allocationMode:=All|ExactCount
        resource.k8s.io/v1.ExactDeviceRequest deviceClassName:! allocationMode:=All|ExactCount
        storage.k8s.io/v1.StorageClass provisioner:! volumeBindingMode:=Immediate|WaitForFirstConsumer
        v1.ConfigMapEnvSource name:!subdomain
        v1.ConfigMapKeySelector name:*subdomain key:!dataKey
        v1.ConfigMapProjection name:!
        v1.ConfigMapVolumeSource name:! defaultMode:mode
        v1.AppArmorProfile type:!=Localhost|RuntimeDefault|Unconfined
        v1.Container name:!label image:! terminationMessagePolicy:!=FallbackToLogsOnError|File
        v1.Container imagePullPolicy:!=Always|IfNotPresent|Never restartPolicy:=Always|Never|OnFailure
        v1.ContainerPort name:portName containerPort:!port hostPort:port protocol:!=SCTP|TCP|UDP
        v1.DownwardAPIVolumeFile path:!local mode:mode
        v1.DownwardAPIVolumeSource defaultMode:mode
        v1.EndpointAddress ip:*address
        v1.EndpointPort port:*port protocol:!=SCTP|TCP|UDP
        v1.EnvFromSource prefix:variable
        v1.EnvVar name:!variable
        v1.EphemeralVolumeSource volumeClaimTemplate:!
        v1.EphemeralContainer name:!label image:! terminationMessagePolicy:!=FallbackToLogsOnError|File
        v1.EphemeralContainer imagePullPolicy:!=Always|IfNotPresent|Never
        v1.ExecAction command:!
        v1.GRPCAction port:*port
        v1.HTTPGetAction path:! port:portOrName scheme:=HTTP|HTTPS
        v1.HostAlias ip:*address hostnames:#subdomain
        v1.HostPathVolumeSource path:!steps type:=|BlockDevice|CharDevice|Directory|DirectoryOrCreate|File|FileOrCreate|Socket
        v1.KeyToPath key:! path:!local mode:mode
        v1.NFSVolumeSource server:! path:!*absolute
        v1.ObjectFieldSelector apiVersion:! fieldPath:!
        v1.PersistentVolumeClaimSpec accessModes:!=ReadOnlyMany|ReadWriteMany|ReadWriteOnce|ReadWriteOncePod
        v1.PersistentVolumeClaimVolumeSource claimName:!
        v1.PersistentVolumeSpec accessModes:!=ReadOnlyMany|ReadWriteMany|ReadWriteOnce|ReadWriteOncePod
        v1.PersistentVolumeSpec persistentVolumeReclaimPolicy:=Delete|Recycle|Retain
        v1.PodAffinityTerm topologyKey:!*qualified
        v1.PodOS name:!
        v1.PodReadinessGate conditionType:*qualified
        v1.PodResourceClaim name:!label resourceClaimName:subdomain resourceClaimTemplateName:subdomain
        v1.PodSecurityContext runAsUser:id runAsGroup:id fsGroup:id fsGroupChangePolicy:=Always|OnRootMismatch
        v1.PodSecurityContext supplementalGroups:#id
        v1.PodSecurityContext supplementalGroupsPolicy:=Merge|Strict seLinuxChangePolicy:=MountOption|Recursive
        v1.PodSpec restartPolicy:!=Always|Never|OnFailure dnsPolicy:!=ClusterFirst|ClusterFirstWithHostNet|Default|None
        v1.PodSpec hostname:label subdomain:label nodeName:subdomain serviceAccountName:subdomain
        v1.PodSpec priorityClassName:subdomain runtimeClassName:subdomain preemptionPolicy:=Never|PreemptLowerPriority
        v1.PreferredSchedulingTerm weight:*percent
        v1.Probe initialDelaySeconds:natural timeoutSeconds:natural periodSeconds:natural successThreshold:natural
        v1.Probe failureThreshold:natural terminationGracePeriodSeconds:positive
        v1.ProjectedVolumeSource defaultMode:mode
        v1.SeccompProfile type:!=Localhost|RuntimeDefault|Unconfined localhostProfile:descending
        v1.SecretEnvSource name:!subdomain
        v1.SecretKeySelector name:*subdomain key:!dataKey
        v1.SecretProjection name:!
        v1.SecretVolumeSource secretName:! defaultMode:mode
        v1.SecurityContext runAsUser:id runAsGroup:id procMount:=Default|Unmasked
        v1.ServiceAccountTokenProjection expirationSeconds:lifetime
        v1.ServicePort port:*port targetPort:portOrName protocol:!=SCTP|TCP|UDP
        v1.ServiceSpec type:!=ClusterIP|ExternalName|LoadBalancer|NodePort sessionAffinity:!=ClientIP|None
        v1.TCPSocketAction port:portOrName
        v1.TopologySpreadConstraint maxSkew:*positive topologyKey:! whenUnsatisfiable:=DoNotSchedule|ScheduleAnyway
        v1.TopologySpreadConstraint minDomains:positive nodeAffinityPolicy:=Honor|Ignore nodeTaintsPolicy:=Honor|Ignore
        v1.Volume name:!label
        v1.WeightedPodAffinityTerm weight:*percent
        """

    private struct Rule {
        let field: String
        let isRequired: Bool
        let isJudgedEmpty: Bool
        let isNumbered: Bool
        /// The allowed values; empty if the rule lists none.
        let choices: [String]
        let form: String
    }

    private static let rules: [String: [Rule]] = {
        var rules: [String: [Rule]] = [:]
        for line in Self.table.split(separator: "\n") {
            let words = line.split(separator: " ")
            for word in words.dropFirst() {
                let halves = word.split(separator: ":", maxSplits: 1)
                let marks = halves[1].prefix { "!*#".contains($0) }
                let rest = halves[1].dropFirst(marks.count)
                let choices =
                    rest.hasPrefix("=") ? rest.dropFirst().split(separator: "|", omittingEmptySubsequences: false) : []
                rules[String(words[0]), default: []].append(
                    Rule(
                        field: String(halves[0]), isRequired: marks.contains("!"), isJudgedEmpty: marks.contains("*"),
                        isNumbered: marks.contains("#"),
                        choices: choices.map(String.init), form: choices.isEmpty ? String(rest) : ""))
            }
        }
        return rules
    }()

    /// - Parameter path: The path of the object that has the type.
    static func causes(_ type: BuiltInType, _ object: JSONTree, at path: String) -> [APIFailure.Cause] {
        (self.rules[type.name] ?? []).flatMap { rule -> [APIFailure.Cause] in
            let place = path.isEmpty ? rule.field : "\(path).\(rule.field)"
            let value = object[rule.field] ?? .null
            let isEmpty = [.null, "", [], 0].contains(value)
            if isEmpty, rule.isRequired {
                return [.required(place, "")] + (rule.isJudgedEmpty ? self.causes(rule, "", at: place) : [])
            }
            if value == .null || value == "", !rule.isJudgedEmpty, !rule.choices.contains("") { return [] }
            return self.causes(rule, value, at: place)
        }
    }

    private static func causes(_ rule: Rule, _ value: JSONTree, at place: String) -> [APIFailure.Cause] {
        if case .array(let elements) = value {
            return elements.enumerated().flatMap {
                self.causes(rule, $1, at: rule.isNumbered ? "\(place)[\($0)]" : place)
            }
        }
        let text = value.string ?? ""
        if !rule.choices.isEmpty {
            return value == .null || rule.choices.contains(text) ? [] : [.notSupported(place, text, rule.choices)]
        }
        let problems = NameRule(rawValue: rule.form)?.problems(text) ?? self.problems(rule.form, value)
        return problems.map { .invalid(place, "\(value.text): \($0)") }
    }

    private static func problems(_ form: String, _ value: JSONTree) -> [String] {
        let (number, text) = (value.integer ?? 0, value.string ?? "")
        func range(_ range: ClosedRange<Int64>) -> [String] {
            range.contains(number) ? [] : ["must be between \(range.lowerBound) and \(range.upperBound), inclusive"]
        }
        let steps = text.split(separator: "/", omittingEmptySubsequences: false)
        switch form {
        case "port": return range(1...65_535)
        case "portOrName": return value.string.map(NameRule.portName.problems) ?? range(1...65_535)
        case "mode": return range(0...0o777)
        case "id": return range(0...Int64(Int32.max))
        case "natural": return number < 0 ? ["must be greater than or equal to 0"] : []
        case "positive": return number <= 0 ? ["must be greater than zero"] : []
        case "percent": return range(1...100)
        case "absolute": return text.hasPrefix("/") ? [] : ["must be an absolute path"]
        case "wildcard": return NameRule.subdomain.problems(text.hasPrefix("*.") ? String(text.dropFirst(2)) : text)
        case "countOrPercent", "countOrShare":
            if value.string == nil { return number < 0 ? ["must be greater than or equal to 0"] : [] }
            guard text.wholeMatch(of: /\d+%/) != nil else {
                return ["a valid percent string must be a numeric string followed by an ending '%'"]
            }
            let isShare = Int64(text.dropLast()).map { $0 <= 100 } ?? false
            return form == "countOrShare" && !isShare ? ["must not be greater than 100%"] : []
        case "lifetime": return range(600...1 << 32)
        case "steps", "descending", "local":
            let isAbsolute = form != "steps" && text.hasPrefix("/")
            return (isAbsolute ? ["must be a relative path"] : [])
                + (steps.contains("..") ? ["must not contain '..'"] : [])
                + (form == "local" && text.hasPrefix("..") && steps.first != ".." ? ["must not start with '..'"] : [])
        default: return []
        }
    }
}
