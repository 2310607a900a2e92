package import PlanReport
import SchedulingModel

extension History {
    /// What the nodes have cost, and which teams have used them.
    ///
    /// - Complexity: Linear in the records, and in the steps that each spans.
    package func use() -> PastUse {
        func time(from start: Int64, to end: Int64?) -> Range<Int64> { start..<max(start, end ?? self.endSeconds) }
        var use = PastUse(
            span: time(from: self.startSeconds, to: nil),
            gapSeconds: self.gaps.reduce(0) { $0 + ($1.endSeconds - $1.startSeconds) })
        let topology = self.topology
        // A node has a new record after each change.
        var records: [String: [(state: NodeState, price: Double, time: Range<Int64>)]] = [:]
        for node in self.nodes {
            let state = node.state(in: topology)
            let price: Double = node.dollarsPerHour ?? 0
            let life = time(from: node.startSeconds, to: node.endSeconds)
            records[node.name, default: []].append((state, price, life))
            use.addNode(gpus: Double(GPUShare.gpuCount(of: state)), usdPerHour: price, during: life)
        }
        let templates: [PodState] = self.shapes.map { $0.pod(named: "pod") }
        for pod in self.pods {
            guard let name = pod.node, let bound = pod.boundSeconds else { continue }
            let run = time(from: bound, to: pod.endSeconds)
            for node in records[name] ?? [] where node.time.overlaps(run) {
                let share = GPUShare(of: templates[pod.shapeIndex], on: node.state)
                guard share.gpus > 0 else { continue }
                use.addPod(
                    of: self.shapes[pod.shapeIndex].owner, gpus: share.gpus, usdPerHour: share.fraction * node.price,
                    during: run.clamped(to: node.time))
            }
        }
        return use
    }
}
