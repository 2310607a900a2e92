import SchedulingModel

extension ReasonText {
    /// What to correct, for the fix `correctObject`; nil for other fixes.
    func correction(_ fix: Fix, _ pending: PendingPod) -> String? {
        guard fix == .correctObject else { return nil }
        switch pending.reason {
        case .invalidRequest:
            return switch pending.evidence.invalidCause {
            case .field(let field): "correct \(field) in the manifest of the pod or its workload"
            case .expectation(let expected): "change the pod's manifest to have \(expected)"
            case .partialSlices, nil:
                "correct the fields of the pod that the errors on standard error name"
            }
        case .groupInvalid:
            let gang = pending.group.map { "gang \($0)" } ?? "its gang"
            return switch pending.evidence.invalidCause {
            case .field(let field): "correct \(field) on the members of \(gang)"
            case .partialSlices: "make \(gang) fill whole slices: change its number of pods, or their chips"
            case .expectation, nil: "correct the object that declares \(gang), such as its PodGroup"
            }
        case .pinnedNodeUnavailable: return "delete the pod, and create it without the node affinity to this node"
        default:
            let reasons = pending.evidence.bestNodeReasons.filter { $0.code == pending.reason }
            return reasons.lazy.compactMap(Self.correction(of:)).first
        }
    }

    private static func correction(of reason: RejectionReason) -> String? {
        switch reason {
        case .volumeUnavailable(let claim, _):
            "provide a PersistentVolumeClaim \(claim) that can be bound, or name another in spec.volumes"
        case .claimUnavailable(let claim, .missing):
            "create the ResourceClaim or template, or correct its name in entry \(claim) of spec.resourceClaims"
        case .claimUnavailable(let claim, .missingClass(let name)):
            "install the driver of DeviceClass \(name), or correct deviceClassName in claim \(claim)"
        case .claimUnavailable(let claim, _): "correct the selector of claim \(claim)"
        case .devicesUnavailable(let shortage) where shortage.cause == .tooMany:
            "split claim \(shortage.claim) into claims of at most \(DeviceClaim.maximumDeviceCount) devices"
        case .devicesUnavailable(let shortage):
            "correct the selector of request \(shortage.request) in claim \(shortage.claim)"
        default: nil
        }
    }
}
