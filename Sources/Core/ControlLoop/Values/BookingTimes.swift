/// How long each step of a request may take.
package struct BookingTimes: Hashable, Sendable {
    /// Until a request fails for which there is no way. Kueue asks again at once, so this is also the pace of retries.
    package var patienceMillis: Int64 = 15_000
    /// Until a request fails about which no analysis decides, for example because a provider does not answer.
    package var undecidedMillis: Int64 = 300_000
    /// Until a request fails whose workload has preempted others. Kueue's own default for pods that do not start.
    package var preemptorMillis: Int64 = 1_800_000
    /// Until such a workload is deactivated, if it can never get its nodes. Long enough for a node to restart.
    package var impossibleMillis: Int64 = 300_000
    /// How long the nodes are kept for pods that do not come.
    package var expiryMillis: Int64 = 600_000
    /// How long members of a gang wait for further pods. The loop must have stopped waiting for them by then.
    package var gatheringMillis: Int64 = 6000
    /// The pause before a write is repeated. It doubles with each repetition, up to 64 times.
    package var retryMillis: Int64 = 1000
    /// The pause before a write that changes only the message.
    package var messageMillis: Int64 = 10_000

    package init() {}
}
