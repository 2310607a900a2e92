import HTTPTransport
import KubernetesAPI

/// Events in both APIs: `events.k8s.io/v1`, whose format is used in the store, and the core group with its older field
/// names.
extension FakeAPIServer {
    private static let newNames: [String: String] = [
        "involvedObject": "regarding", "message": "note", "source": "deprecatedSource",
        "firstTimestamp": "deprecatedFirstTimestamp", "lastTimestamp": "deprecatedLastTimestamp",
        "count": "deprecatedCount", "reportingComponent": "reportingController",
    ]
    static let oldEventNames = Dictionary(uniqueKeysWithValues: Self.newNames.map { ($1, $0) })

    /// The response to a request for events of the core group. Nil for other requests.
    mutating func coreEvents(_ request: HTTPRequest, _ target: RequestTarget) throws(APIFailure) -> Reply? {
        guard target.kind == .coreEvents else { return nil }
        var renamed = target
        renamed.kind = .events
        renamed.options["fieldSelector"] = try target.options["fieldSelector"].map { text throws(APIFailure) in
            try Self.renamedSelector(text)
        }
        if request.method == "GET", target.name == nil, target.isSet("watch") {
            try self.checkOptions(request, renamed)
            var watch = try self.watch(renamed)
            watch.hasOldNames = true
            return .watch(watch)
        }
        var inner = request
        if !request.body.isEmpty, request.method != "DELETE" {
            inner.body = Self.renamed(try Self.object(request), by: Self.newNames, kind: .events).bytes
        }
        guard case .answer(let status, let body) = try self.dispatch(inner, renamed) else { return nil }
        return .answer(status: status, body: Self.coreForm(body))
    }

    private static func renamed(_ object: JSONTree, by names: [String: String], kind: ResourceKind) -> JSONTree {
        var result = JSONTree.object(object.members.map { .init(names[$0.key] ?? $0.key, $0.value) })
        if result["kind"] == "Event" { result["apiVersion"] = .string(kind.apiVersion) }
        return result
    }

    /// Converts an event or a list of events to the format of the core group. Other objects are not changed.
    static func coreForm(_ tree: JSONTree) -> JSONTree {
        if tree["kind"] == "EventList" {
            var list = tree
            list["apiVersion"] = "v1"
            list["items"] = .array((tree["items"]?.elements ?? []).map(Self.oldForm))
            return list
        }
        return tree["kind"] == "Event" ? Self.oldForm(tree) : tree
    }

    private static func oldForm(_ event: JSONTree) -> JSONTree {
        var old = Self.renamed(event, by: Self.oldEventNames, kind: .coreEvents)
        for field in ["reportingComponent", "reportingInstance"] where old[field] == nil { old[field] = "" }
        return old
    }

    private static func renamedSelector(_ text: String) throws(APIFailure) -> String {
        let names = [
            "involvedObject.": "regarding.", "reportingComponent": "reportingController",
            "source": "deprecatedSource.component",
        ]
        let parts = text.split(separator: ",")
        if let part = parts.first(where: { part in names.values.contains(where: part.hasPrefix) }) {
            throw .badRequest("field label not supported: \(part)")
        }
        return parts.map { part in
            let known = names.first { part.hasPrefix($0.key) }
            return known.map { $0.value + part.dropFirst($0.key.count) } ?? String(part)
        }.joined(separator: ",")
    }
}

extension Validation {
    /// - Parameter isCore: Whether the event was written through the core group, which requires fewer fields.
    static func event(_ event: JSONTree, old: JSONTree?, isCore: Bool) -> [Cause] {
        let isPlain = event["eventTime"] == .null
        var causes = isPlain ? [] : self.newFields(event, isCore: isCore)
        let (about, namespace) = (
            event[path: ["regarding", "namespace"]]?.string, event["metadata"]?["namespace"]?.string
        )
        let places = ["default"] + (isPlain ? [] : ["kube-system"])
        if about == nil ? !places.contains(namespace ?? "") : isPlain && about != namespace {
            causes.append(.invalid("involvedObject.namespace", "does not match event.namespace"))
        }
        if isCore { return causes }
        if let series = event["series"], !self.isSame(series, old?["series"]) { causes += self.series(series) }
        guard let old else {
            if isPlain { causes.append(.required("eventTime", "")) }
            if !["Normal", "Warning"].contains(event["type"]) { causes.append(.invalid("type", "has invalid value")) }
            let unset = [
                ("deprecatedFirstTimestamp", "firstTimestamp"), ("deprecatedLastTimestamp", "lastTimestamp"),
                ("deprecatedCount", "count"), ("deprecatedSource", "source"),
            ]
            return causes
                + unset.filter { ![nil, .null, [:]].contains(event[$0.0]) }.map { .invalid($0.1, "needs to be unset") }
        }
        let fixed = [
            "note": "message", "reason": "reason", "type": "type", "action": "action",
            "reportingController": "reportingController", "reportingInstance": "reportingInstance",
            "eventTime": "eventTime", "regarding": "involvedObject", "related": "related", "deprecatedSource": "source",
            "deprecatedFirstTimestamp": "firstTimestamp", "deprecatedLastTimestamp": "lastTimestamp",
            "deprecatedCount": "count",
        ]
        for (field, name) in fixed.sorted(by: { $0.key < $1.key }) where !self.isSame(event[field], old[field]) {
            causes.append(.invalid(name, "field is immutable"))
            if field == "reason" { causes.append(.invalid(name, "field is immutable")) }
        }
        return causes
    }

    /// Checks the count and the last time of a repeated event.
    private static func series(_ series: JSONTree) -> [Cause] {
        let count = series["count"]?.integer ?? 0
        return (count < 2 ? [.invalid("series.count", "\(count): should be at least 2")] : [])
            + ([nil, .null].contains(series["lastObservedTime"]) ? [.required("series.lastObservedTime", "")] : [])
    }

    /// Checks the fields that an event with `eventTime` must have.
    private static func newFields(_ event: JSONTree, isCore: Bool) -> [Cause] {
        var causes: [Cause] = []
        for field in ["action", "reason", "reportingInstance"] {
            let text = event[field]?.string ?? ""
            if text.isEmpty { causes.append(.required(field, "")) }
            if text.utf8.count > 128 { causes.append(.invalid(field, "can have at most 128 characters")) }
        }
        let (controller, field) = (
            event["reportingController"]?.string ?? "", isCore ? "reportingComponent" : "reportingController"
        )
        if controller.isEmpty { causes.append(.required(field, "")) }
        causes += self.name(.qualified, controller, at: field)
        if event["note"]?.string?.utf8.count ?? 0 > 1024 {
            causes.append(.invalid("message", "can have at most 1024 characters"))
        }
        return causes
    }
}
