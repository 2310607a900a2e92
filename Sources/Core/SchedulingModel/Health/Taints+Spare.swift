extension Taint {
    package static let spareKey = "berth.dev/spare"

    /// Marks a node that is kept as a spare for a gang. The taint exists only in the model, and a toleration of all
    /// taints does not cover it.
    package static func spare(of gang: PodGroupKey) -> Taint {
        Taint(key: Self.spareKey, value: gang.description, effect: .noSchedule)
    }
}
