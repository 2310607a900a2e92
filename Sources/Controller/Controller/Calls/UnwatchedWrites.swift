import KubernetesAPI
import KubernetesClient
import SchedulingModel
import Synchronization

/// The versions that Berth's writes have given to objects, until the watch has shown them.
final class UnwatchedWrites: Sendable {
    struct Subject: Hashable {
        let collection: ResourcePath
        let key: ManifestObject.Key

        static func pod(_ key: PodKey) -> Subject {
            Subject(collection: .pods, key: ManifestObject.Key(namespace: key.namespace, name: key.name))
        }

        static func node(_ name: NodeName) -> Subject {
            Subject(collection: .nodes, key: ManifestObject.Key(namespace: "", name: name.rawValue))
        }
    }

    private let written = Mutex<[Subject: (uid: String, version: String)]>([:])

    /// - Parameter answer: The object as the API server has returned it.
    func note(_ answer: JSONDocument, of subject: Subject) {
        guard let metadata = answer.root["metadata"], let uid = metadata["uid"]?.string,
            let version = metadata["resourceVersion"]?.string
        else { return }
        self.written.withLock { $0[subject] = (uid, version) }
    }

    func contains(_ subject: Subject) -> Bool { self.written.withLock { $0[subject] != nil } }

    /// - Returns: False if the cache still has a version from before the write.
    func forget(_ subject: Subject, ifShownBy cache: ClusterCache) -> Bool {
        let cached: ManifestObject? = cache.object(subject.collection, subject.key)
        return self.written.withLock { written in
            if let write = written[subject], let cached, cached.uid == write.uid,
                ResourceVersion.isNewer(write.version, than: cached.resourceVersion)
            {
                return false
            }
            written[subject] = nil
            return true
        }
    }

    func forgetAll() { self.written.withLock { $0 = [:] } }
}
