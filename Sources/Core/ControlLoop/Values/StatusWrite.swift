package import SchedulingModel

/// A status to write. It must be written only if the request still has the UID and the status `replaced`.
package struct StatusWrite: Hashable, Sendable {
    package let key: CapacityRequest.Key
    package let uid: String
    package let replaced: RequestStatus
    package let status: RequestStatus
}
