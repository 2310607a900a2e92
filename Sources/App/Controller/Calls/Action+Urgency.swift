import ControlLoop
import KubernetesClient
import SchedulingModel

extension Action {
    var urgency: CallQueue.Urgency {
        switch self.kind {
        case .evict(_, let reason): reason.isInterruption ? .deadline : .preparation
        case .release, .bind: .placement
        case .nominate, .read: .preparation
        }
    }
}

extension PoolAction {
    var urgency: CallQueue.Urgency {
        switch self.kind {
        case .mark: .deadline
        case .record, .launch, .list: .placement
        case .taint(_, let taint, let isPresent): isPresent && taint.key == Taint.scaleDown.key ? .tidying : .placement
        case .delete, .forget: .tidying
        }
    }
}
