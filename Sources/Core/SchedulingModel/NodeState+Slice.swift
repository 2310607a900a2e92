extension NodeState {
    /// A label key that exists only in Berth's model, not on real nodes. `ClusterImport` sets it on the hosts of a TPU
    /// slice, with the name of the slice or its node pool as the value. Plans print the key as the name of the
    /// topology axis.
    package static let sliceLabel = "TPU slice"

    /// The multi-host TPU slice that the node belongs to; nil if there is none. All hosts of a slice are bought, used
    /// and scaled down together.
    package var slice: String? { self.labels[Self.sliceLabel] }
}

extension ResourceName {
    package static let googleTPU = ResourceName("google.com/tpu")
}
