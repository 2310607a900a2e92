import KubernetesAPI

/// Collects the objects from the initial events of a watch.
///
/// Nearly every initial event adds a new object, so the index by key (`places`) is only built when the first object is
/// modified or removed.
struct InitialObjects {
    /// In order of arrival. Nil for removed objects.
    private var shown: [ManifestObject?] = []
    /// The index of each object in `shown`. Nil until `put` or `remove` is first called.
    private var places: [ManifestObject.Key: Int]?

    var all: [ManifestObject] { self.shown.compactMap(\.self) }

    /// Adds an object that is certain to be new.
    mutating func add(_ object: ManifestObject) {
        if self.places != nil { return self.put(object) }
        self.shown.append(object)
    }

    /// Adds or replaces an object.
    mutating func put(_ object: ManifestObject) {
        if let place = self.place(of: object) {
            self.shown[place] = object
        } else {
            self.places?[object.key] = self.shown.count
            self.shown.append(object)
        }
    }

    mutating func remove(_ object: ManifestObject) {
        guard let place = self.place(of: object) else { return }
        self.shown[place] = nil
        self.places?[object.key] = nil
    }

    private mutating func place(of object: ManifestObject) -> Int? {
        let places =
            self.places
            ?? Dictionary(self.shown.enumerated().compactMap { place, known in known.map { ($0.key, place) } }) { $1 }
        self.places = places
        return places[object.key]
    }
}
