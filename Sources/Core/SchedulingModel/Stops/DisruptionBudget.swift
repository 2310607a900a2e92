/// How many of its selected pods a PodDisruptionBudget currently allows to be evicted.
///
/// Copies share their storage, so comparing two lists in which one budget has changed reads only that one.
public struct DisruptionBudget: Hashable, Sendable {
    private struct Fields: Hashable, Sendable {
        var namespace: String
        var name: String
        var selector: LabelSelector?
        var disruptionsAllowed: Int
    }

    private var storage: SharedStorage<Fields>

    public var namespace: String {
        get { self.storage.fields.namespace }
        set { SharedStorage.own(&self.storage).fields.namespace = newValue }
    }
    public var name: String {
        get { self.storage.fields.name }
        set { SharedStorage.own(&self.storage).fields.name = newValue }
    }
    /// Nil selects no pod.
    public var selector: LabelSelector? {
        get { self.storage.fields.selector }
        set { SharedStorage.own(&self.storage).fields.selector = newValue }
    }
    /// `status.disruptionsAllowed`: the number of evictions that the API server currently allows.
    public var disruptionsAllowed: Int {
        get { self.storage.fields.disruptionsAllowed }
        set { SharedStorage.own(&self.storage).fields.disruptionsAllowed = newValue }
    }

    public init(namespace: String, name: String, selector: LabelSelector?, disruptionsAllowed: Int) {
        self.storage = SharedStorage(
            Fields(namespace: namespace, name: name, selector: selector, disruptionsAllowed: disruptionsAllowed))
    }

    /// Lists of budgets are sorted by this.
    package var key: (namespace: String, name: String) { (self.namespace, self.name) }

    public func covers(_ pod: PodState) -> Bool {
        pod.key.namespace == self.namespace && self.selector?.matches(pod.labels) ?? false
    }
}

extension DisruptionBudget: CustomReflectable {
    public var customMirror: Mirror { Mirror(reflecting: self.storage.fields) }
}
