import SchedulingModel

extension NodeState {
    /// Notes which pods the node's NUMA report includes. That is decided once, when the report arrives: a pod that is
    /// bound later is not in it, and a pod that ends later still is.
    ///
    /// - Parameters:
    ///   - known: The node as it was seen last.
    ///   - pods: The pods that are or will be on the node. The report may be ahead of the watch of pods.
    mutating func countNUMAPods(known: NodeState?, _ pods: @autoclosure () -> [ObservedPod]) {
        guard let report = self.numa else { return }
        if let earlier = known?.numa, earlier.isSameReport(as: report) { return self.numa = earlier }
        self.numa?.count(pods().map(\.state))
    }
}
