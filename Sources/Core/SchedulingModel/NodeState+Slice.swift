extension NodeState {
    /// A label key that no node has in the API. The import sets it on the hosts of a TPU slice, and plans show the
    /// slice by this name.
    package static let sliceLabel = "TPU slice"

    /// The TPU slice of several hosts that the node belongs to. Its hosts are bought, used and scaled down together.
    package var slice: String? { self.labels[Self.sliceLabel] }
}
