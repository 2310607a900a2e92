/// Running work that goes to other nodes, so that a gang starts, or starts in fewer racks.
package struct GangMove: Hashable, Sendable {
    package struct Step: Hashable, Sendable {
        package let pod: PodKey
        package let from: NodeName
        /// Where the pod's successor fits.
        package let to: NodeName

        package init(_ pod: PodKey, from: NodeName, to: NodeName) { (self.pod, self.from, self.to) = (pod, from, to) }
    }

    /// The top-level group. A single pod counts as a gang with its own name.
    package let gang: PodGroupKey
    package let steps: [Step]
    /// The nodes of the gang's members after the moves.
    package let places: [Assignment]
    /// How the gang would start without the moves. Nil if it would wait.
    package let before: GroupPlacement?
    /// Nil for a single pod.
    package let after: GroupPlacement?

    package init(
        for gang: PodGroupKey, steps: [Step], places: [Assignment], before: GroupPlacement?, after: GroupPlacement?
    ) {
        (self.gang, self.steps, self.places) = (gang, steps, places)
        (self.before, self.after) = (before, after)
    }
}

extension PodGroupKey {
    /// The name of the gang for which pods are moved. A pod without a gang is a gang of one.
    package init(movingFor pod: PodKey, in gang: PodGroupKey?) {
        self = gang ?? PodGroupKey(namespace: pod.namespace, name: pod.name)
    }
}

extension QueueEntry {
    package var gangForMoves: PodGroupKey { PodGroupKey(movingFor: self.pods[0], in: self.group) }
}

extension Reservation {
    package var gangForMoves: PodGroupKey? {
        self.group ?? self.places.first.map { PodGroupKey(movingFor: $0.pod, in: nil) }
    }
}
