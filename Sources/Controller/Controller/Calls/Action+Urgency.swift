import ControlLoop
import KubernetesClient
import SchedulingModel

extension Action {
    var urgency: CallQueue.Urgency {
        switch self.kind {
        case .evict(_, let reason): reason.isInterruption ? .deadline : .preparation
        // The retry of a release or of an urgent eviction waits for the read.
        case .release, .bind, .read: .placement
        case .nominate: .preparation
        }
    }
}

extension Cleanup {
    var urgency: CallQueue.Urgency {
        switch self.kind {
        case .ungate, .leaveClaims, .handOver: .placement
        case .setProtection: .preparation
        case .freeClaims, .setDeletionCost: .tidying
        }
    }
}

extension PoolAction {
    var urgency: CallQueue.Urgency {
        switch self.kind {
        case .mark: .deadline
        // A node has one taint call at a time, so any taint may delay that of an interruption.
        case .record, .launch, .list, .taint: .placement
        case .delete, .forget: .tidying
        }
    }
}
