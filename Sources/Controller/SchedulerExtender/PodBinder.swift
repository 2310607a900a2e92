public import ClusterImport
public import KubernetesAPI
public import SchedulingModel

/// Binds pods for the extender's `bind` verb. The extender decides whether to bind; the conforming type calls the API
/// server.
public protocol PodBinder: Sendable {
    /// The pod as the API server has it now; nil if it does not exist.
    func pod(_ key: PodKey) async throws(PodBindingFailure) -> ManifestObject?

    /// Creates the binding.
    ///
    /// - Parameters:
    ///   - uid: Precondition: the binding fails if another pod has the name now.
    ///   - devices: Written on the pod in the same call.
    func bind(
        _ key: PodKey, uid: String, to node: NodeName, devices: DeviceAnnotation?
    ) async throws(PodBindingFailure)
}

/// Why a pod was not bound, or why the result is unknown.
public struct PodBindingFailure: Error, Hashable, Sendable {
    public enum Code: Hashable, Sendable {
        /// The pod was already bound, or another pod has its name.
        case conflict
        /// Any other failure, including lost replies.
        case failed
    }

    public let code: Code
    public let message: String

    public init(_ code: Code, _ message: String) {
        self.code = code
        self.message = message
    }
}
