package import SchedulingModel

/// A pod that starts the ranks on its workers. It exits if it cannot reach one, and its job fails after a few exits.
/// So it waits behind the gate for as long as the workers wait.
package struct Launcher: Hashable, Sendable {
    /// A group in the gang of the workers.
    let group: PodGroupKey
    /// Whether it has exited, and is not ready again.
    let isFailing: Bool
    /// When it last exited, in seconds since 1970. Only set once it has used half of its default retries.
    package var exitSeconds: Int64?

    /// How long after its creation it waits for the pods of its workers to exist.
    static let patienceSeconds: Int64 = 15

    package init(of group: PodGroupKey, isFailing: Bool) {
        self.group = group
        self.isFailing = isFailing
    }
}
