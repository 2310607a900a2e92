import Synchronization

/// Counters, gauges and histograms in Prometheus' text format. Names, units and meanings are in
/// `docs/reference/metrics.md`.
public final class Metrics: Sendable {
    public enum Kind: String, Sendable {
        case counter
        case gauge
        case histogram
    }

    /// The name, type and meaning of a metric. Each family is declared once, so that its name cannot be misspelt
    /// elsewhere.
    public struct Family: Sendable, Hashable {
        public let name: String
        public let kind: Kind
        public let help: String
        /// The label names, in the order of the label values.
        public let labels: [String]
        /// For a histogram: the upper bounds of its buckets in seconds, ascending.
        public let bounds: [Double]

        public init(
            _ name: String, _ kind: Kind, labels: [String] = [], bounds: [Double] = Metrics.callBounds, _ help: String
        ) {
            self.name = name
            self.kind = kind
            self.help = help
            self.labels = labels
            self.bounds = bounds
        }

        /// Whether every client may read the series: they are about neither teams nor dollars. A new label counts as
        /// one that names a team until it is listed here.
        fileprivate var isOpen: Bool {
            Self.openLabels.isSuperset(of: self.labels)
                && !self.name.split(separator: "_").contains { $0 == "usd" || $0 == "team" }
        }

        private static let openLabels: Set<String> = [
            "action", "capacity_type", "code", "commit", "door", "event", "instance_type", "limit", "pool", "reason",
            "resource", "result", "rule", "signal", "start", "state", "verb", "version", "work",
        ]
    }

    /// For calls: from 1 ms to 16 s, each bound twice the previous one.
    public static let callBounds: [Double] = (0..<15).map { 0.001 * Double(1 << $0) }
    /// For pending pods: from 1 s to 9 h, each bound twice the previous one.
    public static let waitBounds: [Double] = (0..<16).map { Double(1 << $0) }

    private struct Series {
        var value = 0.0
        var buckets: [UInt64] = []
        var count: UInt64 = 0
    }

    private let series = Mutex<[Family: [[String]: Series]]>([:])

    public init() {}

    public func add(_ family: Family, _ labels: [String] = [], by amount: Double = 1) {
        self.change(family, labels) { $0.value += amount }
    }

    public func set(_ family: Family, _ labels: [String] = [], to value: Double) {
        self.change(family, labels) { $0.value = value }
    }

    /// Replaces all series of a family, which removes those without a new value.
    public func replace(_ family: Family, by values: [[String]: Double]) {
        self.series.withLock { series in
            series[family] = values.mapValues { Series(value: $0) }
        }
    }

    public func observe(_ family: Family, _ labels: [String] = [], _ seconds: Double) {
        self.change(family, labels) { series in
            if series.buckets.isEmpty { series.buckets = Array(repeating: 0, count: family.bounds.count) }
            for (index, bound) in family.bounds.enumerated() where seconds <= bound { series.buckets[index] += 1 }
            series.value += seconds
            series.count += 1
        }
    }

    private func change(_ family: Family, _ labels: [String], _ body: (inout Series) -> Void) {
        precondition(labels.count == family.labels.count, "\(family.name) has other labels than \(labels)")
        self.series.withLock { series in body(&series[family, default: [:]][labels, default: Series()]) }
    }

    // MARK: Text

    /// `text/plain; version=0.0.4`, with families sorted by name and series by labels.
    public func text() -> String { Self.text(of: self.series.withLock { $0 }) }

    /// `text` without the series about teams and dollars.
    package func openText() -> String { Self.text(of: self.series.withLock { $0 }.filter(\.key.isOpen)) }

    private static func text(of series: [Family: [[String]: Series]]) -> String {
        var lines: [String] = []
        for (family, byLabels) in series.sorted(by: { $0.key.name < $1.key.name }) {
            lines.append("# HELP \(family.name) \(family.help)")
            lines.append("# TYPE \(family.name) \(family.kind.rawValue)")
            for (labels, value) in byLabels.sorted(by: { $0.key.lexicographicallyPrecedes($1.key) }) {
                lines += Self.lines(family, labels, value)
            }
        }
        return lines.map { $0 + "\n" }.joined()
    }

    private static func lines(_ family: Family, _ labels: [String], _ series: Series) -> [String] {
        let pairs = zip(family.labels, labels).map { "\($0)=\"\(Self.escaped($1))\"" }
        guard family.kind == .histogram else { return ["\(family.name)\(Self.braces(pairs)) \(series.value)"] }
        var lines = zip(family.bounds, series.buckets).map { bound, count in
            "\(family.name)_bucket\(Self.braces(pairs + ["le=\"\(bound)\""])) \(count)"
        }
        lines.append("\(family.name)_bucket\(Self.braces(pairs + ["le=\"+Inf\""])) \(series.count)")
        lines.append("\(family.name)_sum\(Self.braces(pairs)) \(series.value)")
        lines.append("\(family.name)_count\(Self.braces(pairs)) \(series.count)")
        return lines
    }

    private static func braces(_ pairs: [String]) -> String { pairs.isEmpty ? "" : "{\(pairs.joined(separator: ","))}" }

    private static func escaped(_ text: String) -> String {
        text.replacing("\\", with: "\\\\").replacing("\"", with: "\\\"").replacing("\n", with: "\\n")
    }
}

extension Metrics.Family {
    static let cycles = Self(
        "berth_cycle_duration_seconds", .histogram, "Duration of one scheduling cycle: placing and verification")
    static let backgroundWork = Self(
        "berth_background_duration_seconds", .histogram, labels: ["work"],
        "CPU time of slow work that runs beside the scheduling cycles: analysis, purchases, explanation, status")
    static let setAside = Self(
        "berth_workloads_set_aside_total", .counter,
        "Pods and gangs that a plan left pending, because the verifier refused their placement")
    static let imports = Self(
        "berth_import_duration_seconds", .histogram,
        "Time to import changed objects into the control loop's state, once per batch of changes")
    static let cycleResults = Self(
        "berth_cycles_total", .counter, labels: ["result"],
        "Scheduling cycles by the verifier's verdict: accepted, refused")
    static let actions = Self(
        "berth_actions_total", .counter, labels: ["action", "result"],
        "Actions on pods (release, bind, evict, nominate, read, tell) and on nodes (record_launch, launch, forget_launch, "
            + "delete_machines, list_machines, taint, mark), by result")
    static let actionTime = Self(
        "berth_action_duration_seconds", .histogram, labels: ["action"],
        "Duration of one action, until the API server or the provider answers")
    static let queue = Self("berth_action_queue_depth", .gauge, "Actions that wait to be started")
    static let inFlight = Self(
        "berth_actions_in_flight", .gauge, "Actions that wait for an answer from the API server or the provider")
    static let apiRequests = Self(
        "berth_api_requests_total", .counter, labels: ["verb", "code"],
        "Requests to the API server by verb and HTTP status; the status is error if there was no response")
    static let pending = Self(
        "berth_pending_pods", .gauge, labels: ["reason"], "Pending pods by the dominant reason in the newest plan")
    static let longestWait = Self(
        "berth_queue_longest_wait_seconds", .gauge, labels: ["namespace"],
        "Longest wait of a workload that can start once capacity is free, at the newest plan")
    static let replicaWaitingSince: Self = Self(
        "berth_service_waiting_since_seconds", .gauge, labels: ["workload"],
        "When the oldest replica of a service that has no node was created, in seconds since 1970")
    static let waiting = Self(
        "berth_queue_workloads", .gauge, labels: ["start"],
        "Waiting workloads by what is known about their start: latest, estimate, unknown")
    static let ownerGPUs = Self(
        "berth_owner_gpus", .gauge, labels: ["owner", "state"],
        "With guarantees, the GPUs of each namespace by state: held, guaranteed, borrowed")
    static let reservedNodes = Self(
        "berth_reserved_nodes", .gauge, "Nodes with capacity that is reserved for a waiting workload")
    static let placementTime = Self(
        "berth_time_to_placement_seconds", .histogram, labels: ["door"], bounds: Metrics.waitBounds,
        "Time from a pod's creation until Berth releases or binds it")
    static let gpus = Self(
        "berth_gpus", .gauge, labels: ["state"],
        "GPUs of the cluster: allocatable, allocated, unusable (free, but no waiting pod fits), fragmented (an estimate for typical pods)"
    )
    static let nodes = Self("berth_nodes", .gauge, "Nodes in the newest snapshot")
    static let leader = Self("berth_leader", .gauge, "1 on the replica that leads")
    static let synced = Self(
        "berth_synced", .gauge,
        "1 once all watched resources have been listed; 0 while the watch of pods or nodes fails")
    static let watchFailures = Self(
        "berth_watch_failures_total", .counter, labels: ["resource"],
        "Lists and watches that failed and were restarted")
    static let selfCheckDifferences = Self(
        "berth_self_check_differences_total", .counter, labels: ["resource"],
        "Cached objects that differed from a fresh list and were corrected")
    static let findings = Self(
        "berth_import_findings", .gauge, "Objects or fields that the newest import could not use")
}
