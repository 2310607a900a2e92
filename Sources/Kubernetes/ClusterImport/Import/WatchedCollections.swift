package import SchedulingModel

/// The collections of one API group that plans need from a running cluster.
package struct WatchedCollections: Sendable {
    /// Empty for the core group.
    package let group: String
    package private(set) var plurals: [String]

    /// One entry for each API group, in a fixed order.
    package static let all = Self.grouped(ObjectKind.allCases.filter(\.isWatched))

    /// The collections with the objects that get the status of such gangs; nil if there are none, as with a Job.
    package static func reporting(on source: PodGroup.Source) -> WatchedCollections? {
        self.grouped(source.rule?.reportsOn ?? []).first
    }

    private static func grouped(_ kinds: [ObjectKind]) -> [WatchedCollections] {
        var groups: [WatchedCollections] = []
        for kind in kinds {
            if let known = groups.firstIndex(where: { $0.group == kind.group }) {
                groups[known].plurals.append(kind.plural)
            } else {
                groups.append(WatchedCollections(group: kind.group, plurals: [kind.plural]))
            }
        }
        return groups
    }
}
