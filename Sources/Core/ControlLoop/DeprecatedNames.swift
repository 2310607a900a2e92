public import SchedulingModel

// Former names of public declarations. They are kept for programs that use these modules as a library.

extension ObservedPod {
    @available(*, deprecated, renamed: "PlacementMechanism")
    public typealias Door = PlacementMechanism

    @available(*, deprecated, renamed: "mechanism")
    public var door: PlacementMechanism {
        get { self.mechanism }
        set { self.mechanism = newValue }
    }

    @available(*, deprecated, renamed: "restartsWithGang")
    public var movesWhole: Bool {
        get { self.restartsWithGang }
        set { self.restartsWithGang = newValue }
    }

    @available(*, deprecated, renamed: "init(state:uid:version:mechanism:pinnedNode:isRecreated:)")
    public init(
        state: PodState, uid: String, version: UInt64, door: PlacementMechanism, pinnedNode: NodeName? = nil,
        isRecreated: Bool = true
    ) {
        self.init(
            state: state, uid: uid, version: version, mechanism: door, pinnedNode: pinnedNode,
            isRecreated: isRecreated)
    }
}

extension Taint {
    @available(*, deprecated, renamed: "scaleDown")
    public static var givingBack: Taint { .scaleDown }
}

@available(*, deprecated, renamed: "InterruptionNotice")
public typealias TakenNotice = InterruptionNotice
