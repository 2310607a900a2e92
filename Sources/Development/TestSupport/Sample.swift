internal import Foundation
public import Testing

/// Chooses the cases of tests that take minutes without optimisation.
///
/// `make test` runs a sample, with the assertions of a debug build. `make test-all-seeds` sets `BERTH_ALL_SEEDS` and
/// runs every case; the Makefile lists the modules and suites for which it does so.
public enum Sample {
    public static let isEverything = ProcessInfo.processInfo.environment["BERTH_ALL_SEEDS"] == "1"

    /// The first `count` cases, or all of them.
    public static func first<Case>(_ count: Int, of cases: some Sequence<Case>) -> [Case] {
        self.isEverything ? Array(cases) : Array(cases.prefix(count))
    }
}

extension Trait where Self == ConditionTrait {
    /// For a test that proves nothing with a sample of its seeds, or with a small input.
    public static var allSeedsOnly: Self { .enabled(if: Sample.isEverything, "`make test-all-seeds` runs it") }
}
