import SchedulingModel

/// What a survey has found that the pools can do for a waiting pod.
enum Supply: Hashable, Sendable {
    /// Its node is ordered, or is starting.
    case coming
    /// A machine can be bought for it, at this price in millionths of a dollar per hour.
    case buyable(price: Int64)
    case unavailable(UnservedPod)

    /// By pod, before any of these purchases is made.
    static func all(_ purchases: [Purchase], unserved: [UnservedPod]) -> [PodKey: Supply] {
        var supplies: [PodKey: Supply] = Dictionary(unserved.map { ($0.pod, .unavailable($0)) }) { $1 }
        for purchase in purchases {
            let price: Int64 = purchase.pricePerHourMicroUSD / Int64(max(1, purchase.nodeCount))
            for pod in purchase.pods { supplies[pod] = .buyable(price: price) }
        }
        return supplies
    }
}
