extension NodeState {
    /// Whether other nodes reach devices of this one. Adding a node like this one does not add more of these devices.
    package var reachesSharedDevices: Bool {
        self.claimableDevices?.devices.contains(where: \.isReachedByOthers) ?? false
    }

    /// Whether claims on other nodes can use up devices or counters of this one.
    package var sharesDevices: Bool {
        self.reachesSharedDevices || self.claimableDevices?.counters.contains(where: \.isReachedByOthers) ?? false
    }
}
