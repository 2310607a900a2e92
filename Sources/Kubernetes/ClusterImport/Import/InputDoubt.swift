public import KubernetesAPI

/// A warning about the input as a whole that can make the plan wrong or incomplete. Plans show it at the top.
public struct InputDoubt: Hashable, Sendable {
    public enum Code: String, Hashable, Sendable {
        /// Part of the input could not be read.
        case unreadableInput = "UnreadableInput"
        /// Some settings in `berth.yaml` could not be used.
        case unusedSettings = "UnusedSettings"
        /// A workload or NodePool has a field that Berth does not know.
        case unknownField = "UnknownField"
        /// Nodes with the same name and different UIDs.
        case severalClusters = "SeveralClusters"
        /// Exports of one cluster that were written at different times.
        case severalExports = "SeveralExports"
        /// The input lacks running pods, so that their nodes seem empty.
        case missingPods = "MissingPods"
        /// Different manifests with the same name, of which only one can be planned.
        case conflictingObjects = "ConflictingObjects"
        /// The requested namespace has no objects in the input.
        case emptyNamespace = "EmptyNamespace"
        /// Manifests for namespaces that the cluster does not have.
        case missingNamespaces = "MissingNamespaces"
        /// Manifests name a queue of Kueue, but the input has no queues.
        case missingQueues = "MissingQueues"
        /// There are pods, but no nodes.
        case missingNodes = "MissingNodes"
        /// Workloads whose pods are not planned: they are suspended, scheduled for later, or of an unknown kind.
        case unplannedWorkloads = "UnplannedWorkloads"
        /// Running pods that are not counted, because a changed workload replaces them.
        case replacedPods = "ReplacedPods"
        /// A rollout that cannot complete, so that old pods keep running.
        case stalledRollout = "StalledRollout"
        /// Pods that a StatefulSet does not create, because an earlier one stays pending.
        case uncreatedPods = "UncreatedPods"
        /// Manifests that change a running workload in a way that Berth cannot plan.
        case unplannedChanges = "UnplannedChanges"
        /// Pods that are held by another scheduler or another scheduling gate.
        case unplannedPods = "UnplannedPods"
        /// Pods are planned without the limits of their queue of Volcano or KAI.
        case unappliedQueues = "UnappliedQueues"
        /// The input has queues of Volcano or KAI, which `queue.guarantees` could replace.
        case matchingGuarantees = "MatchingGuarantees"
        /// Pods declare a part of a GPU, but nothing will give them the card.
        case unservedShares = "UnservedShares"
        /// Pods that Berth binds itself wait, and cannot use the cards that HAMi shares.
        case cardsOfAgent = "CardsOfAgent"
        /// Nodes are bought from pools that Berth derived from the cluster's objects.
        case foundPools = "FoundPools"
        /// A limit in dollars is checked against estimated prices.
        case estimatedPrices = "EstimatedPrices"
        /// A pool allows spot, but some of its machine types have no spot price.
        case noSpotPrice = "NoSpotPrice"
    }

    public let code: Code
    /// One sentence with the cause and what to do.
    public let message: String
    /// The affected objects, for example `Pod ml/trainer-0`, sorted; empty if no single object is affected.
    public let objects: [String]
    /// Whether the plan lacks something that was requested, or is based on wrong facts. False for a notice about
    /// something that the user may have intended.
    public let isLoss: Bool
    /// The workload that replaces the pods, for `replacedPods`.
    var workload: String?

    public init(_ code: Code, _ message: String, objects: [String] = [], isLoss: Bool = false) {
        self.code = code
        self.message = message
        self.objects = objects
        self.isLoss = isLoss
    }

    /// - Parameter findings: Findings about lost parts of the input.
    /// - Returns: Nil if there are none.
    public static func unreadable(_ findings: [Finding]) -> InputDoubt? {
        guard let first = findings.min(by: isOrdered) else { return nil }
        let rest = findings.count == 1 ? "" : " (and \(findings.count - 1) more, on standard error)"
        return InputDoubt(
            .unreadableInput, "part of the input could not be read and is missing in the plan: \(first)\(rest)",
            objects: Set(findings.compactMap(\.object)).sorted(), isLoss: true)
    }

    /// - Parameters:
    ///   - findings: Findings about the configuration.
    ///   - includesWarnings: Whether warnings count too. In pools, a warning means that an offering cannot be bought.
    /// - Returns: Nil if there is nothing to report.
    public static func unusedSettings(_ findings: [Finding], includesWarnings: Bool = false) -> InputDoubt? {
        let errors = findings.filter { $0.severity == .error || includesWarnings }
        guard let first = errors.min(by: isOrdered) else { return nil }
        let count = self.count(errors.count, "setting")
        return InputDoubt(
            .unusedSettings, "\(count) could not be used as written: \(first)",
            objects: errors.compactMap(\.field).sorted(), isLoss: true)
    }

    /// A shortened list, for example `Job ml/a, Job ml/b and 3 more`.
    static func list(_ names: [String]) -> String {
        let (shown, rest) = (names.prefix(3), names.count - 3)
        return rest > 0 ? shown.joined(separator: ", ") + " and \(rest) more" : Self.joined(Array(shown))
    }

    private static func joined(_ names: [String]) -> String {
        guard names.count > 1, let last = names.last else { return names.first ?? "" }
        return names.dropLast().joined(separator: ", ") + " and " + last
    }

    static func count(_ count: Int, _ noun: String) -> String { "\(count) \(noun)\(count == 1 ? "" : "s")" }
}
