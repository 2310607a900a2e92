/// What the kind in a name such as `deployment/chat` refers to.
enum SubjectKind: Equatable {
    case pod
    /// A gang, or the direct controller of pods.
    case group
    /// One of `services`.
    case service(String)

    /// The kinds as the name of a replica's service has them.
    static let services: [String] = ["Deployment", "StatefulSet", "LeaderWorkerSet"]

    private static let groups: Set<String> = ["podgroup", "gang", "jobset", "replicaset", "raycluster"]
    private static let jobs: Set<String> = [
        "job", "pytorchjob", "tfjob", "mpijob", "jaxjob", "paddlejob", "xgboostjob", "trainjob", "rayjob", "vcjob",
    ]
    private static let shortNames: [String: String] = [
        "po": "pod", "pg": "podgroup", "deploy": "deployment", "sts": "statefulset", "rs": "replicaset",
        "lws": "leaderworkerset",
    ]

    /// Accepts kubectl's spellings: singular, plural or short, in any case, and with an API group.
    init?(_ text: String) {
        let word: String = text.prefix { $0 != "." }.lowercased()
        let kind: String = Self.shortNames[word] ?? (word.hasSuffix("s") ? String(word.dropLast()) : word)
        if let service = Self.services.first(where: { $0.lowercased() == kind }) {
            self = .service(service)
        } else if Self.groups.contains(kind) || Self.jobs.contains(kind) {
            self = .group
        } else if kind == "pod" {
            self = .pod
        } else {
            return nil
        }
    }
}
