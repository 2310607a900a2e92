import SchedulingModel

/// The devices that small workloads hold. Most workloads are small, and together they need few devices. So they may pass
/// others, but only while their kind holds a small share of the devices in use.
struct SmallShares: Sendable {
    enum Kind {
        /// States a run time of at most an hour.
        case brief
        /// Requests at most one device.
        case oneDevice

        init?(thousandths: Int, statedSeconds: Int64?) {
            guard thousandths > 0 else { return nil }
            if let statedSeconds, statedSeconds <= 3600 {
                self = .brief
            } else if thousandths <= 1000 {
                self = .oneDevice
            } else {
                return nil
            }
        }
    }

    /// The share of each kind.
    private static let percent = 15

    private var thousandthsByKind: [Kind: Int] = [:]
    private var allThousandths = 0

    /// Adds or removes a pod that holds its devices.
    mutating func count(_ pod: PodState, sign: Int) {
        let thousandths = pod.cardThousandths
        let kind = Kind(thousandths: thousandths, statedSeconds: pod.runTime.statedSeconds)
        // Members of gangs and replicas of services would fill the share, although no small job runs.
        let isExempt = pod.runTime.isService || kind == .oneDevice && pod.group != nil
        self.add(sign * thousandths, of: isExempt ? nil : kind)
    }

    mutating func add(_ thousandths: Int, of kind: Kind?) {
        self.allThousandths += thousandths
        if let kind { self.thousandthsByKind[kind, default: 0] += thousandths }
    }

    /// Whether the workload is small, and its kind stays within its share if it starts.
    func admits(_ ticket: QueueTicket) -> Bool {
        guard let kind = ticket.smallKind else { return false }
        let held = self.thousandthsByKind[kind, default: 0] + ticket.thousandths
        return held <= (self.allThousandths + ticket.thousandths) / 100 * Self.percent
    }
}
