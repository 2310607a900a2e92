import KubernetesAPI

/// Validates the allocation of devices to claims.
extension Validation {
    private static func requests(of claim: JSONTree) -> [JSONTree] {
        claim[path: ["spec", "devices", "requests"]]?.elements ?? []
    }

    /// Validates the status, which schedulers and drivers write.
    static func deviceClaimStatus(_ claim: JSONTree, old: JSONTree) -> [Cause] {
        let (status, before) = (claim["status"] ?? [:], old["status"] ?? [:])
        let consumers = status["reservedFor"]?.elements ?? []
        var causes = self.consumers(consumers)
        if let allocation = status["allocation"], allocation != .null {
            causes += self.allocation(allocation, of: claim)
            if let former = before["allocation"], former != .null, !self.isSame(allocation, former) {
                causes.append(.invalid("status.allocation", "\(allocation.text): field is immutable"))
            }
        } else if !consumers.isEmpty {
            causes.append(.forbidden("status.reservedFor", "may not be specified when `allocated` is not set"))
        }
        let known = Set((before["reservedFor"]?.elements ?? []).map { $0["uid"]?.string })
        if old["metadata"]?["deletionTimestamp"] != nil,
            consumers.contains(where: { !known.contains($0["uid"]?.string) })
        {
            let text = "new entries may not be added while `deallocationRequested` or `deletionTimestamp` are set"
            causes.append(.forbidden("status.reservedFor", text))
        }
        return causes + self.reports(status)
    }

    private static func consumers(_ consumers: [JSONTree]) -> [Cause] {
        let limit = 256
        guard consumers.count <= limit else {
            let text = "\(consumers.count): must have at most \(limit) items"
            return [.init(field: "status.reservedFor", reason: "FieldValueTooMany", message: "Too many: \(text)")]
        }
        var seen: Set<String> = []
        return consumers.enumerated().flatMap { index, consumer -> [Cause] in
            let place = "status.reservedFor[\(index)]"
            let missing = ["resource", "name", "uid"].filter { consumer[$0]?.string ?? "" == "" }
            let uid = consumer["uid"]?.string ?? ""
            let isRepeated = !uid.isEmpty && !seen.insert(uid).inserted
            return missing.map { .required("\(place).\($0)", "") }
                + (isRepeated ? [.duplicate("\(place).uid", "\"\(uid)\"")] : [])
        }
    }

    private static func allocation(_ allocation: JSONTree, of claim: JSONTree) -> [Cause] {
        let names = Set(
            self.requests(of: claim).flatMap { request -> [String] in
                let name = request["name"]?.string ?? ""
                return [name]
                    + (request["firstAvailable"]?.elements ?? []).map { "\(name)/\($0["name"]?.string ?? "")" }
            })
        let results = allocation[path: ["devices", "results"]]?.elements ?? []
        var causes = results.enumerated().flatMap { index, result -> [Cause] in
            let place = "status.allocation.devices.results[\(index)]"
            let request = result["request"]?.string ?? ""
            let rule =
                "must be the name of a request in the claim or the name of a request and a subrequest separated by '/'"
            var causes: [Cause] =
                names.contains(request) ? [] : [.invalid("\(place).request", "\"\(request)\": \(rule)")]
            for field in ["driver", "pool"] where result[field]?.string ?? "" == "" {
                causes.append(.required("\(place).\(field)", ""))
            }
            causes += self.name(.subdomain, result["driver"]?.string ?? "", at: "\(place).driver")
            return causes + self.name(.label, result["device"]?.string ?? "", at: "\(place).device")
        }
        if let selector = allocation["nodeSelector"], selector != .null,
            (selector["nodeSelectorTerms"]?.elements ?? []).isEmpty
        {
            let place = "status.allocation.nodeSelector.nodeSelectorTerms"
            causes.append(.required(place, "must have at least one node selector term"))
        }
        return causes
    }

    /// Drivers may only report the status of allocated devices.
    private static func reports(_ status: JSONTree) -> [Cause] {
        let fields = ["driver", "pool", "device", "shareID"]
        let identity = { (device: JSONTree) in fields.map { device[$0]?.string ?? "" } }
        let allocated = Set((status[path: ["allocation", "devices", "results"]]?.elements ?? []).map(identity))
        return (status["devices"]?.elements ?? []).enumerated().compactMap { index, device in
            allocated.contains(identity(device))
                ? nil : .invalid("status.devices[\(index)]", "\(device.text): must be an allocated device in the claim")
        }
    }
}
