import KubernetesAPI
import SchedulingModel

/// The last launch that Berth requested from a group, stored in a tag of the group. Auto Scaling has no client tokens,
/// so this tag is what makes a repeated request idempotent.
struct AutoScalingLaunch: Equatable {
    enum State: String {
        /// More machines may still join.
        case open
        /// The launch has failed, and its missing machines are being cancelled.
        case undoing
        case done, refused
    }

    static let tag = EC2Tag.launch

    var token: String
    var count: Int
    /// The group's desired capacity including all machines of the launch.
    var target: Int
    /// Seconds since 1970.
    var sinceSeconds: Int64
    var state: State

    init(token: String, count: Int, target: Int, sinceSeconds: Int64) {
        self.token = token
        self.count = count
        self.target = target
        self.sinceSeconds = sinceSeconds
        self.state = .open
    }

    /// Parses `open/2/5/1764000000/token`; nil for any other text.
    init?(parsing text: String) {
        let words = text.split(separator: "/", maxSplits: 4).map(String.init)
        guard words.count == 5, let state = State(rawValue: words[0]), let count = Int(words[1]),
            let target = Int(words[2]), let since = Int64(words[3])
        else { return nil }
        self.init(token: words[4], count: count, target: target, sinceSeconds: since)
        self.state = state
    }

    var text: String { "\(self.state.rawValue)/\(self.count)/\(self.target)/\(self.sinceSeconds)/\(self.token)" }

    func isComplete(with new: [AutoScalingGroup.Instance]) -> Bool { new.count(where: \.isInService) >= self.count }

    var isOver: Bool {
        switch self.state {
        case .open, .undoing: false
        case .done, .refused: true
        }
    }
}

/// The fields that Berth reads from a `member` of DescribeAutoScalingGroups.
struct AutoScalingGroup {
    struct Instance {
        let id: String
        let type: String
        let zone: String
        let isInService: Bool
        /// Whether the machine is being terminated or detached, or is gone.
        let isLeaving: Bool
    }

    let name: String
    let minSize: Int
    let maxSize: Int
    let desired: Int
    /// The group's machines, sorted by ID, except those that are being terminated or detached.
    let instances: [Instance]
    let launch: AutoScalingLaunch?

    init?(_ member: XMLElement) {
        guard let name = member.text("AutoScalingGroupName"), let minSize = member.text("MinSize").flatMap(Int.init),
            let maxSize = member.text("MaxSize").flatMap(Int.init),
            let desired = member.text("DesiredCapacity").flatMap(Int.init)
        else { return nil }
        self.name = name
        self.minSize = minSize
        self.maxSize = maxSize
        self.desired = desired
        self.instances = member.list("Instances").compactMap(Instance.init).filter { !$0.isLeaving }
            .sorted { $0.id < $1.id }
        let tag = member.list("Tags").first { $0.text("Key") == AutoScalingLaunch.tag }
        self.launch = tag?.text("Value").flatMap(AutoScalingLaunch.init(parsing:))
    }

    /// The machines of a launch in progress, at most as many as it has requested. Those in service come first.
    ///
    /// - Parameter tokens: The launch tag of each machine that has one.
    func instances(of launch: AutoScalingLaunch, _ tokens: [String: String]) -> [Instance] {
        let new = self.instances.filter { tokens[$0.id] ?? launch.token == launch.token }
        return Array((new.filter(\.isInService) + new.filter { !$0.isInService }).prefix(max(0, launch.count)))
    }
}

extension AutoScalingGroup.Instance {
    init?(_ member: XMLElement) {
        guard let id = member.text("InstanceId"), let type = member.text("InstanceType"),
            let zone = member.text("AvailabilityZone"), let state = member.text("LifecycleState")
        else { return nil }
        self.id = id
        self.type = type
        self.zone = zone
        self.isInService = state == "InService"
        self.isLeaving = ["Terminat", "Detach"].contains { state.hasPrefix($0) }
    }

    func launched(_ group: ResolvedGroup, clientToken: String?) -> LaunchedMachine {
        let offering = OfferingKey(
            instanceType: self.type, zone: self.zone, capacityType: group.offering.capacityType)
        return EC2Instance.launched(MachineID(self.id), offering, clientToken: clientToken)
    }
}
