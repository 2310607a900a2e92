import KubernetesAPI
import KubernetesClient
import SchedulingModel

/// The API calls to Auto Scaling, EKS and EC2 that `AutoScalingProvider` makes.
struct AutoScalingCalls: Sendable {
    /// The maximum number of machines in one CreateTags call. EC2 accepts up to 1000.
    private static let tagLimit = 500
    /// The maximum number of machines in the filter of one DescribeInstances call.
    private static let filterLimit = 150

    let groups: AWSServiceClient
    let machines: AWSServiceClient
    /// The EKS client and the cluster's name. If set, group names are those of EKS managed node groups.
    let nodegroups: (client: AWSServiceClient, cluster: String)?

    init(_ account: AWSAccount, eksCluster: String?) throws(AWSError) {
        self.groups = try account.client(.autoscaling)
        self.machines = try account.client(.ec2)
        self.nodegroups = if let eksCluster { (try account.client(.eks), eksCluster) } else { nil }
    }

    // MARK: Groups

    func group(_ name: String) async throws(NodePoolError) -> AutoScalingGroup {
        let real = try await self.autoScalingName(name)
        let answer = try await self.scaling("DescribeAutoScalingGroups", [("AutoScalingGroupNames.member.1", real)])
        let members = answer["DescribeAutoScalingGroupsResult"]?.list("AutoScalingGroups") ?? []
        guard let group = members.compactMap(AutoScalingGroup.init).first(where: { $0.name == real }) else {
            throw NodePoolError(.invalid, "there is no Auto Scaling group \(real)")
        }
        return group
    }

    /// The name of the Auto Scaling group: `name` itself, or for an EKS managed node group, the Auto Scaling group that
    /// contains its machines.
    private func autoScalingName(_ name: String) async throws(NodePoolError) -> String {
        guard self.nodegroups != nil else { return name }
        let nodegroup = try await self.nodegroup(name)
        let groups = nodegroup["resources"]?["autoScalingGroups"]?.elements ?? []
        guard let real = groups.first?["name"]?.string else {
            let status = nodegroup["status"]?.string ?? "no status"
            // A node group that is still being created has no Auto Scaling group yet.
            throw NodePoolError(
                status == "CREATING" ? .transient : .invalid, "node group \(name) (\(status)) has no Auto Scaling group"
            )
        }
        return real
    }

    /// The managed node group with this name; an empty object if the groups are not from EKS.
    func nodegroup(_ name: String) async throws(NodePoolError) -> JSONTree {
        guard let nodegroups = self.nodegroups else { return [:] }
        let path =
            "/clusters/\(PercentEncoding.encode(nodegroups.cluster))/node-groups/\(PercentEncoding.encode(name))"
        do throws(AWSError) {
            return try await nodegroups.client.send("GET", path, nil)["nodegroup"] ?? [:]
        } catch { throw error.poolError }
    }

    func set(_ launch: AutoScalingLaunch, on group: String) async throws(NodePoolError) {
        let tag = "Tags.member.1"
        _ = try await self.scaling(
            "CreateOrUpdateTags",
            [
                ("\(tag).ResourceId", group), ("\(tag).ResourceType", "auto-scaling-group"),
                ("\(tag).Key", AutoScalingLaunch.tag), ("\(tag).Value", launch.text),
                ("\(tag).PropagateAtLaunch", "false"),
            ])
    }

    func set(desired: Int, of group: String) async throws(NodePoolError) {
        _ = try await self.scaling(
            "SetDesiredCapacity",
            [("AutoScalingGroupName", group), ("DesiredCapacity", String(desired)), ("HonorCooldown", "false")])
    }

    /// Sets whether the group may launch machines. Machines that are already being launched are not affected.
    func setLaunching(_ isAllowed: Bool, of group: String) async throws(NodePoolError) {
        _ = try await self.scaling(
            isAllowed ? "ResumeProcesses" : "SuspendProcesses",
            [("AutoScalingGroupName", group), ("ScalingProcesses.member.1", "Launch")])
    }

    /// Terminates the machines and reduces the size of their groups. A machine that cannot be terminated does not
    /// affect the others.
    ///
    /// - Throws: The first error, after all machines were tried.
    func terminate(_ machines: [String]) async throws(NodePoolError) {
        var failure: NodePoolError?
        for machine in machines {
            let query = AWSQuery(
                "TerminateInstanceInAutoScalingGroup", version: "2011-01-01",
                [("InstanceId", machine), ("ShouldDecrementDesiredCapacity", "true")])
            do throws(AWSError) { _ = try await self.groups.send(query) } catch {
                // The machine is no longer in any group.
                if case .refused("ValidationError", let message, _) = error, message.contains("not found") { continue }
                failure = failure ?? error.poolError
            }
        }
        if let failure { throw failure }
    }

    private static let failedStates = ["Failed", "Cancelled"]

    /// The message of the group's newest activity that started at or after `seconds` and failed; nil if there is none.
    func failure(of group: String, since seconds: Int64) async throws(NodePoolError) -> String? {
        let answer = try await self.scaling(
            "DescribeScalingActivities", [("AutoScalingGroupName", group), ("MaxRecords", "20")])
        let activities = answer["DescribeScalingActivitiesResult"]?.list("Activities") ?? []
        let failed = activities.first { activity in
            guard activity.text("StatusCode").map(Self.failedStates.contains) ?? false else { return false }
            return activity.text("StartTime").flatMap(RFC3339.seconds).map { $0 >= seconds } ?? false
        }
        return failed.map { activity in
            activity.text("StatusMessage") ?? "an activity ended as \(activity.text("StatusCode") ?? "failed")"
        }
    }

    // MARK: Machines

    /// The client token of the launch that each machine belongs to, if known.
    func launches(of machines: [String]) async throws(NodePoolError) -> [String: String] {
        var found: [String: String] = [:]
        for start in stride(from: 0, to: machines.count, by: Self.filterLimit) {
            let part = machines[start..<min(start + Self.filterLimit, machines.count)]
            // A filter ignores machines that no longer exist, while an explicit ID would cause an error.
            let ids = part.enumerated().map { (key: "Filter.1.Value.\($0.offset + 1)", value: $0.element) }
            let answer = try await self.ec2("DescribeInstances", [("Filter.1.Name", "instance-id")] + ids)
            let instances = answer.list("reservationSet").flatMap { $0.list("instancesSet") }
            for instance in instances.compactMap(EC2Instance.init) {
                found[instance.id.rawValue] = instance.tags[EC2Tag.launch]
            }
        }
        return found
    }

    func tag(_ machines: [String], launch: String) async throws(NodePoolError) {
        for start in stride(from: 0, to: machines.count, by: Self.tagLimit) {
            let part = machines[start..<min(start + Self.tagLimit, machines.count)]
            let ids = part.enumerated().map { (key: "ResourceId.\($0.offset + 1)", value: $0.element) }
            _ = try await self.ec2("CreateTags", ids + [("Tag.1.Key", EC2Tag.launch), ("Tag.1.Value", launch)])
        }
    }

    // MARK: Sending

    private func scaling(
        _ action: String, _ parameters: [(key: String, value: String)]
    ) async throws(NodePoolError) -> XMLElement {
        do throws(AWSError) {
            return try await self.groups.send(AWSQuery(action, version: "2011-01-01", parameters))
        } catch { throw error.poolError }
    }

    private func ec2(
        _ action: String, _ parameters: [(key: String, value: String)]
    ) async throws(NodePoolError) -> XMLElement {
        do throws(AWSError) {
            return try await self.machines.send(AWSQuery(action, version: "2016-11-15", parameters))
        } catch { throw error.poolError }
    }
}
