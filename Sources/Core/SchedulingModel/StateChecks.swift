/// The switch for slow checks that compare incrementally updated state with a rebuilt one, and trap on a difference.
///
/// The checks change no decision. They are on by default in debug builds and with `-DBERTH_CHECKS`. The switch is
/// task-local, so tests that run side by side do not affect each other.
package enum StateChecks {
    #if DEBUG || BERTH_CHECKS
    private static let value: TaskLocal<Bool> = TaskLocal(wrappedValue: true)
    #else
    private static let value: TaskLocal<Bool> = TaskLocal(wrappedValue: false)
    #endif

    /// Costs a call into the runtime: read it once for a cycle or workload, not for each candidate node.
    package static var areEnabled: Bool { self.value.get() }

    package static func run<Result>(enabled: Bool, _ body: () -> Result) -> Result {
        self.value.withValue(enabled, operation: body)
    }

    package static func run(enabled: Bool, _ body: @Sendable () async throws -> Void) async rethrows {
        try await self.value.withValue(enabled, operation: body)
    }
}
