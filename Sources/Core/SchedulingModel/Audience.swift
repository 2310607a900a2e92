/// Who reads a text. It alone decides whose pods, workloads, namespaces and teams the text may name.
///
/// The audience of anything that Berth stores in a namespace is the tenant of that namespace. Pass a value that may be
/// another team's through `visible` or `sees` before it becomes text.
package enum Audience: Hashable, Sendable {
    /// A reader who may list the pods of all namespaces.
    case administrator
    /// A reader with rights in this namespace only.
    case tenant(of: String)

    package func sees(_ namespace: String) -> Bool { self == .administrator || self == .tenant(of: namespace) }

    /// Nil for an object of another namespace.
    package func visible<Object>(_ key: NamespacedName<Object>) -> NamespacedName<Object>? {
        self.sees(key.namespace) ? key : nil
    }

    package func sees(_ reservation: Reservation) -> Bool { self.sees(reservation.places.first?.pod.namespace ?? "") }
}

extension Evidence {
    /// Evidence for a pod in `namespace`, with a detail that may be about other teams' work.
    package init(in namespace: String, detail: (Audience) -> String) {
        self.init(detail: detail(.administrator))
        self.tenantDetail = detail(.tenant(of: namespace))
    }
}
