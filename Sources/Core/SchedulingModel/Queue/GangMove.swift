/// Running work that goes to other nodes, so that a gang starts, or starts in fewer racks.
package struct GangMove: Hashable, Sendable {
    package struct Step: Hashable, Sendable {
        package let pod: PodKey
        package let from: NodeName
        /// Where the pod's successor fits.
        package let to: NodeName

        package init(_ pod: PodKey, from: NodeName, to: NodeName) { (self.pod, self.from, self.to) = (pod, from, to) }
    }

    /// The top-level group.
    package let gang: PodGroupKey
    package let steps: [Step]
    /// The nodes of the gang's members after the moves.
    package let places: [Assignment]
    /// How the gang would start without the moves. Nil if it would wait.
    package let before: GroupPlacement?
    package let after: GroupPlacement

    package init(steps: [Step], places: [Assignment], before: GroupPlacement?, after: GroupPlacement) {
        (self.gang, self.steps, self.places) = (after.group, steps, places)
        (self.before, self.after) = (before, after)
    }
}
