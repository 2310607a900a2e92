import ClusterImport
package import KubernetesAPI
package import SchedulingModel

/// What the ResourceQuotas of each namespace still allow. Every quota counts for all pods, whatever its scopes are.
package struct QuotaRoom {
    private var byQuota: [String: [String: [ResourceName: Int64]]] = [:]
    package private(set) var byNamespace: [String: [ResourceName: Int64]] = [:]

    package init(_ objects: [ManifestObject] = []) { self.take(objects, removed: []) }

    package static func isQuota(_ object: ManifestObject) -> Bool { object.kind == "ResourceQuota" }

    /// Objects of other kinds are ignored.
    package mutating func take(_ changed: [ManifestObject], removed: [ManifestObject]) {
        for object in removed where Self.isQuota(object) { self.put(nil, object.key) }
        for object in changed where Self.isQuota(object) {
            var findings: [Finding] = []
            self.put(object.read(ResourceQuota.self, into: &findings), object.key)
        }
    }

    private mutating func put(_ quota: ResourceQuota?, _ key: ManifestObject.Key) {
        self.byQuota[key.namespace, default: [:]][key.name] = quota.map(Self.room)
        if self.byQuota[key.namespace]?.isEmpty == true { self.byQuota[key.namespace] = nil }
        self.byNamespace[key.namespace] = self.byQuota[key.namespace]?.values.reduce([:]) {
            $0.merging($1, uniquingKeysWith: min)
        }
    }

    private static func room(in quota: ResourceQuota) -> [ResourceName: Int64] {
        // A limit of 0 cannot be meant for a running pod.
        quota.hard.filter { !$0.value.isZero }.reduce(into: [:]) { room, entry in
            let prefix: String = ["requests.", "limits.", "count/"].first(where: entry.key.hasPrefix) ?? ""
            let name: ResourceName = ResourceName(String(entry.key.dropFirst(prefix.count)))
            func amount(_ quantity: Quantity) -> Int64 { ResourceAmounts(asked: [name.rawValue: quantity])[name] }
            room[name] = min(room[name] ?? .max, max(0, amount(entry.value) - (quota.used[entry.key].map(amount) ?? 0)))
        }
    }
}
