/// Something that the import of a pod or gang depends on: one object (`ObjectKey`), even if that object does not exist,
/// or all objects of a kind.
///
/// Only the hash is stored. A hash collision causes some unnecessary imports, but never a missed import.
struct Dependency: Hashable {
    private let number: Int

    init(_ dependency: some Hashable) { self.number = dependency.hashValue }
}

/// Records which pods or gangs depend on which objects, so that a change imports only its dependents again.
struct DependencyTracker<Dependent: AnyObject> {
    private var dependents: [Dependency: [ObjectIdentifier: Dependent]] = [:]

    /// - Parameter before: The previous dependencies.
    mutating func record(_ dependencies: [Dependency], of dependent: Dependent, before: [Dependency]) {
        guard dependencies != before else { return }
        let identity = ObjectIdentifier(dependent)
        for dependency in before {
            self.dependents[dependency]?[identity] = nil
            if self.dependents[dependency]?.isEmpty ?? false { self.dependents[dependency] = nil }
        }
        for dependency in dependencies { self.dependents[dependency, default: [:]][identity] = dependent }
    }

    func dependents(of dependency: Dependency) -> some Collection<Dependent> {
        (self.dependents[dependency] ?? [:]).values
    }
}
